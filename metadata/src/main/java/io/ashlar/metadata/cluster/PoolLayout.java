package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The sites and devices that a pool may use (docs/layouts.md).
 *
 * @param sites empty for any nodes. Two sites each get half of the replicas, and the first gets the
 *     primaries
 * @param deviceClass of the replicas' devices; empty for any
 * @param fragmentClass of the fragments' devices; empty for that of the replicas
 */
public record PoolLayout(
        List<String> sites,
        Optional<DeviceClass> deviceClass,
        Optional<DeviceClass> fragmentClass) {
    public static final PoolLayout ANY = in(List.of());

    public PoolLayout {
        sites = List.copyOf(sites);
    }

    public static PoolLayout in(List<String> sites) {
        return new PoolLayout(sites, Optional.empty(), Optional.empty());
    }

    public boolean spansSites() {
        return sites.size() > 1;
    }

    public boolean limitsReplicas() {
        return !sites.isEmpty() || deviceClass.isPresent();
    }

    /** The parts among which the replicas are divided equally: one for each site, or else this. */
    public List<PoolLayout> parts() {
        return spansSites()
                ? sites.stream()
                        .map(site -> new PoolLayout(List.of(site), deviceClass, fragmentClass))
                        .toList()
                : List.of(this);
    }

    public boolean includesSiteOf(NodeRecord node) {
        return sites.isEmpty() || sites.contains(node.site());
    }

    /** Whether a device has the class that replicas need. */
    public boolean acceptsClassOf(NodeRecord node, DeviceId device) {
        return deviceClass.isEmpty() || deviceClass.equals(node.classOf(device));
    }

    /** Whether a node has a device for replicas. */
    public boolean accepts(NodeRecord node) {
        return !forReplicas(node).deviceBytes().isEmpty();
    }

    /** The node with only those devices that may get replicas. */
    public NodeRecord forReplicas(NodeRecord node) {
        return limited(node, deviceClass);
    }

    /** The nodes with only those devices that may get fragments. */
    public List<NodeRecord> forFragments(Collection<NodeRecord> nodes) {
        Optional<DeviceClass> wanted = fragmentClass.or(() -> deviceClass);
        return nodes.stream().map(node -> limited(node, wanted)).toList();
    }

    /** A node whose last device of a class is draining cannot move those replicas by itself. */
    private NodeRecord limited(NodeRecord node, Optional<DeviceClass> wanted) {
        if (includesSiteOf(node) && wanted.isEmpty()) {
            return node;
        }
        LinkedHashMap<DeviceId, Long> devices = new LinkedHashMap<>(node.deviceBytes());
        devices.keySet()
                .removeIf(device ->
                        !includesSiteOf(node)
                                || !wanted.equals(node.classOf(device))
                                || node.isDraining(device));
        return node.withDeviceBytes(devices);
    }

    /** The number of failure domains in which these nodes could hold replicas. */
    public int domainsAmong(Stream<NodeRecord> nodes) {
        return (int) nodes.filter(this::accepts).map(NodeRecord::failureDomain).distinct().count();
    }

    /** Whether a group's targets are on accepted nodes, and no site has more than its part. */
    public boolean isMetBy(
            Collection<NodeId> targets, int replicas, Map<NodeId, NodeRecord> nodes) {
        if (!limitsReplicas()) {
            return true;
        }
        List<NodeRecord> accepted =
                targets.stream()
                        .map(nodes::get)
                        .filter(Objects::nonNull)
                        .filter(this::accepts)
                        .toList();
        List<PoolLayout> parts = parts();
        return accepted.size() == targets.size()
                && parts.stream()
                        .allMatch(part ->
                                accepted.stream().filter(part::includesSiteOf).count()
                                        <= replicas / parts.size());
    }

    /**
     * The constraints on the replicas, as the end of a sentence about nodes; empty if nothing does.
     */
    public String describe() {
        return deviceClass.map(each -> " with " + each.text() + " devices").orElse("")
                + (sites.isEmpty() ? "" : " in site " + String.join(" or ", sites));
    }
}
