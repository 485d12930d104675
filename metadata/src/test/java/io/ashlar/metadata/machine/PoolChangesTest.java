package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.STAMP;
import static io.ashlar.metadata.machine.Fixture.nodes;
import static io.ashlar.metadata.machine.Fixture.process;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Outcome.Reason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Splits of a pool's groups, and changes of its number of replicas. */
final class PoolChangesTest {
    private final Fixture cluster = Fixture.withPool();

    private Pool pool() {
        return cluster.state().pools().get(1);
    }

    @Test
    void childrenHaveTheirParentsMembersInANewTerm() {
        cluster.applied(Fixture.reconfigure(1, process(1, 10), new Change.Remove(nodes(3))));
        PgConfig before = cluster.group();
        cluster.applied(new ClusterCommand.SplitPool(1, 16));

        assertThat(cluster.state().groupsOf(1)).hasSize(16);
        for (int index : List.of(0, 4, 8, 12)) {
            PgConfig group = cluster.state().placementGroups().get(new PgId(1, index));
            assertThat(group.members()).isEqualTo(before.members());
            assertThat(group.primaryEpoch()).isEqualTo(before.epoch() + 1);
            assertThat(group.targetsIndex()).isEqualTo(cluster.index());
        }
        cluster.rejected(
                Reason.STALE,
                Fixture.reconfigure(before.epoch(), process(2, 20), new Change.Petition()));
    }

    @Test
    void aRepeatedSplitChangesNothingAndOtherCountsAreRefused() {
        cluster.applied(new ClusterCommand.SplitPool(1, 8));
        PgConfig split = cluster.group();
        cluster.applied(new ClusterCommand.SplitPool(1, 8));
        assertThat(cluster.group()).isEqualTo(split);
        for (int groups : List.of(-8, 0, 4, 12, 32_768, Integer.MIN_VALUE)) {
            assertThat(cluster.rejected(Reason.INVALID, new ClusterCommand.SplitPool(1, groups)))
                    .contains("power of two up to 16384");
        }
    }

    @Test
    void childrenInheritTheRemainingWorkOfAScrub() {
        long id =
                cluster.applied(
                        new JobCommand.StartJob(new JobKind.Scrub(Optional.empty(), true), STAMP));
        cluster.applied(new JobCommand.FinishGroup(id, new PgId(1, 1)));
        cluster.applied(new ClusterCommand.SplitPool(1, 8));

        JobRecord job = cluster.state().jobs().all().get(id);
        assertThat(job.left().size()).isEqualTo(6);
        assertThat(job.left().contains(new PgId(1, 5))).isFalse();
        assertThat(job.total()).isEqualTo(job.done() + 6);
    }

    @Test
    void neitherPoolOfAMoveIsSplit() {
        var volume = new VolumeId(cluster.applied(cluster.volume("v", -1)));
        cluster.applied(
                new ClusterCommand.CreatePool("q", 3, 2, List.of(cluster.group().placement())));
        cluster.applied(new JobCommand.StartJob(JobKind.MovePool.to(volume, 2, 0), STAMP));
        for (int pool : List.of(1, 2)) {
            assertThat(cluster.rejected(Reason.IN_USE, new ClusterCommand.SplitPool(pool, 8)))
                    .contains("moves a volume");
        }
    }

    @Test
    void aHigherMinimumWaitsUntilEveryGroupHasThatManyMembers() {
        Member third = cluster.group().members().lastEntry().getValue();
        cluster.applied(Fixture.reconfigure(1, process(1, 10), new Change.Remove(nodes(3))));
        cluster.applied(new ClusterCommand.SetReplicas(1, 4, 3));
        cluster.applied(new ClusterCommand.RaiseInSyncMin(1));
        assertThat(pool().replicas()).isEqualTo(4);
        assertThat(pool().inSyncMin()).isEqualTo(2);

        cluster.applied(
                Fixture.reconfigure(
                        2, process(1, 10), new Change.Add(third, cluster.group().targetsIndex())));
        cluster.applied(new ClusterCommand.RaiseInSyncMin(1));
        assertThat(pool().inSyncMin()).isEqualTo(3);
    }

    @Test
    void aLowerMinimumAppliesAtOnceAndImpossibleOnesAreRefused() {
        cluster.applied(new ClusterCommand.SetReplicas(1, 2, 1));
        assertThat(pool().inSyncMin()).isEqualTo(1);
        cluster.rejected(Reason.INVALID, new ClusterCommand.SetReplicas(1, 0, 0));
        cluster.rejected(Reason.INVALID, new ClusterCommand.SetReplicas(1, 2, 3));
        cluster.rejected(Reason.INVALID, new ClusterCommand.SetReplicas(1, 6, 2));
    }
}
