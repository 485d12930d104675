package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;

/** READ and WRITE (6, 10, 12, 16), SBC-3 sections 5.10 to 5.13 and 5.34 to 5.37. */
public final class Transfers {
    private static final int PROTECT_MASK = 0xE0;
    private static final int FUA = 0x08;

    /** In READ (6) and WRITE (6), a length of 0 means 256. */
    private static final int SIX_BYTE_BLOCKS_MAX = 256;

    /** The maximum, granularity and alignment of atomic writes in VPD page B0h, in bytes. */
    public static final int ATOMIC_BYTES = 16 * 1024;

    private Transfers() {}

    public static void read6(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        read(nexus, unit, task, lba6(cdb), blocks6(cdb), false);
    }

    public static void read10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        readProtected(nexus, unit, task, Cdb.u32(cdb, 2), Cdb.u16(cdb, 7));
    }

    public static void read12(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        readProtected(nexus, unit, task, Cdb.u32(cdb, 2), Cdb.u32(cdb, 6));
    }

    public static void read16(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        readProtected(nexus, unit, task, Cdb.i64(cdb, 2), Cdb.u32(cdb, 10));
    }

    public static void write6(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        write(nexus, unit, task, lba6(cdb), blocks6(cdb), false);
    }

    public static void write10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        writeProtected(nexus, unit, task, Cdb.u32(cdb, 2), Cdb.u16(cdb, 7));
    }

    public static void write12(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        writeProtected(nexus, unit, task, Cdb.u32(cdb, 2), Cdb.u32(cdb, 6));
    }

    public static void write16(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        writeProtected(nexus, unit, task, Cdb.i64(cdb, 2), Cdb.u32(cdb, 10));
    }

    /**
     * WRITE ATOMIC (16), SBC-4 section 5.49. VPD page B0h advertises exactly {@link #ATOMIC_BYTES},
     * so that a host cannot merge two commands into one that would be rejected. Longer commands are
     * accepted if they are atomic.
     */
    public static void writeAtomic16(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        long lba = Cdb.i64(cdb, 2);
        int blocks = Cdb.u16(cdb, 12);
        if (!isPossible(unit, task, lba, blocks)) {
            return;
        }
        long start = lba * unit.blockBytes();
        int bytes = blocks * unit.blockBytes();
        int room = unit.volume().atomicBytes() - (int) (start % unit.volume().atomicBytes());
        if ((cdb[1] & PROTECT_MASK) != 0
                || start % ATOMIC_BYTES != 0
                || bytes % ATOMIC_BYTES != 0
                || bytes > room
                || task.offeredBytes() < bytes) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        write(nexus, unit, task, lba, blocks, (cdb[1] & FUA) != 0);
    }

    private static long lba6(byte[] cdb) {
        return Cdb.u24(cdb, 1) & 0x1F_FFFF;
    }

    private static int blocks6(byte[] cdb) {
        int blocks = Cdb.u8(cdb, 4);
        return blocks == 0 ? SIX_BYTE_BLOCKS_MAX : blocks;
    }

    /** Whether the command is a READ, whose data goes to the initiator. */
    static boolean isRead(byte[] cdb) {
        return switch (Cdb.u8(cdb, 0)) {
            case 0x08, 0x28, 0xA8, 0x88 -> true;
            default -> false;
        };
    }

    /**
     * Validates the range and the length. If they are invalid, completes the task and returns
     * false.
     */
    static boolean isPossible(LogicalUnit unit, ScsiTask task, long lba, long blocks) {
        if (!unit.isInRange(lba, blocks)) {
            task.check(Sense.LBA_OUT_OF_RANGE);
            return false;
        }
        if (blocks * unit.blockBytes() > IoRequest.TRANSFER_BYTES_MAX) {
            // above the maximum transfer length of VPD page B0h, SBC-3 section 6.5.3
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return false;
        }
        return true;
    }

    private static void readProtected(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, long lba, long blocks) {
        if ((task.cdb()[1] & PROTECT_MASK) != 0) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        read(nexus, unit, task, lba, blocks, (task.cdb()[1] & FUA) != 0);
    }

    /**
     * DPO is ignored. With FUA, the data is made durable before it is returned; without a write
     * cache, it already is.
     */
    private static void read(
            ITNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            long lba,
            long blocks,
            boolean forceUnitAccess) {
        if (!isPossible(unit, task, lba, blocks)) {
            return;
        }
        if (blocks == 0) {
            task.good();
            return;
        }
        int bytes = (int) blocks * unit.blockBytes();
        IoRequest request = new IoRequest.Read(unit.volume().id(), lba * unit.blockBytes(), bytes);
        boolean isForced = forceUnitAccess && unit.volume().hasCache();
        task.reserve(
                bytes,
                () ->
                        nexus.submit(
                                task,
                                request,
                                done -> {
                                    if (isForced) {
                                        nexus.submit(
                                                task,
                                                new IoRequest.Flush(unit.volume().id()),
                                                _ -> task.goodWith(done.data()));
                                    } else {
                                        task.goodWith(done.data());
                                    }
                                }));
    }

    private static void writeProtected(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, long lba, long blocks) {
        byte[] cdb = task.cdb();
        if ((cdb[1] & PROTECT_MASK) != 0) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        write(nexus, unit, task, lba, blocks, (cdb[1] & FUA) != 0);
    }

    /**
     * Whether there are whole blocks to write; if not, completes the task. If the initiator offers
     * less data than the CDB specifies, that much is written. A partial block is an error, since
     * GOOD would claim that it was written.
     */
    static boolean isWhole(LogicalUnit unit, ScsiTask task) {
        int bytes = task.received().length();
        if (bytes % unit.blockBytes() != 0) {
            task.check(Sense.INVALID_FIELD_IN_INFORMATION_UNIT);
            return false;
        }
        if (bytes == 0) {
            task.good();
            return false;
        }
        return true;
    }

    private static void write(
            ITNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            long lba,
            long blocks,
            boolean forceUnitAccess) {
        if (!isPossible(unit, task, lba, blocks)) {
            return;
        }
        task.receive(
                (int) blocks * unit.blockBytes(),
                () -> {
                    if (!isWhole(unit, task)) {
                        return;
                    }
                    nexus.submit(
                            task,
                            new IoRequest.Write(
                                    unit.volume().id(),
                                    lba * unit.blockBytes(),
                                    task.received(),
                                    forceUnitAccess),
                            _ -> task.good());
                });
    }
}
