package io.ashlar.common.stream;

import io.ashlar.common.data.Payload;

/** A record after the stream's header; records are in volume offset order. */
public sealed interface StreamRecord {
    /** Data of a part of the volume; whole blocks. */
    record Data(long offset, Payload data) implements StreamRecord {}

    /** A part of the volume that reads as zeros. */
    record Zeros(long offset, long length) implements StreamRecord {}

    /** The stream is complete and verified. */
    record End() implements StreamRecord {}
}
