package io.ashlar.simulation.control;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.common.VolumeId;
import io.ashlar.control.Operations;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sets up backups, a schedule and a mirror, uses them, and removes them. Its methods block. */
final class Operator {
    static final String NAME = "all";
    static final String PEER = "peer";
    private static final String REPOSITORY_KEY = RepositoryKey.generate(byte[]::new).reveal();
    private static final long PERIOD_SECONDS = 60;
    private static final int KEPT = 2;
    private static final long POLL_NANOS = 200 * SimWorld.MILLI;

    private final Site home;
    private final Site remote;
    private final SimScheduler scheduler;
    private final SimRandom random;
    private final ControlInvariants invariants;
    private final BlockClient reader;
    private int restores;
    private int checkedBackups;
    private int checkedPoints;

    Operator(
            Site home,
            Site remote,
            SimScheduler scheduler,
            SimRandom random,
            ControlInvariants invariants) {
        this.home = home;
        this.remote = remote;
        this.scheduler = scheduler;
        this.random = random;
        this.invariants = invariants;
        this.reader = new BlockClient("reader", scheduler);
    }

    int checkedBackups() {
        return checkedBackups;
    }

    int checkedPoints() {
        return checkedPoints;
    }

    void setUp() {
        // Its own volumes must not have the names of the copies.
        for (String name : WriteHistory.VOLUMES) {
            remote.ensure(
                    scheduler,
                    "rename " + name,
                    state -> state.volumeNamed(name).isEmpty(),
                    api ->
                            api.storage.volumes.rename(
                                    name, new Schemas.RenameVolume("own-" + name)));
        }

        home.ensure(
                scheduler,
                "add the repository",
                state -> state.backups().repositories().containsKey(NAME),
                api -> api.backup.repositories.set(NAME, repository("/backups")));
        home.ensure(
                scheduler,
                "set the policy",
                state -> state.backups().policies().containsKey(NAME),
                api ->
                        api.backup.policies.set(
                                NAME,
                                new Schemas.SetBackupPolicy(
                                        NAME,
                                        WriteHistory.VOLUMES,
                                        PERIOD_SECONDS,
                                        null,
                                        KEPT,
                                        0,
                                        0,
                                        0,
                                        null,
                                        null,
                                        null,
                                        null,
                                        null,
                                        null,
                                        null)));
        home.ensure(
                scheduler,
                "set the schedule",
                state -> state.schedules().containsKey(NAME),
                api ->
                        api.storage.schedules.set(
                                NAME,
                                new Schemas.SetSchedule(
                                        WriteHistory.VOLUMES,
                                        PERIOD_SECONDS,
                                        null,
                                        KEPT,
                                        null,
                                        null,
                                        null,
                                        null,
                                        null)));
        home.ensure(
                scheduler,
                "create the project",
                state -> state.projects().all().containsKey(Tenant.PROJECT),
                api -> api.access.projects.create(Tenant.project()));
        setUpMirror();
    }

    private void setUpMirror() {
        boolean isPaired = false;
        while (!isPaired) {
            isPaired =
                    remote.attempt(
                                    scheduler,
                                    "invite",
                                    api ->
                                            api.mirroring.pairing.invite(
                                                    PEER, new Schemas.InvitePeer(null)))
                            .flatMap(invitation ->
                                    home.attempt(
                                            scheduler,
                                            "pair",
                                            api ->
                                                    api.mirroring.pairing.add(
                                                            PEER,
                                                            new Schemas.AddPeer(
                                                                    invitation.secret(), null))))
                            .isPresent();
        }
        boolean hasSnapshots = random.chance(0.5);
        home.ensure(
                scheduler,
                "set the mirror",
                state -> mirror(state).isPresent(),
                api ->
                        api.mirroring.mirrors.set(
                                NAME,
                                new Schemas.SetMirror(
                                        PEER,
                                        WriteHistory.VOLUMES,
                                        "pool",
                                        PERIOD_SECONDS,
                                        null,
                                        null,
                                        hasSnapshots)));
    }

    private static Optional<Mirror> mirror(ControlState state) {
        return Optional.ofNullable(state.mirrors().all().get(NAME));
    }

    static Schemas.SetBackupRepository repository(String url) {
        String key = REPOSITORY_KEY.replace("\n", "\\n");
        return Json.of(Schemas.SetBackupRepository.class, "'url':'%s','keySecret':'%s'", url, key);
    }

    /** The site at which hosts can write; either one during a failover. */
    Site source() {
        return mirror(remote.state())
                        .filter(mirror -> mirror.role() == Mirror.Role.SOURCE)
                        .isPresent()
                ? remote
                : home;
    }

    /** Sends one random request. */
    void step() {
        switch (random.nextInt(10)) {
            case 0 ->
                    source().attempt(
                                    scheduler,
                                    "fail over",
                                    api -> api.mirroring.mirrors.failOver(NAME));
            case 1 -> source().attempt(scheduler, "sync", api -> api.mirroring.mirrors.sync(NAME));
            case 2 ->
                    home.attempt(
                            scheduler,
                            "verify the backups",
                            api -> api.backup.policies.verify(NAME));
            case 3 -> home.attempt(scheduler, "prune", api -> api.backup.backups.prune(NAME));
            case 4, 5 -> home.attempt(scheduler, "back up", api -> api.backup.policies.run(NAME));
            default ->
                    listBackups()
                            .filter(all -> !all.isEmpty())
                            .ifPresent(all -> restore(random.pick(all)));
        }
    }

    /** The ids of those that are reported as good. */
    private Optional<List<String>> listBackups() {
        return home.attempt(
                scheduler,
                "list the backups",
                api ->
                        api.backup.backups.backups(NAME).stream()
                                .filter(backup -> !Boolean.TRUE.equals(backup.isDamaged()))
                                .map(Schemas.VolumeBackup::id)
                                .toList());
    }

    /** Restores a backup, and reads it while it is being filled. False if that was refused. */
    private boolean restore(String id) {
        String suffix = "-restored" + ++restores;
        Optional<List<Schemas.Fill>> fills =
                home.attempt(
                        scheduler,
                        "restore " + id,
                        api ->
                                api.backup.restores.restore(
                                        new Schemas.RestoreBackup(
                                                NAME, id, null, null, suffix, "pool", null, null)));
        fills.ifPresent(started -> {
            Map<String, byte[]> contents = new TreeMap<>();
            started.forEach(
                    fill -> contents.put(fill.volume().replace(suffix, ""), read(fill.volume())));
            invariants.checkBackup(id, contents);
            checkedBackups++;
        });
        return fills.isPresent();
    }

    private byte[] read(String volume) {
        VolumeId id = mapped(home, volume);
        while (true) {
            switch (reader.submit(
                    home.anyNode(), new IoRequest.Read(id, 0, WriteHistory.VOLUME_BYTES))) {
                case IoResult.Done(var data) -> {
                    return data.toByteArray();
                }
                case IoResult.Failed(var error) when error == IoError.UNRECOVERED_READ ->
                        throw new Violation(ControlInvariants.BACKUP, volume + " is unreadable");
                default -> scheduler.pause(POLL_NANOS);
            }
        }
    }

    /** Maps a volume to every host. */
    VolumeId mapped(Site site, String volume) {
        VolumeId id = site.state().volumeNamed(volume).orElseThrow().id();
        site.ensure(
                scheduler,
                "map " + volume,
                state -> state.volume(id).anyHostLun() >= 0,
                api -> api.control.submit(new HostCommand.MapToEveryHost(id, -1)));
        return id;
    }

    /** Reads the points that have arrived. One that is deleted meanwhile is skipped. */
    void checkArrivals() {
        for (var next = invariants.nextArrival();
                next.isPresent();
                next = invariants.nextArrival()) {
            MirrorPoint point = next.get().point();
            Site site = next.get().site();
            site.attempt(scheduler, "read point " + point.id(), api -> readPoint(api, point))
                    .ifPresent(copies -> {
                        invariants.checkPoint(point.id(), copies);
                        checkedPoints++;
                    });
        }
    }

    private static Map<String, byte[]> readPoint(Operations api, MirrorPoint point) {
        ControlState state = api.control.current();
        Map<String, byte[]> copies = new TreeMap<>();
        point.layers()
                .forEach((id, layer) -> {
                    SnapshotRecord snapshot = state.volume(id).layers().snapshots().get(layer);
                    if (snapshot == null) {
                        throw ControlException.notFound(
                                "the point was deleted", "read a newer one");
                    }
                    copies.put(
                            state.volume(id).name(),
                            api.storage.contents.read(id, snapshot, 0, WriteHistory.VOLUME_BYTES));
                });
        return copies;
    }

    /** Whether both sites have a point with that many writes. */
    boolean isMirrored(int writes) {
        return Stream.of(home, remote)
                .allMatch(site ->
                        mirror(site.state())
                                .flatMap(Mirror::newest)
                                .filter(point ->
                                        invariants.writesBefore(point.id().toString()) == writes)
                                .isPresent());
    }

    /** Makes the first site the source again, which its policy and its schedule need. */
    void failBack() {
        while (mirror(home.state()).orElseThrow().role() != Mirror.Role.SOURCE) {
            remote.attempt(scheduler, "fail back", api -> api.mirroring.mirrors.failOver(NAME));
            scheduler.pause(SimWorld.SECOND);
        }
    }

    /** Waits for a backup with that many writes, ends the policy, and restores every backup. */
    void restoreAll(int writes) {
        String newest = "";
        while (newest.isEmpty() || invariants.writesBefore(newest) < writes) {
            scheduler.pause(POLL_NANOS);
            BackupStatus status =
                    Objects.requireNonNull(home.state().backups().policies().get(NAME)).status();
            newest =
                    status.last()
                            .filter(_ -> status.task().isEmpty())
                            .map(run -> Backup.id(status.series(), run.number()))
                            .orElse("");
        }
        home.ensure(
                scheduler,
                "delete the policy",
                state -> state.backups().policies().isEmpty(),
                api -> api.backup.policies.delete(NAME));
        // A worker that is pruning notices the deletion in this time.
        scheduler.pause(5 * SimWorld.SECOND);
        List<String> ids =
                Stream.generate(this::listBackups)
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElseThrow();
        if (ids.stream().noneMatch(id -> invariants.writesBefore(id) == writes)) {
            throw new Violation(ControlInvariants.BACKUP, "backup " + newest + " is not in " + ids);
        }
        for (String id : ids) {
            // A command can be lost at any time.
            if (Stream.generate(() -> restore(id)).limit(8).noneMatch(isRestored -> isRestored)) {
                throw new Violation(
                        ControlInvariants.BACKUP,
                        "backup " + id + " is listed as good, and cannot be restored");
            }
        }
    }

    /** Waits until the schedule has no more snapshots than it keeps, and deletes it. */
    void endSchedule() {
        SnapshotSchedule schedule = Objects.requireNonNull(home.state().schedules().get(NAME));
        while (!schedule.volumes().stream()
                .allMatch(id -> schedule.taken(home.state().volume(id)).size() == KEPT)) {
            scheduler.pause(POLL_NANOS);
        }
        home.ensure(
                scheduler,
                "delete the schedule",
                state -> state.schedules().isEmpty(),
                api -> api.storage.schedules.delete(NAME));
    }

    /** Deletes the mirror, and resumes the tenant's jobs. */
    void tearDown() {
        for (Site site : List.of(home, remote)) {
            site.ensure(
                    scheduler,
                    "delete the mirror",
                    state -> mirror(state).isEmpty(),
                    api -> api.mirroring.mirrors.delete(NAME, true));
        }
        home.ensure(
                scheduler,
                "resume the jobs",
                state -> state.jobs().open().allMatch(JobRecord::isRunning),
                api ->
                        api.control
                                .current()
                                .jobs()
                                .open()
                                .forEach(job ->
                                        api.cluster.jobs.change(
                                                Long.toString(job.id()),
                                                JobCommand.ChangeJob.Wish.RESUME)));
    }
}
