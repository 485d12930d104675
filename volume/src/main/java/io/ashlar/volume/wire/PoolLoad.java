package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.replication.PeerMessage;

/**
 * One owner's measurements of a pool with a latency target since its last report. Broadcast with
 * each ticket while it has active volumes. Queue depths count a command once per 32 KiB.
 *
 * @param active its volumes with recent I/O
 * @param depth the sum of their mean queue depths
 * @param all the latencies of the volumes that completed commands
 * @param unthrottled those of them that were not throttled
 * @param deepest the highest mean queue depth per weight
 * @param window the queue depth per weight that it allows
 */
@Encoded(type = 0x0502, values = Values.class)
public record PoolLoad(
        int pool,
        int active,
        double depth,
        Latencies all,
        Latencies unthrottled,
        double deepest,
        double window)
        implements PeerMessage, PoolLoadCodec {

    /** The sum of some volumes' mean latencies. */
    public record Latencies(int volumes, long nanos) {
        public static final Latencies NONE = new Latencies(0, 0);

        public Latencies plus(Latencies other) {
            return new Latencies(volumes + other.volumes, nanos + other.nanos);
        }
    }

    /** The load of both owners, with the smaller window. */
    public PoolLoad plus(PoolLoad other) {
        return new PoolLoad(
                pool,
                active + other.active,
                depth + other.depth,
                all.plus(other.all),
                unthrottled.plus(other.unthrottled),
                Math.max(deepest, other.deepest),
                Math.min(window, other.window));
    }

    public PoolLoad withWindow(double newWindow) {
        return new PoolLoad(pool, active, depth, all, unthrottled, deepest, newWindow);
    }
}
