package io.ashlar.volume.transport;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Limits connections in total and per source, so that one client cannot lock out the others. One
 * instance counts connections in login, another all open ones. Thread-safe.
 */
public final class ConnectionSlots {
    private static final int IPV6_BYTES = 16;

    /** One IPv6 host may have a whole subnet of addresses. */
    private static final int IPV6_SUBNET_BYTES = 8;

    private final int max;
    private final int perSourceMax;
    private final Map<String, Integer> bySource = new HashMap<>();
    private int all;

    /**
     * @param max the total limit
     * @param perSourceMax the limit per IPv4 address or IPv6 /64 subnet
     */
    public ConnectionSlots(int max, int perSourceMax) {
        this.max = max;
        this.perSourceMax = perSourceMax;
    }

    /**
     * Tries to acquire a slot.
     *
     * @return whether it succeeded, in which case {@link #leave} must follow
     */
    public synchronized boolean enter(InetAddress address) {
        String source = source(address);
        int before = bySource.getOrDefault(source, 0);
        if (all >= max || before >= perSourceMax) {
            return false;
        }
        bySource.put(source, before + 1);
        all++;
        return true;
    }

    /** Releases a slot. */
    public synchronized void leave(InetAddress address) {
        bySource.computeIfPresent(source(address), (_, count) -> count == 1 ? null : count - 1);
        all--;
    }

    /** Returns the number of slots in use. */
    public synchronized int size() {
        return all;
    }

    /** Returns the number of tracked sources, which are those that hold a slot. */
    synchronized int sourceCount() {
        return bySource.size();
    }

    private static String source(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean bySubnet = bytes.length == IPV6_BYTES && !address.isLinkLocalAddress();
        return HexFormat.of().formatHex(bySubnet ? Arrays.copyOf(bytes, IPV6_SUBNET_BYTES) : bytes);
    }
}
