package io.ashlar.metadata.state;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Queries about sites and witnesses (docs/layouts.md). */
public final class Topology {
    private Topology() {}

    /** The sites that have servers. */
    public static SortedSet<String> sites(ControlState state) {
        return state.servers().stream()
                .map(NodeRecord::site)
                .filter(site -> !site.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The two sites that pools span, the preferred one first; empty if no pool spans sites. */
    public static List<String> spannedSites(ControlState state) {
        return state.pools().values().stream()
                .map(Pool::layout)
                .filter(PoolLayout::spansSites)
                .findFirst()
                .map(layout -> preferredFirst(state, layout.sites()))
                .orElse(List.of());
    }

    /**
     * The sites that a new pool spans by default, the preferred one first: those that other pools
     * span, or else the only two, if the cluster survives the loss of either.
     */
    public static List<String> defaultSites(ControlState state) {
        List<String> spanned = spannedSites(state);
        SortedSet<String> sites = sites(state);
        if (!spanned.isEmpty() || sites.size() != 2 || !hasVoterOutside(state, sites)) {
            return spanned;
        }
        return state.servers().stream().anyMatch(node -> node.site().isEmpty())
                ? List.of()
                : preferredFirst(state, sites);
    }

    private static List<String> preferredFirst(ControlState state, Collection<String> sites) {
        return sites.stream()
                .sorted(
                        Comparator.comparing(
                                        (String site) -> !site.equals(state.sites().preferred()))
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /**
     * Whether a node outside these sites may vote. A server without a site could be in one of them.
     */
    public static boolean hasVoterOutside(ControlState state, Collection<String> sites) {
        return state.nodes().values().stream()
                .anyMatch(node ->
                        !sites.contains(node.site())
                                && (node.isWitness() || !node.site().isEmpty()));
    }

    /** Whether the cluster consists of two servers and at least one witness. */
    public static boolean isTwoServers(ControlState state) {
        return state.nodes().size() > 2 && state.servers().size() == 2;
    }

    /** The number of replicas of a new pool, given the one that other clusters would get. */
    public static int defaultReplicas(ControlState state, PoolLayout layout, int usual) {
        if (layout.spansSites()) {
            boolean hasTwoEach =
                    layout.parts().stream()
                            .allMatch(part -> part.domainsAmong(state.servers().stream()) >= 2);
            return hasTwoEach ? 4 : 2;
        }
        return isTwoServers(state) ? Math.min(2, usual) : usual;
    }

    /**
     * The default minimum of in-sync replicas, which lets a pool lose one node or one of its two
     * sites.
     */
    public static int defaultMinimum(PoolLayout layout, int replicas) {
        return Math.max(1, layout.spansSites() ? replicas / 2 : replicas - 1);
    }

    /** Whether a pool accepts writes with a single replica, although its default is more. */
    public static boolean hasLowMinimum(Pool pool) {
        return pool.inSyncMinWanted() == 1 && defaultMinimum(pool.layout(), pool.replicas()) > 1;
    }

    /** Empty if the host is in none. */
    public static String siteOfHost(ControlState state, String host) {
        return state.sites().hosts().getOrDefault(state.knownName(host), "");
    }

    /**
     * The site in which a volume's owner belongs: that of its hosts if they agree, or else that of
     * its pool's primaries. Empty for any.
     */
    public static String homeOf(ControlState state, VolumeRecord volume) {
        Set<String> ofHosts = new TreeSet<>();
        if (!state.sites().hosts().isEmpty()) {
            state.hostsWith(volume.id()).forEach(host -> ofHosts.add(siteOfHost(state, host)));
            ofHosts.remove("");
        }
        return ofHosts.size() == 1
                ? ofHosts.iterator().next()
                : homeOf(state.pools().get(volume.pool()));
    }

    /** The site of a pool's primaries; empty for any. */
    public static String homeOf(@Nullable Pool pool) {
        return pool == null || pool.layout().sites().isEmpty()
                ? ""
                : pool.layout().sites().getFirst();
    }

    /**
     * Whether a group that spans sites has no member in a node's site besides that node and these.
     */
    public static boolean isLastInSite(
            ControlState state, PgConfig group, NodeId node, Collection<NodeId> excluded) {
        Pool pool = state.pools().get(group.id().pool());
        return pool != null
                && pool.layout().spansSites()
                && group.members().keySet().stream()
                        .filter(other -> !other.equals(node) && !excluded.contains(other))
                        .noneMatch(other -> state.siteOf(other).equals(state.siteOf(node)));
    }
}
