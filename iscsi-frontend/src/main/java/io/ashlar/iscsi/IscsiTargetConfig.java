package io.ashlar.iscsi;

import io.ashlar.common.Check;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A node's iSCSI configuration.
 *
 * @param portals the listen addresses, which form one portal group; port 0 picks a free port
 * @param targetName the target's IQN, equal on every node: {@code iqn.2026-11.io.ashlar:<cluster
 *     id>}
 * @param limits memory limits and timeouts
 */
public record IscsiTargetConfig(
        List<InetSocketAddress> portals, String targetName, IscsiLimits limits) {

    public IscsiTargetConfig {
        portals = List.copyOf(portals);
        Check.argument(!portals.isEmpty(), "a target needs a portal");
        Check.argument(
                targetName.startsWith("iqn.") && targetName.length() <= 223,
                "target name %s is not an IQN of at most 223 characters",
                targetName);
    }
}
