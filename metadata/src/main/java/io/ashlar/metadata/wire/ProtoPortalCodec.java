package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;

/** The command and state of {@code control.proto} that concern RDMA portals. */
final class ProtoPortalCodec {
    private ProtoPortalCodec() {}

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
