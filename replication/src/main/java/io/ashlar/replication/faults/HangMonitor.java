package io.ashlar.replication.faults;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.wire.LatencyMessage.HangReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this node's devices for hangs, reports them to all nodes, and collects their reports.
 * Owned by the liveness shard.
 */
final class HangMonitor {
    private static final long CHECK_NANOS = Symptom.HUNG_DEVICE.intervalNanos();

    private static final Logger LOG = LoggerFactory.getLogger(HangMonitor.class);

    /** A report is repeated this often, unless it is empty. */
    private static final long REPEAT_NANOS = 5 * CHECK_NANOS;

    private static final long REPORT_AGE_NANOS_MAX = 4 * REPEAT_NANOS;

    private final NodeId self;
    private final Clock clock;
    private final PeerTransport transport;
    private final MetadataClient metadata;
    private final List<ChunkDevice> devices;
    private final Map<DeviceId, HangVerdict> verdicts = new HashMap<>();
    private final SortedMap<NodeId, HangReport> reports = new TreeMap<>();

    /** When each node's report was received, or this node's was sent. */
    private final Map<NodeId, Long> reportedNanos = new HashMap<>();

    private long checkedNanos;

    /**
     * @param devices a thread-safe, live list of this node's devices
     */
    HangMonitor(
            Clock clock,
            PeerTransport transport,
            MetadataClient metadata,
            List<ChunkDevice> devices) {
        this.self = transport.self().node();
        this.clock = clock;
        this.transport = transport;
        this.metadata = metadata;
        this.devices = devices;
        this.checkedNanos = clock.nanos();
    }

    DeviceHangs hangs() {
        return reports.isEmpty() ? DeviceHangs.NONE : DeviceHangs.of(reports, metadata.state());
    }

    /** For how long a local device has been hung; 0 if it is not. */
    long hungNanos(DeviceId device) {
        HangVerdict verdict = verdicts.get(device);
        return verdict != null && verdict.isHung() ? verdict.stalledNanos() : 0;
    }

    /** Call it every {@link #CHECK_NANOS}. */
    void check() {
        long now = clock.nanos();
        ControlState state = metadata.state();
        HangReport own = measure(state, Math.min(now - checkedNanos, 2 * CHECK_NANOS));
        checkedNanos = now;
        HangReport former = reports.getOrDefault(self, HangReport.EMPTY);
        if (!own.equals(former) || (!own.isEmpty() && ageNanos(self, now) >= REPEAT_NANOS)) {
            log(former, own);
            onReport(self, own);
            state.servers().stream()
                    .map(NodeRecord::id)
                    .filter(node -> !node.equals(self))
                    .forEach(node -> transport.send(Lane.LIVENESS, node, own));
        }
        reports.keySet().removeIf(node -> ageNanos(node, now) > REPORT_AGE_NANOS_MAX);
    }

    private long ageNanos(NodeId node, long nowNanos) {
        return nowNanos - reportedNanos.getOrDefault(node, nowNanos);
    }

    private HangReport measure(ControlState state, long stepNanos) {
        List<DeviceId> stalled = new ArrayList<>();
        List<DeviceId> hung = new ArrayList<>();
        List<DeviceId> heldDown = new ArrayList<>();
        for (ChunkDevice device : devices) {
            if (device.failure().isPresent()) {
                verdicts.remove(device.id());
                continue;
            }
            HangVerdict verdict = verdicts.computeIfAbsent(device.id(), _ -> new HangVerdict());
            verdict.advance(
                    DeviceHangs.classOf(state, self, device), device.stalledNanos(), stepNanos);
            if (verdict.isStalled()) {
                stalled.add(device.id());
            }
            if (verdict.isHung()) {
                hung.add(device.id());
            }
            if (verdict.isHeldDown()) {
                heldDown.add(device.id());
            }
        }
        return new HangReport(stalled, hung, heldDown);
    }

    private void log(HangReport former, HangReport own) {
        for (DeviceId device : own.heldDown()) {
            if (!former.heldDown().contains(device)) {
                LOG.warn(
                        "device {} hangs: a request has made no progress for {} ms",
                        device,
                        hungNanos(device) / 1_000_000);
            }
        }
        for (DeviceId device : former.heldDown()) {
            if (!own.heldDown().contains(device)) {
                LOG.info("device {} no longer counts as hung", device);
            }
        }
    }

    void onReport(NodeId from, HangReport report) {
        if (report.isEmpty()) {
            reports.remove(from);
        } else {
            reports.put(from, report);
            reportedNanos.put(from, clock.nanos());
        }
    }
}
