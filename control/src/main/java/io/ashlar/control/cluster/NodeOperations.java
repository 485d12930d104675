package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Requests that cordon, drain, uncordon, replace, configure and remove nodes. */
public record NodeOperations(
        ControlAccess control, ClusterOperations cluster, LocalRaft raft, JobStamps stamps) {
    /** Covers a change of voters, including an election. */
    private static final int TAKE_OUT_SECONDS_MAX = 12;

    /** Sets a node's administrative state, and returns the node. */
    public Schemas.Node setState(String text, Schemas.NodeState request) {
        AdminState state = adminState(request.state());
        NodeRecord node = Lookup.node(control.current(), text);
        control.submit(new ClusterCommand.SetAdminState(node.id(), state, stamps.now()));
        return cluster.node(text);
    }

    private static AdminState adminState(@Nullable String state) {
        for (AdminState known : AdminState.values()) {
            if (known.name().equals(state)) {
                return known;
            }
        }
        throw ControlException.invalid(
                "there is no state '" + state + "' of a node", "give ACTIVE, CORDONED or DRAINING");
    }

    /** Drains a node onto its successor, and returns the node. */
    public Schemas.Node replace(String text, Schemas.ReplaceNode request) {
        int by =
                ControlException.required(request.by(), "by", "name the node that takes its place");
        ControlState state = control.current();
        NodeId successor = Lookup.node(state, Integer.toString(by)).id();
        control.submit(
                new ClusterCommand.ReplaceNode(
                        Lookup.node(state, text).id(), successor, stamps.now()));
        return cluster.node(text);
    }

    /** Sets a node's weight, failure domain or site, and returns the node. */
    public Schemas.Node set(String text, Schemas.NodeSettings settings) {
        Integer weight = settings.weight();
        boolean setsShare = weight != null || settings.failureDomain() != null;
        if (!setsShare && settings.site() == null) {
            throw ControlException.invalid(
                    "no setting is given", "give 'weight', 'failureDomain' or 'site'");
        }
        NodeRecord node = Lookup.node(control.current(), text);
        List<Command> commands = new ArrayList<>();
        if (setsShare) {
            commands.add(
                    new ClusterCommand.SetNode(
                            node.id(),
                            weight == null ? OptionalInt.empty() : OptionalInt.of(weight),
                            Optional.ofNullable(settings.failureDomain())));
        }
        if (settings.site() != null) {
            commands.add(new ClusterCommand.SetNodeSite(node.id(), settings.site()));
        }
        control.submitAll(commands);
        return cluster.node(text);
    }

    /**
     * Removes an empty node. It must be stopped, or it would register again. It leaves the Raft
     * configuration first; a voter's vote moves to another node.
     *
     * @param acceptsDataLoss whether its fragments are given up
     */
    public void remove(String text, boolean acceptsDataLoss) {
        try {
            removeEmpty(text, acceptsDataLoss);
        } catch (ControlException e) {
            if (e.is(ControlException.Kind.CONFLICT)
                    && cluster.localStatus().upgradeWait().isPresent()) {
                stopWaitingFor(text);
            }
            throw e;
        }
    }

    /**
     * A node that is gone can be drained only once the others serve, so they must not wait for its
     * upgrade. The request still fails, because scripts take success to mean that it is removed.
     */
    private void stopWaitingFor(String text) {
        ControlState state = control.current();
        NodeRecord node = Lookup.node(state, text);
        if (!UpgradeWait.awaited(state).contains(node.id()) || cluster.node(text).up()) {
            return;
        }
        boolean isDryRun = ChangeRequest.isCurrentDryRun();
        if (!isDryRun) {
            control.submit(UpgradeWait.announcement(node, node, UpgradeWait.ABSENT));
        }
        throw ControlException.conflict(
                "in_use",
                "node %s is still in use, but the upgrade %s for it"
                        .formatted(text, isDryRun ? "would no longer wait" : "no longer waits"),
                "once the cluster serves, run 'ashlar node rebuild %s', and then remove it again"
                        .formatted(text));
    }

    private void removeEmpty(String text, boolean acceptsDataLoss) {
        ControlState state = control.current();
        for (NodeId joined : state.access().nodeKeys().keySet()) {
            if (text.equals(Integer.toString(joined.value()))
                    && !state.nodes().containsKey(joined)) {
                control.submit(new ClusterCommand.RemoveNode(joined)); // it never started
                return;
            }
        }
        NodeId node = Lookup.node(state, text).id();
        Schemas.Node view = cluster.node(text);
        Command removal =
                acceptsDataLoss
                        ? new ClusterCommand.DiscardNode(node)
                        : new ClusterCommand.RemoveNode(node);
        if (view.replicas() + view.planned() + view.volumes() == 0) {
            if (view.up()) {
                throw ControlException.conflict(
                        "in_use",
                        "node " + text + " is empty, but it still runs and would register again",
                        "stop its process, then remove it");
            }
            control.check(removal); // before it loses its vote
            if (!ChangeRequest.isCurrentDryRun()) {
                takeOut(node);
            }
        }
        control.submit(removal);
    }

    private void takeOut(NodeId node) {
        try {
            raft.takeOut(node).orTimeout(TAKE_OUT_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw ControlException.conflict(
                    "in_use",
                    "node "
                            + node.value()
                            + " cannot be taken out of the control plane: "
                            + cause.getMessage(),
                    "make sure that a majority of the voters and another node are up and active, or drain"
                            + " it first; then remove it again");
        }
    }
}
