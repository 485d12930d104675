package io.ashlar.simulation.control;

import static io.ashlar.simulation.control.Json.of;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.control.Operations;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Has an administrator's token of a site, and sends random requests about its data, nodes, pools,
 * jobs, schedules, backups, mirrors, projects and locks, and those of {@link HostileSettings}. Its
 * methods block.
 */
final class HostileAdministrator {
    private static final List<String> NEW_VOLUMES = List.of("a", "b", Tenant.PROJECT + ":a");
    private static final List<String> POOLS = List.of("pool", "p", "q");
    private static final int YEAR_SECONDS = 365 * 24 * 3600;

    private final Site site;
    private final SimScheduler scheduler;
    private final SimRandom random;
    private final Set<String> succeeded = new TreeSet<>();

    HostileAdministrator(Site site, SimScheduler scheduler, SimRandom random) {
        this.site = site;
        this.scheduler = scheduler;
        this.random = random;
    }

    /** The kinds of requests of which one was applied. */
    Set<String> succeeded() {
        return succeeded;
    }

    /** Sends one request, or a few that are harmful only together. */
    void step() {
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> changeVolume(volume());
            case 3, 4, 5 -> changeSnapshot(volume());
            case 6, 7 -> changeNode(random.pick(site.cluster().nodes()));
            case 8, 9 -> changePool(random.chance(0.5) ? POOLS.getFirst() : random.pick(POOLS));
            case 10 -> changeJob();
            case 11 -> changeBackups(random.pick(List.of(Operator.NAME, Operator.NAME, "other")));
            case 12 -> changeMirror(Operator.NAME);
            case 13, 14 -> changeProtection();
            case 15, 16, 17, 18 -> {
                String volume = volume();
                HostileSettings.Request request =
                        random.pick(
                                HostileSettings.requests(
                                        site,
                                        random,
                                        volume,
                                        snapshot(volume),
                                        random.pick(POOLS)));
                send(request.kind(), volume, request.send());
            }
            default -> combine();
        }
    }

    private void changeVolume(String volume) {
        String other = random.pick(NEW_VOLUMES);
        String pool = random.pick(POOLS);
        boolean flag = random.chance(0.5);
        int bytes = pick(1, 3, 4) * 64 * 1024;
        int node = random.pick(site.cluster().nodes()).value();
        int choice = random.nextInt(15);
        switch (choice) {
            case 0 ->
                    send(
                            "create volume",
                            other,
                            api ->
                                    api.storage.volumes.create(
                                            of(
                                                    Schemas.CreateVolume.class,
                                                    "'name':'%s','bytes':%s,'pool':'%s','chunkBytes':65536",
                                                    other,
                                                    bytes,
                                                    pool)));
            case 1 ->
                    send(
                            "delete volume",
                            volume,
                            api -> api.storage.volumes.delete(volume, flag, bytes % 3 == 0, false));
            case 2 ->
                    send(
                            "rename volume",
                            volume,
                            api ->
                                    api.storage.volumes.rename(
                                            volume, new Schemas.RenameVolume(other)));
            case 3 ->
                    send(
                            "resize volume",
                            volume,
                            api ->
                                    api.storage.resizes.resize(
                                            volume,
                                            new Schemas.ResizeVolume(
                                                    null, (long) bytes, flag, flag),
                                            () -> false));
            case 4 -> send("purge volume", other, api -> api.storage.trash.purge(other));
            case 5 ->
                    send(
                            "restore volume",
                            other,
                            api ->
                                    api.storage.trash.restore(
                                            other, new Schemas.RestoreVolume(null)));
            case 6 ->
                    send(
                            "clone volume",
                            volume,
                            api ->
                                    api.storage.clones.clone(
                                            volume,
                                            null,
                                            of(Schemas.CloneVolume.class, "'name':'%s'", other)));
            case 7 ->
                    send(
                            "flatten volume",
                            volume,
                            api ->
                                    api.cluster.jobs.start(
                                            new Schemas.StartJob(
                                                    "FLATTEN", null, volume, null, null)));
            case 8 -> move(volume, pool);
            default -> changeAttribute(choice, volume, flag, node);
        }
    }

    private void changeAttribute(int choice, String volume, boolean flag, int node) {
        switch (choice) {
            case 9 ->
                    send(
                            "change owner",
                            volume,
                            api -> api.storage.owners.move(volume, new Schemas.MoveVolume(node)));
            case 10 ->
                    send(
                            "limit volume",
                            volume,
                            api ->
                                    api.storage.qos.limitVolume(
                                            volume,
                                            of(
                                                    Schemas.Qos.class,
                                                    "'iops':%s",
                                                    flag ? 10 : 10_000)));
            case 11 ->
                    send(
                            "set durability",
                            volume,
                            api ->
                                    api.storage.durability.set(
                                            volume,
                                            new Schemas.VolumeSettings(
                                                    flag ? "sync" : "replicated")));
            case 12 ->
                    send(
                            "label volume",
                            volume,
                            api ->
                                    api.storage.volumes.label(
                                            volume,
                                            of(
                                                    Schemas.LabelVolume.class,
                                                    "'labels':{'tier':'%s'}",
                                                    flag)));
            case 13 -> send("cancel import", volume, api -> api.storage.imports.cancel(volume));
            default -> unmap(volume);
        }
    }

    private void changeSnapshot(String volume) {
        String snapshot = snapshot(volume);
        String name = newSnapshotName();
        String clone = random.pick(NEW_VOLUMES);
        boolean flag = random.chance(0.5);
        long seconds = pick(1, 3600, YEAR_SECONDS);
        switch (random.nextInt(10)) {
            case 0, 1 -> take(volume, name);
            case 2, 3 ->
                    send(
                            "delete snapshot",
                            snapshot,
                            api -> api.storage.snapshots.delete(volume, snapshot, flag));
            case 4 ->
                    send(
                            "rename snapshot",
                            snapshot,
                            api ->
                                    api.storage.snapshots.change(
                                            volume,
                                            snapshot,
                                            new Schemas.ChangeSnapshot(name, null)));
            case 5 ->
                    send(
                            "protect snapshot",
                            snapshot,
                            api ->
                                    api.storage.snapshots.change(
                                            volume,
                                            snapshot,
                                            new Schemas.ChangeSnapshot(null, flag)));
            case 6 ->
                    send(
                            "lock snapshot",
                            snapshot,
                            api ->
                                    api.storage.snapshots.lock(
                                            volume,
                                            snapshot,
                                            new Schemas.LockSnapshot(seconds, null)));
            case 7 ->
                    send(
                            "label snapshot",
                            snapshot,
                            api ->
                                    api.storage.snapshots.label(
                                            volume,
                                            snapshot,
                                            of(
                                                    Schemas.LabelVolume.class,
                                                    "'labels':{'%s':'%s'}",
                                                    BackupPolicy.SNAPSHOT_LABEL,
                                                    Operator.NAME)));
            case 8 ->
                    send(
                            "clone snapshot",
                            snapshot,
                            api ->
                                    api.storage.clones.clone(
                                            volume,
                                            snapshot,
                                            of(Schemas.CloneVolume.class, "'name':'%s'", clone)));
            default ->
                    send(
                            "roll back",
                            snapshot,
                            api ->
                                    api.storage.snapshots.rollBack(
                                            volume,
                                            snapshot,
                                            of(Schemas.RollBack.class, "'discard':%s", flag)));
        }
    }

    private void changeNode(NodeId id) {
        String node = Integer.toString(id.value());
        String device = random.pick(site.cluster().disksOf(id)).id().toString();
        int other = random.pick(site.cluster().nodes()).value();
        boolean flag = random.chance(0.5);
        int number = pick(0, 1, 3);
        switch (random.nextInt(10)) {
            case 0, 1, 2, 3 ->
                    setState(id, random.pick(List.of("ACTIVE", "ACTIVE", "CORDONED", "DRAINING")));
            case 4 ->
                    send(
                            "replace node",
                            node,
                            api -> api.cluster.nodes.replace(node, new Schemas.ReplaceNode(other)));
            case 5 -> send("remove node", node, api -> api.cluster.nodes.remove(node, flag));
            case 6 ->
                    send(
                            "set node",
                            node,
                            api ->
                                    api.cluster.nodes.set(
                                            node,
                                            of(
                                                    Schemas.NodeSettings.class,
                                                    "'weight':%s,'failureDomain':'%s'",
                                                    number,
                                                    flag ? "rack" : "")));
            case 7 ->
                    send(
                            "drain device",
                            node,
                            api ->
                                    api.cluster.devices.setState(
                                            node,
                                            device,
                                            new Schemas.DeviceState(flag ? "DRAINING" : "ACTIVE")));
            case 8 ->
                    send(
                            "set voters",
                            number,
                            api ->
                                    api.cluster.settings.change(
                                            of(Schemas.Settings.class, "'voters':%s", number)));
            default ->
                    send(
                            "change settings",
                            number,
                            api ->
                                    api.cluster.settings.change(
                                            of(
                                                    Schemas.Settings.class,
                                                    "'awaySeconds':%s,'rebalance':%s,'trashSeconds':%s",
                                                    flag ? 5 : YEAR_SECONDS,
                                                    flag,
                                                    number * 3600)));
        }
    }

    private void changePool(String pool) {
        int replicas = pick(1, 2, 3, 3, 4);
        switch (random.nextInt(6)) {
            case 0 -> createPool(pool, replicas);
            case 1 -> send("delete pool", pool, api -> api.cluster.pools.delete(pool));
            case 2, 3 ->
                    send(
                            "set replicas",
                            pool,
                            api ->
                                    api.cluster.pools.set(
                                            pool,
                                            of(
                                                    Schemas.PoolSettings.class,
                                                    "'replicas':%s,'inSyncMin':1,'force':true",
                                                    replicas)));
            case 4 ->
                    send(
                            "set code",
                            pool,
                            api ->
                                    api.cluster.pools.set(
                                            pool,
                                            of(
                                                    Schemas.PoolSettings.class,
                                                    "'code':'2+1','force':true")));
            default ->
                    send(
                            "split pool",
                            pool,
                            api ->
                                    api.cluster.pools.set(
                                            pool,
                                            of(Schemas.PoolSettings.class, "'placementGroups':4")));
        }
    }

    private void changeJob() {
        List<JobRecord> open = site.state().jobs().open().toList();
        if (open.isEmpty()) {
            String kind = random.pick(List.of("REBALANCE", "SCRUB"));
            send(
                    "start job",
                    kind,
                    api ->
                            api.cluster.jobs.start(
                                    new Schemas.StartJob(kind, null, null, null, null)));
        } else {
            String id = Long.toString(random.pick(open).id());
            var wish = random.pick(List.of(JobCommand.ChangeJob.Wish.values()));
            send(wish + " job", id, api -> api.cluster.jobs.change(id, wish));
        }
    }

    private void changeBackups(String policy) {
        String repository = Operator.NAME;
        String volume = volume();
        int keep = pick(1, 5);
        switch (random.nextInt(8)) {
            case 0 ->
                    send(
                            "set policy",
                            policy,
                            api ->
                                    api.backup.policies.set(
                                            policy,
                                            of(
                                                    Schemas.SetBackupPolicy.class,
                                                    "'repository':'%s','volumes':['%s'],'keepLast':%s",
                                                    repository,
                                                    volume,
                                                    keep)));
            case 1 -> send("delete policy", policy, api -> api.backup.policies.delete(policy));
            case 2 ->
                    send(
                            "delete repository",
                            repository,
                            api -> api.backup.repositories.delete(repository));
            case 3 ->
                    send(
                            "delete backups",
                            repository,
                            api ->
                                    api.backup
                                            .backups
                                            .backups(repository)
                                            .forEach(backup ->
                                                    api.backup.backups.deleteBackup(
                                                            repository, backup.id(), true)));
            case 4 ->
                    send(
                            "delete series",
                            repository,
                            api ->
                                    api.backup
                                            .backups
                                            .series(repository)
                                            .forEach(series ->
                                                    api.backup.backups.deleteSeries(
                                                            repository,
                                                            series.id().toString(),
                                                            true)));
            case 5 -> send("prune", repository, api -> api.backup.backups.prune(repository));
            case 6 -> send("verify backups", policy, api -> api.backup.policies.verify(policy));
            default -> send("back up", policy, api -> api.backup.policies.run(policy));
        }
    }

    private void changeMirror(String mirror) {
        boolean flag = random.chance(0.5);
        switch (random.nextInt(12)) {
            case 0 ->
                    send(
                            "delete mirror",
                            mirror,
                            api -> api.mirroring.mirrors.delete(mirror, flag));
            case 1 -> send("fail over", mirror, api -> api.mirroring.mirrors.failOver(mirror));
            case 2 -> send("promote", mirror, api -> api.mirroring.mirrors.promote(mirror, flag));
            case 3, 4 -> send("resync", mirror, api -> api.mirroring.mirrors.resync(mirror));
            case 5 ->
                    send(
                            "rehearse",
                            mirror,
                            api ->
                                    api.mirroring.mirrors.rehearse(
                                            mirror, new Schemas.RehearseMirror(null)));
            case 6, 7, 8 ->
                    send(
                            "set mirror",
                            mirror,
                            api ->
                                    api.mirroring.mirrors.set(
                                            mirror,
                                            of(
                                                    Schemas.SetMirror.class,
                                                    "'paused':%s,'snapshots':%s",
                                                    flag,
                                                    !flag)));
            default -> send("sync", mirror, api -> api.mirroring.mirrors.sync(mirror));
        }
    }

    private void changeProtection() {
        String schedule =
                random.pick(
                        List.of(Operator.NAME, Operator.NAME, LockRun.TENANT_SCHEDULE, "other"));
        String volumes = random.chance(0.3) ? "'" + volume() + "'" : volumesOf(schedule);
        String code =
                random.pick(
                        List.of(
                                "SCHEDULE_LATE",
                                "SCHEDULE_SKIPS_VOLUME",
                                "CHANGE_DELAYED",
                                "NODE_DOWN"));
        int number = pick(0, 1, 20);
        int seconds = pick(0, 60, 60 * LockRun.LOCK_MINUTES);
        switch (random.nextInt(8)) {
            case 0, 1 ->
                    send(
                            "set schedule",
                            schedule,
                            api ->
                                    api.storage.schedules.set(
                                            schedule,
                                            of(
                                                    Schemas.SetSchedule.class,
                                                    "'volumes':[%s],'everySeconds':60,'keep':%s,'lockSeconds':%s",
                                                    volumes,
                                                    number + 1,
                                                    seconds)));
            case 2 ->
                    send(
                            "delete schedule",
                            schedule,
                            api -> api.storage.schedules.delete(schedule));
            case 3 ->
                    send(
                            "set lock",
                            seconds,
                            api ->
                                    api.access.locks.set(
                                            of(
                                                    Schemas.SetLocks.class,
                                                    "'%s':%s",
                                                    number == 0 ? "lockSecondsMax" : "delaySeconds",
                                                    number),
                                            Caller.UNKNOWN));
            case 4, 5 ->
                    send(
                            "set quotas",
                            number,
                            api ->
                                    api.access.projects.setQuotas(
                                            Tenant.PROJECT,
                                            of(Schemas.Quotas.class, "'snapshots':%s", number)));
            case 6 ->
                    send(
                            "delete project",
                            Tenant.PROJECT,
                            api -> api.access.projects.delete(Tenant.PROJECT));
            default ->
                    send(
                            "mute",
                            code,
                            api ->
                                    api.monitoring.health.mute(
                                            code, new Schemas.SetMute(null, (long) YEAR_SECONDS)));
        }
    }

    private void combine() {
        String volume = volume();
        switch (random.nextInt(4)) {
            case 0 -> {
                String pool = random.pick(POOLS);
                NodeId spared = random.pick(site.cluster().nodes());
                site.cluster()
                        .nodes()
                        .forEach(node ->
                                setState(node, node.equals(spared) ? "ACTIVE" : "CORDONED"));
                createPool(pool, 3);
                move(volume, pool);
            }
            case 1 ->
                    IntStream.rangeClosed(1, 3)
                            .forEach(minutes -> take(volume, nameOfRun(minutes)));
            case 2 -> {
                for (int i = 0; i < 4; i++) {
                    send("back up", Operator.NAME, api -> api.backup.policies.run(Operator.NAME));
                    scheduler.pause(3 * SimWorld.SECOND);
                }
                send("prune", Operator.NAME, api -> api.backup.backups.prune(Operator.NAME));
            }
            default -> beginImport(volume);
        }
    }

    private void beginImport(String volume) {
        String base = newSnapshotName();
        var stream = new UUID(1, random.nextInt(1 << 30));
        unmap(volume);
        take(volume, base);
        send(
                "begin import",
                volume,
                api ->
                        api.storage.imports.begin(
                                volume,
                                of(
                                        Schemas.BeginImport.class,
                                        "'stream':'%s','bytes':%s,'base':'%s'",
                                        stream,
                                        api.storage.volumes.show(volume).bytes(),
                                        api.storage.snapshots.show(volume, base).id())));
    }

    private void unmap(String volume) {
        send("unmap volume", volume, api -> api.storage.hosts.unmapFromEvery(volume));
    }

    private void take(String volume, String name) {
        send(
                "take snapshot",
                name,
                api ->
                        api.storage.snapshots.createOrFind(
                                new Schemas.CreateSnapshot(List.of(volume), name, null, null)));
    }

    private void move(String volume, String pool) {
        send(
                "move volume",
                volume + " to " + pool,
                api ->
                        api.cluster.jobs.start(
                                new Schemas.StartJob("MOVE_POOL", null, volume, null, pool)));
    }

    private void setState(NodeId node, String state) {
        send(
                "make " + state,
                node,
                api ->
                        api.cluster.nodes.setState(
                                Integer.toString(node.value()), new Schemas.NodeState(state)));
    }

    private void createPool(String pool, int replicas) {
        send(
                "create pool",
                pool,
                api ->
                        api.cluster.pools.create(
                                of(
                                        Schemas.CreatePool.class,
                                        "'name':'%s','placementGroups':2,'replicas':%s,'inSyncMin':1",
                                        pool,
                                        replicas)));
    }

    private int pick(Integer... values) {
        return random.pick(List.of(values));
    }

    /** Usually one that has locked snapshots. */
    private String volume() {
        ControlState state = site.state();
        boolean wantsLocked = !state.locks().snapshots().isEmpty() && random.chance(0.8);
        return random.pick(
                state.volumes().values().stream()
                        .filter(volume -> !wantsLocked || !state.locks().of(volume.id()).isEmpty())
                        .map(VolumeRecord::name)
                        .toList());
    }

    private String snapshot(String volume) {
        List<String> names =
                site.state().volumeNamed(volume).stream()
                        .flatMap(record -> record.layers().snapshots().values().stream())
                        .map(SnapshotRecord::name)
                        .toList();
        return names.isEmpty() ? "none" : random.pick(names);
    }

    private String newSnapshotName() {
        return random.chance(0.5) ? "s" + random.nextInt(100) : nameOfRun(random.nextInt(4));
    }

    /** The name of the snapshots that the locking schedule takes in that many minutes. */
    private String nameOfRun(int minutes) {
        SnapshotSchedule schedule = site.state().schedules().get(Operator.NAME);
        return schedule == null
                ? "none"
                : schedule.snapshotName(schedule.doneMillis() + minutes * 60_000L);
    }

    private String volumesOf(String name) {
        ControlState state = site.state();
        return Stream.ofNullable(state.schedules().get(name))
                .flatMap(schedule -> schedule.volumes().stream())
                .map(id -> "'" + state.volume(id).name() + "'")
                .collect(Collectors.joining(","));
    }

    /** As a request of the API, so that the cluster lock queues what it delays. */
    private void send(String kind, Object subject, Consumer<Operations> request) {
        site.attempt(
                        scheduler,
                        kind + " " + subject,
                        api -> {
                            Environment env = api.control.env();
                            var audited =
                                    new AdminRequest(
                                            "",
                                            0,
                                            0,
                                            api.local.self().node(),
                                            env.millis(),
                                            "",
                                            "",
                                            kind,
                                            "");
                            return new ChangeRequest(
                                            audited, Caller.UNKNOWN, false, true, env::nanos)
                                    .run(() -> {
                                        request.accept(api);
                                        return kind;
                                    });
                        })
                .ifPresent(succeeded::add);
    }
}
