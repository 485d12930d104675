package io.ashlar.metadata.wire;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.netty.buffer.ByteBuf;
import java.util.Collections;

/**
 * A state export, in a {@link Frame}: millis, 8; term, 8; a snapshot without sessions, as in
 * SnapshotCodec.
 */
public final class StateExportCodec {
    public static final int FILE_BYTES_MAX = Frame.BYTES_MAX;

    private static final int BODY_BYTES_MAX = FILE_BYTES_MAX - Frame.HEADER_BYTES;
    private static final Frame BACKUP =
            new Frame(Frame.magic("ASHB"), "state export", 1, 1, BODY_BYTES_MAX);

    private StateExportCodec() {}

    /** A snapshot in which no client has a session. */
    public static void writeState(ByteBuf out, ControlState state) {
        SnapshotCodec.write(
                out,
                new SnapshotCodec.Snapshot(
                        state, new SessionImage(0, Collections.emptySortedMap())));
    }

    public static void write(ByteBuf out, StateExport export) {
        BACKUP.write(
                out,
                body ->
                        writeState(
                                body.writeLong(export.millis()).writeLong(export.term()),
                                export.state()));
    }

    /**
     * @throws WireFormatException for corruption, and for a version that this build does not know
     */
    public static StateExport readExport(ByteBuf in) {
        return BACKUP.read(
                in,
                body -> {
                    long millis = Wire.readLong(body);
                    long term = Wire.readLong(body);
                    return new StateExport(SnapshotCodec.read(body).state(), millis, term);
                });
    }
}
