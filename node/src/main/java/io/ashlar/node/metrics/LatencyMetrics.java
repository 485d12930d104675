package io.ashlar.node.metrics;

import io.ashlar.replication.wire.LatencyMessage.DeviceLatency;
import io.ashlar.replication.wire.LatencyMessage.LatencyReport;
import io.ashlar.replication.wire.LatencyMessage.PeerLatency;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The latencies by which slow nodes, links and devices are found. */
final class LatencyMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Supplier<LatencyReport> measurements;
    private final MultiGauge peers;
    private final MultiGauge devices;

    LatencyMetrics(MeterRegistry registry, Supplier<LatencyReport> measurements) {
        this.measurements = measurements;
        this.peers =
                MultiGauge.builder("ashlar.peer.round.trip")
                        .baseUnit("seconds")
                        .description("round trip to a node, reached in 10 of the last 15 seconds")
                        .register(registry);
        this.devices =
                MultiGauge.builder("ashlar.device.write.latency")
                        .baseUnit("seconds")
                        .description(
                                "write latency per MiB of backlog, reached in 10 of the last 15"
                                        + " seconds with writes")
                        .register(registry);
    }

    /** Updates the gauges. Called before each scrape. */
    synchronized void refresh() {
        LatencyReport report = measurements.get();
        List<MultiGauge.Row<?>> roundTrips = new ArrayList<>();
        for (PeerLatency each : report.peers()) {
            Tags peer = Tags.of("peer", Integer.toString(each.peer().value()));
            roundTrips.add(row(peer.and("lane", "liveness"), each.heartbeatNanos()));
            roundTrips.add(row(peer.and("lane", "data"), each.probeNanos()));
        }
        peers.register(roundTrips, true);
        List<MultiGauge.Row<?>> writes = new ArrayList<>();
        for (DeviceLatency each : report.devices()) {
            writes.add(row(Tags.of("device", each.device().toString()), each.nanos()));
        }
        devices.register(writes, true);
    }

    private static MultiGauge.Row<?> row(Tags tags, long nanos) {
        return MultiGauge.Row.of(tags, nanos / NANOS_PER_SECOND);
    }
}
