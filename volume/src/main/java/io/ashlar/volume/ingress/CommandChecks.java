package io.ashlar.volume.ingress;

import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stateless validation of commands. */
final class CommandChecks {
    private CommandChecks() {}

    /** Returns the error, or null if the command is valid. */
    static @Nullable IoError check(IoRequest request, VolumeRecord volume) {
        return switch (request) {
            case IoRequest.Read read -> check(read.offset(), read.length(), true, volume);
            case IoRequest.Write write ->
                    check(write.offset(), write.data().length(), true, volume);
            case IoRequest.OrWrite or -> check(or.offset(), or.data().length(), true, volume);
            case IoRequest.Zero zero -> check(zero.offset(), zero.length(), false, volume);
            case IoRequest.CompareAndWrite compare ->
                    compare.data().length() != volume.logicalBlockBytes()
                                    || compare.compared().length() != compare.data().length()
                            ? IoError.INTERNAL // the front end must have checked this
                            : check(compare.offset(), compare.data().length(), true, volume);
            case IoRequest.Settle settle ->
                    check(settle.offset(), settle.mark().length(), false, volume);
            case IoRequest.TakeCopyPoint(_, var ranges) -> check(ranges, volume);
            case IoRequest.WriteCopy copy ->
                    copy.ranges().isEmpty()
                                    || copy.ranges().size() > IoRequest.RANGES_MAX
                                    || sum(copy.ranges()) > copy.length()
                                    || copy.ranges().stream()
                                            .anyMatch(range -> range.end() > copy.source().bytes())
                            ? IoError.INTERNAL
                            : check(copy.offset(), copy.length(), true, volume);
            case IoRequest.Format _, IoRequest.Flush _, IoRequest.ChangeReservations _ -> null;
        };
    }

    private static long sum(List<ByteRange> ranges) {
        return ranges.stream().mapToLong(ByteRange::bytes).sum();
    }

    private static @Nullable IoError check(List<ByteRange> ranges, VolumeRecord volume) {
        if (ranges.isEmpty() || ranges.size() > IoRequest.RANGES_MAX) {
            return IoError.INTERNAL;
        }
        for (ByteRange range : ranges) {
            IoError error = check(range.offset(), range.bytes(), false, volume);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable IoError check(
            long offset, long length, boolean isData, VolumeRecord volume) {
        if (offset < 0
                || length < 0
                || length > volume.bytes()
                || offset > volume.bytes() - length) {
            return IoError.OUT_OF_RANGE;
        }
        int block = volume.logicalBlockBytes();
        if (offset % block != 0
                || length % block != 0
                || (isData && length > IoRequest.TRANSFER_BYTES_MAX)) {
            return IoError.INTERNAL; // a front end bug: it knows these limits
        }
        return null;
    }
}
