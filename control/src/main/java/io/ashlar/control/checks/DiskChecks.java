package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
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

    private DiskChecks() {}

    /** Raises a disk's conditions once, also if it has several devices. */
    static void check(
            int node,
            List<Schemas.Device> devices,
            @Nullable Long nowMillis,
            Consumer<Condition> raise) {
        Map<Schemas.Disk, List<Schemas.Device>> disks = new LinkedHashMap<>();
        for (Schemas.Device device : devices) {
            if (device.failure() == null) {
                disksOf(device)
                        .forEach(disk ->
                                disks.computeIfAbsent(disk, _ -> new ArrayList<>()).add(device));
            }
        }
        disks.forEach((disk, on) -> check(node, disk, on, raise));
        if (nowMillis != null
                && disks.keySet().stream()
                        .map(Schemas.Disk::reportedAt)
                        .filter(Objects::nonNull)
                        .anyMatch(at ->
                                nowMillis - Instant.parse(at).toEpochMilli()
                                        > REPORT_AGE_MAX.toMillis())) {
            raise.accept(
                    HealthCode.SMART_REPORTS_STALE.about(
                            Subjects.node(node),
                            "node %s has SMART reports that are over %s hours old"
                                    .formatted(node, REPORT_AGE_MAX.toHours()),
                            "see 'systemctl status ashlar-smart.timer ashlar-smart.service' there"));
        }
    }

    private static void check(
            int node, Schemas.Disk disk, List<Schemas.Device> devices, Consumer<Condition> raise) {
        String subject = "device/" + devices.getFirst().id();
        String name = "node " + node + ": disk " + describe(disk);
        String drain =
                devices.stream().allMatch(device -> Boolean.TRUE.equals(device.draining()))
                        ? "replace the disk once 'ashlar node show %s' says 'drained'"
                                .formatted(node)
                        : "run 'ashlar device drain %s %s'%s, and replace the disk"
                                .formatted(
                                        node,
                                        devices.getFirst().id(),
                                        devices.size() > 1 ? ", also for its other devices" : "");
        if (disk.status().equals(FAILING)) {
            raise.accept(
                    HealthCode.DISK_FAILING.about(
                            subject, name + " is failing: " + disk.problem(), drain));
        } else if (disk.status().equals(WORN)) {
            raise.accept(
                    HealthCode.DISK_WORN.about(
                            subject,
                            name + " is worn: " + disk.problem(),
                            "mute this while the figure is stable; otherwise " + drain));
        }
        Long celsius = disk.temperatureCelsius();
        Long limit = disk.temperatureLimitCelsius();
        if (celsius != null && limit != null && celsius >= limit) {
            raise.accept(
                    HealthCode.DISK_HOT.about(
                            subject,
                            "%s is at %s C, and its limit is %s C".formatted(name, celsius, limit),
                            "check the server's fans and airflow"));
        }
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
