package io.ashlar.node.services;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.TcpTransport;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** Reports the broken data lanes to this node, with the MTU of its network interface. */
public final class DataLaneHealth {
    private static final String UNKNOWN = "an interface whose MTU is unknown";

    private DataLaneHealth() {}

    public static List<Condition> conditions(
            ControlState state, ReplicationNode groups, TcpTransport transport) {
        LocalChecks checks = new LocalChecks(transport.self().node());
        List<Condition> conditions = new ArrayList<>();
        groups.brokenDataLanes()
                .forEach((id, reception) -> {
                    NodeRecord from = state.nodes().get(id);
                    if (from != null) {
                        conditions.add(
                                checks.dataLane(
                                        from,
                                        reception.hasHandshake(),
                                        describe(transport.localAddress(id).getAddress())));
                    }
                });
        return conditions;
    }

    private static String describe(InetAddress address) {
        try {
            NetworkInterface port = NetworkInterface.getByInetAddress(address);
            return port == null ? UNKNOWN : port.getName() + " with MTU " + port.getMTU();
        } catch (SocketException _) {
            return UNKNOWN;
        }
    }
}
