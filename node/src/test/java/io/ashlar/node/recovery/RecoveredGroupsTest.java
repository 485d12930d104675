package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real groups on a real device, under a recovered state. */
final class RecoveredGroupsTest {
    private static final PgId UNKNOWN_GROUP = new PgId(2, 0);

    @TempDir private Path root;

    private final FakeMetadata metadata = new FakeMetadata();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();
    private long sequence;

    /**
     * The only replica was catching up. It has a chunk of a volume that the state calls deleted, a
     * block that no reader sees, and a group of a pool that the state does not know.
     */
    @Test
    void aLearnerServesAndNothingIsFreedUntilTheRecoveryIsFinished() throws Exception {
        try (OneNode node = new OneNode(root, metadata, 1)) {
            ChunkDevice device = node.devices.getFirst();
            VolumeId deleted = create(node, "deleted");
            VolumeId db = create(node, "db");
            metadata.apply(new VolumeCommand.DeleteVolume(deleted, 1));
            ControlState saved = metadata.state();
            saved = saved.withVersions(saved.versions().withActive(FormatVersion.NEWEST.number()));
            saved =
                    saved.withVolume(
                            saved.volumes().get(db).withLayers(VolumeLayers.FIRST.opened()));
            append(device, OneNode.GROUP, new ChunkId(deleted, 1, 0));
            append(device, OneNode.GROUP, new ChunkId(db, 1, 0));
            append(device, OneNode.GROUP, new ChunkId(db, 2, 0));
            append(device, UNKNOWN_GROUP, new ChunkId(new VolumeId(9), 1, 0));
            write(
                    device,
                    new StoreOp.PutState(OneNode.GROUP, LearnState.encode(LearnState.INCOMPLETE)));

            StoredReplicas stored = new StoredReplicas(device);
            var survey = new Survey(node.record, "", stored.survey(_ -> true));
            var plan =
                    new RecoveryPlan(
                            new SavedState(new StateExport(saved, 0, 1), "a test", true),
                            List.of(survey),
                            1,
                            false,
                            (_, _) -> false);
            assertThat(plan.groupsWithLoss()).containsExactly(OneNode.GROUP);
            stored.adopt(plan.state());
            assertThat(device.load(OneNode.GROUP).log())
                    .as("no learner may match it")
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.sequence()).isGreaterThan(3));
            metadata.replaceState(plan.state());

            try (Shards shards = Shards.create(1, "groups", bugs::add);
                    TcpTransport transport = transport(node, shards)) {
                ReplicationNode groups =
                        new ReplicationNode(
                                new BootTimeClock(),
                                ReplicationSettings.DEFAULT,
                                ScrubSettings.DEFAULT,
                                PgRules.ALL,
                                transport,
                                metadata,
                                new VolumeCiphers(() -> ClusterKeys.NONE),
                                ExternalImages.NONE,
                                List.of(device),
                                List.copyOf(shards.all()),
                                shards.get(0),
                                Thread::startVirtualThread,
                                reason -> bugs.add(new AssertionError(reason)));
                transport.start();
                groups.start();
                await(() ->
                        groups.scrubs().size()
                                == 1); // published some ticks after it began to serve
                assertThat(layers(stored)).hasSize(4);

                metadata.apply(new ClusterCommand.ReleaseVolumes(List.of(db)));
                metadata.apply(new ClusterCommand.FinishRecovery());
                // The visible block is merged into the first layer, over the one that it shadowed.
                await(() -> layers(stored).equals(List.of(new Survey.Layer(db, 1, 0, false))));
                groups.stop();
            }
            assertThat(bugs).isEmpty();
        }
    }

    private TcpTransport transport(OneNode node, Shards shards) {
        var any = new InetSocketAddress("127.0.0.1", 0);
        return new TcpTransport(
                node.self,
                Fixtures.CLUSTER,
                shards.all(),
                shards.get(0),
                any,
                any,
                (_, _) -> Optional.empty(),
                RandomSource.system(),
                bugs::add,
                16 << 20,
                () -> false,
                Optional.empty(),
                Optional.empty());
    }

    private static List<Survey.Layer> layers(StoredReplicas stored) {
        return stored.survey(_ -> true).stream()
                .flatMap(replica -> replica.layers().stream())
                .toList();
    }

    private VolumeId create(OneNode node, String name) {
        metadata.apply(
                new VolumeCommand.CreateVolume(
                        name, "default", 4 << 20, 4 << 20, 512, 0, node.self, -1));
        return metadata.state().volumes().lastKey();
    }

    private void append(ChunkDevice device, PgId group, ChunkId chunk) {
        byte[] block = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(block, (byte) 7);
        var entry = new LogEntry(1, ++sequence, LogEntry.Kind.WRITE, new BlockRange(chunk, 0, 1));
        write(device, new StoreOp.Append(group, entry, Blocks.checksummed(Payload.of(block))));
    }

    private static void write(ChunkDevice device, StoreOp op) {
        var result = new CompletableFuture<WriteResult>();
        device.write(List.of(op), Runnable::run, result::complete);
        assertThat(result.join()).isInstanceOf(WriteResult.Durable.class);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .until(condition);
    }
}
