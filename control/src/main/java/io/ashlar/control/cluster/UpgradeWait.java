package io.ashlar.control.cluster;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The wait of a cluster whose format version is too old to serve. It ends when all nodes have
 * registered with a build that supports the previous release's version (ADR 30).
 */
public final class UpgradeWait {
    private static final int FORMAT = FormatVersion.PREVIOUS.number();

    /** Recorded for a node that is gone. It still prevents the finalize of a newer version. */
    static final Build ABSENT = new Build("unknown", FormatVersion.BASELINE, FORMAT);

    private UpgradeWait() {}

    public static List<NodeId> awaited(ControlState state) {
        return state.versions().lacking(FORMAT, state.nodes().keySet());
    }

    /** What a waiting node reports. All that have a leader report the same. */
    public static Condition condition(ControlState state, boolean isInTouch, NodeId self) {
        if (!isInTouch) {
            return HealthCode.UPGRADE_WAITING.about(
                    Subjects.node(self.value()),
                    "node %s serves no hosts until format version %s is active, and waits for a Raft leader"
                            .formatted(self.value(), FORMAT),
                    "upgrade and start all nodes; if a majority of the voters is lost, see 'ashlar recovery start --help'");
        }
        String problem =
                "upgraded nodes serve no hosts until format version %s is active".formatted(FORMAT);
        List<NodeId> awaited = awaited(state);
        if (awaited.isEmpty()) {
            return HealthCode.UPGRADE_WAITING.about(
                    Subjects.CLUSTER, problem, "wait a few seconds, since all nodes support it");
        }
        String nodes =
                awaited.stream()
                        .map(node -> Integer.toString(node.value()))
                        .collect(
                                Collectors.joining(
                                        ", ", awaited.size() == 1 ? "node " : "nodes ", ""));
        return HealthCode.UPGRADE_WAITING.about(
                Subjects.CLUSTER,
                problem + ", which waits for " + nodes,
                "upgrade and start "
                        + nodes
                        + ", or run 'ashlar node remove ID' for a node that is gone");
    }

    /** The error for a request that a waiting node does not carry out. */
    public static ControlException refusal(Condition wait) {
        return ControlException.conflict("format_version", wait.message(), wait.remedy());
    }

    /**
     * Records the build of a registered node, and keeps its devices. The command is valid in the
     * format version that the node has registered in.
     *
     * @param process has the incarnation and the addresses to register
     */
    public static Command announcement(NodeRecord known, NodeRecord process, Build build) {
        var record =
                new NodeRecord(
                        known.id(),
                        process.incarnation(),
                        process.bootId(),
                        process.configuredDomain(),
                        process.withRdmaPortals(List.of()).addresses(),
                        known.deviceBytes(),
                        NodeRecord.AdminState.ACTIVE,
                        NodeRecord.Settings.NONE);
        var announce = new ClusterCommand.Announce(new ClusterCommand.ReturnNode(record), build);
        return known.isWitness()
                ? new ClusterCommand.DescribeNode(announce, known.traits())
                : announce;
    }
}
