package io.ashlar.common.reservation;

import io.ashlar.codegen.Variants;
import io.ashlar.codegen.Variants.Tag;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes reservation tables and changes. The enclosing format's version covers this one.
 * Big-endian; an optional value is preceded by a byte 0 or 1.
 */
public final class ReservationCodec {
    /** An initiator port: a name of up to 223 characters and its protocol's suffix. */
    public static final int PORT_BYTES_MAX = 256;

    private static final int REGISTRATION_BYTES_MIN = 20;
    private static final int NOTICE_BYTES_MIN = 13;

    private ReservationCodec() {}

    /** Writes everything except write protection, which is stored separately. */
    public static void writeTable(ByteBuf out, ReservationTable table) {
        out.writeLong(table.generation());
        out.writeInt(table.registrations().size());
        table.registrations()
                .forEach((nexus, registration) -> {
                    writeNexus(out, nexus);
                    out.writeLong(registration.key()).writeLong(registration.formerKey());
                });
        Reservation held = table.reservation();
        out.writeByte(held == null ? 0 : held.type().scsi());
        if (held != null && held.holder() != null) {
            writeNexus(out, held.holder());
        }
        LegacyReservation legacy = table.legacy();
        out.writeBoolean(legacy != null);
        if (legacy != null) {
            writeLegacy(out, legacy);
        }
        out.writeLong(table.noticeCount()).writeInt(table.notices().size());
        table.notices()
                .forEach((nexus, notice) -> {
                    writeNexus(out, nexus);
                    out.writeLong(notice.number()).writeByte(notice.kind().code());
                });
        ReservationChange last = table.last();
        out.writeBoolean(last != null);
        if (last != null) {
            writeChange(out, last);
        }
    }

    /**
     * @throws WireFormatException for anything that {@link #writeTable} did not write
     */
    public static ReservationTable readTable(ByteBuf in) {
        long generation = Wire.readLong(in);
        TreeMap<Nexus, Registration> registrations = new TreeMap<>();
        int count = Wire.readCount(in, ReservationTable.REGISTRATIONS_MAX, REGISTRATION_BYTES_MIN);
        for (int i = 0; i < count; i++) {
            Nexus nexus = readNexus(in);
            Registration registration = new Registration(Wire.readLong(in), Wire.readLong(in));
            if (registration.key() == 0 || registrations.put(nexus, registration) != null) {
                throw new WireFormatException(nexus + " has key 0, or is there twice");
            }
        }
        Reservation held = readReservation(in);
        LegacyReservation legacy = Wire.readBoolean(in) ? readLegacy(in) : null;
        long noticeCount = Wire.readLong(in);
        TreeMap<Nexus, Notice> notices = new TreeMap<>();
        for (int i = Wire.readCount(in, ReservationTable.NOTICES_MAX, NOTICE_BYTES_MIN);
                i > 0;
                i--) {
            Nexus nexus = readNexus(in);
            if (notices.put(
                            nexus,
                            new Notice(
                                    Wire.readLong(in),
                                    Wire.readCode(in, Notice.Kind.values(), Notice.Kind::code)))
                    != null) {
                throw new WireFormatException(nexus + " is there twice");
            }
        }
        return new ReservationTable(
                generation,
                registrations,
                held,
                legacy,
                noticeCount,
                notices,
                Wire.readBoolean(in) ? readChange(in) : null,
                WriteProtection.NONE);
    }

    public static void writeProtection(ByteBuf out, WriteProtection protection) {
        out.writeBoolean(protection.isSet()).writeLong(protection.number());
        Nexus actor = protection.actor();
        out.writeBoolean(actor != null);
        if (actor != null) {
            writeNexus(out, actor);
        }
        out.writeLong(protection.othersNumber());
    }

    /**
     * @throws WireFormatException for anything that {@link #writeProtection} did not write
     */
    public static WriteProtection readProtection(ByteBuf in) {
        return new WriteProtection(
                Wire.readBoolean(in),
                Wire.readLong(in),
                Wire.readBoolean(in) ? readNexus(in) : null,
                Wire.readLong(in));
    }

    private static @Nullable Reservation readReservation(ByteBuf in) {
        int code = Wire.readByte(in);
        if (code == 0) {
            return null;
        }
        ReservationType type = type(code);
        return new Reservation(type, type.isAllRegistrants() ? null : readNexus(in));
    }

    /** Whether {@link #readChange} would accept the change. */
    public static boolean isWithinLimits(ReservationChange change) {
        ByteBuf bytes = Unpooled.buffer();
        try {
            writeChange(bytes, change);
            return readChange(bytes).equals(change);
        } catch (IllegalArgumentException | WireFormatException _) {
            return false;
        }
    }

    public static void writeChange(ByteBuf out, ReservationChange change) {
        ReservationChangeVariants.write(out, change);
    }

    /**
     * @throws WireFormatException for anything that {@link #writeChange} did not write
     */
    @Variants(
            of = ReservationChange.class,
            name = "change of reservations",
            values = {ReservationCodec.class},
            table = {
                @Tag(code = 1, type = ReservationChange.Register.class),
                @Tag(code = 2, type = ReservationChange.Reserve.class),
                @Tag(code = 3, type = ReservationChange.Release.class),
                @Tag(code = 4, type = ReservationChange.Clear.class),
                @Tag(code = 5, type = ReservationChange.Preempt.class),
                @Tag(code = 6, type = ReservationChange.Move.class),
                @Tag(code = 7, type = ReservationChange.LegacyReserve.class),
                @Tag(code = 8, type = ReservationChange.LegacyRelease.class),
                @Tag(code = 9, type = ReservationChange.LegacyEnd.class),
                @Tag(code = 10, type = ReservationChange.Erase.class),
                @Tag(code = 11, type = ReservationChange.Protect.class),
                @Tag(code = 12, type = ReservationChange.Unprotect.class)
            })
    public static ReservationChange readChange(ByteBuf in) {
        return ReservationChangeVariants.read(Wire.readByte(in), in);
    }

    static void writePorts(ByteBuf out, List<String> ports) {
        out.writeInt(ports.size());
        ports.forEach(port -> Wire.writeString(out, port));
    }

    static List<String> readPorts(ByteBuf in) {
        return Wire.readList(
                in,
                ReservationChange.Register.OTHERS_MAX,
                () -> Wire.readString(in, PORT_BYTES_MAX));
    }

    static void writeNexus(ByteBuf out, Nexus nexus) {
        Wire.writeString(out, nexus.initiatorPort());
        out.writeShort(nexus.targetPort());
    }

    static Nexus readNexus(ByteBuf in) {
        return new Nexus(Wire.readString(in, PORT_BYTES_MAX), Wire.readShort(in));
    }

    static void writeLegacy(ByteBuf out, LegacyReservation legacy) {
        out.writeShort(legacy.ingress().node().value());
        out.writeLong(legacy.ingress().incarnation()).writeLong(legacy.association());
    }

    static LegacyReservation readLegacy(ByteBuf in) {
        int node = Wire.readShort(in);
        if (node == 0) {
            throw new WireFormatException("node 0");
        }
        return new LegacyReservation(
                new ProcessId(new NodeId(node), Wire.readLong(in)), Wire.readLong(in));
    }

    static void writeType(ByteBuf out, ReservationType type) {
        out.writeByte(type.scsi());
    }

    static ReservationType readType(ByteBuf in) {
        return type(Wire.readByte(in));
    }

    private static ReservationType type(int code) {
        for (ReservationType type : ReservationType.values()) {
            if (type.scsi() == code) {
                return type;
            }
        }
        throw new WireFormatException("type of reservation " + code);
    }
}
