package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.iscsi.scsi.inquiry.ModePages.Page;
import io.ashlar.iscsi.scsi.inquiry.ModePages.Values;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import org.jspecify.annotations.Nullable;

/**
 * MODE SELECT (6) and (10), SPC-4 sections 6.11 and 6.12. All pages of a list are checked before
 * any takes effect. A page must be whole, and equal to the current one except in the fields that
 * {@link ModePages} reports as changeable; anything else is INVALID FIELD IN PARAMETER LIST.
 */
public final class ModeSelects {
    private static final int PAGE_FORMAT = 0x10;
    private static final int LONG_LBA = 0x01;

    private static final int PAGE_CODE_MASK = 0x3F;

    /** The changeable fields of the control page. */
    private record Control(boolean descriptorSense, boolean taskAborted, boolean isProtected) {
        static Control at(byte[] list, int at) {
            return new Control(
                    (list[at + ModePages.D_SENSE_AT] & ModePages.D_SENSE) != 0,
                    (list[at + ModePages.TAS_AT] & ModePages.TAS) != 0,
                    (list[at + ModePages.SWP_AT] & ModePages.SWP) != 0);
        }
    }

    private ModeSelects() {}

    public static void select6(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        receive(nexus, unit, task, 4, Cdb.u8(task.cdb(), 4));
    }

    public static void select10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        receive(nexus, unit, task, 8, Cdb.u16(task.cdb(), 7));
    }

    private static void receive(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, int headerBytes, int length) {
        if (length == 0) {
            task.good();
            return;
        }
        if ((task.cdb()[1] & PAGE_FORMAT) == 0) {
            // a vendor-specific list format
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        if (length < headerBytes) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
            return;
        }
        task.receiveList(
                length,
                length,
                list -> {
                    Control wanted = parse(nexus, unit, list, headerBytes);
                    if (wanted == null) {
                        task.good();
                    } else {
                        set(nexus, unit, task, wanted);
                    }
                });
    }

    /**
     * Write protection belongs to the volume, and must apply on every node when this completes. So
     * the change goes to the owner even if it is already set, since writes may still be in flight.
     * It is skipped only if protection is off and stays off, which is checked after a read barrier
     * since this node's view may be stale.
     */
    private static void set(ITNexus nexus, LogicalUnit unit, ScsiTask task, Control wanted) {
        VolumeId volume = unit.volume().id();
        Runnable done =
                () -> {
                    unit.descriptorSense(wanted.descriptorSense());
                    unit.taskAborted(wanted.taskAborted());
                    task.good();
                };
        task.reservations(
                volume,
                table -> {
                    if (table.isEmpty()) {
                        ErrorMapping.fail(task, IoError.UNREACHABLE, task.hasOtherTasks());
                    } else if (!wanted.isProtected() && !table.get().protection().isSet()) {
                        done.run();
                    } else {
                        nexus.submit(
                                task,
                                new IoRequest.ChangeReservations(
                                        volume,
                                        new ReservationChange.Protect(
                                                nexus.nexus(), wanted.isProtected())),
                                // wait until this node's view has it too
                                _ -> task.reservations(volume, _ -> done.run()));
                    }
                });
    }

    /** Parses a list. Returns null if it has no control page. */
    private static @Nullable Control parse(
            ITNexus nexus, LogicalUnit unit, byte[] list, int headerBytes) throws Refusal {
        boolean isLong = headerBytes == 8 && (list[4] & LONG_LBA) != 0;
        int mediumType = list[headerBytes == 4 ? 1 : 2];
        int descriptorBytes = headerBytes == 4 ? Cdb.u8(list, 3) : Cdb.u16(list, 6);
        if (mediumType != 0 || (descriptorBytes != 0 && descriptorBytes != (isLong ? 16 : 8))) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        int at = headerBytes + descriptorBytes;
        if (at > list.length) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        if (descriptorBytes != 0 && !isAsItIs(unit, list, headerBytes, isLong)) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        Control wanted = null;
        while (at < list.length) {
            boolean hasSubpage = (list[at] & ModePages.SUBPAGE_FORMAT) != 0;
            int header = hasSubpage ? 4 : 2;
            if (list.length - at < header) {
                throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
            }
            Page page = find(list[at] & PAGE_CODE_MASK, hasSubpage ? Cdb.u8(list, at + 1) : 0);
            int bytes = header + (hasSubpage ? Cdb.u16(list, at + 2) : Cdb.u8(list, at + 1));
            if (page == null || bytes != page.bytes()) {
                throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
            }
            if (list.length - at < bytes) {
                throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
            }
            byte[] current = page.encode(Values.CURRENT, nexus, unit);
            byte[] changeable = page.encode(Values.CHANGEABLE, nexus, unit);
            for (int i = header; i < bytes; i++) {
                if (((current[i] ^ list[at + i]) & ~changeable[i]) != 0) {
                    throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
                }
            }
            if (page.code() == ModePages.CONTROL && page.subpage() == 0) {
                wanted = Control.at(list, at);
            }
            at += bytes;
        }
        return wanted;
    }

    private static @Nullable Page find(int code, int subpage) {
        for (Page page : ModePages.PAGES) {
            if (page.code() == code && page.subpage() == subpage) {
                return page;
            }
        }
        return null;
    }

    /**
     * Whether a block descriptor matches the unit, SBC-3 section 6.4.2. Neither the capacity nor
     * the block size can be changed. A block count of 0 or all ones means the current capacity.
     */
    private static boolean isAsItIs(LogicalUnit unit, byte[] list, int at, boolean isLong) {
        long blocks = isLong ? Cdb.i64(list, at) : Cdb.u32(list, at);
        long blockBytes = isLong ? Cdb.u32(list, at + 12) : Cdb.u24(list, at + 5);
        long allOnes = isLong ? -1 : 0xFFFF_FFFFL;
        return blockBytes == unit.blockBytes()
                && (blocks == 0 || blocks == allOnes || blocks == unit.blocks());
    }
}
