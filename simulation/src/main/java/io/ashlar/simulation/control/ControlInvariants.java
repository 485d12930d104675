package io.ashlar.simulation.control;

import io.ashlar.backup.Backup;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.Stream;

/** The promises of backups, mirrors and projects (docs/dev/protocol.md, "Invariants"). */
final class ControlInvariants {
    static final String BACKUP = "C1";
    static final String MIRROR = "C2";
    static final String QUOTA = "C3";
    static final String LEFTOVER = "C4";

    /** A point of the mirror that a site has received completely. */
    record Arrival(Site site, MirrorPoint point) {}

    private final WriteHistory history;

    /** How many writes were acknowledged when a backup's or a point's snapshots were taken. */
    private final Map<String, Integer> writesBefore = new HashMap<>();

    private final Map<UUID, List<Site>> holders = new HashMap<>();
    private final Queue<Arrival> arrivals = new ArrayDeque<>();

    ControlInvariants(WriteHistory history) {
        this.history = history;
    }

    void onState(Site site, ControlState state) {
        for (BackupPolicy policy : state.backups().policies().values()) {
            policy.status()
                    .running()
                    .ifPresent(run ->
                            writesBefore.putIfAbsent(
                                    Backup.id(policy.status().series(), run.number()),
                                    history.acknowledged()));
        }
        for (Mirror mirror : state.mirrors().all().values()) {
            for (MirrorPoint point : mirror.points()) {
                writesBefore.putIfAbsent(point.id().toString(), history.acknowledged());
                List<Site> sites = holders.computeIfAbsent(point.id(), _ -> new ArrayList<>());
                if (!sites.contains(site)) {
                    sites.add(site);
                    if (sites.size() > 1) {
                        arrivals.add(new Arrival(site, point));
                    }
                }
            }
        }
        checkQuotas(state);
        checkJobs(state);
    }

    /** The next point that {@link #checkPoint} has not seen. */
    Optional<Arrival> nextArrival() {
        return Optional.ofNullable(arrivals.poll());
    }

    int writesBefore(String id) {
        return Objects.requireNonNull(writesBefore.get(id), id);
    }

    void checkBackup(String id, Map<String, byte[]> restored) {
        history.check(BACKUP, "backup " + id, restored, writesBefore(id));
    }

    void checkPoint(UUID id, Map<String, byte[]> copies) {
        history.check(MIRROR, "the copy of point " + id, copies, writesBefore(id.toString()));
    }

    /** Counts independently, and only what a tenant can list. */
    private static void checkQuotas(ControlState state) {
        List<VolumeRecord> own =
                state.volumes().values().stream()
                        .filter(volume ->
                                !volume.isTrashed()
                                        && Projects.projectOf(volume.name()).equals(Tenant.PROJECT))
                        .toList();
        long bytes = own.stream().mapToLong(VolumeRecord::bytes).sum();
        long snapshots = own.stream().mapToLong(volume -> volume.layers().snapshots().size()).sum();
        if (own.size() > Tenant.VOLUMES_MAX
                || bytes > Tenant.BYTES_MAX
                || snapshots > Tenant.SNAPSHOTS_MAX) {
            throw new Violation(
                    QUOTA,
                    "the project has %s volumes of %s bytes, and %s snapshots"
                            .formatted(own.size(), bytes, snapshots));
        }
    }

    private static void checkJobs(ControlState state) {
        state.jobs()
                .open()
                .forEach(job -> {
                    if (ProjectView.volumeOf(job.kind())
                            .filter(id -> !state.volumes().containsKey(id))
                            .isPresent()) {
                        throw new Violation(LEFTOVER, "a job of a deleted volume is open: " + job);
                    }
                });
    }

    /** What remains of backups, mirrors and restores; nothing may, once they are deleted. */
    static List<String> leftovers(ControlState state) {
        Stream<String> snapshots =
                state.volumes().values().stream()
                        .flatMap(volume -> volume.layers().snapshots().values().stream())
                        .map(SnapshotRecord::name)
                        .filter(name ->
                                name.startsWith("backup-") || name.startsWith(MirrorPoint.PREFIX));
        Stream<?> jobs =
                state.jobs().open().filter(job -> ProjectView.volumeOf(job.kind()).isPresent());
        return Stream.of(
                        snapshots,
                        jobs,
                        state.imports().running().values().stream(),
                        state.backups().bases().values().stream())
                .flatMap(each -> each.map(Object::toString))
                .toList();
    }
}
