package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads during which their layers change (docs/dev/protocol.md, "Layered reads"). Each schedule
 * also runs without its rule, and must then return wrong data.
 */
final class LayerChangeTest {
    private static final byte OLD = 1;
    private static final byte LATER = 9;
    private static final int UNWRITTEN = 5;

    private SimulatedCluster cluster;
    private SimWorld world;
    private DirectVolumes volumes;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadThatOutlastsAFlattenDoesNotSeeTheSourcesLaterWrite(boolean hasRule) {
        // Protects a clone from the data of its source, which may be another tenant's.
        start(Rule.LAYERS_UNCHANGED, hasRule);
        VolumeId clone = cloneOfChangedSource();

        PgReply.Done reply = acrossTheEndOfAFlatten(clone, reading(clone));

        assertThat(reply.data().toByteArray()[0]).isEqualTo(hasRule ? 0 : LATER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartialWriteThatOutlastsAFlattenDoesNotStoreIt(boolean hasRule) {
        // Protects the rest of the block, which the primary reads and writes back.
        start(Rule.LAYERS_UNCHANGED, hasRule);
        VolumeId clone = cloneOfChangedSource();
        VolumeRecord record = volumes.record(clone);
        Payload sector = Payload.zeros(512);

        acrossTheEndOfAFlatten(
                clone,
                new PgRequest.Write(
                        group().id(),
                        record.accessEpoch(),
                        record.chunk(0),
                        UNWRITTEN * Sizes.BLOCK_BYTES + 512,
                        sector,
                        new int[] {sector.crc32c(0, 512)}));

        assertThat(volumes.read(clone, record.layer(), UNWRITTEN)).isEqualTo(hasRule ? 0 : LATER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondaryWhoseViewLacksTheEndOfAFlattenDoesNotSeeIt(boolean hasRule) {
        // Protects hosts on a node that serves reads with a read lease.
        start(Rule.RECLAIM_AFTER_LEASES, hasRule);
        VolumeId clone = cloneOfChangedSource();
        NodeId secondary = cluster.nodes().getLast();
        cluster.log()
                .observe(state -> {
                    if (state.volumes().get(clone).layers().below().isEmpty()) {
                        cluster.freezeView(secondary, SECOND);
                    }
                });
        await(submit(secondary, reading(clone))); // asks for a read lease
        world.runFor(10 * MILLI);
        startFlatten(clone);
        boolean isSeen = false;

        for (long end = world.nowNanos() + 2 * SECOND;
                world.nowNanos() < end;
                world.runFor(MILLI)) {
            isSeen |= await(submit(secondary, reading(clone))).data().toByteArray()[0] == LATER;
        }

        assertThat(volumes.record(clone).layers().below()).isEmpty();
        assertThat(isSeen).isEqualTo(!hasRule);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMergeDoesNotOverwriteWhatWasWrittenDuringItsLookup(boolean hasRule) {
        // Protects an acknowledged write to a layer that is frozen right afterwards.
        start(Rule.MERGE_LOOKUP, hasRule);
        VolumeId volume = cloneOf(volumes.create("source", 1));
        volumes.write(volume, 0, OLD);
        long first = volumes.snapshot(volume, "first");
        volumes.write(volume, 1, OLD);
        volumes.write(volume, 2, OLD);
        world.runFor(SECOND);
        ReplicationCounters counters =
                cluster.simNode(group().primary()).life().program().counters().orElseThrow();
        long lookups = counters.layerScans.sum();
        volumes.apply(new SnapshotCommand.DeleteSnapshot(volume, first));
        assertThat(world.runUntil(() -> counters.layerScans.sum() > lookups, SECOND)).isTrue();
        delayReadsInFlight();

        volumes.write(volume, 0, LATER);
        volumes.apply(
                new SnapshotCommand.DeleteSnapshot(volume, volumes.snapshot(volume, "second")));
        world.runFor(5 * SECOND);

        assertThat(volumes.read(volume, volumes.record(volume).layer(), 0))
                .isEqualTo(hasRule ? LATER : OLD);
    }

    private void start(Rule rule, boolean hasRule) {
        PgRules rules = hasRule ? PgRules.ALL : PgRules.without(rule);
        cluster =
                new SimulatedCluster(
                        1,
                        CalmOptions.of(1, new Options.Cluster(3, 1, 3, 2, 1)),
                        new ReplicationProgram(rules, ReplicationSettings.DEFAULT),
                        false);
        world = cluster.world();
        volumes = new DirectVolumes(cluster);
        cluster.setWorking(false);
        world.runFor(2 * SECOND);
    }

    /** Once the clone is flattened, its source's later write is merged into the first layer. */
    private VolumeId cloneOfChangedSource() {
        VolumeId source = volumes.create("source", 1);
        volumes.write(source, 0, OLD);
        VolumeId clone = cloneOf(source);
        volumes.write(clone, 0, OLD); // so that the flatten copies nothing
        volumes.write(source, UNWRITTEN, LATER);
        volumes.snapshot(source, "later");
        world.runFor(SECOND);
        return clone;
    }

    private VolumeId cloneOf(VolumeId source) {
        VolumeRecord record = volumes.record(source);
        return new VolumeId(
                volumes.apply(
                        new SnapshotCommand.CreateClone(
                                "clone",
                                source,
                                0,
                                record.accessEpoch(),
                                record.identity(),
                                0,
                                record.owner(),
                                -1,
                                false,
                                new TreeMap<>())));
    }

    private void startFlatten(VolumeId clone) {
        var flatten = new JobKind.Flatten(clone, volumes.record(clone).layers().since());
        volumes.apply(new JobCommand.StartJob(flatten, new JobStamp(group().primary(), 0, true)));
    }

    /** The primary starts the request before it sees the end, and continues it after the merge. */
    private PgReply.Done acrossTheEndOfAFlatten(VolumeId clone, PgRequest request) {
        startFlatten(clone);
        assertThat(
                        world.runUntil(
                                () -> volumes.record(clone).layers().below().isEmpty(), 5 * SECOND))
                .isTrue();
        cluster.freezeView(group().primary(), 100 * MILLI);
        AtomicReference<PgReply> reply = submit(group().primary(), request);
        delayReadsInFlight();
        return await(reply);
    }

    private void delayReadsInFlight() {
        SimDisk disk = cluster.simNode(group().primary()).disks().getFirst();
        disk.hang(SECOND);
        world.runFor(MILLI);
        disk.hang(0);
        // A late read is repeated at the secondaries, which must not answer first.
        group().members().keySet().stream()
                .filter(node -> !node.equals(group().primary()))
                .forEach(node -> cluster.hangDiskReads(node, 2 * SECOND));
    }

    private PgConfig group() {
        return cluster.newest().placementGroups().firstEntry().getValue();
    }

    private PgRequest reading(VolumeId clone) {
        VolumeRecord record = volumes.record(clone);
        return new PgRequest.Read(
                group().id(),
                record.accessEpoch(),
                record.chunk(0),
                UNWRITTEN * Sizes.BLOCK_BYTES,
                Sizes.BLOCK_BYTES);
    }

    private AtomicReference<PgReply> submit(NodeId by, PgRequest request) {
        SimNode.Life life = cluster.simNode(by).life();
        AtomicReference<PgReply> reply = new AtomicReference<>();
        life.program().groups().submit(request, life.process().shard("script"), reply::set);
        return reply;
    }

    private PgReply.Done await(AtomicReference<PgReply> reply) {
        assertThat(world.runUntil(() -> reply.get() != null, DirectVolumes.LONG)).isTrue();
        assertThat(reply.get()).isInstanceOf(PgReply.Done.class);
        return (PgReply.Done) reply.get();
    }
}
