package io.ashlar.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.statistics.IoKind;
import io.ashlar.volume.statistics.IoSample;
import io.ashlar.volume.statistics.IoStatistics;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VolumeMetricsTest {
    /** Protects dashboards: names, labels, and a histogram whose buckets add up. */
    @Test
    void aVolumeIsShownByName() {
        FakeMetadata metadata = Fixtures.founded();
        metadata.apply(
                new VolumeCommand.CreateVolume(
                        "db",
                        "default",
                        4096,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(1, 101).process(),
                        -1));
        IoStatistics statistics = new IoStatistics();
        statistics.onCommand(IoKind.READ, 100_000);
        statistics.onCommand(IoKind.READ, 3_000_000);
        statistics.onData(IoKind.READ, 8192);
        statistics.onDepth(4);
        SortedMap<VolumeId, IoSample> samples = new TreeMap<>();
        samples.put(new VolumeId(1), statistics.sample());
        samples.put(new VolumeId(2), statistics.sample());
        assertThat(VolumeMetrics.of(metadata.state().volumes(), samples).lines())
                .contains(
                        "# TYPE ashlar_volume_operation_seconds histogram",
                        "ashlar_volume_operation_seconds_bucket{volume=\"db\",kind=\"read\",le=\"0.000064\"} 0",
                        "ashlar_volume_operation_seconds_bucket{volume=\"db\",kind=\"read\",le=\"0.000128\"} 1",
                        "ashlar_volume_operation_seconds_bucket{volume=\"db\",kind=\"read\",le=\"0.004096\"} 2",
                        "ashlar_volume_operation_seconds_bucket{volume=\"db\",kind=\"read\",le=\"+Inf\"} 2",
                        "ashlar_volume_operation_seconds_sum{volume=\"db\",kind=\"read\"} 0.0031",
                        "ashlar_volume_operation_seconds_count{volume=\"db\",kind=\"read\"} 2",
                        "ashlar_volume_bytes_total{volume=\"db\",kind=\"read\"} 8192",
                        "ashlar_volume_queue_depth{volume=\"db\"} 4")
                .noneMatch(line -> line.contains("write"));
        // Protects scrapes: a new volume may have the name of one in the trash.
        metadata.apply(new VolumeCommand.TrashVolume(new VolumeId(1), 1, 5));
        assertThat(VolumeMetrics.of(metadata.state().volumes(), samples)).doesNotContain("db");
    }
}
