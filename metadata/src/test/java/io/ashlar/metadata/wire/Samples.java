package io.ashlar.metadata.wire;

import io.ashlar.common.Build;
import io.ashlar.common.ChapSecrets;
import io.ashlar.common.NodeId;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Secret;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.metadata.command.AdminRequest;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Command.ReconfigureGroup.Change;
import io.ashlar.metadata.command.Fixture;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.ClusterSettings;
import io.ashlar.metadata.state.Compression;
import io.ashlar.metadata.state.HealthMute;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord.AdminState;
import io.ashlar.metadata.state.Placement;
import io.ashlar.metadata.state.QosLimits;
import io.ashlar.metadata.state.Role;
import io.ashlar.metadata.state.SnapshotSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/** Commands for tests: one of each kind, and random ones from few values, so that they meet. */
public final class Samples {
    private final RandomSource random;
    private final int kinds;

    public Samples(long seed) {
        this(seed, KINDS);
    }

    /** Of the first kinds only: what an older version knew. */
    Samples(long seed, int kinds) {
        this.random = RandomSource.seeded(seed);
        this.kinds = kinds;
    }

    /** One of each kind, always the same. */
    static List<Command> oneOfEach() {
        Samples samples = new Samples(1);
        return IntStream.range(0, KINDS).mapToObj(samples::command).toList();
    }

    /** In golden files; not the default, which may change while layouts do not. */
    private static final ClusterSettings SETTINGS_OF_GOLDEN_FILES =
            new ClusterSettings(Duration.ofMinutes(10), 8, true, 16 << 20, 4L << 30);

    public static final int KINDS = 93;

    /** Those whose commands fill the golden files of snapshots. */
    static final int KINDS_OF_SNAPSHOTS = 27;

    public Command command() {
        return command(random.nextInt(kinds));
    }

    private Command command(int kind) {
        return switch (kind) {
            case 0 -> new Command.InitializeCluster(new UUID(5, random.nextInt(3)));
            case 1, 2 ->
                    new Command.RegisterNode(
                            Fixture.node(
                                    1 + random.nextInt(4),
                                    random.nextInt(3),
                                    "host" + random.nextInt(5),
                                    random.nextInt(3)));
            case 3 ->
                    new Command.SetAdminState(
                            node(), AdminState.values()[random.nextInt(3)], stamp());
            case 4 ->
                    new Command.CreatePool(
                            name(),
                            random.nextInt(4),
                            random.nextInt(3),
                            IntStream.range(0, random.nextInt(5))
                                    .mapToObj(_ -> new Placement(node(), nodes()))
                                    .toList());
            case 5 -> reconfigure(new Change.Remove(nodes()));
            case 6 ->
                    reconfigure(
                            new Change.Add(
                                    new Member(
                                            node(),
                                            random.nextInt(3),
                                            new UUID(1 + random.nextInt(4), 77),
                                            Fixture.device(
                                                    1 + random.nextInt(4), random.nextInt(3))),
                                    random.nextInt(9)));
            case 7 -> reconfigure(new Change.Petition());
            case 8 -> reconfigure(new Change.Lead());
            case 9 ->
                    new Command.RetargetGroup(
                            pg(), new Placement(node(), nodes()), new Placement(node(), nodes()));
            case 10 ->
                    new Command.CreateVolume(
                            name(),
                            name(),
                            4096L * random.nextInt(9),
                            1 << (14 + random.nextInt(12)),
                            random.nextInt(2) == 0 ? 512 : 4096,
                            random.nextInt(4),
                            process(),
                            random.nextInt(5) - 1);
            case 11 -> new Command.DeleteVolume(volume(), random.nextInt(4));
            case 12 ->
                    random.nextInt(2) == 0
                            ? new Command.TakeOwnership(volume(), random.nextInt(4), process())
                            : new Command.MoveOwnership(volume(), random.nextInt(4), process());
            case 13 ->
                    random.nextInt(2) == 0
                            ? new Command.CreateHost("iqn." + name())
                            : new Command.DeleteHost("iqn." + name());
            case 14 ->
                    new Command.MapVolume(
                            new Mapping("iqn." + name(), volume(), random.nextInt(5) - 1));
            case 15 -> new Command.RemoveNode(node());
            case 17 -> new Command.StartJob(jobKind(), stamp());
            case 18 ->
                    new Command.ChangeJob(
                            job(), Command.ChangeJob.Wish.values()[random.nextInt(3)], stamp());
            case 19 -> {
                int total = random.nextInt(4);
                yield new Command.AdvanceJob(
                        job(),
                        random.nextInt(400),
                        JobRecord.State.values()[random.nextInt(5)],
                        random.nextInt(4),
                        total,
                        name(),
                        stamp());
            }
            case 20 -> new Command.FinishGroup(job(), pg());
            case 21 -> new Command.ChangeSettings(settings(), settings());
            case 16 -> reconfigure(new Change.HandOver(node()));
            case 23 -> new Command.ReplaceNode(node(), node(), stamp());
            case 22 ->
                    new Command.SetNode(
                            node(),
                            random.nextInt(2) == 0
                                    ? OptionalInt.empty()
                                    : OptionalInt.of(random.nextInt(9) - 1),
                            random.nextInt(2) == 0 ? Optional.empty() : Optional.of(name()));
            case 25 -> new Command.SetChap("iqn." + name(), chap());
            case 27 ->
                    new Command.GrowVolume(
                            volume(), 4096L * random.nextInt(9), 4096L * random.nextInt(9));
            case 26 ->
                    new Command.ChangeReservations(
                            volume(), random.nextInt(4), ReservationSamples.change(random));
            case 28 -> new Command.CreateHostGroup(name());
            case 29 -> new Command.JoinHostGroup(name(), "iqn." + name());
            case 30 -> new Command.MapVolumeToGroup(name(), volume(), random.nextInt(5) - 1);
            case 31 -> new Command.UnmapVolumeFromGroup(name(), volume());
            case 32 -> new Command.LeaveHostGroup(name(), "iqn." + name());
            case 33 -> new Command.DeleteHostGroup(name());
            case 34 -> new Command.Administer(request(), command(random.nextInt(34)));
            case 36 -> new Command.RenameVolume(volume(), name(), name());
            case 37 ->
                    new Command.LabelVolume(
                            volume(),
                            new TreeMap<>(Map.of("k" + random.nextInt(3), name())),
                            new TreeSet<>(List.of("k" + random.nextInt(3))));
            case 38 -> new Command.TrashVolume(volume(), random.nextInt(4), random.nextInt(9));
            case 39 -> new Command.RestoreVolume(volume(), name());
            case 40 -> new Command.PurgeVolume(volume(), random.nextInt(9));
            case 35 ->
                    new Command.ConcludeRequest(request(), 199 + random.nextInt(4), "{}" + name());
            case 41 ->
                    new Command.TakeSnapshots(
                            IntStream.range(0, 1 + random.nextInt(2))
                                    .mapToObj(_ ->
                                            new Command.TakeSnapshots.Part(
                                                    volume(), random.nextInt(4)))
                                    .toList(),
                            name(),
                            random.nextInt(1000));
            case 42 ->
                    new Command.ChangeSnapshot(volume(), layer(), name(), random.nextInt(2) == 0);
            case 43 -> new Command.DeleteSnapshot(volume(), layer());
            case 44 ->
                    new Command.RollBack(
                            volume(), random.nextInt(4), layer(), name(), random.nextInt(1000));
            case 45 ->
                    new Command.CloneVolume(
                            name(), volume(), layer(), process(), random.nextInt(5) - 1);
            case 46 -> new Command.LimitVolume(volume(), limits());
            case 47 -> new Command.LimitPool(random.nextInt(3), limits());
            case 48 -> new Command.SetSchedule(schedule());
            case 49 -> new Command.DeleteSchedule(name());
            case 50 -> new Command.NoteSchedule(name(), random.nextInt(1000));
            case 51 -> new Command.StartJob(new JobKind.Flatten(volume(), layer()), stamp());
            case 52 ->
                    new Command.TakeCopyPoint(
                            volume(),
                            random.nextInt(4),
                            new CopyPointKey.Clear(Secret.of("k".repeat(31 + random.nextInt(2)))));
            case 53 -> new Command.EndCopyPoint(volume(), layer(), random.nextInt(2) == 0);
            case 54 -> new Command.FormatVolume(volume(), random.nextInt(4), layer());
            case 55 ->
                    new Command.BeginImport(
                            volume(), random.nextInt(4), stream(), random.nextInt(4));
            case 56 ->
                    new Command.NoteImport(
                            volume(), stream(), random.nextInt(2) == 0, random.nextInt(9));
            case 57 ->
                    new Command.FinishImport(
                            volume(), random.nextInt(4), stream(), name(), stream(), 7);
            case 58 -> new Command.CancelImport(volume(), random.nextInt(4), stream());
            case 59 -> new Command.SealChap("iqn." + name(), sealedChap());
            case 60 ->
                    new Command.ResealChap(
                            "iqn." + name(),
                            random.nextInt(2) == 0 ? Optional.empty() : Optional.of(sealedChap()),
                            sealedChap());
            case 61 ->
                    new Command.CreateEncryptedVolume((Command.CreateVolume) command(10), sealed());
            case 62 -> new Command.ResealVolumeKey(volume(), sealed(), sealed());
            case 63 ->
                    new Command.ShrinkVolume(
                            volume(),
                            random.nextInt(4),
                            4096L * random.nextInt(9),
                            4096L * random.nextInt(9),
                            name(),
                            random.nextInt(1000));
            case 64 ->
                    new Command.TakeCopyPoint(
                            volume(), random.nextInt(4), new CopyPointKey.Closed(sealed()));
            case 65 ->
                    new Command.CreateReplicatedVolume(command(random.nextInt(2) == 0 ? 10 : 61));
            case 66 -> reconfigure(new Change.LeadAlone());
            case 67 ->
                    new Command.StartJob(
                            new JobKind.MovePool(
                                    volume(),
                                    1 + random.nextInt(3),
                                    random.nextInt(3),
                                    layer(),
                                    layer(),
                                    layer(),
                                    layer(),
                                    random.nextInt(4)),
                            stamp());
            case 68 ->
                    new Command.FreezeForMove(
                            job(),
                            random.nextInt(4),
                            new CopyPointKey.Closed(sealed()),
                            random.nextInt(2) == 0);
            case 69 -> new Command.FinishLayer(job(), pg(), layer());
            case 70 -> {
                var plain = (Command.CreatePool) command(4);
                yield new Command.CreatePool(
                        plain.name(),
                        plain.replicas(),
                        plain.inSyncMin(),
                        Compression.LZ4,
                        plain.groups());
            }
            case 71 ->
                    new Command.CompressPool(
                            random.nextInt(3), Compression.values()[random.nextInt(2)]);
            case 72 -> new Command.DeletePool(random.nextInt(3));
            case 73 -> new Command.HardenVolume(volume(), random.nextInt(4));
            case 76 -> new Command.MapToEveryHost(volume(), random.nextInt(5) - 1);
            case 77 -> new Command.UnmapFromEveryHost(volume());
            case 79 -> new Command.SetNqn("iqn." + name(), "nqn." + name(), random.nextInt(4) != 0);
            case 80 ->
                    new Command.CreateForEveryHost(
                            command(List.of(10, 45, 61, 65).get(random.nextInt(4))));
            case 81 ->
                    new Command.CreateToken(
                            new ApiToken(
                                    name(),
                                    Role.values()[random.nextInt(3)],
                                    fingerprint(),
                                    1000,
                                    random.nextInt(2) * 2000L));
            case 82 -> new Command.RevokeToken(name());
            case 83 ->
                    new Command.SetNodeKey(
                            node(), random.nextInt(2) == 0 ? "" : fingerprint(), fingerprint());
            case 84 -> new Command.Administer(requestWithToken(), command(81));
            case 85 -> new Command.ConcludeRequest(requestWithToken(), 204, "");
            case 86 ->
                    new Command.SetNvmeKeys(
                            "iqn." + name(),
                            random.nextInt(2) == 0 ? SealedNvmeKeys.NONE : nvmeKeys(),
                            nvmeKeys());
            case 87 -> new Command.ClaimControllerRange(node());
            case 88 ->
                    new Command.MuteHealth(
                            new HealthMute("NODE_DOWN", name(), random.nextInt(4)), 1);
            case 89 ->
                    new Command.Announce(
                            command(1 + 77 * random.nextInt(2)),
                            new Build("0.1.0+" + random.nextInt(3), 1, 1));
            case 90 -> new Command.FinalizeUpgrade(random.nextInt(3));
            case 91 -> new Command.ReleaseVolumes(List.of(volume(), volume()));
            case 92 -> new Command.FinishRecovery();
            case 78 -> new Command.ReturnNode(((Command.RegisterNode) command(1)).node());
            case 75 ->
                    random.nextInt(2) == 0
                            ? new Command.ChangeSnapshot(
                                    volume(), layer(), Optional.of(name()), Optional.empty())
                            : new Command.ChangeSnapshot(
                                    volume(),
                                    layer(),
                                    Optional.empty(),
                                    Optional.of(random.nextInt(2) == 0));
            case 74 ->
                    new Command.AgeTrash(
                            List.of(
                                    new Command.AgeTrash.Part(
                                            volume(),
                                            random.nextInt(9),
                                            Duration.ofDays(7).toMillis(),
                                            random.nextInt(1000))));
            default -> new Command.UnmapVolume("iqn." + name(), volume());
        };
    }

    private String fingerprint() {
        return Integer.toString(random.nextInt(6)).repeat(64);
    }

    private AdminRequest requestWithToken() {
        return new AdminRequest(
                "k3", 0, 1, node(), 9, "192.0.2.1", name(), "POST /v1/tokens", "", "ci");
    }

    private AdminRequest request() {
        return new AdminRequest(
                List.of("", "k1", "k2", "no key").get(random.nextInt(4)),
                random.nextInt(3),
                random.nextInt(2),
                node(),
                random.nextInt(1000),
                "192.0.2.1",
                name(),
                "PUT /v1/" + name(),
                "");
    }

    private Optional<ChapSecrets> chap() {
        return switch (random.nextInt(3)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(new ChapSecrets(secret(), Optional.empty()));
            default -> Optional.of(new ChapSecrets(secret(), Optional.of(secret())));
        };
    }

    private SealedChap sealedChap() {
        return new SealedChap(
                sealed(), random.nextInt(2) == 0 ? Optional.empty() : Optional.of(sealed()));
    }

    private SealedNvmeKeys nvmeKeys() {
        return new SealedNvmeKeys(
                Optional.of(sealed()), sealedChap().target(), sealedChap().target());
    }

    private Sealed sealed() {
        return new Sealed(new KeyId(random.nextInt(3)), Payload.of(new byte[random.nextInt(3)]));
    }

    private Secret secret() {
        return Secret.of("0123456789abcdef".substring(random.nextInt(6)));
    }

    private SnapshotSchedule schedule() {
        return new SnapshotSchedule(
                name(),
                new TreeSet<>(List.of(volume())),
                60L * random.nextInt(4),
                60L * random.nextInt(2),
                random.nextInt(3),
                random.nextInt(1000));
    }

    private QosLimits limits() {
        return new QosLimits(
                500L * random.nextInt(3), (long) random.nextInt(3) << 20, random.nextInt(3) - 1);
    }

    private JobKind jobKind() {
        return switch (random.nextInt(4)) {
            case 0 -> new JobKind.Drain(node());
            case 1 -> new JobKind.Rebuild(process());
            case 2 -> new JobKind.Rebalance(random.nextInt(3));
            default ->
                    new JobKind.Scrub(
                            random.nextInt(2) == 0 ? Optional.empty() : Optional.of(volume()),
                            random.nextInt(2) == 0);
        };
    }

    private long job() {
        return 1 + random.nextInt(6);
    }

    private JobStamp stamp() {
        return new JobStamp(node(), random.nextInt(1000), random.nextInt(2) == 0);
    }

    private ClusterSettings settings() {
        return random.nextInt(2) == 0
                ? SETTINGS_OF_GOLDEN_FILES
                : new ClusterSettings(
                        Duration.ofMillis(random.nextInt(10_000)),
                        random.nextInt(4),
                        random.nextInt(2) == 0,
                        random.nextInt(200_000),
                        1 << 20);
    }

    private Command reconfigure(Change change) {
        return new Command.ReconfigureGroup(pg(), random.nextInt(4), process(), change);
    }

    private NodeId node() {
        return new NodeId(1 + random.nextInt(4));
    }

    private SortedSet<NodeId> nodes() {
        TreeSet<NodeId> nodes = new TreeSet<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            nodes.add(node());
        }
        return nodes;
    }

    private ProcessId process() {
        return new ProcessId(node(), random.nextInt(3));
    }

    private PgId pg() {
        return new PgId(1 + random.nextInt(2), random.nextInt(4));
    }

    private VolumeId volume() {
        return new VolumeId(1 + random.nextInt(4));
    }

    private UUID stream() {
        return new UUID(9, random.nextInt(2));
    }

    private long layer() {
        return 1 + random.nextInt(3);
    }

    private String name() {
        return List.of("a", "b", "", "spaced name", "\u00e9", "x".repeat(64))
                .get(Math.max(0, random.nextInt(12) - 6));
    }
}
