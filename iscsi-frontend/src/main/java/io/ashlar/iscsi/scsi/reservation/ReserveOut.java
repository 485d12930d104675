package io.ashlar.iscsi.scsi.reservation;

import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * PERSISTENT RESERVE OUT, SPC-4 section 6.16. Reservations always survive a power loss, so APTPL
 * has no effect. This class only validates the parameters; the volume's owner applies the change.
 */
public final class ReserveOut {
    private static final int LIST_BYTES = 24;

    private static final int SPEC_I_PT = 0x08;
    private static final int ALL_TG_PT = 0x04;
    private static final int UNREG = 0x02;

    /** The longest accepted list. No valid command has that many TransportIDs. */
    private static final int LIST_BYTES_MAX = 32 * 1024;

    private interface Parser {
        ReservationChange parse(byte[] list) throws Refusal;
    }

    private ReserveOut() {}

    public static void register(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        receive(nexus, unit, task, list -> registration(nexus, list, false));
    }

    public static void registerAndIgnore(ITNexus nexus, LogicalUnit unit, ScsiTask task)
            throws Refusal {
        receive(nexus, unit, task, list -> registration(nexus, list, true));
    }

    public static void reserve(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        ReservationType type = type(task);
        receivePlain(
                nexus,
                unit,
                task,
                list -> new ReservationChange.Reserve(nexus.nexus(), key(list), type));
    }

    public static void release(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        ReservationType type = type(task);
        receivePlain(
                nexus,
                unit,
                task,
                list -> new ReservationChange.Release(nexus.nexus(), key(list), type));
    }

    public static void clear(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        receivePlain(
                nexus, unit, task, list -> new ReservationChange.Clear(nexus.nexus(), key(list)));
    }

    public static void preempt(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        preempt(nexus, unit, task, false);
    }

    public static void preemptAndAbort(ITNexus nexus, LogicalUnit unit, ScsiTask task)
            throws Refusal {
        preempt(nexus, unit, task, true);
    }

    private static void preempt(ITNexus nexus, LogicalUnit unit, ScsiTask task, boolean isAborting)
            throws Refusal {
        ReservationType type = type(task);
        receivePlain(
                nexus,
                unit,
                task,
                list ->
                        new ReservationChange.Preempt(
                                nexus.nexus(), key(list), newKey(list), type, isAborting));
    }

    public static void registerAndMove(ITNexus nexus, LogicalUnit unit, ScsiTask task)
            throws Refusal {
        receive(nexus, unit, task, list -> move(nexus, list));
    }

    // ---- the parameter list

    /** Receives and parses the list, and submits the change. */
    private static void receive(ITNexus nexus, LogicalUnit unit, ScsiTask task, Parser parser)
            throws Refusal {
        long length = Cdb.u32(task.cdb(), 5);
        if (length < LIST_BYTES || length > LIST_BYTES_MAX) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        task.receiveList(
                (int) length, (int) length, list -> change(nexus, unit, task, parser.parse(list)));
    }

    static void change(ITNexus nexus, LogicalUnit unit, ScsiTask task, ReservationChange change) {
        nexus.submit(
                task,
                new IoRequest.ChangeReservations(unit.volume().id(), change),
                _ -> task.good());
    }

    /** Like {@link #receive}, for a list without ports. */
    private static void receivePlain(ITNexus nexus, LogicalUnit unit, ScsiTask task, Parser parser)
            throws Refusal {
        if (Cdb.u32(task.cdb(), 5) != LIST_BYTES) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        receive(
                nexus,
                unit,
                task,
                list -> {
                    if ((list[20] & (SPEC_I_PT | ALL_TG_PT)) != 0) {
                        throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
                    }
                    return parser.parse(list);
                });
    }

    private static ReservationChange registration(ITNexus nexus, byte[] list, boolean isIgnoring)
            throws Refusal {
        boolean hasOthers = (list[20] & SPEC_I_PT) != 0;
        if (!hasOthers && list.length != LIST_BYTES) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        if (hasOthers && isIgnoring) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }

        return new ReservationChange.Register(
                nexus.nexus(),
                isIgnoring,
                key(list),
                newKey(list),
                (list[20] & ALL_TG_PT) != 0,
                hasOthers ? ports(list) : List.of());
    }

    /** Parses the TransportIDs. */
    private static List<String> ports(byte[] list) throws Refusal {
        List<String> others = new ArrayList<>();
        int at = LIST_BYTES + 4;
        if (list.length < at || Cdb.u32(list, LIST_BYTES) != list.length - at) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        while (at < list.length) {
            int bytes = TransportIds.bytesAt(list, at, list.length);
            String port = bytes == 0 ? null : TransportIds.decode(list, at, bytes);
            if (port == null || others.size() == ReservationChange.Register.OTHERS_MAX) {
                throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
            }
            others.add(port);
            at += bytes;
        }
        return others;
    }

    private static ReservationChange move(ITNexus nexus, byte[] list) throws Refusal {
        int bytes = TransportIds.bytesAt(list, LIST_BYTES, list.length);
        if (Cdb.u32(list, 20) != list.length - LIST_BYTES) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        String port = bytes == 0 ? null : TransportIds.decode(list, LIST_BYTES, bytes);
        if (port == null || bytes != list.length - LIST_BYTES) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        return new ReservationChange.Move(
                nexus.nexus(),
                key(list),
                newKey(list),
                new Nexus(port, Cdb.u16(list, 18)),
                (list[17] & UNREG) != 0);
    }

    private static long key(byte[] list) {
        return Cdb.i64(list, 0);
    }

    private static long newKey(byte[] list) {
        return Cdb.i64(list, 8);
    }

    /** For service actions that evaluate scope and type, SPC-4 section 6.15.3.3 and 6.15.3.4. */
    private static ReservationType type(ScsiTask task) throws Refusal {
        for (ReservationType type : ReservationType.values()) {
            // the scope, in the upper four bits, must be 0
            if (type.scsi() == task.cdb()[2]) {
                return type;
            }
        }
        throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
    }
}
