package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Conditions from the SMART reports of a node's disks. */
public final class DiskChecks {
    public static final String OK = "OK";
    public static final String WORN = "WORN";
    public static final String FAILING = "FAILING";
    public static final String UNKNOWN = "UNKNOWN";

    /** Reports are collected every ten minutes. */
    private static final Duration REPORT_AGE_MAX = Duration.ofHours(2);

    private static final int SUFFIX_MAX = 60;

    /**
     * A disk and its devices. Failed devices are included, so that a disk's failure does not clear
     * its conditions.
     */
    private record Use(Schemas.Disk disk, String subject, List<Schemas.Device> devices) {
        /** A failed device has an old report. */
        Use and(Use other) {
            return new Use(
                    working().isEmpty() ? other.disk : disk,
                    subject,
                    Stream.concat(devices.stream(), other.devices.stream()).distinct().toList());
        }

        List<Schemas.Device> working() {
            return devices.stream().filter(device -> device.failure() == null).toList();
        }

        /**
         * An old report of a sleeping or unresponsive disk does not mean that the collector has
         * failed.
         */
        boolean isStale(long nowMillis) {
            String at = disk.reportedAt();
            return at != null
                    && disk.unanswered() == null
                    && !working().isEmpty()
                    && nowMillis - Instant.parse(at).toEpochMilli() > REPORT_AGE_MAX.toMillis();
        }
    }

    private DiskChecks() {}

    /** Raises a disk's conditions once, even if it has several devices. */
    static void check(
            int node, List<Schemas.Device> devices, @Nullable Long nowMillis, Raised raised) {
        Map<String, Use> uses = new LinkedHashMap<>();
        for (Schemas.Device device : devices) {
            for (Schemas.Disk disk : disksOf(device)) {

                uses.merge(
                        disk.name() + " " + disk.serial(),
                        new Use(disk, subject(device, disk), List.of(device)),
                        Use::and);
            }
        }
        uses.values().forEach(use -> check(node, use, raised));
        if (nowMillis != null && uses.values().stream().anyMatch(use -> use.isStale(nowMillis))) {
            raised.add(
                    HealthCode.SMART_REPORTS_STALE,
                    Subjects.node(node),
                    "node %s has SMART reports that are over %s hours old"
                            .formatted(node, REPORT_AGE_MAX.toHours()),
                    "see 'systemctl status ashlar-smart.timer ashlar-smart.service' there");
        }
    }

    /**
     * Each additional disk of a device has its own subject, so that it is reported and muted
     * separately.
     */
    private static String subject(Schemas.Device device, Schemas.Disk disk) {
        String subject = "device/" + device.id();
        String suffix =
                Objects.requireNonNullElse(disk.serial(), disk.name())
                        .replaceAll("[^A-Za-z0-9._-]", "_");
        return disk.equals(disksOf(device).getFirst())
                ? subject
                : subject + "/" + suffix.substring(Math.max(0, suffix.length() - SUFFIX_MAX));
    }

    private static void check(int node, Use use, Raised raised) {
        Schemas.Disk disk = use.disk();
        List<String> directories =
                use.devices().stream()
                        .map(Schemas.Device::directory)
                        .filter(Objects::nonNull)
                        .toList();
        String name =
                "node "
                        + node
                        + ": disk "
                        + describe(disk)
                        + (directories.isEmpty()
                                ? ""
                                : " of " + PrintableText.some(directories, 2));
        String since =
                disk.unanswered() == null
                        ? ""
                        : "; no report since %s (%s)"
                                .formatted(disk.reportedAt(), disk.unanswered());
        String remedy = remedy(node, use.working());
        if (disk.status().equals(FAILING)) {
            raised.add(
                    HealthCode.DISK_FAILING,
                    use.subject(),
                    name + " is failing: " + disk.problem() + since,
                    remedy);
        } else if (disk.status().equals(WORN)) {
            raised.add(
                    HealthCode.DISK_WORN,
                    use.subject(),
                    name + " is worn: " + disk.problem() + since,
                    use.working().isEmpty()
                            ? remedy
                            : "mute this condition as long as the SMART value does not get worse; otherwise "
                                    + remedy);
        }
        if (!use.working().isEmpty()) {
            heat(disk)
                    .ifPresent(heat ->
                            raised.add(
                                    HealthCode.DISK_HOT,
                                    use.subject(),
                                    name + heat + since,
                                    "check the server's fans and airflow"));
        }
    }

    private static String remedy(int node, List<Schemas.Device> working) {
        if (working.isEmpty()) {
            return "its device has failed; replace the disk";
        }
        return working.stream().allMatch(device -> Boolean.TRUE.equals(device.draining()))
                ? "replace the disk once 'ashlar node show %s' says 'drained'".formatted(node)
                : "run 'ashlar device drain %s %s'%s, and replace the disk"
                        .formatted(
                                node,
                                working.getFirst().id(),
                                working.size() > 1 ? ", also for its other devices" : "");
    }

    private static Optional<String> heat(Schemas.Disk disk) {
        Long celsius = disk.temperatureCelsius();
        Long limit = disk.temperatureLimitCelsius();
        if (celsius != null && limit != null && celsius >= limit) {
            return Optional.of(" is at %s C, and its limit is %s C".formatted(celsius, limit));
        }
        return Boolean.TRUE.equals(disk.hot())
                ? Optional.of(
                        " warns of its temperature"
                                + (celsius == null ? "" : " of " + celsius + " C"))
                : Optional.empty();
    }

    /** Says which disks to pull for a device; empty if no report has identified them. */
    static String location(Schemas.Device device) {
        return disksOf(device).stream()
                .filter(disk -> disk.serial() != null || disk.slot() != null)
                .map(disk -> "; it is on disk " + describe(disk))
                .collect(Collectors.joining());
    }

    private static List<Schemas.Disk> disksOf(Schemas.Device device) {
        return Objects.requireNonNullElse(device.disks(), List.of());
    }

    private static String describe(Schemas.Disk disk) {
        String details =
                Stream.of(
                                disk.model(),
                                disk.serial() == null ? null : "serial " + disk.serial(),
                                disk.slot())
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(", "));
        return details.isEmpty() ? disk.name() : disk.name() + " (" + details + ")";
    }
}
