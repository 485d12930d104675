package io.ashlar.nvme;

import io.ashlar.common.Check;
import java.net.InetSocketAddress;

/**
 * How a node serves NVMe.
 *
 * @param address where queues are served
 * @param discovery where discovery is served, beside {@code address}
 * @param subsystem NQN of the subsystem, the same on every node: {@code
 *     nqn.2026-11.io.ashlar:<cluster id>}
 * @param inFlightBytesMax data of commands in progress of one connection; further ones wait
 * @param connectionsMax open connections on both ports; three quarters of them from one source
 */
public record NvmeTargetConfig(
        InetSocketAddress address,
        InetSocketAddress discovery,
        String subsystem,
        long inFlightBytesMax,
        int connectionsMax) {
    /** The ports that IANA assigned to NVMe over Fabrics and to its discovery. */
    public static final int DEFAULT_PORT = 4420;

    public static final int DISCOVERY_PORT = 8009;

    /** Connections that a node takes if it has enough file descriptors. */
    public static final int CONNECTIONS_MAX = 2048;

    public NvmeTargetConfig {
        Check.argument(
                subsystem.startsWith("nqn.") && subsystem.length() <= 223,
                "subsystem name %s is no NQN of at most 223 characters",
                subsystem);
        Check.argument(connectionsMax > 0, "at least one connection must be allowed");
    }
}
