package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.simulation.initiator.DirectPath;
import io.ashlar.simulation.initiator.HostLink;
import io.ashlar.simulation.initiator.HostPath;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.initiator.IscsiPath;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.PathState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A host's multipath layer, with one or two paths to every node. It connects, monitors with
 * keep-alives, drops and reconnects paths, and selects one for each command by the states that the
 * nodes report.
 */
final class HostPaths {
    private static final long RECONNECT_NANOS = 200 * SimWorld.MILLI;
    private static final double STUCK_LOGIN_CHANCE = 0.1;

    /** How often an administrator takes a path out, for a while. */
    private static final double LOGOUT_CHANCE = 0.02;

    /** Probability of switching paths without a failure, as when path groups are balanced. */
    private static final double WANDER_CHANCE = 0.01;

    /** Some have all paths in one group, and take them in turn. */
    private static final double ONE_GROUP_CHANCE = 0.15;

    private static final double ONE_GROUP_WANDER_CHANCE = 0.6;

    /**
     * Probability of using the reported states; otherwise the host acts as if it had stale ones.
     */
    private static final double BELIEVES_CHANCE = 0.7;

    /** Some have two fabrics, and a path to each node on each. */
    private static final double TWO_FABRICS_CHANCE = 0.3;

    private record Route(NodeId node, int port) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final SimRandom random;
    private final NodeId host;
    private final HostStyle style;
    private final SimulatedHost.Targets targets;
    private final HostPath.Listener listener;
    private final long keepAliveNanos;
    private final double wanderChance;
    private final int portsPerNode;

    /** The routes of the paths that are not abandoned; never iterated. */
    private final Map<HostPath, Route> routes = new HashMap<>();

    private final Map<Route, HostPath> standing =
            new TreeMap<>(Comparator.comparing(Route::node).thenComparingInt(Route::port));
    private @Nullable Route preferred;

    HostPaths(
            SimNetwork network,
            SimRandom random,
            NodeId host,
            HostStyle style,
            SimulatedHost.Targets targets,
            HostPath.Listener listener) {
        this.world = network.world();
        this.network = network;
        this.random = random;
        this.host = host;
        this.style = style;
        this.targets = targets;
        this.listener = listener;
        this.keepAliveNanos = random.between(1_500, 10_000) * SimWorld.MILLI;
        this.wanderChance =
                random.chance(ONE_GROUP_CHANCE) ? ONE_GROUP_WANDER_CHANCE : WANDER_CHANCE;
        this.portsPerNode = random.chance(TWO_FABRICS_CHANCE) ? 2 : 1;
    }

    void start() {
        for (NodeId node : targets.nodes()) {
            for (int port = 1; port <= portsPerNode; port++) {
                connect(new Route(node, port));
            }
        }
    }

    private void connect(Route route) {
        NodeId node = route.node;
        SimulatedHost.Target target = targets.at(node);
        if (target == null
                || !target.process().isAlive()
                || !network.delivers(host, node)
                || !network.passes(node, host)) {
            world.after(RECONNECT_NANOS, () -> connect(route));
            return;
        }
        HostPath path = path(target, route.port);
        routes.put(path, route);
        path.login();
        watch(route, path);
        if (network.areHostsPrompt()) {
            awaitReset(path);
        }
    }

    private void awaitReset(HostPath path) {
        if (!path.process().isAlive()) {
            listener.onLost(path);
        } else if (isPath(path)) {
            world.after(20 * SimWorld.MILLI, () -> awaitReset(path));
        }
    }

    private HostPath path(SimulatedHost.Target target, int port) {
        var link = new HostLink(network, random, host, target.process());
        if (style == HostStyle.ISCSI) {
            return new IscsiPath(port, link, target.iscsi(), listener);
        }
        return new DirectPath(style, port, link, target.iscsi().volumes(), listener);
    }

    /**
     * A dead process resets its connections; a slow login is retried; a path that answers no
     * keep-alive is abandoned with its commands.
     */
    private void watch(Route route, HostPath path) {
        world.after(
                random.between(200, 1_000) * SimWorld.MILLI,
                () -> {
                    if (!isPath(path)) {
                        return;
                    }
                    boolean stands = standing.get(route) == path;
                    boolean silent = world.nowNanos() - path.heardAtNanos() > keepAliveNanos;
                    boolean stuck = !stands && random.chance(STUCK_LOGIN_CHANCE);
                    if (!path.process().isAlive() || stuck || (stands && silent)) {
                        listener.onLost(path);
                    } else {
                        if (stands && random.chance(LOGOUT_CHANCE) && path.logout()) {
                            standing.remove(route);
                        } else if (stands) {
                            path.askIfThere();
                        }
                        watch(route, path);
                    }
                });
    }

    boolean isPath(HostPath path) {
        return routes.containsKey(path);
    }

    /** The login is answered. */
    void onUp(HostPath path) {
        Route route = routes.get(path);
        if (route != null) {
            standing.put(route, path);
        }
    }

    /** Drops the path, and reconnects it shortly after. */
    void giveUp(HostPath path) {
        Route route = Objects.requireNonNull(routes.remove(path), "a path of this host");
        world.trace("%s gives up its path to %s", host, path.process());
        path.abandon();
        standing.remove(route, path);
        if (route.equals(preferred)) {
            preferred = null;
        }
        world.after(random.skewed(SimWorld.MILLI, SimWorld.SECOND), () -> connect(route));
    }

    /** Makes the next command select a path again. */
    void chooseAnew() {
        preferred = null;
    }

    /** The path for a command; null while none is established. */
    @Nullable HostPath choose(VolumeId volume) {
        if (standing.isEmpty()) {
            return null;
        }
        HostPath path = preferred == null ? null : standing.get(preferred);
        if (path == null || random.chance(wanderChance)) {
            path = random.pick(candidates(volume));
            preferred = routes.get(path);
        }
        return path;
    }

    /** The optimized paths according to one path's report, or all paths. */
    private List<HostPath> candidates(VolumeId volume) {
        List<HostPath> all = List.copyOf(standing.values());
        if (!random.chance(BELIEVES_CHANCE)) {
            return all;
        }
        Map<NodeId, PathState> states = random.pick(all).paths(volume);
        List<HostPath> optimized = new ArrayList<>();
        standing.forEach((route, path) -> {
            if (states.get(route.node) == PathState.OPTIMIZED) {
                optimized.add(path);
            }
        });
        return optimized.isEmpty() ? all : optimized;
    }
}
