package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.Timeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One history of a cluster: a generation, and a timeline in it (docs/dev/protocol.md, "Stamps").
 * Ids and epochs mean different things in two branches, so their devices are never mixed.
 */
public record Branch(long generation, Timeline timeline) {

    /** Whether a node or a recovery in this branch may open the device. Any other is foreign. */
    public boolean includes(Inventory.Device device) {
        return device.stamp().planned().contains(generation)
                || includes(new Branch(device.stamp().generation(), device.timeline()));
    }

    private boolean includes(Branch other) {
        return other.generation == generation && !timeline.divergesFrom(other.timeline);
    }

    /** The other branch if it continues this one; otherwise this. */
    public Branch or(Branch other) {
        return other.continues(this) ? other : this;
    }

    boolean includesLogOf(Inventory node) {
        return ofLog(node).anyMatch(this::includes);
    }

    private static Stream<Branch> ofLog(Inventory node) {
        return node.log().stream()
                .map(log -> new Branch(log.export().generation(), node.timeline()));
    }

    /** The branches from which a recovery can continue, the oldest generation first. */
    static List<Branch> on(List<Inventory> nodes) {
        List<Branch> all = nodes.stream().flatMap(Branch::of).distinct().toList();
        List<Branch> ends =
                all.stream()
                        .filter(each -> all.stream().noneMatch(other -> other.continues(each)))
                        .filter(each -> !each.devicesOn(nodes).isEmpty())
                        .toList();
        return ends.stream()
                .filter(each -> ends.stream().noneMatch(other -> other.hasTakenOver(each, nodes)))
                .sorted(Comparator.comparingLong(Branch::generation))
                .toList();
    }

    private static Stream<Branch> of(Inventory node) {
        return Stream.concat(
                ofLog(node),
                node.usable().map(each -> new Branch(each.stamp().generation(), each.timeline())));
    }

    private boolean continues(Branch other) {
        return includes(other) && timeline.index() > other.timeline.index();
    }

    /**
     * Whether its recovery has listed all devices of the other, and none has been used there since.
     */
    private boolean hasTakenOver(Branch other, List<Inventory> nodes) {
        return generation > other.generation
                && devicesOn(nodes).containsAll(other.devicesOn(nodes));
    }

    Set<DeviceId> devicesOn(List<Inventory> nodes) {
        return nodes.stream()
                .flatMap(Inventory::usable)
                .filter(this::includes)
                .map(Inventory.Device::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The newest state of this branch. If it has none, a state from before its recovery is used.
     * Devices without stamps and exports may be of any generation.
     *
     * @param supplied a state export from the operator
     */
    Optional<SavedState> newestState(List<Inventory> nodes, Optional<SavedState> supplied) {
        List<SavedState> exports = new ArrayList<>(supplied.stream().toList());
        List<SavedState> logs = new ArrayList<>();
        for (Inventory node : nodes) {
            node.usable()
                    .filter(this::includes)
                    .forEach(each -> each.export().ifPresent(exports::add));
            node.log().filter(_ -> includesLogOf(node)).ifPresent(logs::add);
        }
        Stream<SavedState> own = exports.stream().filter(each -> includes(each.branch()));
        Stream<SavedState> former =
                exports.stream()
                        .filter(each -> each.export().generation() < generation)
                        .map(each -> new SavedState(each.export(), each.origin(), true));
        return SavedState.newest(own, logs.stream())
                .or(() -> SavedState.newest(former, Stream.empty()))
                .or(() ->
                        supplied.filter(each -> generation <= 0 && each.export().generation() > 0));
    }
}
