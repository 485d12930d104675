package io.ashlar.backup;

import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Objects by which restores, also those of other clusters, keep a backup from being deleted. */
public final class Pins {
    /** A restore that takes longer writes a new pin. */
    private static final Duration LIFETIME = Duration.ofDays(7);

    /** Always exists, so a listing without it is known to be incomplete. */
    private static final String SENTINEL = "listed";

    private static final Pattern PIN = Pattern.compile("(\\d{1,10})-(\\d{1,18})");
    private static final byte[] CONTENTS = "pin\n".getBytes(StandardCharsets.US_ASCII);

    private final Series series;

    Pins(Series series) {
        this.series = series;
    }

    /**
     * @throws StorageException if the repository refuses it, as with read-only credentials
     */
    public void add(long run, long nowMillis) {
        // Whole days, so that all nodes of a restore write the same object.
        long until =
                Instant.ofEpochMilli(nowMillis)
                        .truncatedTo(ChronoUnit.DAYS)
                        .plus(LIFETIME)
                        .toEpochMilli();
        series.store().put(series.name(Series.PINS, run + "-" + until), CONTENTS);
    }

    /** Those of the runs that are known to have no pin. */
    public Set<Long> unpinned(Set<Long> runs, long nowMillis) {
        Set<Long> free = new TreeSet<>(runs);
        if (!runs.isEmpty()) {
            free.removeAll(runs(nowMillis).orElse(runs));
        }
        return free;
    }

    /** Whether a pin is known to keep any backup. */
    public boolean isAnyListed(long nowMillis) {
        return !pinned(series.list(Series.PINS), nowMillis).isEmpty();
    }

    /** The pinned runs; empty if they are unknown. */
    Optional<Set<Long>> runs(long nowMillis) {
        List<ObjectStore.Entry> entries = series.list(Series.PINS);
        if (entries.stream().noneMatch(entry -> entry.name().equals(SENTINEL))) {
            series.store().put(series.name(Series.PINS, SENTINEL), CONTENTS);
            return Optional.empty();
        }
        return Optional.of(pinned(entries, nowMillis));
    }

    private static Set<Long> pinned(List<ObjectStore.Entry> entries, long nowMillis) {
        Set<Long> runs = new HashSet<>();
        for (ObjectStore.Entry entry : entries) {
            Matcher pin = PIN.matcher(entry.name());
            if (pin.matches() && Long.parseLong(pin.group(2)) > nowMillis) {
                runs.add(Long.valueOf(pin.group(1)));
            }
        }
        return runs;
    }

    /** Deletes the pins of runs that are gone. */
    void prune(Set<Long> kept, long newestRun) {
        for (ObjectStore.Entry entry : series.list(Series.PINS)) {
            Matcher pin = PIN.matcher(entry.name());
            long run = pin.matches() ? Long.parseLong(pin.group(1)) : Long.MAX_VALUE;
            if (run <= newestRun && !kept.contains(run)) {
                series.store().delete(series.name(Series.PINS, entry.name()));
            }
        }
    }
}
