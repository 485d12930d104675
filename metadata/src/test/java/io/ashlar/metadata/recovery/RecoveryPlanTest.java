package io.ashlar.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.recovery.Survey.Layer;
import io.ashlar.metadata.recovery.Survey.Replica;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.wire.BackupSamples;
import io.ashlar.metadata.wire.MirrorSamples;
import io.ashlar.metadata.wire.SnapshotCodec;
import io.ashlar.metadata.wire.StateExportCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A saved state never outranks what the disks show. Chunk 1 of the volume is in group 0. */
class RecoveryPlanTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final PgId GROUP = new PgId(1, 0);

    private final Fixture cluster = Fixture.withPool();
    private final VolumeId db = new VolumeId(cluster.applied(cluster.volume("db", 0)));
    private final long epoch = cluster.group().epoch();

    private static Replica replica(
            int node, PgId group, long epoch, long sequence, Layer... layers) {
        return new Replica(
                group,
                Fixture.device(node, group.index() % 2),
                epoch,
                sequence,
                sequence - 1,
                false,
                List.of(layers),
                0);
    }

    private static Replica learner(int node, long epoch, long sequence) {
        return new Replica(
                GROUP, Fixture.device(node, 0), epoch, sequence, sequence - 1, true, List.of(), 0);
    }

    private static Survey survey(int node, Replica... replicas) {
        return new Survey(Fixture.node(node, 0, "host" + node, 2), "", List.of(replicas));
    }

    private RecoveryPlan plan(Survey... surveys) {
        return plan(cluster.state(), false, surveys);
    }

    private static RecoveryPlan plan(ControlState state, boolean mayBeOld, Survey... surveys) {
        var plan =
                new RecoveryPlan(
                        new SavedState(new StateExport(state, 1000, 1), "a test", mayBeOld),
                        List.of(surveys),
                        NOW,
                        false,
                        (_, _) -> false);
        ByteBuf bytes = Unpooled.buffer();
        StateExportCodec.writeState(bytes, plan.state());
        assertThat(SnapshotCodec.read(bytes).state()).isEqualTo(plan.state());
        return plan;
    }

    private static Set<NodeId> members(RecoveryPlan plan) {
        return plan.state().placementGroups().get(GROUP).members().keySet();
    }

    private static Set<Hold> holds(RecoveryPlan plan, VolumeId volume) {
        return plan.state().recovery().held().getOrDefault(volume, Set.of());
    }

    @Test
    void aCurrentStateHoldsNothingAndReusesNoId() {
        ControlState old = cluster.state();
        RecoveryPlan plan =
                plan(survey(1, replica(1, GROUP, epoch, 9, new Layer(db, 1, 1, false))));
        ControlState state = plan.state();

        assertThat(state.recovery().isOpen()).isFalse();
        assertThat(state.recovery().held()).isEmpty();
        assertThat(members(plan)).isEqualTo(Fixture.nodes(1));

        assertThat(state.nextVolumeId()).isGreaterThan(old.nextVolumeId() + 1000);
        assertThat(state.nextPoolId()).isGreaterThan(old.nextPoolId() + 1000);
        assertThat(state.volumes().get(db).layer()).isGreaterThan(1000);
        assertThat(state.volumes().get(db).accessEpoch()).isGreaterThan(1000);
        assertThat(state.volumes().get(db).layers().since()).isEqualTo(1);
        assertThat(state.placementGroups().values()).allMatch(group -> group.epoch() >= NOW);
    }

    @Test
    void aBackupPolicyBeginsANewSeriesAndAFillingVolumeKeepsItsBase() {
        cluster.applied(
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
        cluster.applied(BackupSamples.policy(db));
        cluster.applied(BackupSamples.status(cluster.index()));
        cluster.applied(
                new BackupCommand.CreateWithBase(
                        cluster.volume("restored", -1), BackupSamples.BASE, Fixture.STAMP));

        BackupBook book = plan(survey(1, replica(1, GROUP, epoch, 9))).state().backups();

        BackupStatus status = book.policies().get("nightly").status();
        assertThat(status.series()).isNotEqualTo(BackupSamples.SERIES);
        assertThat(status.last()).isEmpty();
        assertThat(book.bases()).containsValue(BackupSamples.BASE);
    }

    @Test
    void aMirrorKeepsItsPointsUnlessAVolumeIsHeld() {
        ControlState old =
                cluster.state()
                        .withMirrors(MirrorSamples.book(db))
                        .withImports(
                                ImportBook.EMPTY.with(
                                        db, new ImportRecord(new UUID(7, 8), 0, true, 0)));
        Survey complete = survey(1, replica(1, GROUP, epoch, 9, new Layer(db, 1, 1, false)));
        assertThat(plan(old, false, complete).state().mirrors()).isEqualTo(old.mirrors());

        for (RecoveryPlan plan :
                List.of(
                        plan(old, true, complete),
                        plan(old, false, survey(1, learner(1, epoch, 9))))) {
            Mirror mirror = plan.state().mirrors().all().get("shop");
            assertThat(mirror.points()).isEmpty();
            assertThat(mirror.role()).isEqualTo(Mirror.Role.DESTINATION);
            assertThat(plan.state().imports().running()).isEmpty();
        }
    }

    @Test
    void aSurvivorCanBecomePrimary() {
        ControlState state = plan(survey(2, replica(2, GROUP, epoch, 9))).state();
        long index = state.index();
        state =
                ControlStateMachine.apply(
                                state,
                                ++index,
                                new ClusterCommand.ReturnNode(Fixture.node(2, 99, "host2", 2)))
                        .state();
        Command lead =
                Fixture.reconfigure(
                        state.recovery().epoch(), Fixture.process(2, 99), new Change.Lead());
        state = ControlStateMachine.apply(state, ++index, lead).state();
        assertThat(state.placementGroups().get(GROUP).isPrimary(Fixture.process(2, 99))).isTrue();
    }

    @Test
    void theUncommittedEntriesOfADeposedPrimaryDoNotCount() {
        Replica deposed =
                new Replica(GROUP, Fixture.device(1, 0), epoch, 30, 10, false, List.of(), 0);
        RecoveryPlan plan = plan(survey(1, deposed), survey(2, replica(2, GROUP, epoch + 2, 20)));
        assertThat(members(plan)).isEqualTo(Fixture.nodes(2));
        assertThat(plan.groupsWithLoss()).isEmpty();
    }

    @Test
    void aKeptReplicaIsNotOutrankedByLaterEpochs() {
        RestartPoints restarts = RestartPoints.NONE.with(epoch + 1, 10, true);
        ControlState state = cluster.state().withGroup(cluster.group().withRestarts(restarts));
        Survey restored = survey(1, replica(1, GROUP, epoch + 1, 50));

        var saved = new SavedState(new StateExport(state, 1000, 1), "a test", false);
        List<Survey> both = List.of(restored, survey(2, replica(2, GROUP, epoch, 20)));
        var with = new RecoveryPlan(saved, both, NOW, false, (node, _) -> node.value() == 2);
        var against = new RecoveryPlan(saved, both, NOW, false, (node, _) -> node.value() == 1);
        RecoveryPlan without = plan(state, false, restored);

        assertThat(members(with)).isEqualTo(Fixture.nodes(2));
        assertThat(with.groupsWithLoss()).containsExactly(GROUP);
        assertThat(members(against)).isEqualTo(Fixture.nodes(1));
        assertThat(against.losses).containsOnlyKeys("db");
        assertThat(with.keepingNodes).containsExactlyElementsOf(Fixture.nodes(2));
        assertThat(without.keepingNodes).isEmpty();
        assertThat(with.state().placementGroups().get(GROUP).restarts().points()).isEmpty();
        assertThat(without.state().placementGroups().get(GROUP).restarts().points())
                .isEqualTo(restarts.points());
    }

    @Test
    void aStaleMemberGivesWayToANodeThatJoinedLater() {
        RecoveryPlan plan =
                plan(
                        survey(1, replica(1, GROUP, epoch, 10)),
                        survey(2, replica(2, GROUP, epoch + 2, 20)),
                        survey(4, replica(4, GROUP, epoch + 2, 20)));
        assertThat(members(plan)).isEqualTo(Fixture.nodes(2, 4));
        assertThat(plan.groupsWithLoss()).isEmpty();
        assertThat(plan.state().nodes()).containsKey(new NodeId(4));
        // The other groups are empty here, and may have moved to node 3 since.
        assertThat(holds(plan, db)).containsExactly(Hold.OLD_STATE, Hold.LOST_WRITES);
    }

    @Test
    void anUnwrittenCloneKeepsItsSourceIfItsMoveHadOnlyBegun() {
        // Protects the inherited blocks, of which the other location has only some.
        cluster.applied(SnapshotCommand.TakeSnapshots.at(new TreeMap<>(Map.of(db, 1L)), "s", 0));
        var owner = cluster.state().volumes().get(db).owner();
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume("clone", db, 1, owner, -1)));
        cluster.applied(SnapshotCommand.TakeSnapshots.at(new TreeMap<>(Map.of(clone, 1L)), "s", 0));
        VolumeRecord saved = cluster.state().volumes().get(clone);
        PgId elsewhere = new PgId(1, saved.base() ^ 1);

        RecoveryPlan plan =
                plan(survey(1, replica(1, elsewhere, epoch, 9, new Layer(clone, 2, 0, false))));

        assertThat(plan.state().volumes().get(clone).layers().below())
                .isEqualTo(saved.layers().below());
        assertThat(holds(plan, clone)).contains(Hold.MOVING).doesNotContain(Hold.MOVED);
    }

    @Test
    void aRemovedMemberIsNotUpToDate() {
        cluster.applied(
                Fixture.reconfigure(
                        epoch, Fixture.process(1, 10), new Change.Remove(Fixture.nodes(3))));
        RecoveryPlan plan = plan(survey(3, replica(3, GROUP, epoch, 10)));
        assertThat(plan.groupsWithLoss()).containsExactly(GROUP);
        assertThat(members(plan)).isEqualTo(Fixture.nodes(3));
        assertThat(holds(plan, db)).containsExactly(Hold.LOST_WRITES);
    }

    @Test
    void aLearnerShowsThatAMemberIsStaleAndIsNoMemberItself() {
        RecoveryPlan plan =
                plan(survey(1, replica(1, GROUP, epoch, 10)), survey(2, learner(2, epoch + 3, 50)));
        assertThat(plan.groupsWithLoss()).containsExactly(GROUP);
        assertThat(members(plan)).isEqualTo(Fixture.nodes(1));
        assertThat(plan(survey(2, learner(2, epoch, 50))).groupsWithLoss()).containsExactly(GROUP);
    }

    @Test
    void aMemberWithoutItsDiskIsNotAnEmptyReplica() {
        Survey survey = survey(1);
        Survey otherDisks =
                new Survey(survey.node().withDeviceBytes(Fixture.devices(9, 1)), "", List.of());
        assertThat(plan(otherDisks).groupsWithLoss()).hasSize(4);
    }

    @Test
    void aReplicaThatWasGivenUpStaysOutOfTheNextRecovery() {
        RecoveryPlan plan = plan(survey(1, replica(1, GROUP, epoch, 10)));
        Recovery recovery = plan.state().recovery();

        assertThat(replica(2, GROUP, epoch, 11).isGivenUpBy(recovery))
                .as("a write in flight")
                .isFalse();
        assertThat(replica(2, GROUP, epoch, 12).isGivenUpBy(recovery)).isTrue();
        assertThat(replica(2, GROUP, epoch + 1, 11).isGivenUpBy(recovery)).isTrue();
        assertThat(replica(2, GROUP, recovery.epoch() + 1, 99).isGivenUpBy(recovery))
                .as("of this generation")
                .isFalse();

        RecoveryPlan second =
                plan(
                        plan.state(),
                        false,
                        survey(1, replica(1, GROUP, epoch, 10)),
                        survey(2, replica(2, GROUP, epoch + 1, 20)));
        assertThat(members(second)).isEqualTo(Fixture.nodes(1));
        assertThat(second.state().recovery().generation()).isGreaterThan(recovery.generation());
    }

    @Test
    void unknownLayersAreReadAndNeverWrittenAgain() {
        RecoveryPlan plan =
                plan(
                        survey(
                                1,
                                replica(
                                        1,
                                        GROUP,
                                        epoch,
                                        9,
                                        new Layer(db, 1, 1, false),
                                        new Layer(db, 4, 301, false))));
        VolumeRecord volume = plan.state().volumes().get(db);
        assertThat(volume.layers().beneath(db))
                .anyMatch(span -> span.contains(new ChunkId(db, 4, 301)) && span.isWhole());
        assertThat(volume.layers().snapshots()).containsOnlyKeys(1L, 4L);
        assertThat(volume.chunkCount()).isEqualTo(302);
        assertThat(holds(plan, db)).containsExactly(Hold.OLD_STATE, Hold.NEWER_LAYERS, Hold.GROWN);
        assertThat(plan.state().recovery().isOpen()).isTrue();
    }

    @Test
    void chunksOfUnknownVolumesAndPoolsAreKept() {
        VolumeId unknown = new VolumeId(7);
        VolumeId inUnknownPool = new VolumeId(3_000_000);
        RecoveryPlan plan =
                plan(
                        survey(
                                1,
                                replica(1, GROUP, epoch, 9, new Layer(unknown, 1, 6, false)),
                                replica(
                                        1,
                                        new PgId(2000, 0),
                                        1,
                                        1,
                                        new Layer(inUnknownPool, 1, 0, false))));
        ControlState state = plan.state();
        VolumeRecord volume = state.volumes().get(unknown);
        assertThat(volume.name()).isEqualTo("recovered-7");
        assertThat(volume.placementGroup(6, state.pools().get(1))).isEqualTo(GROUP);
        assertThat(volume.chunkCount()).isEqualTo(7);
        assertThat(holds(plan, unknown)).containsExactly(Hold.UNKNOWN);
        assertThat(plan.unknownPools).containsExactly(2000);
        assertThat(state.nextPoolId()).isGreaterThan(2000);
        assertThat(state.nextVolumeId()).isGreaterThan(inUnknownPool.value());
    }

    @Test
    void aVolumeIsFollowedToAnotherPoolOnlyIfItsFormerOneIsEmpty() {
        Placement group = new Placement(new NodeId(1), Fixture.nodes(1, 2, 3));
        cluster.applied(new ClusterCommand.CreatePool("other", 3, 2, List.of(group, group)));
        PgId there = new PgId(2, 1);
        Replica arrived = replica(1, there, epoch, 5, new Layer(db, 1, 4, false));

        RecoveryPlan moved = plan(survey(1, arrived));
        assertThat(holds(moved, db)).contains(Hold.MOVED);
        assertThat(moved.state().volumes().get(db).placementGroup(4, moved.state().pools().get(2)))
                .isEqualTo(there);

        RecoveryPlan moving =
                plan(survey(1, arrived, replica(1, GROUP, epoch, 9, new Layer(db, 1, 1, false))));
        assertThat(holds(moving, db)).contains(Hold.MOVING);
        assertThat(moving.state().volumes().get(db).pool()).isEqualTo(1);
    }

    @Test
    void aRecoveryIsFinishedOnlyWhenNothingIsHeld() {
        ControlState state = plan(cluster.state(), true, survey(1)).state();
        long index = state.index();
        assertThat(state.recovery().holds(db)).isTrue();
        assertThat(
                        ControlStateMachine.apply(
                                        state, ++index, new ClusterCommand.FinishRecovery())
                                .outcome())
                .isInstanceOf(Outcome.Rejected.class);
        state =
                ControlStateMachine.apply(
                                state, ++index, new ClusterCommand.ReleaseVolumes(List.of(db)))
                        .state();
        assertThat(state.recovery().isOpen()).isTrue();
        state =
                ControlStateMachine.apply(state, ++index, new ClusterCommand.FinishRecovery())
                        .state();
        assertThat(state.recovery().isOpen()).isFalse();
    }

    @Test
    void theLogOfADeposedLeaderDoesNotOutrankALaterBackup() {
        ControlState committed = cluster.state();
        cluster.applied(cluster.volume("uncommitted", 1));
        var log = new SavedState(new StateExport(cluster.state(), 0, 4), "log", false);
        for (long term : new long[] {4, 5}) {
            var export = new StateExport(committed, 0, term);
            SavedState saved =
                    SavedState.newest(
                                    Stream.of(
                                            new SavedState(export, "supplied", true),
                                            new SavedState(export, "export", false)),
                                    Stream.of(log))
                            .orElseThrow();
            assertThat(saved.origin()).isEqualTo(term == 4 ? "log" : "export");
        }
    }
}
