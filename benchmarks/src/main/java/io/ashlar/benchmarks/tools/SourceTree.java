package io.ashlar.benchmarks.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Names the commit that a source tree has. */
public final class SourceTree {
    /** The tree from which the benchmark was started. */
    public static final Path HOME = Path.of(System.getProperty("ashlar.home", "")).toAbsolutePath();

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String DIRTY = "-dirty";
    private static final String NO_COMMIT = "the build in ";

    private SourceTree() {}

    /** Returns a tree's absolute path, or throws if it is not built. */
    public static Path built(Path tree) {
        if (!Files.isDirectory(tree.resolve("cli/target/dist/lib"))) {
            throw new BenchmarkException(
                    tree + " is not a built source tree; run 'bin/ashlar --version' there");
        }
        return tree.toAbsolutePath().normalize();
    }

    /** The tree's version. Changes to the page that the benchmark writes do not make it dirty. */
    public static String version(Workplace place, Path tree) {
        if (!Files.exists(tree.resolve(".git"))) {
            return NO_COMMIT + tree.getFileName();
        }
        String changes = git(place, tree, "status", "--porcelain", "--", ":!docs/figures.md");
        return "commit "
                + git(place, tree, "rev-parse", "--short=8", "HEAD")
                + (changes.isEmpty() ? "" : DIRTY);
    }

    public static boolean isPublishable(String version) {
        return !version.contains(DIRTY) && !version.startsWith(NO_COMMIT);
    }

    /**
     * @param version of any store
     * @throws BenchmarkException if that version is not reproducible
     */
    public static void checkPublishable(String version) {
        if (!isPublishable(version)) {
            throw new BenchmarkException(
                    "--publish needs a committed build, not "
                            + version
                            + "; commit what 'git status' lists, and measure without --add");
        }
    }

    private static String git(Workplace place, Path tree, String... arguments) {
        return place.run(LIMIT, "git", "-C", tree, arguments).strip();
    }
}
