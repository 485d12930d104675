package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs programs from Debian packages that are unpacked instead of installed. They see their state
 * directory as {@code /srv}, and write nowhere else.
 */
public final class UnpackedDebian {
    private static final Duration UNPACK_LIMIT = Duration.ofMinutes(10);
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(1);

    private final Workplace place;
    private final Path scripts;
    private final Path root;
    private final Path state;

    /**
     * @param name of the directories for the packages and for their state
     */
    public UnpackedDebian(Workplace place, String name, List<String> packages) {
        this.place = place;
        this.scripts = place.home().resolve("benchmarks/src/main/peers");
        this.root = place.home().resolve("benchmarks/target").resolve(name);
        this.state = place.directory().resolve(name);
        List<String> unpack = new ArrayList<>(List.of(scripts.resolve("unpack").toString()));
        unpack.add(root.toString());
        unpack.addAll(packages);
        place.run(UNPACK_LIMIT, unpack);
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

    public String run(String... command) {
        return place.run(COMMAND_LIMIT, inside(command));
    }

    public Process start(String name, String... command) {
        return place.start(name, inside(command));
    }

    private List<String> inside(String... command) {
        List<String> all = new ArrayList<>(List.of(scripts.resolve("inside").toString()));
        all.addAll(List.of(root.toString(), state.toString()));
        all.addAll(List.of(command));
        return all;
    }
}
