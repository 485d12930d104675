package io.ashlar.systemtests.packages;

import io.ashlar.systemtests.cluster.Forks;
import io.ashlar.systemtests.cluster.Program;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What {@code bin/package} builds. */
public record Packages(Path tarball, Path deb, Optional<Path> rpm) {
    public static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();
    public static final Path TARGET = Path.of(System.getProperty("ashlar.target")).toAbsolutePath();

    private static Packages built;

    /** Packaging runs in the outer network namespace, and starts nodes at fixed addresses. */
    static Closeable lock() throws IOException {
        return Forks.lock("packaging", false);
    }

    /** Builds them, unless an earlier suite has done that from the same sources. */
    public static Packages build() throws IOException, InterruptedException {
        if (built != null) {
            return built;
        }
        List<String> command =
                List.of(
                        HOME.resolve("system-tests/src/test/servers/package").toString(),
                        TARGET.resolve("package").toString());
        List<String> files;
        try (var _ = lock()) {
            files =
                    Program.run(Duration.ofMinutes(10), Map.of(), command)
                            .orThrow()
                            .output()
                            .lines()
                            .toList();
        }
        built =
                new Packages(
                        Path.of(files.get(0)),
                        Path.of(files.get(1)),
                        files.stream()
                                .filter(file -> file.endsWith(".rpm"))
                                .map(Path::of)
                                .findFirst());
        return built;
    }
}
