package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.UpgradeScrub;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.replica.ControlReplica;
import io.ashlar.metadata.wire.EntryCodec;
import io.ashlar.metadata.wire.Envelope;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A format version becomes active only when every node supports it, and then stays so. */
class UpgradeRulesTest {
    private static final Build OLD = new Build("old", 1, 1);
    private static final Build NEW = new Build("new", 1, 2);
    private static final Command FINALIZE = new ClusterCommand.FinalizeUpgrade(2);

    private final Fixture cluster = Fixture.atVersion(1);
    private long incarnation;

    private Command start(int node, Build build) {
        return new ClusterCommand.Announce(
                new ClusterCommand.RegisterNode(
                        Fixture.node(node, ++incarnation, "rack" + node, 1)),
                build);
    }

    /**
     * Protects nodes from formats that they cannot read, also those that never told their build.
     */
    @Test
    void finalizingNamesTheNodesThatLackTheVersion() {
        assertThat(cluster.rejected(Reason.VERSION, FINALIZE)).contains("no node");
        cluster.applied(start(1, NEW));
        cluster.applied(start(2, OLD));
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(3, 1, "rack3", 1)));
        assertThat(cluster.rejected(Reason.VERSION, FINALIZE)).contains("by nodes 2, 3;");

        cluster.applied(start(2, NEW));
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(3)));
        cluster.applied(FINALIZE);
        cluster.applied(new ClusterCommand.FinalizeUpgrade(1));
        assertThat(cluster.state().versions().active()).isEqualTo(2);
    }

    /** Protects a downgrade: it takes back what the node supported. */
    @Test
    void aDowngradedNodeBlocksFinalizingUntilItIsRemoved() {
        cluster.applied(start(1, NEW));
        cluster.applied(start(2, NEW));
        cluster.applied(start(2, OLD));
        assertThat(cluster.rejected(Reason.VERSION, FINALIZE)).contains("by node 2;");
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(2)));
        assertThat(cluster.state().versions().builds()).containsOnlyKeys(new NodeId(1));
    }

    /** Protects replicas that have caught up, or still do, from a change record with a gap. */
    @Test
    void version6RestartsCatchUpsAndScrubsEverythingOnce() {
        Fixture old = Fixture.withPool(5);
        old.applied(old.volume("v", -1));
        var scrub =
                new JobCommand.StartJob(UpgradeScrub.KIND, new JobStamp(new NodeId(1), 0, true));
        long earlier = old.applied(scrub);
        long targetsIndex = old.group().targetsIndex();

        finalizeVersion6(old);

        JobRecord job = old.state().jobs().open().findFirst().orElseThrow();
        assertThat(UpgradeScrub.is(job)).isTrue();
        assertThat(job.id()).isGreaterThan(earlier);
        assertThat(job.left().size()).isEqualTo(old.state().placementGroups().size());
        assertThat(old.group().targetsIndex()).isGreaterThan(targetsIndex);
        finalizeVersion6(old);
        assertThat(old.applied(scrub)).isEqualTo(job.id());
        assertThat(old.state().jobs().open()).containsExactly(job);
    }

    @Test
    void aClusterWithoutVolumesIsNotScrubbed() {
        Fixture empty = Fixture.withPool(5);

        finalizeVersion6(empty);

        assertThat(empty.state().jobs().open()).isEmpty();
    }

    private static void finalizeVersion6(Fixture fixture) {
        Versions versions = fixture.state().versions();
        for (NodeId node : fixture.state().nodes().keySet()) {
            versions = versions.withBuild(node, new Build("new", 1, 6));
        }
        fixture.replace(fixture.state().withVersions(versions));
        fixture.applied(new ClusterCommand.FinalizeUpgrade(6));
    }

    /** Protects the remedy from being cut off in a large cluster. */
    @Test
    void aLongListOfNodesIsShortened() {
        for (int node = 1; node <= 60; node++) {
            cluster.applied(start(60_000 + node, OLD));
        }
        assertThat(cluster.rejected(Reason.VERSION, FINALIZE))
                .contains("and 36 more")
                .endsWith("gone");
    }

    /** Protects a finalized cluster from an older build, on a new node or a known one. */
    @Test
    void anOlderBuildCannotRegisterAfterwards() {
        cluster.applied(start(1, NEW));
        cluster.applied(FINALIZE);
        var nodes = cluster.state().nodes();
        for (int node = 1; node <= 2; node++) {
            assertThat(cluster.rejected(Reason.VERSION, start(node, OLD)))
                    .contains("uses format version 2", "Ashlar old supports only up to 1");
        }
        assertThat(cluster.state().nodes()).isEqualTo(nodes);
    }

    /** Protects a cluster from a build that no longer writes its formats. */
    @Test
    void aBuildThatSkipsTheActiveVersionCannotRegister() {
        assertThat(Fixture.withPool(1).rejected(Reason.VERSION, start(1, new Build("next", 2, 3))))
                .contains("finalize that upgrade first");
    }

    /** Protects a node that was downgraded while it was down: it stops at the entry in the log. */
    @Test
    void aReplicaStopsAtAVersionThatItsBuildLacks() {
        int newer = FormatVersion.NEWEST.number() + 1;
        ControlReplica replica = new ControlReplica();
        replica.apply(1, entry(1, start(1, new Build("newer", 1, newer))));
        assertThatThrownBy(
                        () -> replica.apply(2, entry(2, new ClusterCommand.FinalizeUpgrade(newer))))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("no downgrade after");
        assertThatThrownBy(replica::save).hasMessageContaining("unknown format version");
    }

    private static ByteBuf entry(long sequence, Command command) {
        ByteBuf out = Unpooled.buffer();
        EntryCodec.write(
                out,
                Versions.INITIAL.withActive(5),
                List.of(new Envelope(new UUID(1, 1), sequence, 1, 0, command)));
        return out;
    }
}
