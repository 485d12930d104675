package io.ashlar.volume;

import io.ashlar.common.data.Payload;

/** The outcome of an {@link IoRequest}. */
public sealed interface IoResult {
    /** Success. {@code data} is the result of a read, and otherwise empty. */
    record Done(Payload data) implements IoResult {}

    /**
     * A {@link IoRequest.CompareAndWrite} found different contents, and wrote nothing.
     *
     * @param offset the first differing byte, relative to the start of the comparison
     */
    record Miscompared(int offset) implements IoResult {}

    /** The outcome of a {@link IoRequest.TakeCopyPoint}. */
    record CopyPointTaken(CopyPoint point) implements IoResult {}

    /** Failure, or an unknown outcome: see {@link IoError}. */
    record Failed(IoError error) implements IoResult {}

    /** Success without data. */
    IoResult DONE = new Done(Payload.EMPTY);
}
