package io.ashlar.systemtests.backup;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A volume and a raw file that get the same writes, so that the file is what the volume should
 * hold.
 */
record MirroredVolume(String url, Path file) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    static MirroredVolume create(
            DevCluster cluster, Path directory, String name, long bytes, String... options)
            throws Exception {
        Path file = directory.resolve(name + ".raw");
        Program.run(TIMEOUT, "truncate", "-s", Long.toString(bytes), file.toString()).orThrow();
        return new MirroredVolume(
                cluster.url(1, cluster.volume(name, Long.toString(bytes), options)), file);
    }

    /** Maps a volume that exists, and should hold what the file does. */
    static MirroredVolume of(DevCluster cluster, String name, Path file) throws Exception {
        cluster.ashlar(1, "volume", "map", name, "--any-host").orThrow();
        return new MirroredVolume(
                cluster.url(1, cluster.api(1).volume(name).path("anyHostLun").asInt()), file);
    }

    void writeRandom(long offset, int bytes) throws Exception {
        byte[] data = new byte[bytes];
        new Random().nextBytes(data);
        Path source = Files.write(file.resolveSibling("random"), data);
        run("write -s " + source + " " + offset + " " + bytes);
    }

    /** Runs a command of qemu-io on both. */
    void run(String command) throws Exception {
        for (String target : List.of(url, file.toString())) {
            Program.run(TIMEOUT, "qemu-io", "-f", "raw", "-d", "unmap", "-c", command, target)
                    .orThrow();
        }
    }

    void assertEqual() throws Exception {
        assertEqual(url, file);
    }

    static void assertEqual(String image, Path expected) throws Exception {
        Program.run(
                        TIMEOUT,
                        "qemu-img",
                        "compare",
                        "-f",
                        "raw",
                        "-F",
                        "raw",
                        image,
                        expected.toString())
                .orThrow();
    }
}
