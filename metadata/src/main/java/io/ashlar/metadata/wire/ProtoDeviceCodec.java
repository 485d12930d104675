package io.ashlar.metadata.wire;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/** The commands and state of {@code control.proto} that concern nodes' devices and portals. */
final class ProtoDeviceCodec {
    private ProtoDeviceCodec() {}

    static Proto.MoveReplica toMessage(ClusterCommand.MoveReplica command) {
        return Proto.MoveReplica.newBuilder()
                .setPool(command.pg().pool())
                .setGroup(command.pg().index())
                .setExpectedEpoch(command.expectedEpoch())
                .setDevice(toMessage(command.member().node(), command.device()))
                .setIncarnation(command.member().incarnation())
                .build();
    }

    static Command read(Proto.MoveReplica message) {
        return new ClusterCommand.MoveReplica(
                new PgId(message.getPool(), message.getGroup()),
                message.getExpectedEpoch(),
                new ProcessId(node(message.getDevice()), message.getIncarnation()),
                device(message.getDevice()));
    }

    static Proto.DrainDevice toMessage(ClusterCommand.DrainDevice command) {
        return Proto.DrainDevice.newBuilder()
                .setDevice(toMessage(command.node(), command.device()))
                .setIsDraining(command.isDraining())
                .build();
    }

    static Command read(Proto.DrainDevice message) {
        return new ClusterCommand.DrainDevice(
                node(message.getDevice()), device(message.getDevice()), message.getIsDraining());
    }

    static List<Proto.NodeDevice> drainingDevices(ControlState state) {
        return state.nodes().values().stream()
                .flatMap(node ->
                        node.settings().drainingDevices().stream()
                                .map(device -> toMessage(node.id(), device)))
                .toList();
    }

    static ControlState withDrainingDevices(ControlState state, List<Proto.NodeDevice> devices) {
        for (Proto.NodeDevice entry : devices) {
            NodeRecord node = state.nodes().get(node(entry));
            if (node == null) {
                throw new WireFormatException("a draining device of a missing node");
            }
            TreeSet<DeviceId> draining = new TreeSet<>(node.settings().drainingDevices());
            draining.add(device(entry));
            state = state.withNode(node.withDrainingDevices(draining));
        }
        return state;
    }

    static Proto.NodeDevice toMessage(NodeId node, DeviceId device) {
        return Proto.NodeDevice.newBuilder()
                .setNode(node.value())
                .setDeviceHigh(device.value().getMostSignificantBits())
                .setDeviceLow(device.value().getLeastSignificantBits())
                .build();
    }

    static NodeId node(Proto.NodeDevice message) {
        return new NodeId(message.getNode());
    }

    static DeviceId device(Proto.NodeDevice message) {
        return new DeviceId(new UUID(message.getDeviceHigh(), message.getDeviceLow()));
    }

    static Proto.RdmaPortals toMessage(ProcessId process, List<String> portals) {
        return Proto.RdmaPortals.newBuilder()
                .setNode(process.node().value())
                .setIncarnation(process.incarnation())
                .addAllPortals(portals)
                .build();
    }

    static Command read(Proto.RdmaPortals message) {
        return new ClusterCommand.SetRdmaPortals(
                new ProcessId(new NodeId(message.getNode()), message.getIncarnation()),
                message.getPortalsList());
    }

    static List<Proto.RdmaPortals> rdmaPortals(ControlState state) {
        return state.nodes().values().stream()
                .filter(node -> !node.addresses().nvmeRdmaPortals().isEmpty())
                .map(node -> toMessage(node.process(), node.addresses().nvmeRdmaPortals()))
                .toList();
    }

    static ControlState withRdmaPortals(ControlState state, List<Proto.RdmaPortals> entries) {
        for (Proto.RdmaPortals entry : entries) {
            NodeRecord node = state.nodes().get(new NodeId(entry.getNode()));
            if (node == null || node.incarnation() != entry.getIncarnation()) {
                throw new WireFormatException("RDMA portals of a process that is not registered");
            }
            state = state.withNode(node.withRdmaPortals(entry.getPortalsList()));
        }
        return state;
    }
}
