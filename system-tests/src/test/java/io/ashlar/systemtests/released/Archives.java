package io.ashlar.systemtests.released;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Packs and unpacks directories with tar and zstd. */
final class Archives {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String COMPRESSOR = "--use-compress-program=zstd --long=27";

    private Archives() {}

    /**
     * @param excluded patterns of tar's {@code --exclude}
     */
    static void pack(Path directory, Path archive, List<String> excluded)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tar", COMPRESSOR, "--sparse"));
        excluded.forEach(pattern -> command.add("--exclude=" + pattern));
        command.addAll(List.of("-C", directory.toString(), "-cf", archive.toString(), "."));
        Program.run(TIMEOUT, Map.of(), command).orThrow();
    }

    static void unpack(Path archive, Path directory) throws IOException, InterruptedException {
        // An interrupted run leaves files that would mix with the archive's.
        remove(directory);
        Files.createDirectories(directory);
        Program.run(
                        TIMEOUT,
                        "tar",
                        COMPRESSOR,
                        "-C",
                        directory.toString(),
                        "-xf",
                        archive.toString())
                .orThrow();
    }

    static void remove(Path directory) throws IOException, InterruptedException {
        Program.run(TIMEOUT, "rm", "-rf", "--one-file-system", directory.toString()).orThrow();
    }
}
