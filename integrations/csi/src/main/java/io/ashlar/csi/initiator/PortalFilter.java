package io.ashlar.csi.initiator;

import io.ashlar.csi.model.Portal;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Selects the portals that this node connects to.
 *
 * @param networks empty to allow all
 */
public record PortalFilter(List<IpSubnetFilterRule> networks) {
    private static final int PROBE_MILLIS = 3000;

    public static IpSubnetFilterRule parseNetwork(String text) {
        String[] parts = text.strip().split("/", 2);
        try {
            return new IpSubnetFilterRule(
                    InetAddress.ofLiteral(parts[0]),
                    Integer.parseInt(parts.length == 2 ? parts[1] : ""),
                    IpFilterRuleType.ACCEPT);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a network; write for example 192.0.2.0/24", e);
        }
    }

    /** The allowed portals, with names resolved, because the kernel takes only addresses. */
    List<Portal> allowed(Collection<Portal> portals) {
        return portals.stream()
                .map(portal -> new InetSocketAddress(portal.host(), portal.port()))
                .filter(address -> !address.isUnresolved())
                .filter(address ->
                        networks.isEmpty()
                                || networks.stream().anyMatch(network -> network.matches(address)))
                .map(address ->
                        new Portal(
                                NetUtil.toAddressString(address.getAddress()), address.getPort()))
                .distinct()
                .toList();
    }

    /**
     * Probes all portals at once, because an initiator would wait long for each unreachable one.
     */
    static List<Portal> reachable(List<Portal> portals) {
        Set<Portal> open = ConcurrentHashMap.newKeySet();
        try (ExecutorService probes = Executors.newCachedThreadPool()) {
            for (Portal portal : portals) {
                probes.execute(() -> {
                    if (isOpen(portal)) {
                        open.add(portal);
                    }
                });
            }
        }
        return portals.stream().filter(open::contains).toList();
    }

    private static boolean isOpen(Portal portal) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(portal.host(), portal.port()), PROBE_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
