package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.replication.PeerMessage;

/**
 * One owner's demand on a pool's QoS limits. Broadcast with each ticket, so that the owners can
 * divide the limits.
 *
 * @param pool the pool's id
 * @param commands the demand on the IOPS limit
 * @param bytes the demand on the bandwidth limit
 */
@Encoded(type = 0x0501, values = Values.class)
public record PoolDemand(int pool, Demand commands, Demand bytes)
        implements PeerMessage, PoolDemandCodec {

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
    }
}
