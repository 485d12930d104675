package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.Timeline;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One history of a cluster: a generation, and a timeline in it (docs/protocol.md, "Stamps"). Ids
 * and epochs mean different things in two branches, so their devices are never mixed.
 */
public record Branch(long generation, Timeline timeline) {

    /** Whether a node or a recovery in this branch may open the device. Any other is foreign. */
    public boolean includes(Inventory.Device device) {
        return device.stamp().planned().contains(generation)
                || includes(device.stamp().generation(), device.timeline());
    }

    private boolean includes(long otherGeneration, Timeline other) {
        return otherGeneration == generation && !timeline.divergesFrom(other);
    }

    boolean includesLogOf(Inventory node) {
        return node.log()
                .filter(log -> includes(log.export().generation(), node.timeline()))
                .isPresent();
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
                node.log().stream()
                        .map(log -> new Branch(log.export().generation(), node.timeline())),
                node.usable()
                        .map(device -> new Branch(device.stamp().generation(), device.timeline())));
    }

    private boolean continues(Branch other) {
        return includes(other.generation, other.timeline)
                && timeline.index() > other.timeline.index();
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
     *
     * @param supplied a state export from the operator
     */
    Optional<SavedState> newestState(List<Inventory> nodes, Optional<SavedState> supplied) {
        List<SavedState> exports =
                Stream.concat(
                                nodes.stream()
                                        .flatMap(Inventory::usable)
                                        .filter(this::includes)
                                        .flatMap(device -> device.export().stream()),
                                supplied.stream())
                        .toList();
        return SavedState.newest(
                        exports.stream()
                                .filter(each ->
                                        includes(
                                                each.export().generation(),
                                                each.state().timeline())),
                        nodes.stream()
                                .filter(this::includesLogOf)
                                .flatMap(node -> node.log().stream()))
                .or(() ->
                        SavedState.newest(
                                        exports.stream()
                                                .filter(each ->
                                                        each.export().generation() < generation),
                                        Stream.empty())
                                .map(former ->
                                        new SavedState(former.export(), former.origin(), true)));
    }
}
