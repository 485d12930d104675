package io.ashlar.common.files;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens files with {@code O_DIRECT}. */
public final class DirectIo {
    private DirectIo() {}

    /** Null unless the file system allows direct I/O in blocks of 4 KiB. */
    public static @Nullable FileChannel open(Path path, OpenOption how) throws IOException {
        if (Sizes.BLOCK_BYTES % Files.getFileStore(path).getBlockSize() != 0) {
            return null;
        }
        try {
            // By reflection, since referencing this JDK-specific class causes a compiler warning.
            Object option =
                    Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .getField("DIRECT")
                            .get(null);
            return FileChannel.open(path, how, (OpenOption) option);
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            return null;
        }
    }
}
