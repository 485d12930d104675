package io.ashlar.metadata.recovery;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.ashlar.metadata.wire.StateExportCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Exports and surveys as bytes. Decoding throws {@link io.ashlar.common.data.WireFormatException}.
 */
public final class RecoveryFiles {
    private RecoveryFiles() {}

    public static byte[] encode(StateExport export) {
        ByteBuf out = Unpooled.buffer();
        StateExportCodec.write(out, export);
        return ByteBufUtil.getBytes(out);
    }

    public static byte[] encode(Survey survey) {
        ByteBuf out = Unpooled.buffer();
        StateExportCodec.write(out, survey);
        return ByteBufUtil.getBytes(out);
    }

    public static StateExport readExport(Path file) throws IOException {
        return StateExportCodec.readExport(read(file));
    }

    public static Survey readSurvey(Path file) throws IOException {
        return StateExportCodec.readSurvey(read(file));
    }

    private static ByteBuf read(Path file) throws IOException {
        if (Files.size(file) > StateExportCodec.FILE_BYTES_MAX) {
            throw new WireFormatException("it is too large for a state export or a survey");
        }
        return Unpooled.wrappedBuffer(Files.readAllBytes(file));
    }
}
