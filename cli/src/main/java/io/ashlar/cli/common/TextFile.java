package io.ashlar.cli.common;

import io.ashlar.common.Reason;
import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads small text files that options name, in the encodings that editors use. */
public final class TextFile {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private TextFile() {}

    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return SavedText.decode(in.readNBytes(FILE_BYTES_MAX));
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot read " + file + ": " + Reason.of(e) + "; correct its name or mode");
        }
    }
}
