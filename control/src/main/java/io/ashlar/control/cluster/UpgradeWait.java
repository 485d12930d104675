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
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The wait of a cluster whose format version is too old to serve. It ends when all nodes have
 * registered with a build that supports the previous release's version (ADR 30), and no catch-up
 * can run between nodes of that release.
 */
public final class UpgradeWait {
    private static final int FORMAT = FormatVersion.PREVIOUS.number();

    /** Recorded for a node that is gone. It still prevents the finalize of a newer version. */
    public static final Build ABSENT = new Build("unknown", FormatVersion.BASELINE, FORMAT);

    private UpgradeWait() {}

    /** The nodes that prevent the finalize. */
    public static SortedSet<NodeId> awaited(ControlState state) {
        CatchUps catchUps = CatchUps.of(state);
        var nodes = new TreeSet<>(outdated(state));
        nodes.addAll(catchUps.learners());
        nodes.addAll(catchUps.sources());
        return nodes;
    }

    private static List<NodeId> outdated(ControlState state) {
        return state.versions().lacking(FORMAT, state.nodes().keySet());
    }

    /**
     * The catch-ups that can run between nodes of the previous release. A finalize during one can
     * leave a gap in a change record (docs/dev/protocol.md, "Change records of format version 5").
     * Upgraded nodes take part in none while they wait. The control state does not show whether a
     * node is down, so a node counts until it is recorded as {@link #ABSENT}.
     */
    private record CatchUps(SortedSet<NodeId> learners, SortedSet<NodeId> sources) {
        static CatchUps of(ControlState state) {
            var found = new CatchUps(new TreeSet<>(), new TreeSet<>());
            for (PgConfig group : state.placementGroups().values()) {
                for (NodeId target : group.targets()) {
                    NodeRecord node = state.nodes().get(target);
                    if (node != null
                            && !group.isMember(node.process())
                            && runsPreviousRelease(state, target)) {
                        found.add(state, group, target);
                    }
                }
            }
            return found;
        }

        /** Any member can become the primary. */
        private void add(ControlState state, PgConfig group, NodeId learner) {
            for (NodeId member : group.members().keySet()) {
                if (!member.equals(learner) && runsPreviousRelease(state, member)) {
                    learners.add(learner);
                    sources.add(member);
                }
            }
        }

        private static boolean runsPreviousRelease(ControlState state, NodeId node) {
            Build build = state.versions().builds().get(node);
            return build != null && build.newestFormat() == FORMAT && !build.equals(ABSENT);
        }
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
        List<NodeId> outdated = outdated(state);
        if (!outdated.isEmpty()) {
            return HealthCode.UPGRADE_WAITING.about(
                    Subjects.CLUSTER,
                    problem + ", which waits for " + named(outdated),
                    "upgrade and start %s, or run 'ashlar node remove ID' for a node that is gone"
                            .formatted(named(outdated)));
        }
        CatchUps catchUps = CatchUps.of(state);
        if (!catchUps.learners().isEmpty()) {
            String learners = named(catchUps.learners());
            return HealthCode.UPGRADE_WAITING.about(
                    Subjects.CLUSTER,
                    "%s, which waits for %s to catch up from %s"
                            .formatted(problem, learners, named(catchUps.sources())),
                    "wait for the catch-up, or upgrade and start %s; if one of the named nodes is gone, run 'ashlar node remove ID'"
                            .formatted(learners));
        }
        return HealthCode.UPGRADE_WAITING.about(
                Subjects.CLUSTER, problem, "wait a few seconds, since all nodes support it");
    }

    private static String named(Collection<NodeId> nodes) {
        return nodes.stream()
                .map(node -> Integer.toString(node.value()))
                .collect(Collectors.joining(", ", nodes.size() == 1 ? "node " : "nodes ", ""));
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
