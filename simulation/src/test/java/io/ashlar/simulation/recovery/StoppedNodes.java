package io.ashlar.simulation.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Participants;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The nodes that the founder of a recovery reaches. They stop when this is created. */
final class StoppedNodes implements Participants {
    final List<RecoverableNode> nodes;

    private final RecoverableCluster cluster;
    private final List<Inventory> inventories;
    private boolean isApplying;
    private Set<Long> continued = Set.of();

    StoppedNodes(RecoverableCluster cluster, RecoverableNode founder) {
        this.cluster = cluster;
        nodes =
                Stream.concat(
                                Stream.of(founder),
                                cluster.nodes.stream()
                                        .filter(node -> cluster.reaches(founder, node)))
                        .distinct()
                        .toList();
        nodes.forEach(RecoverableNode::kill);
        inventories =
                nodes.stream()
                        .map(node ->
                                isIgnored(node)
                                        ? withoutStates(node.inventory())
                                        : node.inventory())
                        .toList();
    }

    private boolean isIgnored(RecoverableNode node) {
        return cluster.mutant == RecoveryMutant.SURVEYS_ONLY_THE_FOUNDER
                && node != nodes.getFirst();
    }

    private static Inventory withoutStates(Inventory node) {
        return new Inventory(
                node.node(),
                Optional.empty(),
                node.timeline(),
                node.devices().stream()
                        .map(each ->
                                new Inventory.Device(
                                        each.id(),
                                        each.condition(),
                                        each.description(),
                                        each.stamp(),
                                        each.timeline(),
                                        Optional.empty()))
                        .toList());
    }

    @Override
    public List<Inventory> inventories() {
        return inventories;
    }

    @Override
    public List<Survey> survey(Set<DeviceId> devices) {
        return nodes.stream()
                .map(node -> {
                    Survey survey = node.survey(devices);
                    return isIgnored(node) ? new Survey(survey.node(), "", List.of()) : survey;
                })
                .toList();
    }

    List<StampedDisk> disks(Set<DeviceId> devices) {
        return nodes.stream().flatMap(node -> node.among(devices).stream()).toList();
    }

    /** The generations to which all listed devices belonged before the first stamp. */
    Set<Long> continued() {
        return continued;
    }

    @Override
    public void stamp(NodeId node, long generation, Set<DeviceId> devices) {
        onApplying(generation, devices);
        cluster.node(node).stamp(generation, devices);
    }

    @Override
    public void begin(ControlState state, Set<DeviceId> devices) {
        onApplying(state.recovery().generation(), devices);
        nodes.getFirst().begin(state, devices);
    }

    private void onApplying(long generation, Set<DeviceId> devices) {
        if (!isApplying) {
            isApplying = true;
            continued = cluster.foreignCheck.onListed(disks(devices), generation);
            cluster.note("generation %s lists %s", generation, disks(devices));
        }
    }
}
