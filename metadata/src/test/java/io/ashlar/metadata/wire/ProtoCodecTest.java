package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.legacy.formats.Format5;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.NewerFormatException;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.proto.Proto;
import io.ashlar.metadata.wire.schema.ProtoCodec;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Protects the formats of {@code control.proto}; {@code -Dgolden.update=true} writes the file. */
class ProtoCodecTest {
    private static final ViewReport.SessionId SESSION =
            new ViewReport.SessionId(new ViewerId("iqn.a", "800000000001"), "800000000001");
    private static final Path GOLDEN = Path.of("src/test/resources/golden");

    /** At least one of each kind, with no field at its default. */
    private static final List<Command> OWN_SAMPLES =
            List.of(
                    new AccessCommand.IssueToken(
                            new ApiToken("ci", Role.OPERATOR, "c".repeat(64), 1000, 2000, "alice"),
                            "a".repeat(64)),
                    new AccessCommand.RevokeTokenTree("alice", "bob"),
                    new ClusterCommand.MoveReplica(
                            new PgId(1, 2),
                            3,
                            new ProcessId(new NodeId(4), 5),
                            new DeviceId(new UUID(6, 7))),
                    new ClusterCommand.NoteScrubs(new NodeId(4), SnapshotHistory.scrubMarks()),
                    new ClusterCommand.DrainDevice(
                            new NodeId(4), new DeviceId(new UUID(6, 7)), true),
                    new ClusterCommand.SetRdmaPortals(
                            new ProcessId(new NodeId(4), 5), List.of("192.0.2.4:4420")),
                    new SnapshotCommand.CreateLabeled(
                            new SnapshotCommand.TakeSnapshots(
                                    List.of(
                                            new SnapshotCommand.TakeSnapshots.Part(
                                                    new VolumeId(1), 2)),
                                    "daily",
                                    1000),
                            new TreeMap<>(Map.of("app", "db"))),
                    new SnapshotCommand.CreateClone(
                            "copy",
                            new VolumeId(1),
                            2,
                            3,
                            new UUID(4, 5),
                            8192,
                            new ProcessId(new NodeId(6), 7),
                            -1,
                            true,
                            new TreeMap<>(Map.of("app", "db"))),
                    new SnapshotCommand.LabelSnapshot(
                            new VolumeId(1),
                            2,
                            new TreeMap<>(Map.of("app", "db")),
                            new TreeSet<>(List.of("old"))),
                    new VolumeCommand.DeferVolumeDeletion(new VolumeId(1), 2, 1000),
                    new SnapshotCommand.DeferSnapshotDeletion(new VolumeId(1), 2),
                    new SnapshotCommand.Revert(new VolumeId(1), 2, 3),
                    new VolumeCommand.JoinSpans(
                            new VolumeId(1),
                            2,
                            64,
                            List.of(new LayerSpan(new VolumeId(1), 3, 4, 5, 6))),
                    new HostCommand.MapWithMode(
                            MappingTarget.group("g"),
                            new VolumeId(1),
                            2,
                            new MappingMode(true, true),
                            true),
                    new HostCommand.FenceHost("h", true),
                    new SnapshotCommand.MapSnapshot(
                            new HostCommand.MapWithMode(
                                    MappingTarget.host("h"),
                                    new VolumeId(1),
                                    -1,
                                    new MappingMode(true, true),
                                    true),
                            2,
                            new ProcessId(new NodeId(4), 5)),
                    new HostCommand.KeepMappings(
                            new VolumeCommand.DeleteVolume(new VolumeId(1), 2)),
                    new ProjectCommand.InProject("acme", new HostCommand.CreateHost("h")),
                    new ProjectCommand.CreateProject("acme", new ProjectAmounts(1, 2, 3, 4)),
                    new ProjectCommand.SetQuotas("acme", new ProjectAmounts(1, 2, 3, 4)),
                    new ProjectCommand.DeleteProject("acme"),
                    new ProjectCommand.AssignHost("acme", "h", true),
                    new BackupCommand.SetBackupRepository(
                            BackupSamples.REPOSITORY,
                            Optional.of(BackupSamples.REPOSITORY.secrets())),
                    new BackupCommand.DeleteBackupRepository("offsite"),
                    BackupSamples.policy(new VolumeId(1)),
                    new BackupCommand.DeleteBackupPolicy("nightly"),
                    BackupSamples.status(7),
                    new BackupCommand.BeginBackup(
                            BackupSamples.status(7),
                            SnapshotCommand.TakeSnapshots.at(
                                    new TreeMap<>(Map.of(new VolumeId(1), 2L)), "s", 1000)),
                    new BackupCommand.CreateWithBase(
                            new HostCommand.CreateHost("h"),
                            BackupSamples.BASE,
                            new JobStamp(new NodeId(4), 1000, true)),
                    new BackupCommand.CreateWithBase(
                            new HostCommand.CreateHost("h"),
                            new ExternalBase.OfNbd("nbd://server/disk", 512),
                            new JobStamp(new NodeId(4), 1000, true)),
                    new ClusterCommand.SetVoters(5),
                    new HealthCommand.NoteConditions(
                            List.of(
                                    new ClusterEvent(
                                            "NODE_DOWN", "node/2", true, "it is down", 5, 6)),
                            7),
                    new ClusterCommand.SplitPool(1, 256),
                    new ClusterCommand.SetReplicas(1, 4, 3),
                    new ClusterCommand.RaiseInSyncMin(1));

    private static final List<Command> CODING_SAMPLES =
            List.of(
                    new ClusterCommand.SetCoding(1, Optional.of(new ErasureCode(4, 2)), 60),
                    new ClusterCommand.SetCoding(1, Optional.empty(), 60),
                    new ClusterCommand.PlaceFragments(
                            1,
                            2,
                            FragmentLayout.of(List.of(Fixture.node(3, 4, "rack", 2)), _ -> false),
                            true),
                    new ClusterCommand.ReportStripes(new PgId(1, 2), 3, 4),
                    new VolumeCommand.OpenLayer(new VolumeId(1), 2));

    private static final PoolLayout LAYOUT =
            new PoolLayout(
                    List.of("b", "a"), Optional.of(DeviceClass.SSD), Optional.of(DeviceClass.HDD));

    private static final List<Command> LAYOUT_SAMPLES =
            List.of(
                    ofRelease(Fixture.witness(4, "c")),
                    ofRelease(Fixture.server(5, "a", DeviceClass.NVME, DeviceClass.HDD)),
                    new ClusterCommand.SetNodeSite(new NodeId(1), "a"),
                    new ClusterCommand.SetDeviceClass(
                            new NodeId(1), Fixture.device(1, 0), Optional.of(DeviceClass.HDD)),
                    new ClusterCommand.SetDeviceClass(
                            new NodeId(1), Fixture.device(1, 0), Optional.empty()),
                    new ClusterCommand.CreatePoolWithLayout(
                            new ClusterCommand.CreatePool(
                                    "q",
                                    2,
                                    1,
                                    List.of(new Placement(new NodeId(1), Fixture.nodes(1, 2)))),
                            LAYOUT),
                    new ClusterCommand.SetLayout(new ClusterCommand.SetReplicas(1, 4, 2), LAYOUT),
                    new ClusterCommand.PreferSite("a"),
                    new ClusterCommand.PreferSite(""),
                    new VolumeCommand.PrioritizeVolume(
                            new VolumeId(1), new VolumePriority(300, 2000)),
                    new ClusterCommand.SetPoolLatency(1, 2500),
                    new HostCommand.SetHostSite("host", "a"));

    private static final List<Command> LOCK_SAMPLES =
            List.of(
                    new SnapshotCommand.SetSchedule(SnapshotHistory.LOCKING),
                    new LockCommand.LockSnapshot(new VolumeId(1), 2, 3000, 4000),
                    new LockCommand.TakeLocked(
                            new SnapshotCommand.TakeSnapshots(
                                    List.of(
                                            new SnapshotCommand.TakeSnapshots.Part(
                                                    new VolumeId(1), 2)),
                                    "s",
                                    3000),
                            60),
                    new LockCommand.SetLock(new LockSettings(1, 2, 3)),
                    new LockCommand.DelayChange(
                            new SnapshotCommand.SetSchedule(SnapshotHistory.LOCKING), 1000),
                    new LockCommand.CancelChange(7),
                    new LockCommand.VoteRelease(new NodeId(2), Optional.of(new VolumeId(1)), 1000),
                    new LockCommand.VoteRelease(new NodeId(2), Optional.empty(), 1000),
                    new LockCommand.AdvanceLockClock(1000, 2000),
                    new AccessCommand.SetSso(Optional.of(SnapshotHistory.SSO)),
                    new AccessCommand.SetSso(Optional.empty()),
                    new HealthCommand.SetChannel(
                            "ops",
                            Optional.of(SnapshotHistory.CHANNEL.settings()),
                            Optional.of(SnapshotHistory.CHANNEL)),
                    new HealthCommand.SetChannel("ops", Optional.empty(), Optional.empty()),
                    new HealthCommand.NoteDelivery(
                            "ops", SnapshotHistory.CHANNEL.announced(), "refused"));

    private static final List<Command> INVENTORY_SAMPLES =
            List.of(
                    new ClusterCommand.ReportRemnants(
                            new ClusterCommand.ReportStripes(new PgId(1, 2), 3, 4)),
                    new ClusterCommand.ReportInventory(new PgId(1, 2), 3, 4),
                    new ClusterCommand.ReportDamage(new PgId(1, 2), 3, SnapshotHistory.DAMAGE),
                    new ClusterCommand.ReportHolders(
                            1,
                            new ProcessId(new NodeId(2), 3),
                            new TreeMap<>(Map.of(Fixture.device(2, 0), 4L))),
                    new ClusterCommand.DiscardNode(new NodeId(2)));

    private static final List<Command> AMENDMENT_SAMPLES =
            List.of(
                    SnapshotCommand.AmendSchedule.of(
                            SnapshotHistory.SELECTING, new TreeSet<>(List.of("a", "b"))),
                    new BackupCommand.AmendBackupPolicy(
                            "nightly",
                            new TreeSet<>(List.of(new VolumeId(1))),
                            new TreeSet<>(List.of("a", "b")),
                            BackupSamples.policy(new VolumeId(1)).settings(),
                            new UUID(1, 2),
                            1000));

    private static final List<Command> HISTORY_SAMPLES =
            List.of(
                    new ClusterCommand.ResumeGroup(
                            new ClusterCommand.ReconfigureGroup(
                                    new PgId(1, 0),
                                    1,
                                    Fixture.process(2, 20),
                                    new ClusterCommand.ReconfigureGroup.Change.Petition()),
                            1,
                            9),
                    new AccessCommand.SetSso(
                            Optional.of(
                                    new SsoSettings(
                                            "https://id.example.com",
                                            "ashlar",
                                            "",
                                            "groups",
                                            3600,
                                            SnapshotHistory.SSO.grants(),
                                            List.of("email"),
                                            Optional.of(SnapshotHistory.CHANNEL.settings())))),
                    new AccessCommand.ResealClientSecret(
                            SnapshotHistory.CHANNEL.settings(),
                            new Sealed(new KeyId(9), Payload.of(new byte[] {1}))),
                    new BackupCommand.SetBackupStatus(
                            "nightly",
                            1,
                            BackupStatus.begin(BackupSamples.SERIES, 2)
                                    .with(next ->
                                            next.ledger(
                                                    next.ledger()
                                                            .withExtra(
                                                                    new TreeSet<>(List.of(3L)))))),
                    new ClusterCommand.ReportDivergence(new NodeId(2)),
                    new ClusterCommand.SetFailover(FailoverMode.FAST),
                    new ClusterCommand.DemotePrimary(
                            new PgId(1, 0),
                            1,
                            Fixture.process(2, 20),
                            Optional.of(new ClusterCommand.DemotePrimary.LogEnd(1, 9))),
                    new LockCommand.RunSchedule(
                            "hourly", 1, 2, 3, new TreeMap<>(Map.of(new VolumeId(1), 4L))),
                    new ProjectCommand.SetQuotas("acme", new ProjectAmounts(1, 2, 3, 4, 0, 6)),
                    new ClusterCommand.ReportRestore(Fixture.process(2, 20)),
                    new ClusterCommand.NameCluster("north"),
                    new ClusterCommand.BeginMaintenance(
                            new NodeId(2), SnapshotHistory.MAINTENANCE, Fixture.nodes(1, 3)),
                    new ClusterCommand.EndMaintenance(new NodeId(2), 9000),
                    new HostCommand.ReviewLuns(1, 2, new TreeSet<>(Set.of("", "iqn.a")), 3),
                    new HostCommand.ReportViews(
                            Fixture.process(2, 20),
                            List.of(
                                    new ViewReport.Use(
                                            SESSION, new VolumeId(1), -1, ViewReport.Access.WRITE)),
                            List.of(new ViewReport.Change(SESSION, ViewReport.Event.LOGGED_OUT)),
                            List.of(new ViewReport.Quiet(SESSION.viewer(), new VolumeId(2), 7)),
                            Fixture.nodes(1, 2)),
                    new HostCommand.WithViewPolicy(
                            ViewPolicy.KEEP_OUT, new HostCommand.DeleteHost("iqn.a")));

    private static final List<Command> SAMPLES =
            Stream.<Command>concat(
                            Stream.concat(OWN_SAMPLES.stream(), MirrorSamples.commands()),
                            Stream.of(
                                            CODING_SAMPLES,
                                            LAYOUT_SAMPLES,
                                            LOCK_SAMPLES,
                                            INVENTORY_SAMPLES,
                                            HISTORY_SAMPLES,
                                            AMENDMENT_SAMPLES)
                                    .flatMap(List::stream))
                    .toList();

    /** The golden bytes must not change with the build that runs the test. */
    private static Command ofRelease(ClusterCommand.DescribeNode command) {
        return new ClusterCommand.DescribeNode(
                new ClusterCommand.Announce(
                        command.announce().registration(), new Build("0.5.0", 1, 3)),
                command.traits());
    }

    private static final List<Command> ALL_SAMPLES =
            Stream.of(
                            Samples.oneOfEach(),
                            SAMPLES,
                            List.of(
                                    new ClusterCommand.Batch(
                                            List.of(
                                                    new ClusterCommand.SetVoters(5),
                                                    new ClusterCommand.NameCluster("north"))),
                                    new HostCommand.CreateHost("h"),
                                    new SnapshotCommand.CreateForEveryHost(
                                            new SnapshotCommand.CloneVolume(
                                                    "copy",
                                                    new VolumeId(1),
                                                    2,
                                                    Fixture.process(2, 20),
                                                    -1)),
                                    new VolumeCommand.MoveOwnership(
                                            new VolumeId(1), 2, Fixture.process(2, 20))))
                    .<Command>flatMap(List::stream)
                    .toList();

    private static final List<Command> SAMPLES_OF_VERSION_5 =
            SAMPLES.stream().filter(each -> !(each instanceof Command.Version6)).toList();

    private static ByteBuf inVersion5(Command command) {
        ByteBuf out = Unpooled.buffer();
        Format5.writeCommand(out, 5, command);
        return out;
    }

    private static ByteBuf encoded(Command command) {
        ByteBuf out = Unpooled.buffer();
        ProtoCodec.write(out, command);
        return out;
    }

    @Test
    void commandsAreWrittenAsTheyWereAndReadBack() throws IOException {
        checkGolden("commands.txt", ALL_SAMPLES, ProtoCodecTest::encoded, ProtoCodec::readCommand);
    }

    @Test
    void commandsOfVersion5AreWrittenAsTheyWereAndReadBack() throws IOException {
        checkGolden(
                "commands-proto.txt",
                SAMPLES_OF_VERSION_5,
                ProtoCodecTest::inVersion5,
                Format5::readCommand);
    }

    private static void checkGolden(
            String name,
            List<Command> samples,
            Function<Command, ByteBuf> writer,
            Function<ByteBuf, Command> reader)
            throws IOException {
        List<String> lines = samples.stream().map(writer).map(ByteBufUtil::hexDump).toList();
        if (Boolean.getBoolean("golden.update")) {
            Files.write(GOLDEN.resolve(name), lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN.resolve(name)));
        assertThat(samples.stream().map(writer).map(reader)).isEqualTo(samples);
    }

    @Test
    void everyKindOfCommandHasASample() {
        assertThat(ALL_SAMPLES)
                .flatMap(sample ->
                        ProtoFields.read(encoded(sample), Proto.Command.parser())
                                .getAllFields()
                                .keySet())
                .containsAll(
                        Proto.Command.getDescriptor().getFields().stream()
                                .filter(field ->
                                        field.getNumber()
                                                != Proto.Command.SET_LOCKING_SCHEDULE_FIELD_NUMBER)
                                .toList());
    }

    /** Otherwise an upgrade would change the state without a command. */
    @Test
    void theStateOfEachReleasedSnapshotIsTheSameInVersion6() {
        for (int version = SnapshotHistory.OLDEST; version <= SnapshotHistory.NEWEST; version++) {
            ControlState state = SnapshotHistory.ofVersion(version).state();
            ByteBuf out = Unpooled.buffer();
            ProtoCodec.write(out, state);
            assertThat(ProtoCodec.readState(out)).isEqualTo(state);
        }
    }

    @Test
    void aStateExportHasTheWholeState() {
        var export =
                new StateExport(SnapshotHistory.ofVersion(SnapshotHistory.NEWEST).state(), 1000, 7);
        ByteBuf out = Unpooled.buffer();
        StateExportCodec.write(out, export);
        assertThat(StateExportCodec.readExport(out)).isEqualTo(export);
    }

    @Test
    void aClusterThatIsNotFinalizedRefusesTheCommands() {
        for (Command command : SAMPLES) {
            assertThat(Fixture.atVersion(1).rejected(Reason.VERSION, command))
                    .contains("ashlar upgrade finalize");
        }
    }

    /** A node of the previous release would halt at it. */
    @Test
    void aCommandOfVersion6IsNotEncodedWithinAnOlderOne() {
        Command newer = AMENDMENT_SAMPLES.getFirst();
        for (Command outer :
                List.of(
                        newer,
                        new ProjectCommand.InProject("acme", newer),
                        new LockCommand.DelayChange(new HostCommand.KeepMappings(newer), 1))) {
            assertThatThrownBy(() -> inVersion5(outer))
                    .isInstanceOf(NewerFormatException.class)
                    .hasMessageContaining("ashlar upgrade finalize");
        }
    }

    @Test
    void anUnknownFieldIsRefusedAtAnyDepth() {
        var field = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        var unknown = UnknownFieldSet.newBuilder().addField(999, field).build();
        var nested = Proto.Node.newBuilder().setUnknownFields(unknown);
        for (var message :
                List.of(
                        Proto.ControlState.newBuilder().setUnknownFields(unknown),
                        Proto.ControlState.newBuilder().addNodes(nested))) {
            ByteBuf out = Unpooled.buffer();
            ProtoFields.write(out, message.build());
            assertThatThrownBy(() -> ProtoCodec.readState(out))
                    .isInstanceOf(WireFormatException.class)
                    .hasMessageContainingAll("field 999", "upgrade this node");
        }
    }

    @Test
    void commandsThatAreNestedTooDeeplyAreRefused() {
        Command command = new ClusterCommand.SetVoters(3);
        for (int depth = 0; depth < 20; depth++) {
            command = new ClusterCommand.Batch(List.of(command));
        }
        ByteBuf bytes = encoded(command);
        assertThatThrownBy(() -> ProtoCodec.readCommand(bytes))
                .hasMessageContaining("nested too deeply");
    }

    @Test
    void aDamagedCommandGivesAValueOrARefusalAndNoRuleThrows() {
        ALL_SAMPLES.forEach(command -> checkDamaged(encoded(command), ProtoCodec::readCommand));
        SAMPLES_OF_VERSION_5.forEach(
                command -> checkDamaged(inVersion5(command), Format5::readCommand));
    }

    private static void checkDamaged(ByteBuf good, Function<ByteBuf, Command> reader) {
        ControlState state = Fixture.withPool().state();
        for (int bit = 8; bit < 8 * good.readableBytes(); bit++) {
            ByteBuf bad = good.copy().setByte(bit / 8, good.getByte(bit / 8) ^ (1 << bit % 8));
            Command decoded;
            try {
                decoded = reader.apply(bad);
            } catch (WireFormatException | IllegalArgumentException refused) {
                continue; // Frame reports both as a WireFormatException.
            }
            assertThat(ControlStateMachine.apply(state, state.index() + 1, decoded)).isNotNull();
        }
    }
}
