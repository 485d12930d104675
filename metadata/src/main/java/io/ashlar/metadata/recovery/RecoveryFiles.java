package io.ashlar.metadata.recovery;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.wire.StateExportCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** State exports as bytes. Decoding throws {@link io.ashlar.common.data.WireFormatException}. */
public final class RecoveryFiles {
    private RecoveryFiles() {}

    public static byte[] encode(StateExport export) {
        ByteBuf out = Unpooled.buffer();
        StateExportCodec.write(out, export);
        return ByteBufUtil.getBytes(out);
    }

    public static StateExport readExport(Path file) throws IOException {
        if (Files.size(file) > StateExportCodec.FILE_BYTES_MAX) {
            throw new WireFormatException("it is too large for a state export");
        }
        return decode(Files.readAllBytes(file));
    }

    public static StateExport decode(byte[] bytes) {
        return StateExportCodec.readExport(Unpooled.wrappedBuffer(bytes));
    }
}
