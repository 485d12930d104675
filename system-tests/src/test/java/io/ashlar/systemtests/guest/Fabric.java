package io.ashlar.systemtests.guest;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.TestNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A network of its own for one cluster and two guests, in a network namespace: 198.51.100.0/24, a
 * documentation network (RFC 5737). Nodes, guest and this process see each other by the same
 * addresses, so what discovery tells is right for all. Needs root.
 */
public final class Fabric implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String NETWORK = "198.51.100.";
    private static final String PREFIX_LENGTH = "/24";
    private static final int TEST = 1;
    private static final int BRIDGE_ITSELF = 10;
    private static final int FIRST_NODE = 11;
    private static final int FIRST_GUEST = 101;
    private static final int GUESTS = 2;
    private static final String NAME = "ashlar-it-";

    /** The interface that has the nodes' addresses, in the namespace. */
    static final String BRIDGE = "fabric";

    private final String namespace = NAME + ProcessHandle.current().pid();

    /** This process's end; the name of an interface has 15 characters at most. */
    private final String link = "ash" + ProcessHandle.current().pid();

    public Fabric() throws IOException, InterruptedException {
        TestNetworks.requireNoDefaultRoute();
        removeLeftovers();
        if (Files.exists(Path.of("/run/netns", namespace))) {
            throw new AssertionError("this JVM already has a fabric; close that first");
        }
        try {
            ip("netns add " + namespace);
            inside("link set lo up");
            inside("link add " + BRIDGE + " type bridge");
            // The first address stays: without it all others would go, or be made anew, which
            // breaks connections that have nothing to do with the address that is removed.
            inside("addr add " + at(BRIDGE_ITSELF) + " dev " + BRIDGE);
            for (int node = 0; node < DevCluster.NODES; node++) {
                inside("addr add " + at(FIRST_NODE + node) + " dev " + BRIDGE);
            }
            inside("link set " + BRIDGE + " up");
            for (int guest = 1; guest <= GUESTS; guest++) {
                inside("tuntap add " + tap(guest) + " mode tap");
                inside("link set " + tap(guest) + " master " + BRIDGE + " up");
            }
            ip("link add " + link + " type veth peer name test netns " + namespace);
            inside("link set test master " + BRIDGE + " up");
            ip("addr add " + at(TEST) + " dev " + link);
            ip("link set " + link + " up");
        } catch (AssertionError e) {
            close();
            throw new AssertionError(
                    "no network namespace could be made; it needs root and the package iproute2",
                    e);
        }
    }

    private static String at(int host) {
        return NETWORK + host + PREFIX_LENGTH;
    }

    /** What a run that was killed has left behind. Its processes are not looked for. */
    private static void removeLeftovers() throws IOException, InterruptedException {
        String list = Program.run(TIMEOUT, "ip", "netns", "list").orThrow().output();
        for (String line : list.lines().toList()) {
            String name = line.split(" ")[0];
            if (name.startsWith(NAME)) {
                String pid = name.substring(NAME.length());
                if (!Files.isDirectory(Path.of("/proc", pid))) {
                    tryIp("link del ash" + pid);
                    tryIp("netns del " + name);
                }
            }
        }
    }

    /** Words before a command that is to run in this network. */
    List<String> prefix() {
        return List.of("ip", "netns", "exec", namespace);
    }

    /** Where a cluster's nodes find their addresses. */
    public DevCluster.Site nodes() {
        return new DevCluster.Site(prefix(), NETWORK, FIRST_NODE);
    }

    /**
     * Nothing reaches a node any more, counted from 1, as if the switch dropped it: who is
     * connected hears nothing, and nobody else gets a connection. What the node itself has
     * connected to other nodes stands, which is worse than a cable that is pulled out.
     */
    public void cut(int node) throws IOException, InterruptedException {
        inside("addr del " + at(FIRST_NODE + node - 1) + " dev " + BRIDGE);
    }

    /** Ends a {@link #cut}. */
    public void mend(int node) throws IOException, InterruptedException {
        inside("addr add " + at(FIRST_NODE + node - 1) + " dev " + BRIDGE);
    }

    /** Drops what is sent to TCP ports of a node, until the result is closed. */
    public AutoCloseable block(int node, int... ports) throws IOException, InterruptedException {
        // The nodes' addresses are local, and the rule for local addresses comes first by default.
        inside("rule add priority 100 lookup local");
        inside("rule del priority 0");
        String address = NETWORK + (FIRST_NODE + node - 1);
        for (int port : ports) {
            inside(
                    "rule add priority 10 to %s ipproto 6 dport %d blackhole"
                            .formatted(address, port));
        }
        return () -> {
            for (int _ : ports) {
                inside("rule del priority 10");
            }
            inside("rule add priority 0 lookup local");
            inside("rule del priority 100");
        };
    }

    /** Gives the namespace the address of a guest that is off, until the result is closed. */
    AutoCloseable borrowAddress(int guest) throws IOException, InterruptedException {
        inside("addr add " + guestAddress(guest) + " dev " + BRIDGE);
        return () -> {
            inside("addr del " + guestAddress(guest) + " dev " + BRIDGE);
            ip("neigh flush dev " + link);
        };
    }

    /** Whether the traffic between the guests is dropped. */
    public void separateGuests(boolean areSeparate) throws IOException, InterruptedException {
        String setting = areSeparate ? "on" : "off";
        for (int guest = 1; guest <= GUESTS; guest++) {
            inside("link set " + tap(guest) + " type bridge_slave isolated " + setting);
        }
    }

    /** Limits the sum of the nodes' traffic to one TCP port, until the result is closed. */
    public AutoCloseable limit(int port, long bytesPerSecond)
            throws IOException, InterruptedException {
        // The nodes' addresses are local, so they reach each other through the loopback device.
        tc("qdisc add dev lo root handle 1: htb");
        tc(
                "class add dev lo parent 1: classid 1:1 htb rate %dbps burst 256k cburst 256k quantum 65536"
                        .formatted(bytesPerSecond));
        tc("qdisc add dev lo parent 1:1 pfifo limit 1000");
        tc(
                "filter add dev lo parent 1: protocol ip u32 match ip dport %d 0xffff flowid 1:1"
                        .formatted(port));
        return () -> tc("qdisc del dev lo root");
    }

    private void tc(String arguments) throws IOException, InterruptedException {
        run(List.of("tc", "-n", namespace), arguments).orThrow();
    }

    /** Where the guest reaches this process. */
    public InetAddress testAddress() {
        return InetAddress.ofLiteral(NETWORK + TEST);
    }

    /** The interface of a guest, counted from 1, in the namespace. */
    static String tap(int guest) {
        return "guest" + guest;
    }

    /** With the length of the prefix. */
    String guestAddress(int guest) {
        return at(FIRST_GUEST + guest - 1);
    }

    /** Processes that still run in the namespace keep it alive, without a name. */
    @Override
    public void close() throws IOException, InterruptedException {
        tryIp("link del " + link);
        tryIp("netns del " + namespace);
    }

    private void inside(String arguments) throws IOException, InterruptedException {
        ip("-n " + namespace + " " + arguments);
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        tryIp(arguments).orThrow();
    }

    private static Program.Result tryIp(String arguments) throws IOException, InterruptedException {
        return run(List.of("ip"), arguments);
    }

    private static Program.Result run(List<String> first, String arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(first);
        command.addAll(List.of(arguments.split(" ")));
        return Program.run(TIMEOUT, Map.of(), command);
    }
}
