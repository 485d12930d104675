package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.IoRequest;
import org.jspecify.annotations.Nullable;

/** The bytes of a volume that a command changes, from {@code offset} up to {@code end}. */
record WriteRange(VolumeId volume, long offset, long end) {
    /** Null if the request changes no data. */
    static @Nullable WriteRange of(IoRequest request) {
        return switch (request) {
            case IoRequest.Write write -> of(write, write.offset(), write.data().length());
            case IoRequest.OrWrite or -> of(or, or.offset(), or.data().length());
            case IoRequest.CompareAndWrite compare ->
                    of(compare, compare.offset(), compare.data().length());
            case IoRequest.Zero zero -> of(zero, zero.offset(), zero.length());
            case IoRequest.WriteCopy copy -> of(copy, copy.offset(), copy.length());
            case IoRequest.Format format -> whole(format.volume());
            case IoRequest.Read _,
                    IoRequest.Settle _,
                    IoRequest.TakeCopyPoint _,
                    IoRequest.Flush _,
                    IoRequest.ChangeReservations _ ->
                    null;
        };
    }

    private static WriteRange of(IoRequest request, long offset, long length) {
        return new WriteRange(request.volume(), offset, offset + length);
    }

    static WriteRange whole(VolumeId volume) {
        return new WriteRange(volume, 0, Long.MAX_VALUE);
    }

    boolean overlaps(@Nullable WriteRange other) {
        return other != null
                && offset < other.end
                && other.offset < end
                && volume.equals(other.volume);
    }
}
