package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The result of a process in which the node's own code checks a configuration. */
record CheckProcess(int exitCode, String output) {
    /** More than the check itself waits for a disk. */
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

    /**
     * @throws CliException if it does not end in time
     */
    static CheckProcess run(List<String> command) throws IOException {
        Path file = Files.createTempFile("ashlar-node", ".txt");
        try {
            Process check =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(file.toFile())
                            .start();
            boolean hasEnded = check.waitFor(CHECK_TIMEOUT);
            check.destroyForcibly();
            String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            if (!hasEnded) {
                throw CliException.failed(
                        output
                                + "the checks did not end within %s s; look for a hung disk with 'ashlar check'"
                                        .formatted(CHECK_TIMEOUT.toSeconds()));
            }
            return new CheckProcess(check.exitValue(), output);
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        } finally {
            Files.delete(file);
        }
    }
}
