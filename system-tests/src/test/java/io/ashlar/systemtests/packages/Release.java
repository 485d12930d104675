package io.ashlar.systemtests.packages;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A source tree, and the package that was built from it. Releases are built from the Git history
 * once, into the cache that all clones share.
 */
public record Release(Path sources, Path deb) {
    /** Includes the wait for another process that builds the same release. */
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(45);

    /** The release with the package that its own {@code bin/package} makes. */
    public static Release build(ReleasedVersion version) throws IOException, InterruptedException {
        try (var _ = Packages.lock()) {
            List<Path> paths = build(version, "package");
            return new Release(paths.get(0), paths.get(1));
        }
    }

    /** A source tree of the release whose {@code bin/ashlar} is ready to run. */
    public static Path program(ReleasedVersion version) throws IOException, InterruptedException {
        return build(version, "program").getFirst();
    }

    private static List<Path> build(ReleasedVersion version, String kind)
            throws IOException, InterruptedException {
        Path script = Packages.HOME.resolve("system-tests/src/test/release/build");
        return Program.run(BUILD_TIMEOUT, script.toString(), version.commit(), kind)
                .orThrow()
                .output()
                .lines()
                .map(Path::of)
                .toList();
    }
}
