package io.ashlar.iscsi.scsi.copy;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.IoRequest;
import java.util.ArrayList;
import java.util.List;

/** A representation of data, SPC-4 section 5.17.6: the data behind a ROD token. */
sealed interface Rod {
    /** Returns its size. */
    long bytes();

    /** Returns the maximum length of one {@link #write}. */
    int stepBytes();

    /** Memory that a step needs. */
    int memoryBytes();

    /**
     * Builds the request that writes a part of it, padded with zeros beyond its end.
     *
     * @param from the part's offset in the ROD
     */
    IoRequest write(long from, VolumeId to, long offset, int length);

    /** Ranges of a volume as of the token's creation. */
    record Kept(CopyPoint point, List<ByteRange> ranges) implements Rod {
        private static final int STEP_BYTES = 4 * 1024 * 1024;

        @Override
        public long bytes() {
            return ranges.stream().mapToLong(ByteRange::bytes).sum();
        }

        @Override
        public int stepBytes() {
            return STEP_BYTES;
        }

        @Override
        public int memoryBytes() {
            return STEP_BYTES;
        }

        @Override
        public IoRequest write(long from, VolumeId to, long offset, int length) {
            List<ByteRange> parts = new ArrayList<>();
            long start = 0;
            for (ByteRange range : ranges) {
                long first = Math.max(from, start);
                long end = Math.min(from + length, start + range.bytes());
                if (first < end) {
                    parts.add(new ByteRange(range.offset() + first - start, end - first));
                }
                start += range.bytes();
            }
            return new IoRequest.WriteCopy(to, offset, length, point, parts);
        }
    }

    /** The block device zero ROD token, SBC-4 section 4.28.4: unlimited zeros. */
    record Zeros() implements Rod {
        private static final int STEP_BYTES = 32 * 1024 * 1024;

        @Override
        public long bytes() {
            return Long.MAX_VALUE - Integer.MAX_VALUE;
        }

        @Override
        public int stepBytes() {
            return STEP_BYTES;
        }

        @Override
        public int memoryBytes() {
            return 0;
        }

        @Override
        public IoRequest write(long from, VolumeId to, long offset, int length) {
            return new IoRequest.Zero(to, offset, length, true);
        }
    }
}
