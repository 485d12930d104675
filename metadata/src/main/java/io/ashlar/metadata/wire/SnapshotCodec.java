package io.ashlar.metadata.wire;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.legacy.formats.Format5;
import io.ashlar.metadata.model.NewerFormatException;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.schema.ProtoCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** A snapshot of all that the state machine knows: the control state, then the sessions. */
public final class SnapshotCodec {
    private static final int VERSION = FormatVersion.NEWEST.state();

    private static final Frame FRAME =
            new Frame(
                    Frame.magic("ASHS"),
                    "metadata snapshot",
                    Format5.OLDEST_SNAPSHOT,
                    VERSION,
                    Frame.BYTES_MAX - Frame.HEADER_BYTES);

    private SnapshotCodec() {}

    /** The contents of a snapshot. */
    public record Snapshot(ControlState state, SessionImage sessions) {}

    /** Writes the version that every node can read. */
    public static void write(ByteBuf out, Snapshot snapshot) {
        if (snapshot.state().versions().isFormat6()) {
            FRAME.write(
                    out,
                    snapshot.state().versions().formats().state(),
                    body -> {
                        ProtoCodec.write(body, snapshot.state());
                        ProtoCodec.write(body, snapshot.sessions());
                    });
        } else {
            FRAME.write(
                    out,
                    FormatVersion.PREVIOUS.state(),
                    body -> {
                        Format5.writeState(body, snapshot.state());
                        Format5.writeSessions(body, snapshot.sessions());
                    });
        }
    }

    /**
     * Encodes a snapshot that is to replace the log, and decodes it again.
     *
     * @throws WireFormatException if it cannot be encoded, or does not decode to the same state
     */
    public static byte[] encodeVerified(Snapshot snapshot) {
        ByteBuf out = Unpooled.buffer(4096);
        try {
            write(out, snapshot);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NewerFormatException e) {
            throw new WireFormatException("it cannot be encoded: " + e.getMessage());
        }
        if (!read(out.duplicate()).state().equals(snapshot.state())) {
            throw new WireFormatException("it decodes to another state");
        }
        return ByteBufUtil.getBytes(out);
    }

    /**
     * @throws WireFormatException for anything that {@link #write} did not write
     */
    public static Snapshot read(ByteBuf in) {
        return FRAME.read(
                in,
                (body, version) ->
                        version == VERSION
                                ? new Snapshot(
                                        ProtoCodec.readState(body), ProtoCodec.readSessions(body))
                                : new Snapshot(
                                        Format5.readState(body, version),
                                        Format5.readSessions(body)));
    }
}
