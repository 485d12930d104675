package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.time.Clock;
import io.ashlar.common.time.Scheduler;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Peers;
import io.ashlar.control.core.Waits;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.FenceCertificate;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.MoveResult.Code;
import io.ashlar.volume.VolumeMoves;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Requests that move volumes between owners, and that report fence certificates. */
public record OwnerOperations(
        ControlAccess control, NodeId self, Clock clock, VolumeMoves moves, Peers peers) {
    /** Longer than the move's own timeouts. */
    private static final int MOVE_SECONDS = 30;

    private static final double NANOS_PER_MILLI = 1e6;

    // ---- moves

    public Schemas.Moved move(String name, Schemas.MoveVolume request) {
        Integer node = request.node();
        if (node == null || node < 1 || node > 65_535) {
            throw ControlException.invalid(
                    node == null ? "'node' is missing" : "node " + node,
                    "give the number of a node; 'ashlar node list' shows them");
        }
        VolumeRecord volume = Lookup.volume(control.current(), name);
        if (ChangeRequest.isCurrentDryRun()) {
            throw ControlException.invalid(
                    "a move has no dry run", "leave out 'dryRun'; a move is transparent to hosts");
        }
        var done = new CompletableFuture<MoveResult>();
        moves.move(volume.id(), new NodeId(node), Runnable::run, done::complete);
        MoveResult result =
                Waits.result(Scheduler.SYSTEM, done, Duration.ofSeconds(MOVE_SECONDS))
                        .orElseThrow(() -> unknown(name));
        if (result.code() != Code.MOVED) {
            throw refusal(name, node, result);
        }
        return new Schemas.Moved(name, volume.owner().node().value(), node, result.accessEpoch());
    }

    private static ControlException refusal(String name, int node, MoveResult result) {
        return switch (result.code()) {
            case MOVED -> throw new IllegalArgumentException("it has moved");
            case ALREADY_OWNER ->
                    ControlException.conflict(
                            "already_owner",
                            "node " + node + " owns volume " + name + " already",
                            "there is nothing to do");
            case IN_PROGRESS ->
                    ControlException.conflict(
                            "move_in_progress",
                            "another move of volume " + name + " is under way",
                            "wait for it to finish; it takes at most a second");
            case NO_SUCH_VOLUME ->
                    ControlException.notFound(
                            "volume " + name + " was deleted meanwhile", "there is nothing to do");
            case NO_SUCH_NODE ->
                    ControlException.notFound(
                            "there is no node '" + node + "'",
                            "list the nodes with 'ashlar node list'");
            case NOT_ACTIVE ->
                    ControlException.conflict(
                            "not_active",
                            "node "
                                    + node
                                    + " takes no volumes: it is cordoned, being drained or in maintenance",
                            "uncordon it or end its maintenance, or choose another node");
            case SILENT ->
                    ControlException.conflict(
                            "node_silent",
                            "the owner of volume " + name + " has no contact with node " + node,
                            "start that node, or choose another");
            case NOT_READY ->
                    ControlException.conflict(
                            "not_ready",
                            "node "
                                    + node
                                    + " did not take over volume "
                                    + name
                                    + detail(result)
                                    + "; its owner is unchanged",
                            "check that the nodes can reach each other, and try again");
            case NOT_DRAINED ->
                    ControlException.conflict(
                            "not_drained",
                            "volume "
                                    + name
                                    + " has commands that take too long"
                                    + detail(result)
                                    + "; its owner is unchanged",
                            "see with 'ashlar status' whether placement groups are unavailable,"
                                    + " and try again");
            case REJECTED ->
                    ControlException.conflict(
                            "rejected",
                            "the control plane refused the move" + detail(result),
                            "look at 'ashlar volume show " + name + "', and try again");
            case GIVEN_UP ->
                    ControlException.conflict(
                            "given_up",
                            "the move timed out and was abandoned; the owner is unchanged",
                            "check with 'ashlar status' that there is a leader, and try again");
            case OVERTAKEN ->
                    ControlException.conflict(
                            "overtaken",
                            "volume " + name + " changed its owner during the request",
                            "look at 'ashlar volume show " + name + "', and try again if needed");
            case NOT_SERVING, UNKNOWN -> unknown(name);
        };
    }

    private static String detail(MoveResult result) {
        return result.detail().isEmpty() ? "" : " (" + result.detail() + ")";
    }

    private static ControlException unknown(String name) {
        return ControlException.unknownOutcome(
                "no outcome was reported in time for the move of volume " + name,
                "look at 'ashlar volume show " + name + "' before you try again");
    }

    // ---- fence certificates

    /** A volume's certificates from all reachable nodes, by access epoch. */
    public Schemas.FenceProof proof(String name) {
        ControlState state = control.newestKnown();
        VolumeRecord volume = Lookup.volume(state, name);
        Map<NodeId, Schemas.FenceProof> answers = ask(state, volume.id());
        List<Schemas.OwnerChange> changes = new ArrayList<>();
        List<Schemas.IngressSwitch> switches = new ArrayList<>();
        long refused = 0;
        for (Schemas.FenceProof answer : answers.values()) {
            changes.addAll(answer.ownerChanges());
            switches.addAll(answer.ingressSwitches());
            refused += answer.refused();
        }
        changes.sort(Comparator.comparing(Schemas.OwnerChange::accessEpoch));
        switches.sort(
                Comparator.comparing(Schemas.IngressSwitch::accessEpoch)
                        .thenComparing(Schemas.IngressSwitch::mark));
        return new Schemas.FenceProof(
                name,
                answers.keySet().stream().map(NodeId::value).toList(),
                refused,
                changes,
                switches);
    }

    /** How many requests for a volume the reachable nodes have rejected as fenced. */
    long refused(ControlState state, VolumeId volume) {
        return ask(state, volume).values().stream().mapToLong(Schemas.FenceProof::refused).sum();
    }

    private Map<NodeId, Schemas.FenceProof> ask(ControlState state, VolumeId volume) {
        List<NodeRecord> others = Peers.others(state.nodes().values(), self);
        Map<NodeId, Schemas.FenceProof> answers = new TreeMap<>(peers.fenceProofs(others, volume));
        answers.put(self, localProof(volume));
        return answers;
    }

    /** This node's certificates. */
    public Schemas.FenceProof localProof(String id) {
        try {
            return localProof(new VolumeId(Long.parseLong(id)));
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    "'" + id + "' is not a volume id", "give a number above 0");
        }
    }

    private Schemas.FenceProof localProof(VolumeId volume) {
        List<Schemas.OwnerChange> changes = new ArrayList<>();
        List<Schemas.IngressSwitch> switches = new ArrayList<>();
        for (FenceCertificate certificate : moves.certificates(volume)) {
            switch (certificate) {
                case FenceCertificate.OwnerChange change -> changes.add(view(change));
                case FenceCertificate.IngressSwitch change -> switches.add(view(change));
            }
        }
        return new Schemas.FenceProof(
                Long.toString(volume.value()),
                List.of(self.value()),
                moves.counters().refusedByVolume().getOrDefault(volume, 0L),
                changes,
                switches);
    }

    private Schemas.OwnerChange view(FenceCertificate.OwnerChange change) {
        FenceCertificate.Times times = change.times();
        long start = times.requested();
        return new Schemas.OwnerChange(
                change.accessEpoch(),
                change.formerEpoch(),
                change.cause().name(),
                change.former() == null ? "" : change.former().toString(),
                change.owner().toString(),
                change.ticketsTaken(),
                change.drained(),
                change.held(),
                change.heldHere(),
                time(start),
                millis(times.held() - start),
                millis(times.drained() - start),
                millis(times.committed() - start),
                millis(times.installed() - start),
                millis(times.serving() - start),
                millis(change.pauseNanos()),
                change.confirmations().stream()
                        .map(c ->
                                new Schemas.Confirmation(
                                        c.group(),
                                        c.primary().toString(),
                                        c.primaryEpoch(),
                                        millis(c.nanos() - start)))
                        .toList());
    }

    private Schemas.IngressSwitch view(FenceCertificate.IngressSwitch change) {
        return new Schemas.IngressSwitch(
                change.accessEpoch(),
                change.host(),
                change.former().toString(),
                change.ingress().toString(),
                change.mark(),
                change.drained(),
                millis(change.waitedNanos()),
                time(change.nanos()));
    }

    private static double millis(long nanos) {
        return Math.round(nanos / NANOS_PER_MILLI * 1000) / 1000.0;
    }

    /** Converts a certificate's monotonic timestamp to wall clock time. */
    private String time(long nanos) {
        long agoMillis = (clock.nanos() - nanos) / 1_000_000;
        return control.env().now().minusMillis(agoMillis).toString();
    }
}
