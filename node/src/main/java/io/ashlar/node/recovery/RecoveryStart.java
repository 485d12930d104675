package io.ashlar.node.recovery;

import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.time.WallClock;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.recovery.Lineage;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * {@code ashlar recovery start}: checks the inputs, reports the plan, and carries it out.
 *
 * @param surveys files of other nodes
 * @param export one that the operator supplies
 * @param acceptsLoss whether a group may continue with a replica that is not up to date
 */
public record RecoveryStart(
        List<Path> surveys, Optional<Path> export, boolean acceptsLoss, boolean isDryRun) {
    private static final int CONNECT_MILLIS = 2_000;

    private interface Reader<T> {
        T read(Path file) throws IOException;
    }

    /**
     * @param out gets the report
     * @throws OperatorException if it is refused; nothing was changed then
     */
    public void run(StoppedNode node, Consumer<String> out) {
        Survey own = node.survey();
        if (own.node().devices().isEmpty()) {
            throw OperatorException.start(
                    "this node has no working data disk; mount its disks, or run this on a node that has one");
        }
        List<Survey> all = withOthers(own);
        Lineage lineage =
                Lineage.of(all, export.map(file -> readExport(file, own.cluster())))
                        .orElseThrow(() ->
                                OperatorException.start(
                                        "there is neither a Raft log nor a state export; add a file from 'ashlar recovery backup' with --backup, or other nodes with --survey"));
        refuseOtherHistories(lineage.saved(), all);
        RecoveryPlan plan = new RecoveryPlan(lineage, WallClock.system().millis());
        refuseRunningNodes(plan.state(), own.node().id());
        DiskExports exports = node.exports();
        Optional<String> lostChanges = FormerExport.changesMissingIn(plan.state(), exports);
        out.accept(
                RecoveryReport.of(
                        lineage, plan, lostChanges.or(() -> FormerExport.damageOn(exports))));
        if (lostChanges.isPresent() && !acceptsLoss && lineage.diverged().isEmpty()) {
            throw OperatorException.start(
                    lostChanges.get()
                            + "; if the recovered cluster is unused, give this file to --backup;"
                            + " otherwise copy the disks, add --accept-data-loss, and repeat the changes by hand");
        }
        if (!acceptsLoss && !(lineage.diverged().isEmpty() && lineage.divergedNodes().isEmpty())) {
            throw OperatorException.start(
                    "an earlier recovery left out changes or writes of "
                            + RecoveryReport.otherHistory(lineage)
                            + ", and the two histories cannot be merged; to keep those, run this on"
                            + " a node that has them, without the surveys of the recovered nodes;"
                            + " if they are on a disk that returned late, and the recovered cluster is unused,"
                            + " give --backup the newest export in that disk's directory control-state;"
                            + " to lose them, add --accept-data-loss");
        }
        if (!plan.keptGroups().isEmpty() && !acceptsLoss) {
            throw OperatorException.start(
                    "the replicas on "
                            + RecoveryReport.nodes(plan.keepingNodes())
                            + " have writes that the cluster lost when a disk was restored from an earlier image;"
                            + " to keep those and lose what was written since, add --accept-data-loss;"
                            + " to keep the cluster's data, run this without these nodes");
        }
        if (!plan.groupsWithLoss().isEmpty() && !acceptsLoss) {
            throw OperatorException.start(
                    "no surveyed node has an up-to-date replica of "
                            + RecoveryReport.groups(plan.groupsWithLoss())
                            + "; add the other nodes' disks with --survey, or continue without their data with --accept-data-loss");
        }
        if (!plan.missingWitnesses().isEmpty() && !acceptsLoss) {
            throw OperatorException.start(
                    "no survey has a usable Raft log of the witness, "
                            + RecoveryReport.nodes(plan.missingWitnesses())
                            + ", which knows whether other servers continued without this one; run"
                            + " 'ashlar recovery survey' there and add it with --survey, or add those"
                            + " of all servers, or risk old data with --accept-data-loss");
        }
        if (!isDryRun) {
            node.begin(plan.state());
        }
    }

    private List<Survey> withOthers(Survey own) {
        List<Survey> all = new ArrayList<>(List.of(own));
        for (Path file : surveys) {
            Survey survey = read(file, RecoveryFiles::readSurvey, "ashlar recovery survey");
            checkCluster(file, survey.cluster(), own.cluster());
            NodeId id = survey.node().id();
            if (all.stream().anyMatch(other -> other.node().id().equals(id))) {
                throw OperatorException.start(
                        file
                                + " is a second survey of node "
                                + id.value()
                                + "; name each other node once, and not this one");
            }
            all.add(survey);
        }
        return all;
    }

    /** The same epochs and ids mean different things in two histories, so no plan can mix them. */
    private static void refuseOtherHistories(SavedState saved, List<Survey> surveys) {
        for (Survey survey : surveys) {
            if (survey.export()
                    .filter(export -> export.generation() == saved.export().generation())
                    .filter(export ->
                            export.state().timeline().divergesFrom(saved.state().timeline()))
                    .isPresent()) {
                throw OperatorException.start(
                        "node "
                                + survey.node().id().value()
                                + " has another history than "
                                + saved.origin()
                                + ", because a voter was restored from an earlier image; run this on a node whose history you want to keep, and leave out the surveys of the nodes with the other history");
            }
        }
    }

    private static StateExport readExport(Path file, UUID cluster) {
        StateExport export = read(file, RecoveryFiles::readExport, "ashlar recovery backup");
        checkCluster(file, export.state().clusterId(), cluster);
        return export;
    }

    private static <T> T read(Path file, Reader<T> reader, String command) {
        try {
            return reader.read(file);
        } catch (IOException e) {
            throw OperatorException.start(
                    file + " cannot be read: " + Reason.of(e) + "; check its name and mode", e);
        } catch (WireFormatException e) {
            throw OperatorException.start(
                    file + ": " + e.getMessage() + "; name a file that '" + command + "' wrote", e);
        }
    }

    private static void checkCluster(Path file, UUID found, UUID own) {
        if (!found.equals(own)) {
            throw OperatorException.start(
                    file
                            + " is of cluster "
                            + found
                            + ", and this node belongs to "
                            + own
                            + "; name another file");
        }
    }

    /** A node that runs could accept writes that no survey shows. */
    private static void refuseRunningNodes(ControlState state, NodeId self) {
        List<CompletableFuture<Optional<NodeRecord>>> probes =
                state.nodes().values().stream()
                        .filter(node -> !node.id().equals(self))
                        .map(node ->
                                CompletableFuture.supplyAsync(
                                        () -> Optional.of(node).filter(RecoveryStart::listens),
                                        Thread::startVirtualThread))
                        .toList();
        List<String> running =
                probes.stream()
                        .flatMap(probe -> probe.join().stream())
                        .map(node -> "node " + node.id().value() + " at " + node.addresses().raft())
                        .toList();
        if (!running.isEmpty()) {
            throw OperatorException.start(
                    "these nodes are running: "
                            + String.join(", ", running)
                            + ". If a majority of the voters can be started, do that instead; otherwise stop every node first");
        }
    }

    private static boolean listens(NodeRecord node) {
        try (Socket socket = new Socket()) {
            socket.connect(HostPort.parse(node.addresses().raft()).socketAddress(), CONNECT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
