package io.ashlar.control.core;

import io.ashlar.common.PrintableText;
import io.ashlar.common.TimeSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ways in which a change leaves data less protected. It compares the states before and
 * after, so it covers every operation with such an effect. The cluster lock delays a different set
 * of changes: those that an attacker could use, by rules that are part of the format.
 */
final class Reductions {
    private static final int NAMED_MAX = 50;
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

    private final StateChange change;
    private final ControlState before;
    private final ControlState after;

    /** Each completes "this would ...". */
    private final List<String> found = new ArrayList<>();

    private Reductions(StateChange change) {
        this.change = change;
        before = change.before();
        after = change.after();
    }

    /** Throws a {@link ControlException} that names all reductions, if there is one. */
    static void refuse(StateChange change) {
        List<String> found = new Reductions(change).find();
        if (!found.isEmpty()) {
            throw ControlException.conflict(
                    "reduces_protection",
                    "this would " + String.join(", and ", found),
                    "if that is intended, repeat it with --yes, which needs an 'ashlar' newer than 0.7.0 (reduceProtection=true in the API)");
        }
    }

    private List<String> find() {
        if (before.mirrors().all().values().stream().anyMatch(this::changesRole)) {
            return List.of(); // a failover is never refused
        }
        before.schedules().values().forEach(this::ofSchedule);
        change.schedules().forEach(this::ofPruning);
        before.backups().policies().values().forEach(this::ofPolicy);
        before.backups().repositories().values().forEach(this::ofRepository);
        before.mirrors().all().values().forEach(this::ofMirror);
        after.pools().values().forEach(this::ofPool);
        after.jobs().all().tailMap(before.jobs().nextId()).values().forEach(this::ofNewJob);
        change.presentVolumes().forEach(this::ofSnapshots);
        change.remapped().forEach(this::ofMappings);
        shorter(
                "keep deleted volumes in the trash",
                before.settings().trash().toSeconds(),
                after.settings().trash().toSeconds());
        return found;
    }

    private void ofSchedule(SnapshotSchedule was) {
        String name = "schedule " + shown(was.name());
        SnapshotSchedule is = after.schedules().get(was.name());
        if (!was.equals(is)) {
            dropped(
                    "stop the snapshots of %s by " + name,
                    was.volumes().stream().filter(id -> is == null || !is.volumes().contains(id)));
        }
        if (is == null) {
            return;
        }
        if (!is.selection().includes(was.selection())) {
            found.add("change the labels or project by which " + name + " selects new volumes");
        }
        rarer("run " + name, was.everySeconds(), is.everySeconds());
        shorter(
                "keep the snapshots of " + name,
                was.keep() * was.everySeconds(),
                is.keep() * is.everySeconds());
        shorter(
                "lock the snapshots of " + name,
                LockingSchedules.lockSeconds(before, was),
                LockingSchedules.lockSeconds(after, is));
    }

    /** A new schedule also prunes the snapshots of an earlier one with its name. */
    private void ofPruning(String name) {
        int more = prunable(after, name) - prunable(before, name);
        if (more > 0) {
            found.add(
                    "delete %s snapshots at the next run of schedule %s"
                            .formatted(more, shown(name)));
        }
    }

    private static int prunable(ControlState state, String name) {
        SnapshotSchedule schedule = state.schedules().get(name);
        return schedule == null ? 0 : LockingSchedules.prunable(state, schedule);
    }

    private void ofPolicy(BackupPolicy was) {
        // A project does not see the policies that back up its volumes.
        String name =
                ProjectContext.project().isEmpty() ? "policy " + was.name() : "a backup policy";
        BackupPolicy is = after.backups().policies().get(was.name());
        Collection<VolumeId> affected =
                was.equals(is)
                        ? change.volumes()
                        : was.members(before).stream().map(VolumeRecord::id).toList();
        dropped(
                "stop the backups of %s by " + name,
                affected.stream()
                        .filter(id ->
                                covers(before, was, id) && (is == null || !covers(after, is, id))));
        ofTrashedMembers(name, was, is);
        if (is == null) {
            return;
        }
        BackupPolicy.Settings former = was.settings();
        BackupPolicy.Settings now = is.settings();
        if (!now.repository().equals(former.repository())) {
            found.add(
                    "stop the backups of %s to repository %s".formatted(name, former.repository()));
        }
        rarer("run " + name, former.everySeconds(), now.everySeconds());
        rarer("verify the backups of " + name, former.verifySeconds(), now.verifySeconds());
        fewer("latest backups of " + name, former.keep().last(), now.keep().last());
        fewer("daily backups of " + name, former.keep().daily(), now.keep().daily());
        fewer("weekly backups of " + name, former.keep().weekly(), now.keep().weekly());
        fewer("monthly backups of " + name, former.keep().monthly(), now.keep().monthly());
        if (now.everySeconds() != 0
                && now.everySeconds() < former.everySeconds()
                && !tiersCoverLatest(former, now.keep())) {
            shorter(
                    "keep the latest backups of " + name,
                    latestSeconds(former),
                    latestSeconds(now));
        }
    }

    private static long latestSeconds(BackupPolicy.Settings settings) {
        return settings.keep().last() * settings.everySeconds();
    }

    /**
     * Whether a tier reaches as far back as the latest backups did. Weekly and monthly backups do
     * not stand in for more frequent ones.
     */
    private static boolean tiersCoverLatest(BackupPolicy.Settings former, BackupPolicy.Keep keep) {
        long days = keep.daily();
        if (former.everySeconds() >= 7 * DAY_SECONDS) {
            days = Math.max(days, 7L * keep.weekly());
        }
        if (former.everySeconds() >= 30 * DAY_SECONDS) {
            days = Math.max(days, 30L * keep.monthly());
        }
        return days * DAY_SECONDS >= latestSeconds(former);
    }

    /** As in a schedule, a volume in the trash no longer counts once another has its name. */
    private void ofTrashedMembers(String name, BackupPolicy was, @Nullable BackupPolicy is) {
        List<String> names =
                was.volumes().stream()
                        .filter(id -> is == null || !is.volumes().contains(id))
                        .map(after.volumes()::get)
                        .filter(volume ->
                                volume != null
                                        && volume.isInTrash()
                                        && after.volumeNamed(volume.name()).isEmpty())
                        .map(volume -> shown(volume.name()))
                        .sorted()
                        .toList();
        if (!names.isEmpty()) {
            found.add(
                    "no longer back up %s by %s after a restore from the trash"
                            .formatted(PrintableText.some(names, NAMED_MAX), name));
        }
    }

    private static boolean covers(ControlState state, BackupPolicy policy, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        return policy.volumes().contains(id)
                || (volume != null && policy.settings().selection().selects(volume));
    }

    private void ofRepository(BackupRepository was) {
        BackupRepository is = after.backups().repositories().get(was.name());
        if (is == null) {
            return;
        }
        String name = "repository " + was.name();
        shorter(
                "lock the backups in " + name,
                was.options().objectLockSeconds(),
                is.options().objectLockSeconds());
        if (after.backups().policies().values().stream()
                .noneMatch(policy -> policy.settings().repository().equals(was.name()))) {
            return;
        }
        if (!location(is).equals(location(was))) {
            found.add(
                    "point %s to %s, away from its backups in %s"
                            .formatted(name, location(is), location(was)));
        }
        long asOfMillis = is.options().asOfMillis();
        if (asOfMillis != 0 && asOfMillis != was.options().asOfMillis()) {
            found.add(
                    "stop the backups to %s by making it read-only as of %s"
                            .formatted(name, Timestamps.of(asOfMillis)));
        }
    }

    private static String location(BackupRepository repository) {
        return repository.endpoint().isEmpty()
                ? repository.url()
                : repository.url() + " at " + repository.endpoint();
    }

    private boolean changesRole(Mirror was) {
        return after.mirrors().all().get(was.name()) instanceof Mirror is
                && is.role() != was.role();
    }

    private void ofMirror(Mirror was) {
        String name = "mirror " + was.name();
        Mirror is = after.mirrors().all().get(was.name());
        boolean losesPeer =
                before.mirrors().peers().containsKey(was.peer())
                        && !after.mirrors().peers().containsKey(was.peer());
        if (is == null || losesPeer || (is.settings().isPaused() && !was.settings().isPaused())) {
            dropped("stop the copying of %s by " + name, was.volumes().keySet().stream());
        } else if (was.role().sends()) {
            dropped(
                    "stop the copying of %s by " + name,
                    was.volumes().keySet().stream().filter(id -> !is.volumes().containsKey(id)));
            rarer(
                    "update the copies of " + name,
                    was.settings().rpoSeconds(),
                    is.settings().rpoSeconds());
            if (was.extras().hasSnapshots() && !is.extras().hasSnapshots()) {
                found.add("stop the copying of snapshots by " + name);
            }
        }
    }

    /** A code that survives fewer failures than the replicas has its own confirmation, force. */
    private void ofPool(Pool is) {
        Pool was = before.pools().get(is.id());
        if (was == null
                ? Topology.hasLowMinimum(is)
                : is.inSyncMinWanted() < was.inSyncMinWanted()) {
            found.add(
                    "let pool %s accept writes with only %s of its replicas in sync"
                            .formatted(is.name(), is.inSyncMinWanted()));
        }
        if (was != null && is.replicas() < was.replicas()) {
            found.add(
                    "reduce pool %s from %s replicas to %s"
                            .formatted(is.name(), was.replicas(), is.replicas()));
        }
        if (was != null && was.layout().spansSites() && !is.layout().spansSites()) {
            found.add("no longer keep the data of pool " + is.name() + " in both sites");
        }
    }

    private void ofNewJob(JobRecord job) {
        if (job.kind() instanceof JobKind.MovePool move) {
            VolumeRecord volume = before.volume(move.volume());
            Pool from = Objects.requireNonNull(before.pools().get(volume.pool()));
            Pool to = Objects.requireNonNull(before.pools().get(move.pool()));
            if (to.isWeakerThan(from)) {
                found.add(
                        "move %s to pool %s, which survives fewer failures than pool %s"
                                .formatted(shown(volume.name()), to.name(), from.name()));
            }
        }
    }

    private void ofSnapshots(VolumeRecord is) {
        VolumeRecord was = before.volumes().get(is.id());
        if (was == null) {
            return;
        }
        for (SnapshotRecord snapshot : was.layers().snapshots().values()) {
            SnapshotRecord now = is.layers().snapshots().get(snapshot.layer());
            if (snapshot.isProtected() && now != null && !now.isProtected()) {
                found.add(
                        "allow the deletion of snapshot "
                                + shown(was.name())
                                + "@"
                                + snapshot.name());
            }
        }
    }

    /** Two hosts that mount an ordinary file system destroy it. */
    private void ofMappings(VolumeId volume) {
        String writer = writerOf(volume);
        if (writer == null) {
            return;
        }
        SortedSet<MappingTarget> added = MappingRules.targetsOf(after, volume);
        added.removeAll(MappingRules.targetsOf(before, volume));
        if (added.stream()
                .anyMatch(each -> !after.mappingBook().modeOf(volume, each).isReadOnly())) {
            String project = ProjectContext.project();
            boolean isVisible =
                    project.isEmpty() || before.projects().ofHost(writer).equals(project);
            found.add(
                    "let more hosts write to volume %s, which %s may still have mounted"
                            .formatted(
                                    shown(before.volume(volume).name()),
                                    isVisible ? "host " + writer : "a host outside the project"));
        }
    }

    /** A host that has written to a volume, has not dropped its view, and may still write. */
    private @Nullable String writerOf(VolumeId volume) {
        MappingBook book = before.mappingBook();
        for (ViewerId id : book.viewersOf(volume)) {
            if (book.viewer(id).views().get(volume) instanceof HostView view
                    && view.isWriter()
                    && !view.isCutOff()
                    && !HostAccess.isReadOnly(before, id.initiator(), volume)) {
                return before.knownName(id.initiator());
            }
        }
        return null;
    }

    /** The deletion of a volume has its own confirmation. */
    private void dropped(String format, Stream<VolumeId> volumes) {
        List<String> names =
                volumes.filter(id -> isLive(before, id) && isLive(after, id))
                        .map(id -> shown(before.volume(id).name()))
                        .sorted()
                        .toList();
        if (!names.isEmpty()) {
            found.add(format.formatted(PrintableText.some(names, NAMED_MAX)));
        }
    }

    private static boolean isLive(ControlState state, VolumeId id) {
        return state.volumes().get(id) instanceof VolumeRecord volume && !volume.isTrashed();
    }

    /** A period of 0 means never. */
    private void rarer(String what, long wasSeconds, long isSeconds) {
        if (wasSeconds != 0 && (isSeconds == 0 || isSeconds > wasSeconds)) {
            String period =
                    isSeconds == 0 ? "only on request" : "every " + TimeSpan.format(isSeconds);
            found.add(
                    "%s %s instead of every %s"
                            .formatted(what, period, TimeSpan.format(wasSeconds)));
        }
    }

    private void shorter(String what, long wasSeconds, long isSeconds) {
        if (isSeconds < wasSeconds) {
            found.add(
                    "%s for %s instead of %s"
                            .formatted(
                                    what, TimeSpan.format(isSeconds), TimeSpan.format(wasSeconds)));
        }
    }

    private void fewer(String what, int was, int is) {
        if (is < was) {
            found.add("keep %s instead of %s %s".formatted(is, was, what));
        }
    }

    private static String shown(String name) {
        return ProjectContext.project().isEmpty() ? name : Projects.localName(name);
    }
}
