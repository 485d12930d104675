package io.ashlar.volume.wire;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;

/**
 * One owner's demand on a pool's QoS limits. Broadcast with each ticket, so that the owners can
 * divide the limits.
 *
 * @param pool the pool's id
 * @param commands the demand on the IOPS limit
 * @param bytes the demand on the bandwidth limit
 */
public record PoolDemand(int pool, Demand commands, Demand bytes) implements PeerMessage {
    public static final int TYPE = 0x0501;

    /**
     * The demand on one limit.
     *
     * @param perSecond the recent usage
     * @param volumes the number of throttled volumes
     */
    public record Demand(long perSecond, int volumes) {
        public boolean isNone() {
            return perSecond == 0 && volumes == 0;
        }

        private void encode(ByteBuf out) {
            out.writeLong(perSecond).writeInt(volumes);
        }

        private static Demand decode(ByteBuf in) {
            Demand demand = new Demand(Wire.readLong(in), Wire.readInt(in));
            if (demand.perSecond < 0 || demand.volumes < 0) {
                throw new WireFormatException("demand " + demand);
            }
            return demand;
        }
    }

    @Override
    public int type() {
        return TYPE;
    }

    @Override
    public void encode(ByteBuf out) {
        out.writeByte(VolumeMessages.CURRENT).writeInt(pool);
        commands.encode(out);
        bytes.encode(out);
    }

    static PoolDemand decode(ByteBuf in) {
        return new PoolDemand(Wire.readInt(in), Demand.decode(in), Demand.decode(in));
    }
}
