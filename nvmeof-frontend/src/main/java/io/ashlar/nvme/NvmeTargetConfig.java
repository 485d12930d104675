package io.ashlar.nvme;

import io.ashlar.common.Check;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;

/**
 * How a node serves NVMe.
 *
 * @param portals where queues are served
 * @param discovery where discovery is served, beside {@code portals}
 * @param rdmaPortals where queues and discovery are served over RDMA; may be empty
 * @param subsystem NQN of the subsystem, the same on every node: {@code
 *     nqn.2026-11.io.ashlar:<cluster id>}
 * @param inFlightBytesMax data of commands in progress of one connection; further ones wait
 * @param connectionsMax open connections on all ports; three quarters of them from one source
 */
public record NvmeTargetConfig(
        List<InetSocketAddress> portals,
        List<InetSocketAddress> discovery,
        List<InetSocketAddress> rdmaPortals,
        String subsystem,
        long inFlightBytesMax,
        int connectionsMax) {
    /** The ports that IANA assigned to NVMe over Fabrics and to its discovery. */
    public static final int DEFAULT_PORT = 4420;

    public static final int DISCOVERY_PORT = 8009;

    /** Connection limit of a node that has enough file descriptors. */
    public static final int CONNECTIONS_MAX = 4096;

    public NvmeTargetConfig {
        portals = List.copyOf(portals);
        discovery = List.copyOf(discovery);
        rdmaPortals = List.copyOf(rdmaPortals);
        Check.argument(!portals.isEmpty() && !discovery.isEmpty(), "a target needs a portal");
        Check.argument(
                subsystem.startsWith("nqn.") && subsystem.length() <= 223,
                "subsystem name %s is no NQN of at most 223 characters",
                subsystem);
        Check.argument(connectionsMax > 0, "at least one connection must be allowed");
    }

    /** The name of a cluster's subsystem, which is the same on every node. */
    public static String subsystemNqn(UUID cluster) {
        return "nqn.2026-11.io.ashlar:" + cluster;
    }
}
