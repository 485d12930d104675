package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;

/** Has the processes of a cluster find that a disk fails: writing and fsync end with EIO. */
public final class FailingDisk {
    private final Path shim;
    private final Path trigger;

    /**
     * @param home the repository
     * @param target a directory for what is built
     * @param name of its own for each cluster
     */
    public FailingDisk(Path home, Path target, String name)
            throws IOException, InterruptedException {
        shim = target.toAbsolutePath().resolve("ioerror.so");
        trigger = target.toAbsolutePath().resolve(name);
        repair();
        Program.run(
                        Duration.ofMinutes(1),
                        "cc",
                        "-shared",
                        "-fPIC",
                        "-O2",
                        "-o",
                        shim.toString(),
                        home.resolve("system-tests/src/test/c/ioerror.c").toString(),
                        "-ldl")
                .orThrow();
    }

    /** What the processes need in theirs. */
    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", shim.toString(), "ASHLAR_IO_ERRORS", trigger.toString());
    }

    /** From now on, for all files below a directory. */
    public void fail(String directory) throws IOException {
        Files.writeString(trigger, directory + "/");
    }

    /** Delays the writes and fsyncs below a directory instead. */
    public void delay(String directory, Duration delay) throws IOException {
        // Atomically, since a partial file would fail them.
        Path next =
                Files.writeString(
                        trigger.resolveSibling(trigger.getFileName() + ".new"),
                        directory + "/\n" + delay.toMillis());
        Files.move(next, trigger, StandardCopyOption.ATOMIC_MOVE);
    }

    public void repair() throws IOException {
        Files.deleteIfExists(trigger);
    }
}
