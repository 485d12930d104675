package io.ashlar.iscsi;

import io.ashlar.common.Check;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * How a node serves iSCSI.
 *
 * @param portals where to listen, as one portal group; port 0 lets the system choose
 * @param targetName IQN of the target, the same on every node: {@code
 *     iqn.2026-11.io.ashlar:<cluster id>}
 * @param limits bounds of memory and time
 */
public record IscsiTargetConfig(
        List<InetSocketAddress> portals, String targetName, IscsiLimits limits) {

    public IscsiTargetConfig {
        portals = List.copyOf(portals);
        Check.argument(!portals.isEmpty(), "a target needs a portal");
        Check.argument(
                targetName.startsWith("iqn.") && targetName.length() <= 223,
                "target name %s is no IQN of at most 223 characters",
                targetName);
    }
}
