package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.format.Manifest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private static List<Manifest.CatalogEntry> after(
            Retention retention, int runs, Set<Long> damaged) {
        long start = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
        List<Manifest.CatalogEntry> catalog = new ArrayList<>();
        for (long run = 1; run <= runs; run++) {
            long now = start + (run - 1) * HOUR;
            catalog.add(new Manifest.CatalogEntry(run, now, new TreeMap<>(), 0));
            catalog = retention.apply(catalog, damaged, _ -> false, now);
        }
        return catalog.stream().filter(Manifest.CatalogEntry::isRetained).toList();
    }

    @Test
    void aYearOfHourlyBackupsIsThinnedOut() {
        assertThat(after(new Retention(2, 3, 2, 3, Duration.ZERO), 365 * 24, Set.of()))
                .extracting(entry -> Instant.ofEpochMilli(entry.millis()).toString())
                .containsExactly(
                        "2026-10-31T23:00:00Z",
                        "2026-11-30T23:00:00Z",
                        "2026-12-27T23:00:00Z",
                        "2026-12-29T23:00:00Z",
                        "2026-12-30T23:00:00Z",
                        "2026-12-31T22:00:00Z",
                        "2026-12-31T23:00:00Z");
    }

    @Test
    void aDamagedBackupDisplacesNoIntactOne() {
        assertThat(after(new Retention(2, 0, 0, 0, Duration.ZERO), 4, Set.of(3L)))
                .extracting(Manifest.CatalogEntry::run)
                .containsExactly(2L, 3L, 4L);
    }
}
