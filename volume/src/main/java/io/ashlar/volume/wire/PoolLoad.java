package io.ashlar.volume.wire;

import io.ashlar.common.FormatVersion;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;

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
public record PoolLoad(
        int pool,
        int active,
        double depth,
        Latencies all,
        Latencies unthrottled,
        double deepest,
        double window)
        implements PeerMessage {
    public static final int TYPE = 0x0502;
    private static final int FORMAT = 3;

    /** The sum of some volumes' mean latencies. */
    public record Latencies(int volumes, long nanos) {
        public static final Latencies NONE = new Latencies(0, 0);

        public Latencies plus(Latencies other) {
            return new Latencies(volumes + other.volumes, nanos + other.nanos);
        }

        private void encode(ByteBuf out) {
            out.writeInt(volumes).writeLong(nanos);
        }

        private static Latencies decode(ByteBuf in) {
            return new Latencies(Wire.readInt(in), Wire.readLong(in));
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

    @Override
    public int type() {
        return TYPE;
    }

    @Override
    public int wireVersion() {
        return FormatVersion.numbered(FORMAT).wire();
    }

    @Override
    public void encode(ByteBuf out) {
        out.writeByte(VolumeMessages.CURRENT).writeInt(pool).writeInt(active).writeDouble(depth);
        all.encode(out);
        unthrottled.encode(out);
        out.writeDouble(deepest).writeDouble(window);
    }

    static PoolLoad decode(ByteBuf in) {
        return new PoolLoad(
                Wire.readInt(in),
                Wire.readInt(in),
                readDepth(in),
                Latencies.decode(in),
                Latencies.decode(in),
                readDepth(in),
                readDepth(in));
    }

    private static double readDepth(ByteBuf in) {
        double depth = Double.longBitsToDouble(Wire.readLong(in));
        if (!Double.isFinite(depth) || depth < 0) {
            throw new WireFormatException("queue depth " + depth);
        }
        return depth;
    }
}
