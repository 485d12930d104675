package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.StageTimes;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import io.ashlar.control.LocalNode;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.health.StatisticsOperations;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.statistics.IoKind;
import io.ashlar.volume.statistics.IoSample;
import io.ashlar.volume.statistics.LatencyBuckets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rates are differences of what owners have counted, by each one's own clock. */
class StatisticsOperationsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Schemas.IoCounts NOTHING = new Schemas.IoCounts(0, 0, List.of());

    private final FakeMetadata metadata = Fixtures.founded();
    private final Map<NodeId, Schemas.OwnerCounts> counts = new TreeMap<>();
    private final LocalNode local = new ApiFixture().new FakeLocal().parts();
    private final StatisticsOperations handlers =
            new StatisticsOperations(
                    new ControlAccess(metadata, Environment.system(System::nanoTime)),
                    local.self(),
                    local.clock(),
                    local.moves(),
                    local.groupCounters(),
                    new FakePeers(),
                    this::pause);
    private Duration paused = Duration.ZERO;

    private final class FakePeers implements NodeClient {
        @Override
        public byte[] download(NodeRecord node, String path, Duration timeout) {
            throw new AssertionError(path);
        }

        @Override
        public Map<NodeId, Schemas.Local> ask(Collection<NodeRecord> nodes) {
            return Map.of();
        }

        @Override
        public <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
            assertThat(path).isEqualTo("/v1/local/statistics");
            Map<NodeId, T> answers = new TreeMap<>();
            counts.forEach((node, each) -> answers.put(node, type.cast(each)));
            return answers;
        }

        @Override
        public ApiResponse post(NodeRecord node, String path, Object body, Duration timeout) {
            throw new AssertionError("nothing is changed");
        }
    }

    @BeforeEach
    void createVolume() {
        metadata.apply(
                new VolumeCommand.CreateVolume(
                        "db",
                        "default",
                        4096,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(2, 102).process(),
                        -1));
        owner(2, "a", SECOND, 100, 0);
        owner(3, "b", SECOND, 50, 0);
    }

    private void owner(int node, String incarnation, long nanos, long reads, int queue) {
        long bucket = LatencyBuckets.of(2_000_000);
        Schemas.IoCounts io =
                new Schemas.IoCounts(4096 * reads, 2_000_000 * reads, List.of(bucket, reads));
        counts.put(
                new NodeId(node),
                new Schemas.OwnerCounts(
                        node,
                        incarnation,
                        nanos,
                        List.of(
                                new Schemas.VolumeCounts(
                                        1, queue, io, NOTHING, NOTHING, stages(node, reads)))));
    }

    /** Node 2 owns the volume, and hosts ask it; node 3 has the placement groups. */
    private static List<Long> stages(int node, long reads) {
        StageTimes times = new StageTimes();
        VolumeId volume = new VolumeId(1);
        for (long i = 0; i < reads && node == 2; i++) {
            times.add(volume, true, Span.INGRESS, 2_000_000);
            times.add(volume, true, Span.OWNER, 1_900_000);
            times.add(volume, true, Span.GROUP_ASKED, 1_500_000);
        }
        for (long i = 0; i < reads && node == 3; i++) {
            times.add(volume, true, Span.GROUP, 500_000);
            times.add(volume, true, Span.DEVICE, 400_000);
        }
        return times.sample(Set.of(volume)).getOrDefault(volume, List.of());
    }

    private void pause(Duration time) {
        paused = time;
        owner(2, "a", 3 * SECOND, 1_100, 5);
        owner(3, "c", 3 * SECOND, 7, 0); // started anew
    }

    @Test
    void ratesAreByEachNodesOwnClock() {
        Schemas.VolumeActivity volume = handlers.volume("db", 2);
        assertThat(paused).isEqualTo(Duration.ofSeconds(2));
        assertThat(volume.owner()).isEqualTo(2);
        assertThat(volume.queueDepth()).isEqualTo(5);
        assertThat(volume.reads().perSecond()).isEqualTo(500);
        assertThat(volume.reads().bytesPerSecond()).isEqualTo(500 * 4096);
        assertThat(volume.reads().meanMillis()).isEqualTo(2.0);
        assertThat(volume.reads().p99Millis()).isCloseTo(2.0, within(0.14));
        assertThat(volume.reads().operations()).isEqualTo(1_107);
        assertThat(volume.writes().p99Millis()).isNull();
    }

    /** Protects whoever looks for what makes a volume slow: each wait is told by its own name. */
    @Test
    void aCommandsTimeIsSplitByWhatItWaitedFor() {
        owner(3, "c", SECOND, 3, 0);
        Schemas.VolumeActivity volume = handlers.volume("db", 2);
        assertThat(volume.reads().stages())
                .isEqualTo(new Schemas.Stages(0, 0.1, 0.4, 1.0, 0.1, 0.4, 0));
        assertThat(volume.writes().stages()).isNull();
    }

    /** Its rates are 0, which a chart must not show as an idle volume. */
    @Test
    void aVolumeWhoseOwnerWasSilentIsUnmeasured() {
        assertThat(handlers.volume("db", 1).unmeasured()).isNull();
        counts.clear();
        assertThat(handlers.volume("db", 1).unmeasured()).isTrue();
    }

    @Test
    void briefCountersHaveTheSameTotals() {
        var done = new IoSample.Done(8192, 5000, new TreeMap<>(Map.of(3, 4L, 9, 1L)));
        ApiFixture.MOVES.samples.put(new VolumeId(1), new IoSample(0, Map.of(IoKind.READ, done)));
        ApiFixture.MOVES.samples.put(new VolumeId(2), IoSample.NONE);
        try {
            assertThat(handlers.localBrief().volumes())
                    .extracting(Schemas.VolumeCounts::reads)
                    .containsExactly(new Schemas.IoCounts(8192, 5000, List.of(0L, 5L)));
        } finally {
            ApiFixture.MOVES.samples.clear();
        }
    }

    @Test
    void nodesAreShownAsOwners() {
        Schemas.Activity activity = handlers.all(1);
        assertThat(activity.nodes())
                .extracting(Schemas.NodeActivity::node)
                .containsExactly(1, 2, 3);
        assertThat(activity.nodes().get(1).reads().perSecond()).isEqualTo(500);
        assertThat(activity.nodes().get(2).reads().perSecond())
                .as("a process that has just started has no rate yet")
                .isZero();
        assertThat(activity.volumes()).hasSize(1);
    }
}
