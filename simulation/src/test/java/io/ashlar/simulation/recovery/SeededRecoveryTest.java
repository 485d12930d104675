package io.ashlar.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.VolumeId;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.recovery.RandomAdministrator.Action;
import io.ashlar.simulation.recovery.RandomAdministrator.Model;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random administration after a backup, the loss of the cluster, and a recovery after careless
 * ones. Each volume then has its acknowledged data, or is held for a reason that explains the
 * difference. {@code -Dsim.recoveries=N} runs more seeds.
 */
final class SeededRecoveryTest {
    private RecoverableCluster cluster;
    private RandomAdministrator administrator;
    private SimRandom random;
    private StateExport backup;

    /** The nodes that were running when the cluster was lost. */
    private List<RecoverableNode> upToDate;

    /** Whether all states after the backup were lost. */
    private boolean hasOnlyBackup;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.recoveries", 40));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    void eachVolumeIsIntactOrHeldForAnAccurateReason(long seed) {
        create(seed);
        try {
            loseCluster();
            for (int mistakes = random.nextInt(3); mistakes > 0; mistakes--) {
                recoverCarelessly();
            }
            recoverAsDocumented();
            administrator.volumes.forEach(this::check);
            checkAfterFinish();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s%nafter %s".formatted(seed, e.getMessage(), cluster.steps), e);
        }
    }

    @Test
    void mergesAfterAnExportHideNoBlockBeyondAFormerEnd() {
        // Protects a volume that was shrunk, grown and written before the export.
        create(1);
        administrator.create();
        VolumeId id = administrator.volumes.firstKey();
        Model model = administrator.volumes.get(id);
        while (model.slots.size() < 2) {
            administrator.work(Action.SHRINK_AND_GROW, id);
        }
        backUp();

        administrator.work(Action.ROTATE_SNAPSHOT, id);
        cluster.killAll();
        keepOnlyBackup();
        recoverAsDocumented();

        assertThat(administrator.read(id)).isEqualTo(model.slots);
    }

    /** A mutant for the check: the volume is held for a snapshot that the model does not know. */
    @Test
    void aHoldForNewerLayersWithoutACauseIsCaught() {
        create(1);
        administrator.create();
        VolumeId id = administrator.volumes.firstKey();
        Model model = administrator.volumes.get(id);
        backUp();

        administrator.work(Action.SNAPSHOT, id);
        administrator.write(id, model);
        cluster.killAll();
        keepOnlyBackup();
        recoverAsDocumented();
        check(id, model);

        model.actions.remove(Action.SNAPSHOT);
        assertThatThrownBy(() -> check(id, model)).hasMessageContaining("is held as NEWER_LAYERS");
    }

    private void create(long seed) {
        cluster =
                new RecoverableCluster(
                        new SimWorld(seed, false),
                        new RecoverableCluster.Shape(3, 1, false, FormatVersion.PREVIOUS),
                        new VolumeProgram(
                                new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                                FenceRules.ALL,
                                SessionRules.ALL),
                        RecoveryMutant.NONE);
        cluster.createPool("first", 4, 3, 2);
        cluster.createPool("second", 2, 3, 2);
        administrator = new RandomAdministrator(cluster);
        random = cluster.world.random().split();
        upToDate = cluster.nodes;
    }

    private void backUp() {
        cluster.note("backup");
        backup = new StateExport(cluster.state(), cluster.millis(), 1);
    }

    private void loseCluster() {
        administrator.work(25);
        backUp();
        administrator.forgetActions();
        administrator.work(random.nextInt(8));
        if (random.chance(0.7)) {
            RecoverableNode stale = random.pick(cluster.nodes);
            cluster.note("kill %s", stale);
            stale.kill();
            cluster.awaitMembers();
            upToDate = cluster.nodes.stream().filter(RecoverableNode::isUp).toList();
        }
        administrator.work(random.nextInt(8));
        cluster.killAll();
        if (random.chance(0.5)) {
            keepOnlyBackup();
        }
    }

    private void keepOnlyBackup() {
        cluster.note("lose all logs and automatic state exports");
        hasOnlyBackup = true;
        cluster.nodes.forEach(RecoverableNode::loseSystemDisk);
        cluster.disks().forEach(disk -> disk.export = Optional.empty());
    }

    /** Names nodes as lost that are not, accepts any loss, and perhaps starts the nodes. */
    private void recoverCarelessly() {
        RecoverableNode at = random.pick(cluster.nodes);
        cluster.nodes.forEach(node -> node.isPowered = node == at || random.chance(0.25));
        new RandomOperator(cluster, new StoppedNodes(cluster, at), backup)
                .propose()
                .orElseThrow()
                .apply();
        cluster.nodes.forEach(node -> node.isPowered = true);
        if (random.chance(0.6)) {
            at.start();
            cluster.start(cluster.nodes.stream().filter(_ -> random.chance(0.4)).toList());
            cluster.world.runFor(random.between(0, 20 * SimWorld.SECOND));
            cluster.killAll();
        }
        cluster.world.runFor(30 * SimWorld.SECOND);
    }

    /** Keeps the history of a node that has all writes, and wipes the devices of the others. */
    private void recoverAsDocumented() {
        RecoverableNode at = random.pick(cluster.nodes);
        RecoveryProposal proposal =
                new RandomOperator(cluster, new StoppedNodes(cluster, at), backup)
                        .preferring(random.pick(upToDate))
                        .propose()
                        .orElseThrow();
        assertThat(proposal.volumesWithLoss()).as("volumes with loss").isEmpty();
        proposal.apply();
        cluster.startAll();
        cluster.wipeForeignDevices();
        assertThat(cluster.nodes).allMatch(node -> node.runsIn(cluster.newest()));
        cluster.awaitMembers();
    }

    private void check(VolumeId id, Model model) {
        VolumeRecord volume = cluster.state().volumes().get(id);
        if (volume == null) {
            // Neither the state nor a chunk can show a volume that was never written.
            assertThat(hasOnlyBackup).as("the reason why %s is gone", id).isTrue();
            assertThat(backup.state().volumes()).doesNotContainKey(id);
            assertThat(model.slots.isEmpty() || model.actions.contains(Action.CLONE))
                    .as("%s is gone, and had no data of its own", id)
                    .isTrue();
            return;
        }
        Set<Hold> holds = cluster.state().recovery().held().getOrDefault(id, Set.of());
        for (Hold hold : holds) {
            assertThat(hasHappened(hold, model.actions)).as("%s is held as %s", id, hold).isTrue();
        }
        if (holds.stream().noneMatch(hold -> warnsOfWrongData(hold, id, model.actions))) {
            assertThat(administrator.read(id))
                    .as("%s, held as %s", id, holds)
                    .isEqualTo(model.slots);
        }
    }

    private boolean hasHappened(Hold hold, Set<Action> actions) {
        return hasOnlyBackup
                && switch (hold) {
                    case OLD_STATE -> true;
                    case NEWER_LAYERS ->
                            hasAny(
                                    actions,
                                    Action.SNAPSHOT,
                                    Action.ROLL_BACK,
                                    Action.SHRINK,
                                    Action.MOVE,
                                    Action.CANCEL_MOVE);
                    case GROWN -> hasAny(actions, Action.GROW, Action.MOVE);
                    case MOVED -> actions.contains(Action.MOVE);
                    case UNKNOWN -> hasAny(actions, Action.CREATE, Action.CLONE);
                    case MOVING, IN_UNKNOWN_POOL, IMPORTING, LOST_WRITES, RESTORED -> false;
                };
    }

    /** Whether the text of a hold says that a volume with this past has wrong contents. */
    private boolean warnsOfWrongData(Hold hold, VolumeId id, Set<Action> actions) {
        return switch (hold) {
            case OLD_STATE ->
                    hasAny(actions, Action.ROLL_BACK, Action.SHRINK)
                            || (restedOnASnapshot(id)
                                    && hasAny(actions, Action.MOVE, Action.FLATTEN)
                                    && !isFollowed(id));
            case UNKNOWN -> hasAny(actions, Action.CLONE, Action.ROLL_BACK, Action.SHRINK);
            default -> false;
        };
    }

    private boolean restedOnASnapshot(VolumeId id) {
        VolumeRecord saved = backup.state().volumes().get(id);
        return saved != null && !saved.layers().below().isEmpty();
    }

    private boolean isFollowed(VolumeId id) {
        return cluster.state().recovery().held().get(id).contains(Hold.MOVED);
    }

    private static boolean hasAny(Set<Action> actions, Action... wanted) {
        return !Collections.disjoint(actions, List.of(wanted));
    }

    /** Finishing frees space, which must not change any volume. */
    private void checkAfterFinish() {
        administrator.volumes.keySet().retainAll(cluster.state().volumes().keySet());
        administrator.volumes.forEach((id, model) -> model.slots = administrator.read(id));
        List<VolumeId> held = List.copyOf(cluster.state().recovery().held().keySet());
        cluster.administer(new ClusterCommand.ReleaseVolumes(held));
        cluster.administer(new ClusterCommand.FinishRecovery());
        assertThat(cluster.state().recovery().isOpen()).isFalse();
        administrator.volumes.forEach(administrator::write);
        cluster.world.runFor(5 * SimWorld.SECOND);
        administrator.volumes.forEach((id, model) ->
                assertThat(administrator.read(id))
                        .as("%s after finish", id)
                        .isEqualTo(model.slots));
    }
}
