package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.Addresses;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.rules.JobRules;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ControllerRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Commands about the cluster's identity and its nodes. */
final class NodeRules {
    private NodeRules() {}

    static Result initialize(Step step, ClusterCommand.InitializeCluster command) {
        ControlState state = step.state();
        UUID id = command.clusterId();
        if (id.getMostSignificantBits() == 0 && id.getLeastSignificantBits() == 0) {
            throw Rejection.invalid("the zero UUID cannot name a cluster; generate a random one");
        }
        if (!state.isInitialized()) {
            return step.applied(state.withClusterId(id));
        }
        if (state.clusterId().equals(id)) {
            return step.applied(state);
        }
        throw Rejection.exists(
                "this is cluster "
                        + state.clusterId()
                        + ", not "
                        + id
                        + "; a cluster keeps its identity: correct the configuration, or start"
                        + " with empty directories");
    }

    /**
     * Registration alone admits nothing: memberships name an incarnation. The last process to
     * register counts, whichever started last, since incarnations have no order; a process that
     * sees itself replaced by an older one of its node registers again.
     */
    static Result register(Step step, ClusterCommand.RegisterNode command) {
        ControlState state = step.state();
        NodeRecord node = command.node();
        NodeRecord known = state.nodes().get(node.id());
        if (known == null && state.nodes().size() >= Limits.NODES_MAX) {
            throw Rejection.invalid("the cluster has " + Limits.NODES_MAX + " nodes already");
        }
        if (!Names.isName(node.configuredDomain())) {
            throw Rejection.invalid(node.id() + ": " + noDomain(node.configuredDomain()));
        }
        if (known != null && known.isWitness() != node.isWitness()) {
            throw Rejection.invalid(
                    "%s is registered as a %s, and cannot change that; correct 'witness' in its configuration, or join with a new id"
                            .formatted(node.id(), known.isWitness() ? "witness" : "server"));
        }
        checkAddresses(node);
        List<DeviceId> devices = node.devices();
        if (devices.size() > Limits.DEVICES_PER_NODE_MAX) {
            throw Rejection.invalid(
                    node.id()
                            + " lists more than "
                            + Limits.DEVICES_PER_NODE_MAX
                            + " devices; correct its list of data directories");
        }
        for (long bytes : node.deviceBytes().values()) {
            if (bytes < 0 || bytes > Limits.DEVICE_BYTES_MAX) {
                throw Rejection.invalid(
                        node.id()
                                + " reports a device of "
                                + bytes
                                + " bytes; upgrade the node, or correct 'limits.deviceBytes'");
            }
        }
        for (NodeRecord other : state.nodes().values()) {
            if (!other.id().equals(node.id())) {
                for (DeviceId device : devices) {
                    if (other.devices().contains(device)) {
                        throw Rejection.exists(
                                "device "
                                        + device
                                        + " of "
                                        + node.id()
                                        + " belongs to "
                                        + other.id()
                                        + "; a copied disk must be reformatted, a moved one first"
                                        + " removed there");
                    }
                }
            }
        }
        if (!state.isRegistered(node.process())) {
            state = state.withHistory(state.history().withDiverged(node.id(), false));
        }
        // An administrator's settings survive the registration, and so do the RDMA portals, so that
        // hosts' discovery logs do not change with each restart.
        return step.applied(
                state.withNode(
                        known == null
                                ? node
                                : node.with(known.adminState(), known.settings())
                                        .withTraits(known.traits())
                                        .withControllerRange(known.controllerRange())
                                        .withRdmaPortals(known.addresses().nvmeRdmaPortals())));
    }

    static Result reportDivergence(Step step, ClusterCommand.ReportDivergence command) {
        ControlState state = step.state();
        NodeId node = step.node(command.node()).id();
        return step.applied(state.withHistory(state.history().withDiverged(node, true)));
    }

    static Result setRdmaPortals(Step step, ClusterCommand.SetRdmaPortals command) {
        NodeRecord known = step.state().nodes().get(command.process().node());
        if (known == null || !known.process().equals(command.process())) {
            throw Rejection.notFound(command.process() + " is not registered; restart the node");
        }
        NodeRecord node = known.withRdmaPortals(command.portals());
        checkAddresses(node);
        return step.applied(step.state().withNode(node));
    }

    static Result claimControllerRange(Step step, ClusterCommand.ClaimControllerRange command) {
        ControlState state = step.state();
        NodeRecord node = step.node(command.node());
        if (ControllerRanges.of(state, node.id()).isPresent()) {
            return step.applied(state);
        }
        OptionalInt range = ControllerRanges.free(state);
        if (range.isEmpty()) {
            throw Rejection.inUse(
                    "other nodes have all "
                            + ControllerRanges.COUNT
                            + " ranges of NVMe controller ids; remove one");
        }
        return step.applied(state.withNode(node.withControllerRange(range.getAsInt())));
    }

    static Result returnNode(Step step, ClusterCommand.ReturnNode command) {
        NodeRecord node = command.node();
        if (!step.state().nodes().containsKey(node.id())) {
            throw Rejection.notFound(
                    node.id()
                            + " was removed from the cluster; to rejoin, empty its metadata and"
                            + " data directories first");
        }
        return register(step, new ClusterCommand.RegisterNode(node));
    }

    static Result setAdminState(Step step, ClusterCommand.SetAdminState command) {
        NodeRecord node = step.node(command.node());
        NodeRecord plain = withHeir(node, Optional.empty());
        Step named = step.on(step.state().withNode(plain));
        return switch (command.state()) {
            case DRAINING -> JobRules.drain(named, plain, command.stamp());
            case ACTIVE, CORDONED -> JobRules.endDrain(named, plain, command);
        };
    }

    private static NodeRecord withHeir(NodeRecord node, Optional<NodeId> heir) {
        return node.with(node.adminState(), node.settings().withHeir(heir));
    }

    static Result replace(Step step, ClusterCommand.ReplaceNode command) {
        NodeRecord node = step.node(command.node());
        NodeRecord heir = step.node(command.heir());
        if (node.id().equals(heir.id())
                || heir.adminState() != NodeRecord.AdminState.ACTIVE
                || heir.devices().isEmpty()) {
            throw Rejection.invalid(
                    heir.id()
                            + " cannot take the place of "
                            + node.id()
                            + "; name another node that is active and has a data device");
        }
        NodeRecord replaced = withHeir(node, Optional.of(heir.id()));
        Step named = step.on(step.state().withNode(replaced));
        return JobRules.drain(named, replaced, command.stamp());
    }

    static Result set(Step step, ClusterCommand.SetNode command) {
        NodeRecord node = step.node(command.node());
        int weight = command.weight().orElse(node.settings().weight());
        if (weight < 0 || weight > Limits.WEIGHT_MAX) {
            throw Rejection.invalid(
                    "weight "
                            + weight
                            + " is not between 1 and "
                            + Limits.WEIGHT_MAX
                            + "; 0 stands for the capacity of the node's devices, and 'ashlar node"
                            + " drain' empties a node");
        }
        String domain = command.failureDomain().orElse(node.settings().failureDomain());
        if (!domain.isEmpty() && !Names.isName(domain)) {
            throw Rejection.invalid(node.id() + ": " + noDomain(domain));
        }
        NodeRecord.Settings settings = node.settings().withWeightAndDomain(weight, domain);
        return step.applied(step.state().withNode(node.with(node.adminState(), settings)));
    }

    /** Also forgets draining devices that the node no longer has, which bounds the set. */
    static Result drainDevice(Step step, ClusterCommand.DrainDevice command) {
        NodeRecord node = step.node(command.node());
        if (!node.devices().contains(command.device())) {
            throw noDevice(node.id(), command.device());
        }
        TreeSet<DeviceId> draining = new TreeSet<>(node.settings().drainingDevices());
        draining.retainAll(node.devices());
        draining.remove(command.device());
        if (command.isDraining()) {
            draining.add(command.device());
        }
        if (draining.containsAll(node.devices())) {
            throw Rejection.invalid(
                    "%s has no other device for these replicas; add a disk to it, or drain the whole node"
                            .formatted(node.id()));
        }
        return step.applied(step.state().withNode(node.withDrainingDevices(draining)));
    }

    static Result setVoters(Step step, ClusterCommand.SetVoters command) {
        ControlState state = step.state();
        int count = command.count();
        if (!Administration.isVoterCount(count)) {
            throw Rejection.invalid(count + " is not a number of voters; use 1, 3, 5 or 7");
        }
        if (count > state.nodes().size()) {
            throw Rejection.invalid(
                    count
                            + " voters need as many nodes, and there are "
                            + state.nodes().size()
                            + "; add nodes first");
        }
        return step.applied(state.withAdministration(state.administration().withVoters(count)));
    }

    private static String noDomain(String label) {
        return "failure domain " + Names.quoted(label) + " is not a valid name; " + Names.NAME_RULE;
    }

    static Rejection noDevice(NodeId node, DeviceId device) {
        return Rejection.notFound(
                "%s has no working device %s; 'ashlar node show' lists its devices"
                        .formatted(node, device));
    }

    /**
     * Rejected while the node holds anything; the message says what is left.
     *
     * @param discardsFragments whether the operator gives up its fragments
     */
    static Result remove(Step step, NodeId node, boolean discardsFragments) {
        ControlState state = step.state();
        // A node that joined and never started has only a key.
        if (!state.nodes().containsKey(node) && !state.access().nodeKeys().containsKey(node)) {
            throw Refusals.noNode(node);
        }
        long held = 0;
        for (PgConfig group : state.placementGroups().values()) {
            if (group.members().containsKey(node) || group.targets().contains(node)) {
                held++;
            }
        }
        long owned =
                state.volumes().values().stream()
                        .filter(volume -> volume.owner().node().equals(node))
                        .count();
        if (held > 0 || owned > 0) {
            throw Rejection.inUse(
                    node
                            + " still has "
                            + held
                            + " placement groups and owns "
                            + owned
                            + " volumes; drain it first, and remove it when it is empty"
                            + (discardsFragments
                                    ? ". A group without any other replica needs 'ashlar recovery start'"
                                    : ""));
        }
        for (Pool pool : state.pools().values()) {
            if (pool.coding().holdsOn(node) && !discardsFragments) {
                throw Rejection.inUse(
                        "%s may still have fragments of pool %s; drain it first, and remove it when it is empty"
                                .formatted(node, pool.name()));
            }
        }
        state = state.withHistory(state.history().withRemoved(node));
        return step.applied(state.withoutNode(node));
    }

    private static void checkAddresses(NodeRecord node) {
        Addresses addresses = node.addresses();
        if (Stream.of(
                        addresses.iscsiPortals(),
                        addresses.nvmePortals(),
                        addresses.nvmeRdmaPortals())
                .anyMatch(portals -> portals.size() > Limits.PORTALS_MAX)) {
            throw Rejection.invalid(
                    node.id()
                            + " lists more than "
                            + Limits.PORTALS_MAX
                            + " portals for a protocol; correct its addresses");
        }
        List<String> all = new ArrayList<>(addresses.iscsiPortals());
        if (all.isEmpty() && !node.isWitness()) {
            all.add(addresses.iscsi());
        }
        all.addAll(
                List.of(addresses.data(), addresses.liveness(), addresses.raft(), addresses.api()));
        all.addAll(addresses.nvmePortals());
        all.addAll(addresses.nvmeRdmaPortals());
        for (String address : all) {
            if (!Names.isWord(address, Limits.ADDRESS_MAX)) {
                throw Rejection.invalid(
                        node.id() + ": " + Names.quoted(address) + " is not a host:port address");
            }
        }
    }
}
