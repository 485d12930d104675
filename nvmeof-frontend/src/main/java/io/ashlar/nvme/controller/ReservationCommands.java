package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.nvme.command.ReservationStatus;
import io.ashlar.nvme.command.Status;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.VolumeInfo;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reservation Register, Acquire, Release and Report, base specification sections 7.2 to 7.5, on the
 * table that SCSI uses. The registrant is the host identifier; the volume's owner enforces it.
 */
final class ReservationCommands {
    private static final int KEY_BYTES = 8;
    private static final int IGNORE_EXISTING_KEY = 1 << 3;
    private static final int PERSISTENCE_CHANGE_RESERVED = 1;
    private static final int EXTENDED_DATA_STRUCTURE = 1;
    private static final String NO_HOST_ID = "0".repeat(32);

    // RREGA
    private static final int REGISTER = 0;
    private static final int UNREGISTER = 1;
    private static final int REPLACE = 2;

    // RACQA
    private static final int ACQUIRE = 0;
    private static final int PREEMPT_AND_ABORT = 2;

    // RRELA
    private static final int RELEASE = 0;
    private static final int CLEAR = 1;

    /** The data of a command; {@code other} is NRKEY or PRKEY, if there is one. */
    private interface Keys {
        void accept(long current, long other);
    }

    private ReservationCommands() {}

    /** Reservations always persist, so a valid CPTPL changes nothing. */
    static void register(Command command, VolumeInfo volume) {
        if (action(command) > REPLACE
                || command.entry().dword10() >>> 30 == PERSISTENCE_CHANGE_RESERVED) {
            command.fail(Status.INVALID_FIELD);
        } else {
            receive(command, 2, (current, next) -> register(command, volume, current, next));
        }
    }

    /**
     * In the table a key of 0 means "not registered", so no host can have it. Linux's block layer
     * unregisters as SCSI does, by a new key of 0: with Replace, or with Register and IEKEY.
     */
    private static void register(Command command, VolumeInfo volume, long current, long next) {
        int action = action(command);
        boolean ignoresKey = ignoresKey(command) && (action != REGISTER || next == 0);
        if (action == REGISTER && next == 0 && !ignoresKey) {
            command.fail(Status.INVALID_FIELD);
        } else if (action != REGISTER && !ignoresKey && current == 0) {
            command.fail(Status.RESERVATION_CONFLICT);
        } else {
            long key = action == REGISTER || ignoresKey ? 0 : current;
            long newKey = action == UNREGISTER ? 0 : next;
            submit(
                    command,
                    volume,
                    new ReservationChange.Register(
                            host(command), ignoresKey, key, newKey, false, List.of()));
        }
    }

    static void acquire(Command command, VolumeInfo volume) {
        int action = action(command);
        ReservationType type = type(command);
        if (action > PREEMPT_AND_ABORT || ignoresKey(command) || type == null) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        Nexus host = host(command);
        boolean aborts = action == PREEMPT_AND_ABORT;
        receive(
                command,
                2,
                (key, victim) -> {
                    ReservationChange change =
                            action == ACQUIRE
                                    ? new ReservationChange.Reserve(host, key, type)
                                    : new ReservationChange.Preempt(
                                            host, key, victim, type, aborts);
                    submit(command, volume, change);
                });
    }

    static void release(Command command, VolumeInfo volume) {
        int action = action(command);
        ReservationType type = type(command);
        Nexus host = host(command);
        if (ignoresKey(command)) {
            command.fail(Status.INVALID_FIELD);
        } else if (action == CLEAR) {
            receive(
                    command,
                    1,
                    (key, _) -> submit(command, volume, new ReservationChange.Clear(host, key)));
        } else if (action == RELEASE && type != null) {
            receive(
                    command,
                    1,
                    (key, _) ->
                            submit(
                                    command,
                                    volume,
                                    new ReservationChange.Release(host, key, type)));
        } else {
            command.fail(Status.INVALID_FIELD);
        }
    }

    static void report(Command command, VolumeInfo volume) {
        long bytes = 4 * (Integer.toUnsignedLong(command.entry().dword10()) + 1);
        if ((command.entry().dword11() & EXTENDED_DATA_STRUCTURE) == 0) {
            command.fail(Status.HOST_IDENTIFIER_INCONSISTENT_FORMAT);
        } else if (bytes > IoCommands.BYTES_MAX) {
            command.fail(Status.INVALID_FIELD);
        } else if (bytes > command.entry().sglLength()) {
            command.fail(Status.DATA_LENGTH_INVALID);
        } else {
            int length = (int) bytes;
            command.reserve(length, () -> readTable(command, volume, length));
        }
    }

    private static void readTable(Command command, VolumeInfo volume, int bytes) {
        Controller controller = command.controller();
        Consumer<Optional<ReservationTable>> done =
                table ->
                        command.queue()
                                .slot()
                                .shard()
                                .runOrExecute(() -> report(command, table, bytes));
        controller
                .shard()
                .runOrExecute(() -> controller.association().reservations(volume.id(), done));
    }

    private static void report(Command command, Optional<ReservationTable> table, int bytes) {
        if (table.isEmpty()) {
            command.fail(ErrorMapping.status(IoError.FENCED));
            return;
        }
        Payload status =
                ReservationStatus.encode(table.get(), host(command), command.controller().id());
        byte[] data = new byte[bytes];
        status.copyTo(0, data, 0, Math.min(bytes, status.length()));
        command.succeedWith(Payload.of(data));
    }

    private static int action(Command command) {
        return command.entry().dword10() & 0x07;
    }

    private static boolean ignoresKey(Command command) {
        return (command.entry().dword10() & IGNORE_EXISTING_KEY) != 0;
    }

    private static @Nullable ReservationType type(Command command) {
        int code = command.entry().dword10() >>> 8 & 0xFF;
        for (ReservationType type : ReservationType.values()) {
            if (type.nvme() == code) {
                return type;
            }
        }
        return null;
    }

    private static Nexus host(Command command) {
        return Nexus.ofNvmeHost(command.controller().hostId());
    }

    private static void receive(Command command, int count, Keys next) {
        if (command.controller().hostId().equals(NO_HOST_ID)) {
            // All hosts without an identifier would be one registrant.
            command.fail(Status.HOST_IDENTIFIER_NOT_INITIALIZED);
            return;
        }
        // Some hosts send 16 bytes for a release too.
        command.receive(
                count * KEY_BYTES,
                2 * KEY_BYTES,
                () -> {
                    ByteBuf keys = Unpooled.wrappedBuffer(command.received().toByteArray());
                    next.accept(keys.getLongLE(0), count > 1 ? keys.getLongLE(KEY_BYTES) : 0);
                });
    }

    private static void submit(Command command, VolumeInfo volume, ReservationChange change) {
        command.submit(
                new IoRequest.ChangeReservations(volume.id(), change), _ -> command.succeed());
    }
}
