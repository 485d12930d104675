package io.ashlar.replication;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.ExternalBase;
import java.util.function.Consumer;

/** Reads the external bases of volumes. Thread-safe. */
public interface ExternalImages {
    /** For a process that can reach none. */
    ExternalImages NONE = (_, shard, done) -> shard.execute(() -> done.accept(new Unavailable()));

    /**
     * A range that lies within the base, of up to about 1 MiB.
     *
     * @param isForHost whether a host waits for it; otherwise the result may be a {@link Hole}
     */
    record Read(VolumeId volume, ExternalBase base, long offset, int length, boolean isForHost) {}

    /** The outcome of a read. */
    sealed interface Result {}

    /** The bytes that were asked for. */
    record Data(Payload data) implements Result {}

    /** The range is zeros, and so is what follows it up to {@code end}. */
    record Hole(long end) implements Result {}

    /** The read may succeed later. */
    record Unavailable() implements Result {}

    /** The source has lost a part of the range. */
    record Damaged() implements Result {}

    /** Calls {@code done} once, on the shard. That can take minutes. */
    void read(Read read, Shard shard, Consumer<Result> done);
}
