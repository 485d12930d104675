package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.ByteRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Block device range descriptors, SBC-4 section 5.12.3: a token's source ranges, or a write's
 * destination ranges. Limits are those of VPD page 8Fh.
 *
 * <pre>
 * LOGICAL BLOCK ADDRESS, 8; NUMBER OF LOGICAL BLOCKS, 4; reserved, 4
 * </pre>
 */
final class TokenRanges {
    static final int DESCRIPTOR_BYTES = 16;
    static final int RANGES_MAX = 16;

    /** Most bytes of one token, and of one command that uses one. */
    static final int BYTES_MAX = 256 * 1024 * 1024;

    private TokenRanges() {}

    /**
     * Parses a list, omitting a truncated last descriptor and empty ranges.
     *
     * @param at the offset of its length field, which the descriptors follow
     */
    static List<ByteRange> parse(byte[] list, int at, LogicalUnit unit) throws Refusal {
        int length = Cdb.u16(list, at);
        if (length < DESCRIPTOR_BYTES) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        if (length / DESCRIPTOR_BYTES > RANGES_MAX) {
            throw new Refusal(Sense.TOO_MANY_COPY_SEGMENTS);
        }
        int first = at + Short.BYTES;
        int end =
                first + Math.min(length, list.length - first) / DESCRIPTOR_BYTES * DESCRIPTOR_BYTES;
        List<ByteRange> ranges = new ArrayList<>();
        long bytes = 0;
        for (int each = first; each < end; each += DESCRIPTOR_BYTES) {
            long lba = Cdb.i64(list, each);
            long blocks = Cdb.u32(list, each + Long.BYTES);
            unit.checkRange(lba, blocks);
            ByteRange range = new ByteRange(lba * unit.blockBytes(), blocks * unit.blockBytes());
            bytes += range.bytes();
            if (bytes > BYTES_MAX || ranges.stream().anyMatch(range::overlaps)) {
                throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
            }
            if (blocks > 0) {
                ranges.add(range);
            }
        }
        return ranges;
    }
}
