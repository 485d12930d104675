package io.ashlar.simulation.mutant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The seed that last caught each mutant. It only changes the order of the search, so a stale or
 * missing entry costs time and never changes the result. Thread-safe.
 */
public final class RecordedSeeds {
    /** With {@code -Dgolden.update=true}, each new seed is saved at once. */
    public static final RecordedSeeds OF_MUTANTS =
            new RecordedSeeds(
                    Path.of("src", "test", "resources", "mutant-seeds.txt"),
                    Boolean.getBoolean("golden.update"));

    private static final String HEADER =
            "# The seed that last caught each mutant. To update: bin/test mutants -Dgolden.update=true";

    private final Path file;
    private final boolean updates;

    RecordedSeeds(Path file, boolean updates) {
        this.file = file;
        this.updates = updates;
    }

    /** Searches {@code count} seeds from {@code first} on, beginning with the recorded one. */
    public OptionalLong find(String mutant, long first, int count, LongPredicate catches) {
        long recorded = read().getOrDefault(mutant, first - 1);
        if (recorded >= first && recorded < first + count && catches.test(recorded)) {
            return OptionalLong.of(recorded);
        }
        System.out.printf(
                "%s is not caught by a recorded seed; searching (-Dgolden.update=true saves the result)%n",
                mutant);
        OptionalLong found =
                LongStream.range(first, first + count)
                        .filter(seed -> seed != recorded && catches.test(seed))
                        .findFirst();
        if (updates) {
            found.ifPresent(seed -> save(mutant, seed));
        }
        return found;
    }

    private synchronized SortedMap<String, Long> read() {
        SortedMap<String, Long> seeds = new TreeMap<>();
        try {
            for (String line : Files.readAllLines(file)) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    String[] words = line.strip().split(" +", 2);
                    seeds.put(words[0], Long.parseLong(words[1]));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return seeds;
    }

    private synchronized void save(String mutant, long seed) {
        SortedMap<String, Long> seeds = read();
        seeds.put(mutant, seed);
        List<String> lines = new ArrayList<>(List.of(HEADER));
        seeds.forEach((name, each) -> lines.add(name + " " + each));
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
