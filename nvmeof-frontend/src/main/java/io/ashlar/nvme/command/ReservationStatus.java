package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.Registration;
import io.ashlar.common.reservation.Reservation;
import io.ashlar.common.reservation.ReservationTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;

/** Reservation Status extended data structure, base specification section 7.5. */
public final class ReservationStatus {
    private static final int HEADER_BYTES = 64;
    private static final int REGISTRANT_BYTES = 64;
    private static final int PERSISTS = 1;
    private static final int NO_CONTROLLER = 0xFFFF;

    private ReservationStatus() {}

    /**
     * One entry for each registrant. Only the requesting host's entry names a controller.
     *
     * @param controllerId the controller that received the command
     */
    public static Payload encode(ReservationTable table, Nexus asker, int controllerId) {
        int count = table.registrations().size();
        Reservation held = table.reservation();
        Structure data = new Structure(HEADER_BYTES + count * REGISTRANT_BYTES);
        data.u32(0, table.generation()).u8(4, held == null ? 0 : held.type().nvme());
        data.u16(5, count).u8(9, PERSISTS);
        int at = HEADER_BYTES;
        for (Map.Entry<Nexus, Registration> each : table.registrations().entrySet()) {
            Nexus registrant = each.getKey();
            data.u16(at, registrant.equals(asker) ? controllerId : NO_CONTROLLER);
            data.u8(at + 2, table.isHolder(registrant) ? 1 : 0);
            data.u64(at + 8, each.getValue().key()).bytes(at + 16, hostId(registrant));
            at += REGISTRANT_BYTES;
        }
        return data.done();
    }

    /** An I_T nexus of SCSI has no host identifier, and gets a name-based UUID. */
    private static byte[] hostId(Nexus registrant) {
        if (registrant.isNvmeHost()) {
            return registrant.nvmeHostId();
        }
        String name = registrant.initiatorPort() + "," + registrant.targetPort();
        UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }
}
