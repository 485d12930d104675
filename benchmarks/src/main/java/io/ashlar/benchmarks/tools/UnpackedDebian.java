package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs programs from Debian packages that are unpacked instead of installed. They see their state
 * directory as {@code /srv}, and write nowhere else.
 */
public final class UnpackedDebian {
    private static final Duration UNPACK_LIMIT = Duration.ofMinutes(10);
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(1);

    private final Workplace place;
    private final Path inside;
    private final Path root;
    private final Path state;

    /**
     * @param name of the directories for the packages and for their state
     */
    public UnpackedDebian(Workplace place, String name, List<String> packages) {
        this.place = place;
        Path scripts = place.home().resolve("benchmarks/src/main/peers");
        this.inside = scripts.resolve("inside");
        this.root = place.home().resolve("benchmarks/target").resolve(name);
        this.state = place.directory().resolve(name);
        place.run(UNPACK_LIMIT, scripts.resolve("unpack"), root, packages);
        try {
            Files.createDirectories(state);
        } catch (IOException e) {
            throw new BenchmarkException(state + " cannot be made: " + e.getMessage());
        }
    }

    /** The host path of its {@code /srv}. */
    public Path state() {
        return state;
    }

    public String run(Object... command) {
        return place.run(COMMAND_LIMIT, inside, root, state, command);
    }

    public Process start(String name, Object... command) {
        return place.start(name, inside, root, state, command);
    }
}
