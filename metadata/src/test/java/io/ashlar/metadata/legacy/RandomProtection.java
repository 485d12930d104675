package io.ashlar.metadata.legacy;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.wire.BackupSamples;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Random commands about locks, quotas, codes and nodes, which {@link RandomCommands} lacks. */
final class RandomProtection {
    private final RandomSource random;
    private long millis = 1000;

    RandomProtection(long seed) {
        random = RandomSource.seeded(seed);
    }

    Command next(ControlState state) {
        millis += 1000;
        List<VolumeRecord> volumes = List.copyOf(state.volumes().values());
        return switch (volumes.isEmpty() ? 0 : random.nextInt(4)) {
            case 0 -> ofCluster(state);
            case 1 -> ofLock(state, pick(volumes));
            case 2 -> setting(pick(volumes));
            default -> new LockCommand.DelayChange(setting(pick(volumes)), millis);
        };
    }

    private Command ofLock(ControlState state, VolumeRecord volume) {
        return switch (random.nextInt(8)) {
            case 0 -> new LockCommand.SetLock(new LockSettings(86_400, 60 * random.nextInt(3), 0));
            case 1, 2 ->
                    new LockCommand.LockSnapshot(
                            volume.id(), volume.layer() - 1, millis, millis + 600_000);
            case 3, 4 -> new LockCommand.AdvanceLockClock(state.locks().clockMillis(), 30_000);
            default ->
                    new LockCommand.VoteRelease(
                            node(),
                            Optional.of(volume.id()).filter(_ -> random.nextInt(8) > 0),
                            millis);
        };
    }

    private Command setting(VolumeRecord volume) {
        var volumes = new TreeSet<>(List.of(volume.id()));
        return switch (random.nextInt(3)) {
            case 0 ->
                    new SnapshotCommand.SetSchedule(
                            new SnapshotSchedule(
                                    pick(List.of("hourly", "acme/hourly")),
                                    volumes,
                                    3600,
                                    0,
                                    1 + random.nextInt(3),
                                    0,
                                    3600 * random.nextInt(2)));
            case 1 -> {
                var policy = BackupSamples.policy(volume.id());
                var was = policy.settings();
                yield new BackupCommand.SetBackupPolicy(
                        policy.name(),
                        volumes,
                        new BackupPolicy.Settings(
                                was.repository(),
                                3600 * random.nextInt(2),
                                0,
                                was.keep(),
                                0,
                                0,
                                was.selection()),
                        policy.series(),
                        millis);
            }
            default ->
                    new ProjectCommand.SetQuotas(
                            "acme",
                            new ProjectAmounts(
                                    1L << (22 + random.nextInt(20)),
                                    2 + random.nextInt(8),
                                    random.nextInt(20),
                                    100));
        };
    }

    private Command ofCluster(ControlState state) {
        PgConfig group = pick(List.copyOf(state.placementGroups().values()));
        Pool pool = state.pools().get(group.id().pool());
        NodeId other = new NodeId(4 + random.nextInt(2));
        return switch (random.nextInt(10)) {
            case 0 ->
                    new ClusterCommand.SetCoding(
                            pool.id(),
                            Optional.of(new ErasureCode(2, 1)).filter(_ -> random.nextInt(4) > 0),
                            60);
            case 1 ->
                    new ClusterCommand.PlaceFragments(
                            pool.id(),
                            pool.coding().revision(),
                            FragmentLayout.of(state.servers(), _ -> false),
                            true);
            case 2 ->
                    new ClusterCommand.ReportStripes(
                            group.id(), group.primaryEpoch(), pool.coding().revision());
            case 3 ->
                    new ClusterCommand.RegisterNode(
                            Fixture.node(other.value(), 1, "d" + other.value(), 1));
            case 4 -> Fixture.witness(6, "");
            case 5 ->
                    new ClusterCommand.SetAdminState(
                            other, NodeRecord.AdminState.DRAINING, Fixture.STAMP);
            case 6 -> new ClusterCommand.RemoveNode(other);
            case 7 -> new ClusterCommand.SetVoters(1 + 2 * random.nextInt(2));
            case 8 -> new ClusterCommand.SetReplicas(pool.id(), 2 + random.nextInt(2), 2);
            default ->
                    new ClusterCommand.ResumeGroup(
                            new ClusterCommand.ReconfigureGroup(
                                    group.id(),
                                    group.epoch(),
                                    state.nodes().get(group.primary()).process(),
                                    new Change.LeadAlone()),
                            group.epoch(),
                            9);
        };
    }

    private NodeId node() {
        return new NodeId(1 + random.nextInt(6));
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
