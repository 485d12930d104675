package io.ashlar.metadata.cluster;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which formats the cluster uses, and which its nodes support.
 *
 * @param active number of the {@link FormatVersion} that nodes write; it never decreases
 * @param builds with which each node last registered; none for a node that last ran a release
 *     without format versions
 */
public record Versions(int active, SortedMap<NodeId, Build> builds) {
    public static final Versions INITIAL =
            new Versions(FormatVersion.BASELINE, Collections.emptySortedMap());

    public Versions {
        Check.argument(active >= FormatVersion.BASELINE, "format version %s", active);
        builds = Collections.unmodifiableSortedMap(new TreeMap<>(builds));
    }

    /** The formats that may be written now. */
    public FormatVersion formats() {
        return FormatVersion.numbered(active);
    }

    /** Whether format version 6 is active. Until then, a node may run the previous release. */
    public boolean isFormat6() {
        return active >= 6;
    }

    /** Whether the cluster must be finalized before a node of this build can serve. */
    public boolean isTooOldToServe() {
        return active < FormatVersion.PREVIOUS.number();
    }

    /** The newest format version that any node supports. */
    public int newestOfAny() {
        return builds.values().stream().mapToInt(Build::newestFormat).reduce(active, Math::max);
    }

    /** The newest format version that all of these nodes support. */
    public int newestOfAll(Collection<NodeId> nodes) {
        return nodes.stream().mapToInt(this::newestOf).min().orElse(active);
    }

    /** Those of the nodes that do not support a format version yet. */
    public List<NodeId> lacking(int format, Collection<NodeId> nodes) {
        return nodes.stream().filter(node -> newestOf(node) < format).toList();
    }

    /** Whether all of these nodes support the newest version of any, and it is not active yet. */
    public boolean canFinalize(Collection<NodeId> nodes) {
        return newestOfAny() > active && lacking(newestOfAny(), nodes).isEmpty();
    }

    /** Whether the nodes run different builds, or one supports more than the active version. */
    public boolean isUpgrading() {
        return newestOfAny() > active || builds.values().stream().distinct().count() > 1;
    }

    private int newestOf(NodeId node) {
        Build build = builds.get(node);
        return build == null ? FormatVersion.BASELINE : build.newestFormat();
    }

    public Versions withActive(int format) {
        return new Versions(format, builds);
    }

    public Versions withBuild(NodeId node, Build build) {
        TreeMap<NodeId, Build> all = new TreeMap<>(builds);
        all.put(node, build);
        return new Versions(active, all);
    }

    public Versions withoutNode(NodeId node) {
        TreeMap<NodeId, Build> all = new TreeMap<>(builds);
        all.remove(node);
        return new Versions(active, all);
    }
}
