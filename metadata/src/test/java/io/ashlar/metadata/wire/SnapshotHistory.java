package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.cluster.PoolDamage;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.hosts.HeldLun;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.model.SessionImage.Session;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.SettingOwners;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.snapshots.ScheduleSelection;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.volumes.VolumeTraits.Trashed;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * What the golden files of snapshots hold: that of the first released version something of all that
 * it can say, each later one's that of the one before, and something that only the newer one can
 * say. A new version adds a step at the end, and changes none.
 */
final class SnapshotHistory {
    static final Maintenance MAINTENANCE =
            new Maintenance(1000, 9000, new TreeSet<>(Set.of("iqn.a")));

    static final SnapshotSchedule LOCKING =
            new SnapshotSchedule(
                    "locking", new TreeSet<>(Set.of(new VolumeId(1))), 3600, 60, 2, 1000, 7200);
    static final SnapshotSchedule SELECTING =
            LOCKING.withName("selecting")
                    .withSelection(
                            new ScheduleSelection(
                                    new TreeSet<>(Set.of("tier=gold")), true, LOCKING.volumes()));
    static final NotificationChannel CHANNEL =
            new NotificationChannel(
                    "ops",
                    "e-mail",
                    1000,
                    BackupSamples.REPOSITORY.secrets(),
                    List.of(new ClusterEvent("NODE_DOWN", "node/2", true, "down", 2000, 0)),
                    "refused");
    static final SsoSettings SSO =
            new SsoSettings(
                    "https://id.example.com",
                    "ashlar",
                    "ca",
                    "groups",
                    3600,
                    List.of(new SsoSettings.Grant("web-team", Role.OPERATOR, "web")),
                    List.of(),
                    Optional.empty());

    /** The first that was released. */
    static final int OLDEST = 18;

    private static final List<UnaryOperator<Snapshot>> FIRST =
            List.of(
                    SnapshotHistory::withReservations,
                    SnapshotHistory::withEachKindOfHost,
                    SnapshotHistory::withExplicitAlua,
                    SnapshotHistory::withHostGroup,
                    snapshot -> withSnapshots(withTraits(withRequests(snapshot))),
                    SnapshotHistory::withLimits,
                    SnapshotHistory::withSchedules,
                    SnapshotHistory::withCopyPoints,
                    SnapshotHistory::withImports,
                    SnapshotHistory::withKeys,
                    SnapshotHistory::withSmallerVolume,
                    SnapshotHistory::withSealedToken,
                    SnapshotHistory::withReplicated,
                    SnapshotHistory::withCompression,
                    SnapshotHistory::withProtection,
                    SnapshotHistory::withoutNewestPool,
                    SnapshotHistory::withOlderTrash);

    /** What versions after the first can say more, in their order. */
    private static final List<UnaryOperator<Snapshot>> LATER =
            List.of(
                    SnapshotHistory::withNvme,
                    SnapshotHistory::withAccess,
                    SnapshotHistory::withPortals,
                    SnapshotHistory::withNvmeKeys,
                    SnapshotHistory::withMutes,
                    SnapshotHistory::withBuilds,
                    SnapshotHistory::withRecovery,
                    SnapshotHistory::withProtobufSection,
                    SnapshotHistory::withFormatVersion3,
                    SnapshotHistory::withFormatVersion4,
                    SnapshotHistory::withFormatVersion5,
                    SnapshotHistory::withFormatVersion6);

    static final int NEWEST = OLDEST + LATER.size();

    static final GroupDamage DAMAGE =
            new GroupDamage(
                    List.of(
                            new GroupDamage.Range(
                                    GroupDamage.Kind.DEGRADED, new VolumeId(1), 2, 9, 4, true, 1)),
                    true,
                    List.of(new GroupDamage.MapLoss(new VolumeId(1), 2, 3, true)));

    private SnapshotHistory() {}

    /** What {@code snapshot-vN.hex} holds. */
    static Snapshot ofVersion(int version) {
        Snapshot snapshot = random(new Samples(11, Samples.KINDS_OF_SNAPSHOTS), 11, 400);
        for (UnaryOperator<Snapshot> step : FIRST) {
            snapshot = step.apply(snapshot);
        }
        for (UnaryOperator<Snapshot> step : LATER.subList(0, version - OLDEST)) {
            snapshot = step.apply(snapshot);
        }
        return snapshot;
    }

    /** The state after many random commands, and a session with their last outcomes. */
    static Snapshot random(Samples samples, long seed, int commands) {
        ControlState state = ControlState.initial();
        TreeMap<Long, Outcome> results = new TreeMap<>();
        for (int i = 1; i <= commands; i++) {
            Result result = ControlStateMachine.apply(state, i, samples.command());
            state = result.state();
            results.put((long) i, result.outcome());
            if (results.size() > 20) {
                results.pollFirstEntry();
            }
        }
        TreeMap<UUID, Session> sessions = new TreeMap<>();
        sessions.put(new UUID(1, seed), new Session(commands, results.firstKey(), results));
        return new Snapshot(state, new SessionImage(seed, sessions));
    }

    /** The same after some commands, none of which is refused. */
    private static Snapshot after(Snapshot snapshot, Command... commands) {
        ControlState state = snapshot.state();
        for (Command command : commands) {
            Result result = ControlStateMachine.apply(state, state.index() + 1, command);
            assertThat(result.outcome()).isInstanceOf(Outcome.Applied.class);
            state = result.state();
        }
        return new Snapshot(state, snapshot.sessions());
    }

    private static VolumeRecord firstVolume(Snapshot snapshot) {
        return snapshot.state().volumes().firstEntry().getValue();
    }

    private static VolumeRecord lastVolume(Snapshot snapshot) {
        return snapshot.state().volumes().lastEntry().getValue();
    }

    /** A volume of a mebibyte beside the first one. */
    private static VolumeCommand.CreateVolume volume(Snapshot snapshot, String name) {
        VolumeRecord like = firstVolume(snapshot);
        String pool = snapshot.state().pools().get(like.pool()).name();
        return new VolumeCommand.CreateVolume(
                name, pool, 1 << 20, 1 << 20, 512, 0, like.owner(), -1);
    }

    /** Every volume with a table after many changes; whatever they are, some of all fields. */
    private static Snapshot withReservations(Snapshot snapshot) {
        Fixture cluster = Fixture.withPool(1);
        for (String name : List.of("one", "two")) {
            cluster.applied(cluster.volume(name, -1));
        }
        ControlState state = cluster.state();
        RandomSource random = RandomSource.seeded(5);
        for (int i = 0; i < 200; i++) {
            for (VolumeRecord volume : List.copyOf(state.volumes().values())) {
                Command change = change(volume, ReservationSamples.change(random));
                state = ControlStateMachine.apply(state, state.index() + 1, change).state();
            }
        }
        return new Snapshot(state, snapshot.sessions());
    }

    private static Command change(VolumeRecord volume, ReservationChange change) {
        return new VolumeCommand.ChangeReservations(volume.id(), volume.accessEpoch(), change);
    }

    /** Hosts with two secrets, one and none; and settings that no default changes. */
    private static Snapshot withEachKindOfHost(Snapshot snapshot) {
        Secret one = Secret.of("123456789012");
        Optional<Secret> two = Optional.of(Secret.of("abcdefghijklmnop"));
        return after(
                snapshot,
                new HostCommand.CreateHost("mutual"),
                new HostCommand.CreateHost("none"),
                new HostCommand.CreateHost("one-way"),
                new HostCommand.SetChap("mutual", Optional.of(new ChapSecrets(one, two))),
                new HostCommand.SetChap(
                        "one-way", Optional.of(new ChapSecrets(one, Optional.empty()))),
                new JobCommand.ChangeSettings(
                        snapshot.state().settings(),
                        new ClusterSettings(Duration.ofMinutes(7), 5, false, 2 << 20, 1L << 30)));
    }

    private static Snapshot withExplicitAlua(Snapshot snapshot) {
        ClusterSettings settings = snapshot.state().settings();
        return after(
                snapshot, new JobCommand.ChangeSettings(settings, settings.withExplicitAlua(true)));
    }

    /** A host with a mapping of its own and one through its group. */
    private static Snapshot withHostGroup(Snapshot snapshot) {
        List<VolumeId> volumes =
                snapshot.state().volumes().values().stream()
                        .filter(volume -> volume.anyHostLun() == -1)
                        .map(VolumeRecord::id)
                        .toList();
        return after(
                snapshot,
                new HostCommand.CreateHostGroup("group"),
                new HostCommand.JoinHostGroup("group", "mutual"),
                new HostCommand.JoinHostGroup("group", "none"),
                new HostCommand.MapVolumeToGroup("group", volumes.get(0), 300),
                new HostCommand.MapVolume(new Mapping("none", volumes.get(1), 301)));
    }

    /** One that is answered, one that is not yet, and one without a key. */
    private static Snapshot withRequests(Snapshot snapshot) {
        return after(
                snapshot,
                new AccessCommand.Administer(request("one"), new HostCommand.CreateHost("h1")),
                new AccessCommand.ConcludeRequest(request("one"), 201, "{\"name\":\"h1\"}"),
                new AccessCommand.Administer(request("two"), new HostCommand.CreateHost("h2")),
                new AccessCommand.Administer(request(""), new HostCommand.CreateHost("h3")));
    }

    private static AdminRequest request(String key) {
        return new AdminRequest(
                key, 0, 77, new NodeId(1), 1_000, "192.0.2.1", "root", "POST /v1/hosts", "{}");
    }

    /** A volume with labels, one in the trash, and another time there than by default. */
    private static Snapshot withTraits(Snapshot snapshot) {
        List<VolumeRecord> volumes = List.copyOf(snapshot.state().volumes().values());
        ClusterSettings settings = snapshot.state().settings();
        return withoutKeptMappings(
                after(
                        snapshot,
                        new JobCommand.ChangeSettings(
                                settings, settings.withTrash(Duration.ofDays(2))),
                        new VolumeCommand.LabelVolume(
                                volumes.get(0).id(),
                                new TreeMap<>(Map.of("tier", "gold", "empty", "")),
                                new TreeSet<>()),
                        new VolumeCommand.TrashVolume(
                                volumes.get(1).id(), volumes.get(1).accessEpoch(), 1_000)));
    }

    /** As if nobody had seen it. */
    private static Snapshot withoutKeptMappings(Snapshot snapshot) {
        ControlState state = snapshot.state();
        for (VolumeRecord volume : snapshot.state().volumes().values()) {
            Optional<Trashed> trashed =
                    volume.traits()
                            .trashed()
                            .map(t ->
                                    new Trashed(
                                            t.millis(),
                                            t.anyHostLun(),
                                            t.leftMillis(),
                                            new TreeMap<>(),
                                            new TreeMap<>()));
            VolumeTraits traits =
                    new VolumeTraits(
                            volume.traits().labels(), trashed, volume.traits().durability());
            state = state.withVolume(volume.withTraits(traits));
        }
        return new Snapshot(state, snapshot.sessions());
    }

    /** A clone of a volume that was rolled back, and a protected snapshot. */
    private static Snapshot withSnapshots(Snapshot snapshot) {
        VolumeRecord volume = firstVolume(snapshot);
        List<SnapshotCommand.TakeSnapshots.Part> parts =
                List.of(new SnapshotCommand.TakeSnapshots.Part(volume.id(), volume.accessEpoch()));
        return after(
                snapshot,
                new SnapshotCommand.TakeSnapshots(parts, "first", 5),
                new SnapshotCommand.TakeSnapshots(parts, "second", 6),
                new SnapshotCommand.RollBack(volume.id(), volume.accessEpoch(), 1, "safe", 7),
                new SnapshotCommand.ChangeSnapshot(volume.id(), 2, "renamed", true),
                new SnapshotCommand.CloneVolume("clone", volume.id(), 3, volume.owner(), -1));
    }

    private static Snapshot withLimits(Snapshot snapshot) {
        ControlState state = snapshot.state();
        return after(
                snapshot,
                new VolumeCommand.LimitVolume(
                        state.volumes().lastKey(), new QosLimits(1_000, 100 << 20, 5)),
                new ClusterCommand.LimitPool(
                        state.pools().lastKey(), new QosLimits(0, 1L << 30, 0)));
    }

    private static Snapshot withSchedules(Snapshot snapshot) {
        TreeSet<VolumeId> volumes = new TreeSet<>(List.of(firstVolume(snapshot).id()));
        return after(
                snapshot,
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule("hourly", volumes, 3_600, 60, 24, 3_660_000)));
    }

    /** One that can be read, and one that is over. */
    private static Snapshot withCopyPoints(Snapshot snapshot) {
        VolumeRecord volume = firstVolume(snapshot);
        CopyPointKey key = new CopyPointKey.Clear(Secret.of("k".repeat(32)));
        return after(
                snapshot,
                new SnapshotCommand.TakeCopyPoint(volume.id(), volume.accessEpoch(), key),
                new SnapshotCommand.TakeCopyPoint(volume.id(), volume.accessEpoch(), key),
                new SnapshotCommand.EndCopyPoint(volume.id(), volume.layer(), false));
    }

    /** One that is done, and another that is under way. */
    private static Snapshot withImports(Snapshot snapshot) {
        VolumeRecord volume = firstVolume(snapshot);
        long epoch = volume.accessEpoch();
        UUID one = new UUID(9, 1);
        UUID two = new UUID(9, 2);
        return after(
                snapshot,
                new VolumeCommand.BeginImport(volume.id(), epoch, one, 0),
                new VolumeCommand.NoteImport(volume.id(), one, true, 4096),
                new VolumeCommand.FinishImport(volume.id(), epoch, one, "there", two, 8),
                new VolumeCommand.BeginImport(volume.id(), epoch, two, 1),
                new VolumeCommand.NoteImport(volume.id(), two, false, 8192));
    }

    /** A host whose secrets are sealed, and an encrypted volume. */
    private static Snapshot withKeys(Snapshot snapshot) {
        Sealed sealed = new Sealed(new KeyId(-7), Payload.of(new byte[] {1, 2, 3}));
        return after(
                snapshot,
                new HostCommand.SealChap("none", new SealedChap(sealed, Optional.of(sealed))),
                volume(snapshot, "encrypted").encrypted(sealed));
    }

    /** One that was made smaller, and has a snapshot of what it showed before. */
    private static Snapshot withSmallerVolume(Snapshot snapshot) {
        VolumeRecord volume = lastVolume(snapshot);
        return after(
                snapshot,
                new VolumeCommand.GrowVolume(volume.id(), volume.bytes(), 1 << 30),
                new VolumeCommand.ShrinkVolume(
                        volume.id(), volume.accessEpoch(), 1 << 30, 5 * 4096, "larger", 9));
    }

    private static Snapshot withSealedToken(Snapshot snapshot) {
        VolumeRecord volume = lastVolume(snapshot);
        Sealed sealed = new Sealed(new KeyId(-7), Payload.of(new byte[] {4, 5, 6}));
        return after(
                snapshot,
                new SnapshotCommand.TakeCopyPoint(
                        volume.id(), volume.accessEpoch(), new CopyPointKey.Closed(sealed)));
    }

    private static Snapshot withReplicated(Snapshot snapshot) {
        return after(
                snapshot, volume(snapshot, "replicated").withDurability(Durability.REPLICATED));
    }

    private static Snapshot withCompression(Snapshot snapshot) {
        return after(
                snapshot,
                new ClusterCommand.CompressPool(
                        snapshot.state().pools().firstKey(), Compression.LZ4));
    }

    /** One volume that is protected, and one that was. */
    private static Snapshot withProtection(Snapshot snapshot) {
        VolumeRecord last = lastVolume(snapshot);
        Nexus nexus = new Nexus("iqn.a,i,0x1", 2);
        return after(
                snapshot,
                change(firstVolume(snapshot), new ReservationChange.Protect(nexus, true)),
                change(last, new ReservationChange.Protect(nexus, true)),
                change(last, new ReservationChange.Unprotect(false)));
    }

    /** There was one pool more, whose id is never given again. */
    private static Snapshot withoutNewestPool(Snapshot snapshot) {
        int id = snapshot.state().nextPoolId();
        PgConfig like = snapshot.state().placementGroups().firstEntry().getValue();
        return after(
                snapshot,
                new ClusterCommand.CreatePool("gone", 3, 1, List.of(like.placement())),
                new ClusterCommand.DeletePool(id));
    }

    /** A day has passed for the volume in the trash, and another one was seen by a host. */
    private static Snapshot withOlderTrash(Snapshot snapshot) {
        VolumeRecord volume =
                snapshot.state().volumes().values().stream()
                        .filter(VolumeRecord::isTrashed)
                        .findFirst()
                        .orElseThrow();
        long left = Duration.ofDays(2).toMillis();
        long day = Duration.ofDays(1).toMillis();
        VolumeRecord last = lastVolume(snapshot);
        return after(
                snapshot,
                new VolumeCommand.AgeTrash(
                        List.of(
                                new VolumeCommand.AgeTrash.Part(
                                        volume.id(), 1_000, left, left - day))),
                new HostCommand.MapVolume(new Mapping("one-way", last.id(), 400)),
                new HostCommand.MapVolumeToGroup("group", last.id(), 401),
                new VolumeCommand.TrashVolume(last.id(), last.accessEpoch(), 2_000));
    }

    /** A node that serves it, and a host that is known by two names. */
    private static Snapshot withAccess(Snapshot snapshot) {
        NodeId node = snapshot.state().nodes().firstKey();
        var request =
                new AdminRequest(
                        "", 0, 1, node, 9, "192.0.2.1", "", "POST /v1/tokens", "", "root@node1");
        var token = new ApiToken("ci", Role.OPERATOR, "c".repeat(64), 1000, 2000);
        return after(
                snapshot,
                new AccessCommand.Administer(request, new AccessCommand.CreateToken(token)),
                new AccessCommand.SetNodeKey(node, "", "a".repeat(64)),
                new AccessCommand.SetNodeKey(node, "a".repeat(64), "b".repeat(64)));
    }

    private static Snapshot withPortals(Snapshot snapshot) {
        NodeRecord node = snapshot.state().nodes().firstEntry().getValue();
        List<String> iscsi = List.of("192.0.2.1:3260", "[2001:db8::1]:3260");
        List<String> nvme = List.of("192.0.2.1:4420", "[2001:db8::1]:4420");
        return after(snapshot, new ClusterCommand.RegisterNode(node.withPortals(iscsi, nvme)));
    }

    private static Snapshot withNvme(Snapshot snapshot) {
        NodeRecord node = snapshot.state().nodes().firstEntry().getValue();
        return after(
                snapshot,
                new ClusterCommand.RegisterNode(node.withNvme("192.0.2.1:4420")),
                new HostCommand.SetNqn("one-way", "nqn.2014-08.org.example:one", true),
                new HostCommand.SetNqn("one-way", "nqn.2014-08.org.example:two", true));
    }

    private static Snapshot withMutes(Snapshot snapshot) {
        return after(
                snapshot,
                new HealthCommand.MuteHealth(new HealthMute("CLUSTER_OPEN", "", 2000), 1000),
                new HealthCommand.MuteHealth(new HealthMute("NODE_DOWN", "node/2", 3000), 1000));
    }

    /** A host with all three keys, and a node that has claimed controller ids. */
    private static Snapshot withNvmeKeys(Snapshot snapshot) {
        Optional<Sealed> key = Optional.of(new Sealed(new KeyId(5), Payload.of(new byte[] {4, 5})));
        NodeRecord node = Fixture.node(64, 1, "rack", 0).withNvme("192.0.2.64:4420");
        return after(
                snapshot,
                new HostCommand.SetNvmeKeys(
                        "one-way", SealedNvmeKeys.NONE, new SealedNvmeKeys(key, key, key)),
                new ClusterCommand.RegisterNode(node),
                new ClusterCommand.ClaimControllerRange(node.id()));
    }

    private static Snapshot withBuilds(Snapshot snapshot) {
        Command registration = new ClusterCommand.RegisterNode(Fixture.node(65, 1, "rack", 0));
        return after(
                snapshot, new ClusterCommand.Announce(registration, new Build("0.2.0+1", 1, 2)));
    }

    /** Format version 6, and a value in each field that it adds. */
    private static Snapshot withFormatVersion6(Snapshot snapshot) {
        ControlState state = snapshot.state();
        state = state.withVersions(state.versions().withActive(6));
        var view =
                HostView.begun(3, true)
                        .cutOffAt(5)
                        .withStatus(HostView.Status.KEPT_OUT)
                        .usedThrough(new NodeId(1), true)
                        .withIsReported(true)
                        .withQuietNode(new NodeId(2));
        var viewer =
                new Viewer(
                        List.of(new Viewer.Session(Fixture.process(2, 20), "800000000001", 6)),
                        4,
                        true,
                        new TreeMap<>(Map.of(new VolumeId(1), view)),
                        new TreeMap<>(Map.of(7, new Viewer.Device(new VolumeId(1), 3))));
        state =
                state.withMappingBook(
                        state.mappingBook()
                                .withViewer(new ViewerId("iqn.a", "800000000001"), viewer));
        state =
                state.withSchedules(
                        SortedMaps.with(state.schedules(), SELECTING.name(), SELECTING));
        state = state.withNode(inMaintenance(state.nodes().firstEntry().getValue()));
        return new Snapshot(state, snapshot.sessions());
    }

    /** Format version 5, and a value in each field that it adds. */
    private static Snapshot withFormatVersion5(Snapshot snapshot) {
        ControlState state = snapshot.state();
        ProcessId process = Fixture.process(2, 20);
        PgConfig group = state.placementGroups().firstEntry().getValue();
        var held = Map.of("", List.of(new HeldLun(1, new VolumeId(2), 3, 4000)));
        return new Snapshot(
                state.withVersions(state.versions().withActive(5))
                        .withMappingBook(state.mappingBook().withHeldLuns(new TreeMap<>(held)))
                        .withAdministration(state.administration().withClusterName("north"))
                        .withSchedules(
                                SortedMaps.with(
                                        state.schedules(),
                                        LOCKING.name(),
                                        LOCKING.withFormerNames(new TreeSet<>(Set.of("db")))))
                        .withHistory(state.history().withRestored(process))
                        .withGroup(
                                group.withRestarts(
                                        group.restarts()
                                                .withSources(
                                                        List.of(process), List.of(new NodeId(3)))))
                        .withRecovery(state.recovery().holdingRestored(List.of(new VolumeId(1)))),
                snapshot.sessions());
    }

    /** Format version 4, and a value in each field that it adds. */
    private static Snapshot withFormatVersion4(Snapshot snapshot) {
        ControlState state = snapshot.state();
        state = state.withVersions(state.versions().withActive(4));
        state = state.withAdministration(state.administration().withFailover(FailoverMode.FAST));
        Pool coded =
                state.pools().values().stream()
                        .filter(pool -> pool.coding().isActive())
                        .findFirst()
                        .orElseThrow();
        var holder = new FragmentInventory.Holder(1, 2, true, "rack");
        var inventory =
                new FragmentInventory(
                        new TreeMap<>(Map.of(Fixture.device(1, 0), holder)),
                        3,
                        GroupSet.of(List.of(new PgId(coded.id(), 0))),
                        true);
        state =
                state.withPool(
                        coded.withInventory(inventory)
                                .withDamage(PoolDamage.NONE.with(new PgId(coded.id(), 0), DAMAGE)),
                        List.of());
        state =
                state.withGroup(
                        state.groupsOf(coded.id())
                                .iterator()
                                .next()
                                .withRestarts(RestartPoints.NONE.since(2).with(5, 70, true)));
        state =
                state.withHistory(
                        History.NONE
                                .beginning(3, 20, -7)
                                .withDiverged(new NodeId(2), true)
                                .withRemoved(new NodeId(9)));
        return new Snapshot(state, snapshot.sessions());
    }

    /** Format version 3, and a value in each field that it adds. */
    private static Snapshot withFormatVersion3(Snapshot snapshot) {
        ControlState state = snapshot.state();
        state = state.withVersions(state.versions().withActive(3));
        state = withProjectOwnership(state);
        state =
                state.withMirrors(
                        MirrorSamples.bookWithExtras(state.mirrors().byVolume().firstKey()));
        state =
                after(
                                new Snapshot(state, snapshot.sessions()),
                                BackupSamples.ofVersion3(
                                                state.backups().bases().firstKey(),
                                                state.index() + 1)
                                        .toArray(Command[]::new))
                        .state();
        return new Snapshot(withLocks(withLayouts(withCoding(state))), snapshot.sessions());
    }

    private static ControlState withLayouts(ControlState state) {
        ClusterCommand.DescribeNode witness = Fixture.witness(67, "c");
        ClusterCommand.DescribeNode server = Fixture.server(68, "a", DeviceClass.SSD);
        NodeRecord node = server.announce().record().withTraits(server.traits());
        var classes = new TreeMap<>(Map.of(Fixture.device(68, 0), DeviceClass.HDD));
        var layout =
                new PoolLayout(
                        List.of("b"), Optional.of(DeviceClass.NVME), Optional.of(DeviceClass.HDD));
        return state.withNode(witness.announce().record().withTraits(witness.traits()))
                .withNode(node.with(node.settings().withSite("b").withClasses(classes)))
                .withPool(state.pools().firstEntry().getValue().withLayout(layout), List.of())
                .withSites(
                        SiteBook.EMPTY.withPreferred("b").withHost(state.hosts().firstKey(), "b"));
    }

    private static ControlState withCoding(ControlState state) {
        Pool pool = state.pools().firstEntry().getValue();
        var layout = FragmentLayout.of(state.nodes().values(), _ -> false);
        PoolCoding coding =
                PoolCoding.NONE
                        .withColdSeconds(60)
                        .revised(
                                Optional.of(new ErasureCode(4, 2)),
                                layout,
                                true,
                                7,
                                state.groupsOf(pool.id()));
        return state.withPool(pool.withCoding(coding), List.of());
    }

    private static ControlState withProjectOwnership(ControlState state) {
        VolumeId volume = state.volumes().lastKey();
        SettingOwners owners =
                SettingOwners.EMPTY
                        .withQosCeiling(volume, new QosLimits(1000, 1 << 20, 5))
                        .withProjectProtection(volume, 2, true)
                        .withProjectFence("fenced", true)
                        .withAdminSchedule("acme:hourly", true)
                        .withAdminJob(3, true);
        var entry =
                new AuditEntry(
                        4, 5, new NodeId(1), "192.0.2.1", "root", "POST /v1/hosts", "{}", "ci");
        return state.withProjects(state.projects().with(owners))
                .withAdministration(
                        state.administration()
                                .with(
                                        "three",
                                        new DoneRequest(6, 7, List.of(8L), 201, "{}", "acme"))
                                .withDisplacedAudit(List.of(entry)));
    }

    /** Format version 2, and a value in each field of the message {@code State}. */
    private static Snapshot withProtobufSection(Snapshot snapshot) {
        ControlState state = snapshot.state();
        state = state.withVersions(state.versions().withActive(2));
        var event = new ClusterEvent("NODE_DOWN", "node/2", true, "it is down", 5, 6);
        state =
                state.withAdministration(
                        state.administration()
                                .withVoters(3)
                                .withEventLog(new EventLog(List.of(event))));
        state = withSplitPool(state);
        state = withVolumeExtras(state);
        state = withModesAndProjects(state);
        state = withBackups(state);
        state = state.withMirrors(MirrorSamples.book(state.volumes().lastKey()));
        state = state.withJobs(state.jobs().withScrubs(scrubMarks()));
        NodeRecord node =
                Fixture.node(66, 1, "rack", 2)
                        .withRdmaPortals(List.of("192.0.2.66:4420", "[2001:db8::66]:4420"));
        state =
                state.withNode(
                        node.withDrainingDevices(new TreeSet<>(node.devices().subList(0, 1))));
        var token = new ApiToken("child", Role.VIEWER, "d".repeat(64), 1500, 0, "ci");
        return after(
                new Snapshot(state, snapshot.sessions()),
                new AccessCommand.IssueToken(token, "c".repeat(64)));
    }

    private static ControlState withVolumeExtras(ControlState state) {
        VolumeRecord volume =
                state.volumes().values().stream()
                        .filter(each -> !each.layers().snapshots().isEmpty())
                        .findFirst()
                        .orElseThrow();
        volume = volume.withTraits(volume.traits().withOrigin(Optional.of(new UUID(8, 9))));
        return after(
                        new Snapshot(
                                state.withVolume(volume), new SessionImage(0, new TreeMap<>())),
                        new SnapshotCommand.LabelSnapshot(
                                volume.id(),
                                volume.layers().snapshots().firstKey(),
                                new TreeMap<>(Map.of("app", "db")),
                                new TreeSet<>()),
                        new VolumeCommand.DeferVolumeDeletion(
                                volume.id(), volume.accessEpoch(), 1000))
                .state();
    }

    private static ControlState withModesAndProjects(ControlState state) {
        VolumeId volume = new VolumeId(state.nextVolumeId());
        VolumeRecord model = state.volumes().firstEntry().getValue();
        MappingTarget host = MappingTarget.host("fenced");
        var mode = new MappingMode(true, true);
        ProcessId owner = Fixture.node(65, 1, "rack", 0).process();
        return after(
                        new Snapshot(state, new SessionImage(0, new TreeMap<>())),
                        new ProjectCommand.CreateProject(
                                "acme", new ProjectAmounts(1L << 40, 2, 3, 4)),
                        new ProjectCommand.InProject(
                                "acme", new HostCommand.CreateHost(host.name())),
                        new VolumeCommand.CreateVolume(
                                "acme:db",
                                state.pools().firstEntry().getValue().name(),
                                4096,
                                model.chunkBytes(),
                                512,
                                0,
                                owner,
                                -1),
                        new HostCommand.MapWithMode(host, volume, 100, mode, false),
                        new HostCommand.UnmapVolume(host.name(), volume),
                        new HostCommand.MapWithMode(host, volume, 101, mode, false),
                        SnapshotCommand.TakeSnapshots.at(
                                new TreeMap<>(Map.of(volume, 1L)), "s", 1000),
                        new SnapshotCommand.MapSnapshot(
                                new HostCommand.MapWithMode(host, volume, 102, mode, false),
                                1,
                                owner),
                        new HostCommand.FenceHost(host.name(), true))
                .state();
    }

    private static ControlState withBackups(ControlState state) {
        VolumeRecord model = state.volumes().firstEntry().getValue();
        String pool = state.pools().firstEntry().getValue().name();
        ProcessId owner = Fixture.node(65, 1, "rack", 0).process();
        var creation =
                new VolumeCommand.CreateVolume(
                        "restored", pool, 4096, model.chunkBytes(), 512, 0, owner, -1);
        return after(
                        new Snapshot(state, new SessionImage(0, new TreeMap<>())),
                        new BackupCommand.SetBackupRepository(
                                BackupSamples.REPOSITORY, Optional.empty()),
                        new BackupCommand.CreateWithBase(
                                creation, BackupSamples.BASE, Fixture.STAMP),
                        BackupSamples.policy(new VolumeId(state.nextVolumeId())),
                        BackupSamples.status(state.index() + 3))
                .state();
    }

    private static ControlState withSplitPool(ControlState state) {
        Pool pool = state.pools().firstEntry().getValue();
        ControlState split =
                after(
                                new Snapshot(
                                        state.withRecovery(Recovery.NONE),
                                        new SessionImage(0, new TreeMap<>())),
                                new ClusterCommand.SplitPool(pool.id(), 2 * pool.pgCount()),
                                new ClusterCommand.SetReplicas(pool.id(), 5, 5))
                        .state();
        return split.withRecovery(state.recovery());
    }

    static SortedMap<PgId, ScrubMark> scrubMarks() {
        var cursor = Optional.of(new ChunkId(new VolumeId(5), 6, 7));
        return new TreeMap<>(Map.of(new PgId(1, 1), new ScrubMark(1000, 3000, 2000, 4, cursor)));
    }

    private static Snapshot withRecovery(Snapshot snapshot) {
        var positions = new TreeMap<>(Map.of(new PgId(1, 0), new Recovery.Position(3, 4)));
        var held = new TreeMap<>(Map.of(new VolumeId(1), Set.of(Hold.GROWN, Hold.LOST_WRITES)));
        var recovery =
                new Recovery(2000, 1000, 2001, 5, 1029, positions, true, held, Optional.empty());
        recovery =
                new Recovery(
                        3000,
                        2500,
                        3001,
                        1029,
                        2053,
                        positions,
                        true,
                        held,
                        Optional.of(recovery.finished()));
        return new Snapshot(snapshot.state().withRecovery(recovery), snapshot.sessions());
    }

    private static ControlState withLocks(ControlState state) {
        var volume = new VolumeId(1);
        var deadline = new Deadline(5000, 6000);
        return state.withAdministration(
                        state.administration()
                                .withChannels(new TreeMap<>(Map.of(CHANNEL.name(), CHANNEL))))
                .withSchedules(SortedMaps.with(state.schedules(), LOCKING.name(), LOCKING))
                .withAccess(state.access().withSso(Optional.of(SSO)))
                .withQos(
                        state.qos()
                                .with(volume, new VolumePriority(300, 2000))
                                .withLatencyTarget(1, 2500))
                .withLocks(
                        LockBook.EMPTY
                                .withClockMillis(1000)
                                .withSettings(new LockSettings(1, 2, 3))
                                .with(volume, new TreeMap<>(Map.of(1L, deadline)))
                                .withTrash(new TreeMap<>(Map.of(volume, deadline)))
                                .withPending(
                                        List.of(
                                                new LockBook.PendingChange(
                                                        7,
                                                        new SnapshotCommand.SetSchedule(LOCKING),
                                                        "a change",
                                                        deadline)))
                                .withVotes(
                                        List.of(
                                                new LockBook.ReleaseVote(
                                                        new NodeId(1),
                                                        Optional.of(volume),
                                                        deadline))));
    }

    private static NodeRecord inMaintenance(NodeRecord node) {
        return node.with(node.settings().withMaintenance(Optional.of(MAINTENANCE)));
    }
}
