package io.ashlar.metadata.recovery;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.state.StateBackup;
import io.ashlar.metadata.state.Survey;
import io.ashlar.metadata.wire.BackupCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Backups and surveys as bytes. Decoding throws {@link io.ashlar.common.data.WireFormatException}. */
public final class RecoveryFiles {
    private RecoveryFiles() {}

    public static byte[] encode(StateBackup backup) {
        ByteBuf out = Unpooled.buffer();
        BackupCodec.write(out, backup);
        return ByteBufUtil.getBytes(out);
    }

    public static byte[] encode(Survey survey) {
        ByteBuf out = Unpooled.buffer();
        BackupCodec.write(out, survey);
        return ByteBufUtil.getBytes(out);
    }

    public static StateBackup readBackup(Path file) throws IOException {
        return BackupCodec.readBackup(read(file));
    }

    public static Survey readSurvey(Path file) throws IOException {
        return BackupCodec.readSurvey(read(file));
    }

    private static ByteBuf read(Path file) throws IOException {
        if (Files.size(file) > BackupCodec.FILE_BYTES_MAX) {
            throw new WireFormatException("it is too large for a backup or a survey");
        }
        return Unpooled.wrappedBuffer(Files.readAllBytes(file));
    }
}
