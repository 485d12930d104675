package io.ashlar.control.hosts;

import io.ashlar.api.Schemas.HostPath;
import io.ashlar.api.Schemas.HostPaths;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.core.Peers;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostProtocol;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The iSCSI sessions and NVMe controllers that hosts have. Needs no leader. */
public final class PathOperations {

    private static final Comparator<HostPath> ORDER =
            Comparator.comparing(HostPath::host)
                    .thenComparingInt(HostPath::node)
                    .thenComparing(HostPath::initiatorPort);

    private final ControlAccess control;
    private final LocalNode local;
    private final Peers peers;

    public PathOperations(ControlAccess control, LocalNode local, Peers peers) {
        this.control = control;
        this.local = local;
        this.peers = peers;
    }

    public HostPaths all() {
        NodeId self = local.self().node();
        List<NodeRecord> others =
                control.newestKnown().nodes().values().stream()
                        .filter(node -> !node.id().equals(self))
                        .toList();
        Map<NodeId, HostPaths> answers = peers.get(others, HostPaths.class);
        List<HostPath> paths = new ArrayList<>(local().paths());
        answers.values().forEach(answer -> paths.addAll(answer.paths()));
        if (!ProjectContext.project().isEmpty()) {
            ControlState own = control.newest();
            paths.removeIf(path -> !own.hosts().containsKey(path.host()));
        }
        paths.sort(ORDER);
        return new HostPaths(
                paths,
                others.stream()
                        .map(NodeRecord::id)
                        .filter(node -> !answers.containsKey(node))
                        .map(NodeId::value)
                        .toList());
    }

    public HostPaths local() {
        ControlState state = control.newest();
        List<HostPath> paths = new ArrayList<>();
        for (HostProtocol protocol : HostProtocol.values()) {
            for (AssociationId id : local.associations(protocol)) {
                paths.add(
                        new HostPath(
                                state.knownName(id.host()),
                                id.ingress().value(),
                                protocol == HostProtocol.ISCSI ? "iscsi" : "nvme",
                                id.initiatorPort(),
                                protocol == HostProtocol.NVME_RDMA ? "rdma" : "tcp"));
            }
        }
        paths.sort(ORDER);
        return new HostPaths(paths, List.of());
    }
}
