package io.ashlar.metadata.wire;

import io.ashlar.common.Check;
import io.ashlar.common.data.Wire;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.legacy.formats.Format5;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.wire.schema.ProtoCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * One entry of Raft's log: the commands that arrived together, in order.
 *
 * <pre>
 * count, 4 bytes; then for each command:
 *   client, 16 bytes; sequence, 8; settledBelow, 8; viewIndex, 8; command, as in ProtoCodec
 * </pre>
 *
 * <p>Until format version 6 is active, the frame has version 1, and commands as in {@link Format5}.
 */
public final class EntryCodec {
    /** Commands of one entry. */
    public static final int COMMANDS_MAX = 256;

    /** Bytes of one entry, frame included. */
    public static final int ENTRY_BYTES_MAX = 2 * 1024 * 1024;

    private static final int BEFORE_FORMAT_6 = 1;
    private static final int VERSION = 2;
    private static final Frame FRAME =
            new Frame(
                    Frame.magic("ASHC"),
                    "metadata command",
                    BEFORE_FORMAT_6,
                    VERSION,
                    ENTRY_BYTES_MAX - Frame.HEADER_BYTES);
    private static final int ENVELOPE_BYTES_MIN = 41;

    private EntryCodec() {}

    /**
     * @throws IllegalArgumentException if there are too many commands, or too long ones
     * @throws NewerFormatException if the active version lacks a command
     */
    public static void write(ByteBuf out, Versions versions, List<Envelope> envelopes) {
        Check.argument(
                !envelopes.isEmpty() && envelopes.size() <= COMMANDS_MAX,
                "%s commands in one entry",
                envelopes.size());
        FRAME.write(
                out,
                versions.isFormat6() ? VERSION : BEFORE_FORMAT_6,
                body -> {
                    body.writeInt(envelopes.size());
                    envelopes.forEach(envelope -> writeEnvelope(body, versions, envelope));
                });
    }

    /**
     * @throws io.ashlar.common.data.WireFormatException for anything that {@link #write} did not
     *     write
     */
    public static List<Envelope> read(ByteBuf in) {
        return FRAME.read(
                in,
                (body, version) -> {
                    int count = Wire.readCount(body, COMMANDS_MAX, ENVELOPE_BYTES_MIN);
                    List<Envelope> envelopes = new ArrayList<>(count);
                    for (int i = 0; i < count; i++) {
                        envelopes.add(readEnvelope(body, version));
                    }
                    return envelopes;
                });
    }

    /** Bytes that a command takes within an entry. */
    public static int bytesOf(Versions versions, Envelope envelope) {
        ByteBuf out = Unpooled.buffer(256);
        writeEnvelope(out, versions, envelope);
        return out.readableBytes();
    }

    private static void writeEnvelope(ByteBuf out, Versions versions, Envelope envelope) {
        Wire.writeUuid(out, envelope.client());
        out.writeLong(envelope.sequence())
                .writeLong(envelope.settledBelow())
                .writeLong(envelope.viewIndex());
        if (versions.isFormat6()) {
            ProtoCodec.write(out, envelope.command());
        } else {
            Format5.writeCommand(out, versions.active(), envelope.command());
        }
    }

    private static Envelope readEnvelope(ByteBuf in, int version) {
        UUID client = Wire.readUuid(in);
        long sequence = Wire.readLong(in);
        long settledBelow = Wire.readLong(in);
        long viewIndex = Wire.readLong(in);
        Check.argument(
                sequence >= 1 && settledBelow <= sequence && viewIndex >= 0,
                "sequence %s, settled below %s, view %s",
                sequence,
                settledBelow,
                viewIndex);
        Command command = version == VERSION ? ProtoCodec.readCommand(in) : Format5.readCommand(in);
        return new Envelope(client, sequence, settledBelow, viewIndex, command);
    }
}
