package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.legacy.CommandVersions;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.NewerFormatException;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.model.SessionImage.Session;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Format5Proto;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Reads commands and snapshots of format versions 1 to 5, and writes those of version 5.
 *
 * <pre>
 * state     as in ControlStateCodec; since snapshot version 26, a StateSection as in ProtoFields
 * sessions  forgottenIndex, 8 bytes; count, 4; then for each:
 *             client, 16; lastIndex, 8; settledBelow, 8; results, 4; then for each:
 *               sequence, 8; outcome, as in OutcomeCodec
 * </pre>
 */
public final class Format5 {
    /** The first version of snapshots that was released. */
    public static final int OLDEST_SNAPSHOT = 18;

    private static final int SESSION_BYTES_MIN = 36;
    private static final int RESULT_BYTES_MIN = 19;
    private static final ScopedValue<Integer> ACTIVE = ScopedValue.newInstance();

    private Format5() {}

    /**
     * @throws NewerFormatException if the command, or one within it, needs a newer version than
     *     {@code active}; a node that cannot decode it would halt
     */
    public static void writeCommand(ByteBuf out, int active, Command command) {
        ScopedValue.where(ACTIVE, active).run(() -> CommandFormat.write(out, command));
    }

    static void checkVersion(Command command) {
        int active = ACTIVE.orElse(FormatVersion.PREVIOUS.number());
        int needed = CommandVersions.of(command);
        if (needed > active) {
            throw new NewerFormatException(needed, active);
        }
    }

    public static Command readCommand(ByteBuf in) {
        return CommandFormat.read(in);
    }

    /** Writes the parts of a node's record that format version 1 has. */
    public static void writeNode(ByteBuf out, NodeRecord node) {
        Fields.writeNodeRecord(out, node);
    }

    public static NodeRecord readNode(ByteBuf in) {
        return Fields.readNodeRecord(in);
    }

    public static void writeState(ByteBuf out, ControlState state) {
        ControlStateCodec.write(out, state);
        ProtoFields.write(out, ProtoMapper.writeState(StateSection.of(state)));
    }

    /**
     * @param version of the snapshot around it
     */
    public static ControlState readState(ByteBuf in, int version) {
        ControlState state = ControlStateCodec.read(in, version);
        return version >= ControlStateCodec.VERSION_WITH_PROTOBUF
                ? ProtoMapper.readState(ProtoFields.read(in, Format5Proto.State.parser()))
                        .addTo(state)
                : state;
    }

    public static void writeSessions(ByteBuf out, SessionImage image) {
        out.writeLong(image.forgottenIndex()).writeInt(image.sessions().size());
        image.sessions()
                .forEach((client, session) -> {
                    Wire.writeUuid(out, client);
                    out.writeLong(session.lastIndex())
                            .writeLong(session.settledBelow())
                            .writeInt(session.results().size());
                    session.results()
                            .forEach((sequence, outcome) ->
                                    OutcomeCodec.write(out.writeLong(sequence), outcome));
                });
    }

    public static SessionImage readSessions(ByteBuf in) {
        long forgottenIndex = Wire.readLong(in);
        TreeMap<UUID, Session> sessions = new TreeMap<>();
        for (int i = Wire.readCount(in, SessionImage.SESSIONS_MAX, SESSION_BYTES_MIN); i > 0; i--) {
            UUID client = Wire.readUuid(in);
            long lastIndex = Wire.readLong(in);
            long settledBelow = Wire.readLong(in);
            TreeMap<Long, Outcome> results = new TreeMap<>();
            for (int j = Wire.readCount(in, SessionImage.RESULTS_MAX, RESULT_BYTES_MIN);
                    j > 0;
                    j--) {
                long sequence = Wire.readLong(in);
                if (results.put(sequence, OutcomeCodec.read(in)) != null) {
                    throw new WireFormatException("sequence " + sequence + " is there twice");
                }
            }
            Session session =
                    new Session(
                            lastIndex, settledBelow, Collections.unmodifiableSortedMap(results));
            if (sessions.put(client, session) != null) {
                throw new WireFormatException("client " + client + " is there twice");
            }
        }
        return new SessionImage(forgottenIndex, Collections.unmodifiableSortedMap(sessions));
    }
}
