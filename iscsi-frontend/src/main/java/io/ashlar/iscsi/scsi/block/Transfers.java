package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;

/** READ and WRITE (6, 10, 12, 16), SBC-3 sections 5.10 to 5.13 and 5.34 to 5.37. */
public final class Transfers {
    private static final int PROTECT_MASK = 0xE0;

    /** The maximum, granularity and alignment of atomic writes in VPD page B0h, in bytes. */
    public static final int ATOMIC_BYTES = 16 * 1024;

    private Transfers() {}

    /**
     * WRITE ATOMIC (16), SBC-4 section 5.49. VPD page B0h advertises exactly {@link #ATOMIC_BYTES},
     * so that a host cannot merge two commands into one that would be rejected. Longer commands are
     * accepted if they are atomic.
     */
    public static void writeAtomic16(ITNexus nexus, LogicalUnit unit, ScsiTask task)
            throws Refusal {
        int bytes = transferBytes(unit, task.cdb());
        long start = Cdb.lba(task.cdb()) * unit.blockBytes();
        int room = unit.volume().atomicBytes() - (int) (start % unit.volume().atomicBytes());
        if (start % ATOMIC_BYTES != 0
                || bytes % ATOMIC_BYTES != 0
                || bytes > room
                || task.offeredBytes() < bytes) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        write(nexus, unit, task);
    }

    /** Whether the command is a READ, whose data goes to the initiator. */
    static boolean isRead(byte[] cdb) {
        return switch (Cdb.u8(cdb, 0)) {
            case 0x08, 0x28, 0xA8, 0x88 -> true;
            default -> false;
        };
    }

    /** Rejects a request for protection information, which no volume has. */
    static void checkUnprotected(byte[] cdb) throws Refusal {
        if ((cdb[1] & PROTECT_MASK) != 0) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
    }

    /** Validates the range and the length of a command's transfer, and returns its bytes. */
    static int transferBytes(LogicalUnit unit, byte[] cdb) throws Refusal {
        long blocks = Cdb.blocks(cdb);
        unit.checkRange(Cdb.lba(cdb), blocks);
        if (blocks * unit.blockBytes() > IoRequest.TRANSFER_BYTES_MAX) {
            // above the maximum transfer length of VPD page B0h, SBC-3 section 6.5.3
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        return (int) blocks * unit.blockBytes();
    }

    /**
     * DPO is ignored. With FUA, the data is made durable before it is returned; without a write
     * cache, it already is.
     */
    public static void read(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        checkUnprotected(cdb);
        int bytes = transferBytes(unit, cdb);
        if (bytes == 0) {
            task.good();
            return;
        }
        IoRequest request =
                new IoRequest.Read(unit.volume().id(), Cdb.lba(cdb) * unit.blockBytes(), bytes);
        boolean isForced = Cdb.forcesUnitAccess(cdb) && unit.volume().hasCache();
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

    public static void write(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        checkUnprotected(cdb);
        task.receive(
                transferBytes(unit, cdb),
                () -> {
                    if (isWhole(unit, task)) {
                        nexus.submit(
                                task,
                                new IoRequest.Write(
                                        unit.volume().id(),
                                        Cdb.lba(cdb) * unit.blockBytes(),
                                        task.received(),
                                        Cdb.forcesUnitAccess(cdb)),
                                _ -> task.good());
                    }
                });
    }
}
