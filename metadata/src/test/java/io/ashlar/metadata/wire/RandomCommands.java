package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Random commands of administrators and tenants for a {@link Fixture#withPool} cluster. Unlike
 * {@link Samples}, they refer to what the state has, so that most of them apply.
 */
public final class RandomCommands {
    public static final List<String> PROJECTS = List.of("acme", "beta");
    private static final ProcessId OWNER = Fixture.process(1, 10);
    private static final CopyPointKey KEY = new CopyPointKey.Clear(Secret.of("k".repeat(32)));
    private static final UUID STREAM = new UUID(9, 1);
    private static final Mirror.Settings MIRRORING = new Mirror.Settings(60, 0, false);
    private static final long MIB = 1 << 20;

    private final RandomSource random;
    private final Samples samples;

    /** The state as the next command's sender sees it. */
    private ControlState state = ControlState.initial();

    private String project = "";

    public RandomCommands(long seed) {
        random = RandomSource.seeded(seed);
        samples = new Samples(seed);
    }

    /** A command for this state, half of the time from a project if the state has projects. */
    public Command next(ControlState whole) {
        project = chance(2) ? pick(whole.projects().all().keySet(), "") : "";
        state = project.isEmpty() ? whole : ProjectView.of(whole, project);
        Command change = change();
        if (chance(10)) {
            change = new HostCommand.KeepMappings(change);
        }
        if (!project.isEmpty()) {
            change = new ProjectCommand.InProject(project, change);
        }
        return switch (random.nextInt(30)) {
            case 0 -> new AccessCommand.ConcludeRequest(request(), 200, text(Limits.ANSWER_MAX));
            case 1, 2, 3, 4, 5, 6 -> new AccessCommand.Administer(request(), change);
            default -> change;
        };
    }

    private Command change() {
        VolumeRecord volume = pick(state.volumes().values(), null);
        int area = random.nextInt(project.isEmpty() ? 26 : 19);
        if (volume == null || area < 2) {
            return creation();
        } else if (area < 6) {
            return ofVolume(volume);
        } else if (area < 10) {
            return ofSnapshot(volume);
        } else if (area < 12) {
            return ofHost();
        } else if (area < 16) {
            return ofMapping(volume);
        } else if (area < 18) {
            return ofJob(volume);
        } else if (area < 19) {
            return ofImport(volume);
        } else if (area < 21) {
            return ofCluster();
        }
        return area < 22 ? ofBackup(volume) : ofMirror(volume);
    }

    private VolumeCommand.CreateVolume plainVolume() {
        return new VolumeCommand.CreateVolume(
                name("v", 12), "p", size(), 1 << 20, 512, 0, OWNER, chance(12) ? lun() : -1);
    }

    private Command creation() {
        return switch (random.nextInt(8)) {
            case 0 -> plainVolume().withLabels(labels());
            case 1 -> plainVolume().withDurability(Durability.REPLICATED);
            case 2 -> plainVolume().encrypted(BackupSamples.REPOSITORY.secrets());
            case 3 ->
                    chance(2)
                            ? plainVolume().withIsForEveryHost(true)
                            : new BackupCommand.CreateWithBase(
                                    plainVolume(),
                                    chance(2)
                                            ? BackupSamples.BASE
                                            : new ExternalBase.OfNbd("nbd://s/d", 512),
                                    Fixture.STAMP);
            default -> plainVolume();
        };
    }

    private Command ofVolume(VolumeRecord volume) {
        VolumeId id = volume.id();
        long epoch = volume.accessEpoch();
        return switch (random.nextInt(17)) {
            case 0 -> new VolumeCommand.DeleteVolume(id, epoch);
            case 1 -> new VolumeCommand.DeferVolumeDeletion(id, epoch, 5);
            case 2 -> new VolumeCommand.TrashVolume(id, epoch, 5);
            case 3, 4 -> new VolumeCommand.RestoreVolume(id, name("v", 12));
            case 5 ->
                    new VolumeCommand.PurgeVolume(
                            id,
                            volume.traits().trashed().map(VolumeTraits.Trashed::millis).orElse(0L));
            case 6 ->
                    new VolumeCommand.RenameVolume(
                            id, chance(8) ? text(340) : volume.name(), name("v", 12));
            case 7 -> new VolumeCommand.GrowVolume(id, volume.bytes(), size());
            case 8 ->
                    new VolumeCommand.ShrinkVolume(
                            id, epoch, volume.bytes(), size(), chance(2) ? "" : snapshotName(), 5);
            case 9 -> new VolumeCommand.LabelVolume(id, labels(), new TreeSet<>(labels().keySet()));
            case 10, 11 -> new VolumeCommand.LimitVolume(id, limits());
            case 12 ->
                    new VolumeCommand.ChangeReservations(
                            id, epoch, ReservationSamples.change(random));
            case 13 ->
                    chance(2)
                            ? new VolumeCommand.HardenVolume(id, epoch)
                            : new SnapshotCommand.FormatVolume(id, epoch, volume.layer());
            case 14 -> new VolumeCommand.TakeOwnership(id, epoch, OWNER);
            case 15 ->
                    new SnapshotCommand.SetSchedule(
                            new SnapshotSchedule(
                                    name("hourly", 2),
                                    new TreeSet<>(List.of(id)),
                                    3600,
                                    0,
                                    1 + random.nextInt(3),
                                    0));
            default -> new SnapshotCommand.DeleteSchedule(name("hourly", 2));
        };
    }

    private Command ofSnapshot(VolumeRecord volume) {
        VolumeId id = volume.id();
        long epoch = volume.accessEpoch();
        long layer = layer(volume);
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> snapshotOf(volume);
            case 3 -> new SnapshotCommand.CreateLabeled(snapshotOf(volume), labels());
            case 4 ->
                    new SnapshotCommand.ChangeSnapshot(
                            id, layer, Optional.of(snapshotName()), Optional.empty());
            case 5, 6 ->
                    new SnapshotCommand.ChangeSnapshot(
                            id, layer, Optional.empty(), Optional.of(chance(2)));
            case 7 -> new SnapshotCommand.DeleteSnapshot(id, layer);
            case 8 -> new SnapshotCommand.DeferSnapshotDeletion(id, layer);
            case 9 ->
                    chance(2)
                            ? new SnapshotCommand.Revert(id, epoch, layer)
                            : new SnapshotCommand.RollBack(id, epoch, layer, snapshotName(), 5);
            case 10 -> new SnapshotCommand.CloneVolume(name("v", 12), id, layer, OWNER, -1);
            case 11 ->
                    new SnapshotCommand.CreateClone(
                            name("v", 12),
                            id,
                            chance(2) ? 0 : layer,
                            epoch,
                            STREAM,
                            0,
                            OWNER,
                            -1,
                            false,
                            labels());
            case 12 -> new SnapshotCommand.LabelSnapshot(id, layer, labels(), new TreeSet<>());
            case 13 -> new SnapshotCommand.TakeCopyPoint(id, epoch, KEY);
            case 14 ->
                    new SnapshotCommand.EndCopyPoint(
                            id, pick(volume.layers().copyPoints().keySet(), 1L), chance(2));
            default -> new VolumeCommand.JoinSpans(id, volume.pool(), 4, List.of());
        };
    }

    private SnapshotCommand.TakeSnapshots snapshotOf(VolumeRecord volume) {
        return SnapshotCommand.TakeSnapshots.at(
                new TreeMap<>(Map.of(volume.id(), volume.accessEpoch())), snapshotName(), 5);
    }

    private Command ofHost() {
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> new HostCommand.CreateHost("iqn.h" + random.nextInt(9));
            case 3 -> new HostCommand.DeleteHost(host());
            case 4 -> new HostCommand.SetNqn(host(), pick(state.nqns().keySet(), "nqn.n"), false);
            case 5 -> new HostCommand.SetNqn(host(), "nqn.\u20ac" + random.nextInt(6), true);
            case 6, 7 -> new HostCommand.FenceHost(host(), chance(2));
            case 8 -> new HostCommand.CreateHostGroup(name("g", 2));
            case 9 ->
                    chance(2)
                            ? new HostCommand.DeleteHostGroup(group())
                            : new HostCommand.LeaveHostGroup(group(), host());
            default -> new HostCommand.JoinHostGroup(group(), host());
        };
    }

    private Command ofMapping(VolumeRecord volume) {
        VolumeId id = volume.id();
        MappingTarget target =
                chance(10)
                        ? MappingTarget.ANY_HOST
                        : chance(3) ? MappingTarget.group(group()) : MappingTarget.host(host());
        var mapping =
                new HostCommand.MapWithMode(
                        target, id, lun(), new MappingMode(!chance(3), chance(4)), chance(2));
        return switch (random.nextInt(12)) {
            case 0, 1 -> new HostCommand.MapVolume(new Mapping(host(), id, lun()));
            case 2 -> new HostCommand.MapVolumeToGroup(group(), id, lun());
            case 3, 4 -> mapping;
            case 5, 6 -> new SnapshotCommand.MapSnapshot(mapping, layer(volume), OWNER);
            case 7 -> new HostCommand.UnmapVolumeFromGroup(group(), id);
            case 8 ->
                    chance(3)
                            ? new HostCommand.MapToEveryHost(id, lun())
                            : new HostCommand.UnmapFromEveryHost(id);
            default -> new HostCommand.UnmapVolume(host(), id);
        };
    }

    private Command ofJob(VolumeRecord volume) {
        JobRecord job = pick(state.jobs().open().toList(), null);
        var stamp = new JobStamp(new NodeId(1), 5, !chance(4));
        if (job == null || chance(3)) {
            return new JobCommand.StartJob(
                    switch (random.nextInt(5)) {
                        case 0 ->
                                JobKind.MovePool.to(
                                        volume.id(), pick(state.pools().keySet(), 1), 0);
                        case 1 -> new JobKind.Scrub(Optional.of(volume.id()), false);
                        default -> new JobKind.Flatten(volume.id(), volume.layers().since());
                    },
                    stamp);
        }
        if (chance(3) || !project.isEmpty()) {
            return new JobCommand.ChangeJob(
                    job.id(), pick(List.of(JobCommand.ChangeJob.Wish.values()), null), stamp);
        }
        PgId group =
                pick(
                        state.placementGroups().keySet().stream()
                                .filter(job.left()::contains)
                                .toList(),
                        new PgId(1, 0));
        if (job.kind() instanceof JobKind.MovePool move) {
            VolumeRecord moving = state.volumes().getOrDefault(move.volume(), volume);
            return move.copying() == 0
                    ? new JobCommand.FreezeForMove(job.id(), moving.accessEpoch(), KEY, chance(2))
                    : new JobCommand.FinishLayer(job.id(), group, move.copying());
        }
        return chance(4)
                ? new JobCommand.AdvanceJob(
                        job.id(),
                        job.index(),
                        pick(List.of(JobRecord.State.values()), null),
                        0,
                        job.total(),
                        text(Limits.NOTE_MAX),
                        stamp)
                : new JobCommand.FinishGroup(job.id(), group);
    }

    private Command ofImport(VolumeRecord any) {
        VolumeRecord volume =
                state.volumes().get(pick(state.imports().running().keySet(), any.id()));
        VolumeId id = volume.id();
        long epoch = volume.accessEpoch();
        return switch (random.nextInt(4)) {
            case 0 ->
                    new VolumeCommand.BeginImport(any.id(), any.accessEpoch(), STREAM, layer(any));
            case 1 -> new VolumeCommand.NoteImport(id, STREAM, true, 0);
            case 2 -> new VolumeCommand.FinishImport(id, epoch, STREAM, snapshotName(), STREAM, 5);
            default -> new VolumeCommand.CancelImport(id, epoch, STREAM);
        };
    }

    private Command ofCluster() {
        String name = pick(PROJECTS, "");
        var quotas = new ProjectAmounts(quota(16 * MIB), quota(6), quota(6), quota(4));
        return switch (random.nextInt(8)) {
            case 0, 1 -> new ProjectCommand.CreateProject(name, quotas);
            case 2 ->
                    chance(3)
                            ? new ProjectCommand.DeleteProject(name)
                            : new ProjectCommand.SetQuotas(name, quotas);
            case 3 -> new ProjectCommand.AssignHost(name, host(), chance(2));
            case 4 ->
                    new ClusterCommand.CreatePool(
                            "q",
                            3,
                            2,
                            List.of(state.placementGroups().firstEntry().getValue().placement()));
            default -> sample();
        };
    }

    /** Any command of format version 1 that leaves the owner and the version as they are. */
    private Command sample() {
        Command command = samples.command();
        return switch (command) {
            case ClusterCommand.RegisterNode _,
                    ClusterCommand.ReturnNode _,
                    ClusterCommand.Announce _,
                    ClusterCommand.SetAdminState _,
                    ClusterCommand.ReplaceNode _,
                    JobCommand.StartJob _,
                    ClusterCommand.FinalizeUpgrade _,
                    AccessCommand.Administer _,
                    AccessCommand.ConcludeRequest _ ->
                    sample();
            default -> command;
        };
    }

    private Command ofBackup(VolumeRecord volume) {
        BackupPolicy policy = pick(state.backups().policies().values(), null);
        if (state.backups().repositories().isEmpty()) {
            return new BackupCommand.SetBackupRepository(
                    BackupSamples.REPOSITORY, Optional.empty());
        } else if (policy == null || chance(4)) {
            return BackupSamples.policy(volume.id());
        }
        BackupCommand.SetBackupStatus status = BackupSamples.status(policy.revision());
        return switch (random.nextInt(8)) {
            case 0 -> new BackupCommand.DeleteBackupPolicy(policy.name());
            case 1 -> new BackupCommand.DeleteBackupRepository(BackupSamples.REPOSITORY.name());
            case 2, 3 -> status;
            default ->
                    new BackupCommand.BeginBackup(
                            status,
                            snapshotOf(state.volumes().get(pick(policy.volumes(), volume.id()))));
        };
    }

    private Command ofMirror(VolumeRecord volume) {
        Mirror mirror = pick(state.mirrors().all().values(), null);
        SortedMap<VolumeId, UUID> one = new TreeMap<>(Map.of(volume.id(), id()));
        if (state.mirrors().peers().isEmpty()) {
            return new MirrorCommand.SetMirrorPeer(
                    MirrorSamples.book(volume.id()).peers().firstEntry().getValue(),
                    Optional.empty());
        } else if (mirror == null || chance(12)) {
            return new MirrorCommand.CreateMirror(
                    "m" + random.nextInt(2),
                    id(),
                    state.mirrors().peers().firstKey(),
                    chance(2) ? one : new TreeMap<>(),
                    "p",
                    MIRRORING);
        }
        MirrorChange change = mirrorChange(mirror, one);
        SortedMap<VolumeId, Long> held = new TreeMap<>();
        if (change instanceof MirrorChange.BehindBarrier) {
            mirror.volumes()
                    .keySet()
                    .forEach(id -> held.put(id, state.volumes().get(id).accessEpoch()));
        }
        return new MirrorCommand.ChangeMirror(mirror.id(), 0, held, change);
    }

    private MirrorChange mirrorChange(Mirror mirror, SortedMap<VolumeId, UUID> one) {
        Optional<UUID> point =
                Optional.ofNullable(pick(mirror.points(), null)).map(MirrorPoint::id);
        SortedMap<VolumeId, Long> sizes = new TreeMap<>();
        mirror.volumes().keySet().forEach(id -> sizes.put(id, size()));
        return switch (random.nextInt(30)) {
            case 0 -> new MirrorChange.SetVolumes(one);
            case 1 -> new MirrorChange.AddCopy(id(), plainVolume());
            case 2, 3, 4 -> new MirrorChange.TakePoint(id(), 5);
            case 5 -> new MirrorChange.Acknowledge(point);
            case 6, 7, 8 -> begin(point, sizes);
            case 9 -> new MirrorChange.Progress(STREAM, Mirror.Cursor.START, 5);
            case 10, 11 -> new MirrorChange.Finish(STREAM, 5);
            case 12 -> new MirrorChange.Demote(id(), 5);
            case 13 -> chance(2) ? new MirrorChange.Release() : new MirrorChange.Follow();
            case 14 -> new MirrorChange.Promote(mirror.role());
            case 15 -> new MirrorChange.Resync(id(), 5);
            case 16 -> new MirrorChange.Rehearse("-r" + random.nextInt(2));
            case 17 -> new MirrorChange.Note(new Mirror.Problems(false, text(300), ""));
            case 18 -> new MirrorChange.Verify(Mirror.Verification.NONE);
            case 19 -> new MirrorChange.Delete(mirror.role());
            case 20, 21, 22, 23 ->
                    new MirrorChange.BeginWith(begin(point, sizes), incoming(sizes.keySet()));
            case 24 ->
                    chance(2)
                            ? new MirrorChange.Stall(STREAM)
                            : new MirrorChange.Supersede(point.orElse(STREAM));
            case 25 ->
                    new MirrorChange.Observe(
                            new MirrorObservations(
                                    5,
                                    new TreeSet<>(sizes.keySet()),
                                    new TreeSet<>(one.keySet()),
                                    new TreeMap<>(),
                                    text(300),
                                    ""));
            case 26 -> new MirrorChange.SetSnapshots(!chance(3));
            case 27 -> {
                VolumeRecord volume = state.volumes().get(pick(sizes.keySet(), one.firstKey()));
                yield new MirrorChange.AlignSnapshots(
                        volume.id(),
                        new TreeMap<>(Map.of(layer(volume), mirrorSnapshot())),
                        new TreeSet<>(List.of(layer(volume))));
            }
            case 28 -> new MirrorChange.SetPool("p");
            default -> new MirrorChange.Accept();
        };
    }

    private MirrorChange.Begin begin(Optional<UUID> base, SortedMap<VolumeId, Long> sizes) {
        return new MirrorChange.Begin(
                new Mirror.Transfer(STREAM, id(), 5, base, Mirror.Cursor.START),
                sizes,
                chance(2) ? new TreeSet<>(sizes.keySet()) : new TreeSet<>());
    }

    private MirrorIncoming incoming(Collection<VolumeId> volumes) {
        SortedMap<VolumeId, MirrorAttributes> attributes = new TreeMap<>();
        volumes.forEach(
                id -> attributes.put(id, new MirrorAttributes(name("v", 12), labels(), limits())));
        return new MirrorIncoming(
                attributes,
                chance(3) ? Optional.of(mirrorSnapshot()) : Optional.empty(),
                new TreeMap<>());
    }

    private MirrorSnapshot mirrorSnapshot() {
        return new MirrorSnapshot(id(), snapshotName(), 5, chance(3), labels());
    }

    private QosLimits limits() {
        return new QosLimits(100L * random.nextInt(4), MIB * random.nextInt(3), random.nextInt(3));
    }

    private AdminRequest request() {
        return new AdminRequest(
                chance(2) ? "" : "key" + random.nextInt(2000),
                0,
                1,
                new NodeId(1),
                5,
                text(Limits.ADDRESS_MAX),
                text(Limits.NAME_MAX),
                text(Limits.AUDIT_TEXT_MAX),
                "",
                project.isEmpty() ? "root" : Projects.qualified(project, "ci"));
    }

    /** Mostly short; otherwise of the full length, in characters that take the most bytes. */
    private String text(int length) {
        return chance(4) ? "\u20ac".repeat(length) : "t";
    }

    /** An administrator's name may be in a project. */
    private String name(String prefix, int count) {
        String name = prefix + random.nextInt(count);
        return project.isEmpty() && chance(3) ? Projects.qualified(pick(PROJECTS, ""), name) : name;
    }

    private SortedMap<String, String> labels() {
        return chance(2)
                ? Collections.emptySortedMap()
                : new TreeMap<>(
                        Map.of(
                                "k" + random.nextInt(40),
                                "v".repeat(random.nextInt(Limits.NAME_MAX + 2))));
    }

    private String snapshotName() {
        return "s" + random.nextInt(8);
    }

    private long layer(VolumeRecord volume) {
        return pick(volume.layers().snapshots().keySet(), 1L);
    }

    private String host() {
        return pick(state.hosts().keySet(), "iqn.none");
    }

    private String group() {
        return pick(state.hostGroups().keySet(), "none");
    }

    private int lun() {
        return chance(2) ? -1 : random.nextInt(6);
    }

    private long size() {
        return MIB * (1 + random.nextInt(4));
    }

    private long quota(long small) {
        return chance(2) ? ProjectAmounts.UNLIMITED : small;
    }

    private UUID id() {
        return new UUID(1, random.nextLong());
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private <T> T pick(Collection<T> from, T otherwise) {
        return from.isEmpty()
                ? otherwise
                : from.stream().skip(random.nextInt(from.size())).findFirst().orElseThrow();
    }
}
