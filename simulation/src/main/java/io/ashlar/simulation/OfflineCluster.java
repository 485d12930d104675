package io.ashlar.simulation;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Participants;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The stopped nodes of a {@link SimulatedCluster} in a recovery that is not interrupted. They all
 * have the same state.
 */
public final class OfflineCluster implements Participants {
    private final SimulatedCluster cluster;
    private final List<NodeId> nodes;
    private final Map<DeviceId, Stamp> stamps = new LinkedHashMap<>();
    private final Map<DeviceId, StoredReplicas> opened = new LinkedHashMap<>();
    private final List<Survey> surveys = new ArrayList<>();
    private List<Inventory> inventories = List.of();

    /**
     * Surveys the disks at once. That runs the world, whose workloads may still change the state.
     *
     * @param nodes those that answer
     */
    public OfflineCluster(SimulatedCluster cluster, List<NodeId> nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        Stamp stamp = Stamp.of(cluster.newest().recovery().generation());
        List<NodeRecord> records = nodes.stream().map(this::record).toList();
        records.forEach(node -> node.devices().forEach(device -> stamps.put(device, stamp)));
        records.forEach(node -> surveys.add(surveyOf(node)));
    }

    private NodeRecord record(NodeId node) {
        return cluster.simNode(node).record();
    }

    private Survey surveyOf(NodeRecord node) {
        var process =
                new SimProcess(cluster.world(), new ProcessId(node.id(), 0), node.bootId(), 0);
        List<Survey.Replica> found = new ArrayList<>();
        for (SimDisk disk : List.copyOf(cluster.disksOf(node.id()))) {
            disk.setFull(false, false);
            cluster.invariants().reloaded(disk);
            if (stamps.containsKey(disk.id())) {
                StoredReplicas replicas = OfflineReplicas.of(disk, process);
                opened.put(disk.id(), replicas);
                found.addAll(replicas.survey(stamps::containsKey));
            }
        }
        return new Survey(node, "", found);
    }

    List<Survey> surveys() {
        return surveys;
    }

    /**
     * Names all other nodes and devices as lost, and accepts an old state.
     *
     * @param acceptedLosses the names of the volumes that may lose data
     */
    public RecoveryProposal propose(SavedState saved, long nowMillis, Set<String> acceptedLosses) {
        inventories = surveys.stream().map(each -> inventoryOf(each.node(), saved)).toList();
        return new RecoveryProposal(
                this,
                new Choices(
                        missing(saved.state()),
                        Optional.empty(),
                        acceptedLosses,
                        true,
                        Optional.empty()),
                nowMillis);
    }

    private Inventory inventoryOf(NodeRecord node, SavedState saved) {
        Timeline timeline = saved.state().timeline();
        return new Inventory(
                node.withDeviceBytes(new LinkedHashMap<>()),
                Optional.of(saved),
                timeline,
                node.devices().stream()
                        .map(device ->
                                new Inventory.Device(
                                        device,
                                        Inventory.Condition.USABLE,
                                        "/data",
                                        stampOf(device),
                                        timeline,
                                        Optional.empty()))
                        .toList());
    }

    private Set<String> missing(ControlState state) {
        Set<String> lost = new TreeSet<>();
        state.nodes().keySet().stream()
                .filter(node -> !nodes.contains(node))
                .forEach(node -> lost.add(Integer.toString(node.value())));
        Stream.of(
                        state.nodes().values().stream().flatMap(node -> node.devices().stream()),
                        state.placementGroups().values().stream()
                                .flatMap(group -> group.members().values().stream())
                                .map(Member::device),
                        state.pools().values().stream()
                                .flatMap(pool -> pool.coding().holders().keySet().stream()))
                .flatMap(devices -> devices)
                .filter(device -> !stamps.containsKey(device))
                .forEach(device -> lost.add(device.toString()));
        return lost;
    }

    private Stamp stampOf(DeviceId device) {
        return Objects.requireNonNull(stamps.get(device));
    }

    @Override
    public List<Inventory> inventories() {
        return inventories;
    }

    @Override
    public List<Survey> survey(Set<DeviceId> devices) {
        if (!devices.equals(stamps.keySet())) {
            throw new Violation("recovery", "of " + stamps.keySet() + ", it lists only " + devices);
        }
        return surveys;
    }

    @Override
    public void stamp(NodeId node, long generation, Set<DeviceId> devices) {
        record(node).devices().stream()
                .filter(devices::contains)
                .forEach(device -> stamps.put(device, stampOf(device).planning(generation)));
    }

    /** Also prepares the devices of all nodes, as their next starts would. */
    @Override
    public void begin(ControlState state, Set<DeviceId> devices) {
        long generation = state.recovery().generation();
        stamp(nodes.getFirst(), generation, devices);
        cluster.log().beginGeneration(state);
        opened.forEach((device, replicas) ->
                stampOf(device)
                        .enter(
                                generation,
                                stamp -> stamps.put(device, stamp),
                                () -> replicas.adopt(state)));
    }
}
