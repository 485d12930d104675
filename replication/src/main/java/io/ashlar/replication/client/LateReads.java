package io.ashlar.replication.client;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.wire.RequestMessage.GroupRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Retries late reads at another member (docs/dev/protocol.md, "Late reads"). Time is counted in
 * ticks of one timer, which runs only while reads are outstanding. Confined to one shard.
 */
final class LateReads {
    private static final long TICK_NANOS = 10_000_000L;

    /** A read is late after this many ticks, plus a multiple of its pool's mean. */
    private static final int TICKS_MIN = 3;

    private static final int MEAN_FACTOR = 4;

    /** The mean is over about this many reads. */
    private static final int MEAN_READS = 128;

    /** Each of two members is asked twice: the first request makes it obtain a read lease. */
    private static final int ASKS_MAX = 4;

    /** On average, at most one in this many reads is retried. */
    private static final int READS_PER_REPEAT = 20;

    /** Allows for the reads that are in flight when a replica stalls. */
    private static final int CREDIT_MAX = 256 * READS_PER_REPEAT;

    /** A larger read counts as several. */
    private static final int UNIT_BYTES = 64 << 10;

    /** An outstanding read. */
    static final class Watch {
        private final long id;
        private final PgRequest.Read read;
        private final NodeId asked;
        private final long beganTick;
        private int asks;
        private boolean awaitsAnswer;
        private boolean hasEnded;

        private Watch(long id, PgRequest.Read read, NodeId asked, long beganTick) {
            this.id = id;
            this.read = read;
            this.asked = asked;
            this.beganTick = beganTick;
        }

        /** The other member has answered. Unless that ends the read, it has declined. */
        void onOtherAnswer() {
            awaitsAnswer = false;
        }

        void end() {
            hasEnded = true;
        }

        private int units() {
            return Math.ceilDiv(read.length(), UNIT_BYTES);
        }
    }

    private static final class Mean {
        double ticks;
    }

    private final Shard shard;
    private final PeerTransport transport;
    private final Supplier<ControlState> view;
    private final List<Watch> watched = new ArrayList<>();
    private final Map<Integer, Mean> meanOfPool = new HashMap<>();
    private long tick;
    private int credit = CREDIT_MAX;

    LateReads(Shard shard, PeerTransport transport, Supplier<ControlState> view) {
        this.shard = shard;
        this.transport = transport;
        this.view = view;
    }

    /** Watches a read that has just been sent to a node, until the result is ended. */
    Watch watch(long id, PgRequest.Read read, NodeId asked) {
        if (watched.isEmpty()) {
            shard.schedule(TICK_NANOS, this::onTick);
        }
        Watch watch = new Watch(id, read, asked, tick);
        watched.add(watch);
        credit = Math.min(CREDIT_MAX, credit + watch.units());
        return watch;
    }

    /** Records the latency of a read that was answered where it was sent first. */
    void onAnswered(Watch watch) {
        Mean mean = meanOf(watch);
        mean.ticks += (tick - watch.beganTick - mean.ticks) / MEAN_READS;
    }

    private Mean meanOf(Watch watch) {
        return meanOfPool.computeIfAbsent(watch.read.pg().pool(), _ -> new Mean());
    }

    private void onTick() {
        tick++;
        watched.removeIf(watch -> watch.hasEnded);
        if (watched.isEmpty()) {
            return;
        }
        shard.schedule(TICK_NANOS, this::onTick);
        for (Watch watch : List.copyOf(watched)) {
            if (!watch.awaitsAnswer && watch.asks < ASKS_MAX && (watch.asks > 0 || admits(watch))) {
                repeat(watch);
            }
        }
    }

    /** Whether the read is late and the credit suffices, which is then charged. */
    private boolean admits(Watch watch) {
        int cost = READS_PER_REPEAT * watch.units();
        if (tick - watch.beganTick < TICKS_MIN + (long) (MEAN_FACTOR * meanOf(watch).ticks)
                || credit < cost) {
            return false;
        }
        credit -= cost;
        return true;
    }

    private void repeat(Watch watch) {
        PgConfig config = view.get().placementGroups().get(watch.read.pg());
        List<NodeId> others = config == null ? List.of() : others(config, watch.asked);
        int turn = watch.asks++ / 2;
        if (config != null && !others.isEmpty()) {
            var request =
                    new GroupRequest(
                            watch.id, GroupRequest.LATE_READ, config.primaryEpoch(), watch.read);
            watch.awaitsAnswer =
                    transport.send(Lane.DATA, others.get(turn % others.size()), request);
        }
    }

    /**
     * Those in this site come first. All owners of a site make the same choice, so one read lease
     * serves all.
     */
    private List<NodeId> others(PgConfig config, NodeId asked) {
        ControlState state = view.get();
        String site = state.siteOf(transport.self().node());
        List<NodeId> others = new ArrayList<>(config.members().keySet());
        others.remove(asked);
        Collections.rotate(others, config.id().index());
        others.sort(Comparator.comparing(node -> !site.equals(state.siteOf(node))));
        return others;
    }
}
