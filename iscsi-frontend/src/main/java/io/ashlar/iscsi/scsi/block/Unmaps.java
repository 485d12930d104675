package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** UNMAP, SBC-3 section 5.28. */
public final class Unmaps {
    /** Reported as MAXIMUM UNMAP LBA COUNT, over all descriptors. */
    public static final int BLOCKS_MAX = 1024 * 1024;

    /** Reported as MAXIMUM UNMAP BLOCK DESCRIPTOR COUNT. */
    public static final int DESCRIPTORS_MAX = 256;

    private static final int ANCHOR = 0x01;
    private static final int HEADER_BYTES = 8;
    private static final int DESCRIPTOR_BYTES = 16;

    /** The range of one descriptor, or of several adjacent ones. */
    private record Extent(long lba, long blocks) {
        long end() {
            return lba + blocks;
        }
    }

    private Unmaps() {}

    public static void unmap(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        if ((cdb[1] & ANCHOR) != 0) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        int length = Cdb.u16(cdb, 7);
        if (length == 0) {
            task.good();
            return;
        }
        if (length < HEADER_BYTES) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        task.receiveList(length, length, list -> unmap(nexus, unit, task, parse(list, unit)));
    }

    private static Deque<Extent> parse(byte[] list, LogicalUnit unit) throws Refusal {
        int descriptorBytes = Cdb.u16(list, 2);
        // truncate a list that claims to be longer than it is, and ignore a partial descriptor
        int count = Math.min(descriptorBytes, list.length - HEADER_BYTES) / DESCRIPTOR_BYTES;
        if (count > DESCRIPTORS_MAX) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        List<Extent> extents = new ArrayList<>();
        long total = 0;
        for (int i = 0; i < count; i++) {
            int at = HEADER_BYTES + i * DESCRIPTOR_BYTES;
            Extent extent = new Extent(Cdb.i64(list, at), Cdb.u32(list, at + 8));
            unit.checkRange(extent.lba, extent.blocks);
            total += extent.blocks;
            if (extent.blocks > 0) {
                extents.add(extent);
            }
        }
        if (total > BLOCKS_MAX) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        return merged(extents);
    }

    /** Merges adjacent extents, which hosts often send. */
    private static Deque<Extent> merged(List<Extent> extents) {
        extents.sort(Comparator.comparingLong(Extent::lba));
        Deque<Extent> merged = new ArrayDeque<>();
        for (Extent extent : extents) {
            Extent last = merged.peekLast();
            if (last != null && extent.lba <= last.end()) {
                merged.removeLast();
                long end = Math.max(last.end(), extent.end());
                merged.addLast(new Extent(last.lba, end - last.lba));
            } else {
                merged.addLast(extent);
            }
        }
        return merged;
    }

    /** Unmaps the extents sequentially. */
    private static void unmap(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, Deque<Extent> extents) {
        Extent next = extents.pollFirst();
        if (next == null) {
            task.good();
            return;
        }
        IoRequest request =
                new IoRequest.Zero(
                        unit.volume().id(),
                        next.lba * unit.blockBytes(),
                        next.blocks * unit.blockBytes(),
                        true);
        nexus.submit(task, request, _ -> unmap(nexus, unit, task, extents));
    }
}
