package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.Manifest.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which backups to keep: the {@code last} ones, and the newest of each of that many days, ISO weeks
 * and months (UTC) that have a backup. Backups are ordered by run, and the current time decides
 * only when a delay ends, so a clock that jumps cannot expire all of them.
 *
 * @param delay how long a backup stays retained after newer ones have displaced it
 */
public record Retention(int last, int daily, int weekly, int monthly, Duration delay) {

    /** How long a retired backup's objects stay, for restores that could not write a pin. */
    static final Duration GRACE = Duration.ofDays(1);

    /**
     * Returns the next catalog.
     *
     * @param catalog the previous one, followed by the new backup
     * @param damaged runs that must not displace an intact backup
     */
    List<CatalogEntry> apply(
            List<CatalogEntry> catalog, Set<Long> damaged, LongPredicate isPinned, long nowMillis) {
        Set<Long> kept = select(catalog, damaged);
        if (delay.isPositive()) {
            int settled = settledCount(catalog, nowMillis);
            kept.addAll(select(catalog.subList(0, settled), damaged));
            catalog.subList(settled, catalog.size())
                    .forEach(entry -> {
                        if (entry.isRetained()) {
                            kept.add(entry.run());
                        }
                    });
        }
        List<CatalogEntry> next = new ArrayList<>();
        for (CatalogEntry entry : catalog) {
            if (kept.contains(entry.run()) || isPinned.test(entry.run())) {
                next.add(entry);
            } else if (entry.isRetained() || entry.retiredMillis() > nowMillis) {
                next.add(entry.retiredAt(nowMillis));
            } else if (nowMillis - entry.retiredMillis() < GRACE.toMillis()) {
                next.add(entry);
            }
        }
        return next;
    }

    /** The runs of a catalog that are not retained, also those within their grace period. */
    public Set<Long> surplus(Manifest newest, SeriesContents contents, long nowMillis) {
        List<CatalogEntry> existing =
                newest.catalog().stream()
                        .filter(entry -> contents.backup(entry.run()).isPresent())
                        .toList();
        Set<Long> damaged =
                contents.backups().stream()
                        .filter(Backup::isDamaged)
                        .map(Backup::run)
                        .collect(Collectors.toSet());
        Set<Long> surplus = new TreeSet<>();
        Stream.concat(
                        newest.catalog().stream(),
                        apply(existing, damaged, _ -> false, nowMillis).stream())
                .filter(entry -> !entry.isRetained())
                .forEach(entry -> surplus.add(entry.run()));
        return surplus;
    }

    /** The runs of a catalog whose grace period is over. */
    public static Set<Long> expired(Manifest newest, long nowMillis) {
        return newest.catalog().stream()
                .filter(entry ->
                        !entry.isRetained()
                                && nowMillis - entry.retiredMillis() >= GRACE.toMillis())
                .map(CatalogEntry::run)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * How many backups of a catalog were complete a whole delay ago. A catalog has only the times
     * at which they began, so the start of the next backup proves completion. Dates in the future
     * are ignored.
     */
    private int settledCount(List<CatalogEntry> catalog, long nowMillis) {
        int count = 0;
        for (int i = 0; i < catalog.size(); i++) {
            long ageMillis = nowMillis - catalog.get(i).millis();
            if (ageMillis >= delay.toMillis()) {
                count = i;
            } else if (ageMillis >= 0) {
                break;
            }
        }
        return count;
    }

    private Set<Long> select(List<CatalogEntry> catalog, Set<Long> damaged) {
        List<CatalogEntry> retained =
                catalog.reversed().stream().filter(CatalogEntry::isRetained).toList();
        Set<Long> kept = select(retained);
        kept.addAll(
                select(retained.stream().filter(entry -> !damaged.contains(entry.run())).toList()));
        return kept;
    }

    private Set<Long> select(List<CatalogEntry> newestFirst) {
        Set<Long> kept = new HashSet<>();
        newestFirst.stream().limit(Math.max(1, last)).forEach(entry -> kept.add(entry.run()));
        keepNewestOfEach(newestFirst, daily, day -> day, kept);
        keepNewestOfEach(newestFirst, weekly, day -> day.with(java.time.DayOfWeek.MONDAY), kept);
        keepNewestOfEach(newestFirst, monthly, YearMonth::from, kept);
        return kept;
    }

    private static void keepNewestOfEach(
            List<CatalogEntry> newestFirst,
            int count,
            Function<LocalDate, Object> periodOf,
            Set<Long> kept) {
        Set<Object> periods = new HashSet<>();
        for (CatalogEntry entry : newestFirst) {
            LocalDate day =
                    LocalDate.ofInstant(Instant.ofEpochMilli(entry.millis()), ZoneOffset.UTC);
            if (periods.size() < count && periods.add(periodOf.apply(day))) {
                kept.add(entry.run());
            }
        }
    }
}
