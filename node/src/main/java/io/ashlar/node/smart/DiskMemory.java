package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.DiskChecks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Combines a device's new readings with the saved state of its disks. A disk that is about to fail
 * often stops answering, so only a complete report improves a verdict.
 */
final class DiskMemory {
    /** How long a disk is listed after it has gone, unless another takes its place. */
    private static final Duration DETACHED_MAX = Duration.ofDays(7);

    /** ATA's statistic of wear has one byte, and may wrap around from above this. */
    private static final long WEAR_PERCENT_HIGH = 200;

    private DiskMemory() {}

    /** Disks keep their positions, on which the subjects of their conditions depend. */
    static List<Schemas.Disk> update(
            List<Schemas.Disk> known, List<Reading> readings, Instant now) {
        List<Reading> left = new ArrayList<>(readings);
        Map<Integer, Reading> matched = new HashMap<>();
        // A reboot changes names, and a disk that does not answer has no serial number.
        List<BiPredicate<Schemas.Disk, Schemas.Disk>> rules =
                List.of(
                        (former, read) ->
                                hasSameSerial(former, read) && former.name().equals(read.name()),
                        DiskMemory::hasSameSerial,
                        (former, read) -> former.name().equals(read.name()),
                        (_, _) -> true);
        for (var rule : rules) {
            for (int i = 0; i < known.size(); i++) {
                Schemas.Disk former = known.get(i);
                Optional<Reading> found =
                        left.stream().filter(each -> rule.test(former, each.disk())).findFirst();
                if (found.isPresent() && matched.putIfAbsent(i, found.get()) == null) {
                    left.remove(found.get());
                }
            }
        }
        List<Schemas.Disk> next = new ArrayList<>();
        for (int i = 0; i < known.size(); i++) {
            Schemas.Disk former = known.get(i);
            Reading reading = matched.get(i);
            if (reading != null) {
                next.add(combine(former, reading));
            } else if (isRecent(former.reportedAt(), now)) {
                next.add(asLastSeen(former, former.name(), "it is no longer attached"));
            }
        }
        left.forEach(reading -> next.add(reading.disk()));
        return List.copyOf(next);
    }

    private static boolean hasSameSerial(Schemas.Disk one, Schemas.Disk other) {
        return one.serial() != null && Objects.equals(one.serial(), other.serial());
    }

    private static boolean isRecent(@Nullable String reportedAt, Instant now) {
        return reportedAt != null && Instant.parse(reportedAt).plus(DETACHED_MAX).isAfter(now);
    }

    private static Schemas.Disk combine(Schemas.Disk former, Reading reading) {
        Schemas.Disk read = reading.disk();
        if (read.serial() != null && former.serial() != null && !hasSameSerial(former, read)) {
            return read;
        }
        if (reading.extent() == Reading.Extent.NONE) {
            boolean isLoss =
                    hasFindings(former) || (former.serial() != null && read.serial() == null);
            return isLoss ? asLastSeen(former, read.name(), read.problem()) : read;
        }
        Long wear = former.wearPercent();
        boolean mayHaveWrapped = wear != null && wear > WEAR_PERCENT_HIGH;
        // Release 0.5.0 saved no "hot", and its verdicts were based on heuristics.
        boolean mayBeMissed = reading.extent() == Reading.Extent.PARTIAL && former.hot() != null;
        if (mayBeMissed && severity(former) > severity(read)) {
            return withVerdict(read, former.status(), former.problem(), wear);
        }
        return mayHaveWrapped && severity(read) == 0
                ? withVerdict(read, DiskChecks.WORN, wear + " % of its endurance is used", wear)
                : read;
    }

    private static boolean hasFindings(Schemas.Disk disk) {
        return severity(disk) > 0 || Boolean.TRUE.equals(disk.hot());
    }

    private static Schemas.Disk asLastSeen(Schemas.Disk disk, String name, @Nullable String why) {
        var seen = disk.toBuilder().name(name).unanswered(why);
        return (severity(disk) > 0 ? seen : seen.status(DiskChecks.UNKNOWN).problem(null)).build();
    }

    private static Schemas.Disk withVerdict(
            Schemas.Disk read, String status, @Nullable String problem, @Nullable Long wear) {
        return read.toBuilder().status(status).problem(problem).wearPercent(wear).build();
    }

    /** 0 for a disk without a known problem. */
    static int severity(Schemas.Disk disk) {
        return List.of(DiskChecks.WORN, DiskChecks.FAILING).indexOf(disk.status()) + 1;
    }
}
