package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.healing.HealingRules.Rule;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.JobRecord.State;
import io.ashlar.metadata.jobs.UpgradeScrub;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts automatic jobs, and updates the progress and state of all jobs. A job's remaining work is
 * derived from the control state, so the next leader computes the same.
 */
final class JobController {
    private static final int ORPHANS_PER_PASS_MAX = 256;

    /** A running job's new state, remaining work and note. */
    private record Progress(State state, long left, String note) {
        static Progress running(long left, String note) {
            return new Progress(State.RUNNING, left, note);
        }
    }

    private final Situation situation;
    private final ControlState state;
    private final FragmentPlans fragments;
    private final int unevenGroups;
    private final Predicate<NodeId> votes;
    private final JobStamp stamp;
    private final List<Command> commands = new ArrayList<>();

    private JobController(
            Situation situation,
            FragmentPlans fragments,
            int unevenGroups,
            Predicate<NodeId> votes,
            JobStamp stamp) {
        this.situation = situation;
        this.fragments = fragments;
        this.state = situation.state();
        this.unevenGroups = unevenGroups;
        this.votes = votes;
        this.stamp = stamp;
    }

    /**
     * Runs one pass.
     *
     * @param unevenGroups groups that should move only for balance
     */
    static List<Command> step(
            Situation situation,
            FragmentPlans fragments,
            int unevenGroups,
            Predicate<NodeId> votes,
            JobStamp stamp) {
        JobController keeper = new JobController(situation, fragments, unevenGroups, votes, stamp);
        situation.state().jobs().open().forEach(keeper::advance);
        keeper.beginRebuilds();
        keeper.beginRebalance();
        keeper.resumeFills();
        return keeper.commands;
    }

    // ---- starting jobs

    private void beginRebuilds() {
        for (NodeId id : situation.away()) {
            NodeRecord node = state.nodes().get(id);
            if (node == null
                    || situation.leaving().contains(id)
                    || wasRebuilt(node)
                    || held(id) == 0) {
                continue;
            }
            JobKind kind = new JobKind.Rebuild(node.process());
            if (state.jobs().openLike(kind).isEmpty()) {
                commands.add(new JobCommand.StartJob(kind, stamp));
            }
        }
    }

    /** A process is rebuilt at most once, whether that finished or an operator cancelled it. */
    private boolean wasRebuilt(NodeRecord node) {
        return Situation.lastRebuild(state, node)
                .map(last -> last.state() != State.CANCELLED || isUnwanted(last))
                .orElse(false);
    }

    /** A rebuild cancelled by the node's return may start again. */
    private boolean isUnwanted(JobRecord cancelled) {
        JobStamp ended = cancelled.ended();
        return ended != null && ended.byOperator() && cancelHolds();
    }

    private boolean cancelHolds() {
        return situation.rules().has(Rule.CANCEL_HOLDS);
    }

    /** A fill's job ends when its volume goes to the trash, or in a recovery. */
    private void resumeFills() {
        for (VolumeId id : state.backups().bases().keySet()) {
            VolumeRecord volume = state.volumes().get(id);
            if (volume != null && !volume.isTrashed() && !state.recovery().isOpen()) {
                JobKind kind = new JobKind.Flatten(id, volume.layers().since());
                if (state.jobs().openLike(kind).isEmpty()) {
                    commands.add(new JobCommand.StartJob(kind, stamp));
                }
            }
        }
    }

    private void beginRebalance() {
        JobKind.Rebalance kind = new JobKind.Rebalance(layout(situation));
        if (unevenGroups + fragments.unbalancedGroups() == 0
                || !state.settings().rebalances()
                || state.jobs().openLike(kind).isPresent()
                || wasCancelled(kind)) {
            return;
        }
        commands.add(new JobCommand.StartJob(kind, stamp));
    }

    private boolean wasCancelled(JobKind.Rebalance kind) {
        return state.jobs().all().values().stream()
                .filter(job -> job.kind().equals(kind))
                .reduce((_, later) -> later)
                .map(last -> last.state() == State.CANCELLED && cancelHolds())
                .orElse(false);
    }

    /**
     * A hash of everything that the balance depends on: the nodes and pools, as the planner sees
     * them. It is the same on every leader.
     */
    static long layout(Situation situation) {
        long sum = 17;
        for (NodeRecord node : situation.state().nodes().values()) {
            sum = sum * 31 + node.id().value();
            sum = sum * 31 + node.failureDomain().hashCode();
            sum = sum * 31 + node.devices().size();
            sum = sum * 31 + node.weight();
            sum = sum * 31 + (node.adminState() == AdminState.ACTIVE ? 1 : 0);
            sum = sum * 31 + (situation.leaving().contains(node.id()) ? 1 : 0);
        }
        return sum * 31 + situation.state().placementGroups().size();
    }

    // ---- advancing

    private void advance(JobRecord job) {
        if (!job.isRunning()) {
            cancelIfObsolete(job);
            return;
        }
        Progress judgement =
                switch (job.kind()) {
                    case JobKind.Drain(var node) -> drain(node);
                    case JobKind.Rebuild(var process) -> rebuild(process);
                    case JobKind.Rebalance _ -> rebalance();
                    case JobKind.Scrub scrub -> scrub(job, scrub);
                    case JobKind.Flatten(var volume, long since) -> flatten(job, volume, since);
                    case JobKind.MovePool move -> movePool(job, move);
                };
        submit(job, judgement);
    }

    /**
     * Cancels a paused job that has become obsolete. The state machine ends the jobs of a deleted
     * volume itself.
     */
    private void cancelIfObsolete(JobRecord job) {
        Progress judgement =
                switch (job.kind()) {
                    case JobKind.Drain(var node) when !state.nodes().containsKey(node) ->
                            drain(node);
                    case JobKind.Rebuild(var process) -> rebuild(process);
                    // The fill of a volume in the trash cannot be cancelled.
                    case JobKind.Flatten(var volume, _)
                            when state.backups().bases().containsKey(volume) ->
                            null;
                    case JobKind kind
                            when VolumeJobs.isOrphaned(state, kind)
                                    && commands.size() < ORPHANS_PER_PASS_MAX ->
                            new Progress(State.CANCELLED, 0, VolumeJobs.DELETED);
                    default -> null;
                };
        if (judgement != null && judgement.state == State.CANCELLED) {
            commands.add(
                    new JobCommand.ChangeJob(job.id(), JobCommand.ChangeJob.Wish.CANCEL, stamp));
        }
    }

    /** The note of a job that moves fragments, and has no other obstacle. */
    private String fragmentsNote() {
        return Objects.requireNonNullElse(fragments.unavailable(), "");
    }

    private void submit(JobRecord job, Progress judgement) {
        boolean goesByGroup = job.kind().isPerGroup();
        long total = goesByGroup ? job.total() : Math.max(job.total(), judgement.left);
        long done = goesByGroup ? job.done() : total - judgement.left;
        String note =
                judgement.note.length() <= Limits.NOTE_MAX
                        ? judgement.note
                        : judgement.note.substring(0, Limits.NOTE_MAX);
        if (judgement.state != job.state()
                || done != job.done()
                || total != job.total()
                || !note.equals(job.note())) {
            commands.add(
                    new JobCommand.AdvanceJob(
                            job.id(), job.index(), judgement.state, done, total, note, stamp));
        }
    }

    private @Nullable String obstacle(NodeId node) {
        String ofReplicas = situation.obstacle(node);
        return ofReplicas != null ? ofReplicas : fragments.obstacle(node);
    }

    private long held(NodeId node) {
        return fragments.groupsOn(node)
                + state.placementGroups().values().stream()
                        .filter(group -> Situation.holds(group, node))
                        .count();
    }

    private Progress drain(NodeId node) {
        if (!state.nodes().containsKey(node)) {
            return new Progress(State.CANCELLED, 0, "the node was removed");
        }
        long left = held(node);
        long volumes =
                state.volumes().values().stream()
                        .filter(volume -> volume.owner().node().equals(node))
                        .count();
        if (left == 0 && (volumes == 0 || !situation.rules().has(Rule.DRAIN_ALL))) {
            return votes.test(node)
                    ? Progress.running(0, "its vote has yet to move to another node that is up")
                    : new Progress(State.DONE, 0, "");
        }
        String obstacle = obstacle(node);
        if (obstacle != null) {
            return Progress.running(left, obstacle + ", or cancel this");
        }
        if (left == 0) {
            return Progress.running(0, "it owns " + volumes + " volumes yet");
        }
        return Progress.running(left, moveNote(group -> Situation.holds(group, node)));
    }

    /** The note of a job that moves these groups, and fragments. */
    private String moveNote(Predicate<PgConfig> isMoved) {
        return state.placementGroups().values().stream()
                .filter(isMoved)
                .flatMap(group ->
                        state.damageOf(group.id()).ranges(GroupDamage.Kind.DIFFERING).stream())
                .findFirst()
                .map(range ->
                        "the replicas of %s differ, and none is deleted; see REPLICAS_INCONSISTENT in docs/health-codes.md, or cancel this"
                                .formatted(state.nameOf(range.volume())))
                .orElseGet(this::fragmentsNote);
    }

    private Progress rebuild(ProcessId process) {
        NodeId id = process.node();
        NodeRecord node = state.nodes().get(id);
        if (node == null) {
            return new Progress(State.CANCELLED, 0, "the node was removed");
        }
        long held = held(id);
        boolean isBack = situation.back().contains(id) && situation.rules().has(Rule.SILENT_ONLY);
        if (!node.process().equals(process) || isBack) {
            return new Progress(
                    State.CANCELLED,
                    held,
                    "the node is back, and " + held + " groups stay planned for it");
        }
        long underWay =
                state.placementGroups().values().stream()
                        .filter(group -> !Situation.holds(group, id) && situation.isUnderWay(group))
                        .filter(group -> !keepsSurplus(group))
                        .count();
        if (held + underWay == 0) {
            return new Progress(State.DONE, 0, "");
        }
        String obstacle = obstacle(id);
        return Progress.running(
                held + underWay,
                obstacle == null ? fragmentsNote() : obstacle + ", or start this one");
    }

    /** Whether a group has all its targets, and removes no member because its replicas differ. */
    private boolean keepsSurplus(PgConfig group) {
        return !group.lacksTarget() && state.damageOf(group.id()).hasDifferences();
    }

    private Progress rebalance() {
        long left =
                unevenGroups
                        + fragments.unbalancedGroups()
                        + state.placementGroups().values().stream()
                                .filter(situation::isUnderWay)
                                .count();
        return left == 0
                ? new Progress(State.DONE, 0, "")
                : Progress.running(left, moveNote(situation::isUnderWay));
    }

    private Progress scrub(JobRecord job, JobKind.Scrub scrub) {
        if (scrub.volume().isPresent() && !state.volumes().containsKey(scrub.volume().get())) {
            return new Progress(State.FAILED, job.left().size(), VolumeJobs.DELETED);
        }
        boolean waits =
                UpgradeScrub.is(job)
                        && state.placementGroups().values().stream()
                                .anyMatch(group ->
                                        job.left().contains(group.id()) && group.lacksTarget());
        return waits
                ? Progress.running(job.left().size(), "waits for groups that lack a replica")
                : byGroup(job);
    }

    private Progress flatten(JobRecord job, VolumeId id, long since) {
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null || volume.isTrashed()) {
            return new Progress(State.FAILED, job.left().size(), VolumeJobs.DELETED);
        }
        if (volume.layers().since() != since) {
            return new Progress(State.FAILED, job.left().size(), "the volume was rolled back");
        }
        return byGroup(job);
    }

    private Progress movePool(JobRecord job, JobKind.MovePool move) {
        VolumeRecord volume = state.volumes().get(move.volume());
        if (volume == null || volume.isTrashed()) {
            return new Progress(State.FAILED, job.left().size(), VolumeJobs.DELETED);
        }
        if (volume.pool() == move.pool()) {
            return new Progress(State.DONE, 0, "");
        }
        if (move.copied() != 0 && volume.layers().readable(move.copied()) == null) {
            return new Progress(
                    State.FAILED, job.left().size(), "what was copied is gone; start it again");
        }
        return job.left().isEmpty()
                ? Progress.running(0, PoolMoves.obstacle(state, move).orElse(""))
                : byGroup(job);
    }

    /** A flatten or a move cannot copy blocks that cannot be read. */
    private String lossNote(JobRecord job) {
        VolumeRecord volume =
                switch (job.kind()) {
                    case JobKind.Flatten(var id, _) -> state.volumes().get(id);
                    case JobKind.MovePool move -> state.volumes().get(move.volume());
                    default -> null;
                };
        Pool pool = volume == null ? null : state.pools().get(volume.pool());
        if (volume == null || pool == null) {
            return "";
        }
        boolean isDamaged =
                Stream.of(
                                GroupDamage.Kind.LOST,
                                GroupDamage.Kind.UNAVAILABLE,
                                GroupDamage.Kind.DIFFERING)
                        .flatMap(kind -> pool.damage().ranges(kind).stream())
                        .anyMatch(range ->
                                range.volume().equals(volume.id())
                                        || volume.layers().sources().contains(range.volume()));
        return isDamaged
                ? "it cannot copy the damaged blocks that 'ashlar health' names; write or discard them, delete the snapshots that have them, or cancel this"
                : "";
    }

    private Progress byGroup(JobRecord job) {
        if (job.left().isEmpty()) {
            return new Progress(State.DONE, 0, "");
        }
        SortedMap<NodeId, Integer> silent = new TreeMap<>();
        for (PgConfig group : state.placementGroups().values()) {
            if (job.left().contains(group.id()) && situation.silent().contains(group.primary())) {
                silent.merge(group.primary(), 1, Integer::sum);
            }
        }
        int waiting = silent.values().stream().mapToInt(Integer::intValue).sum();
        if (waiting == job.left().size() && !situation.rules().has(Rule.SCRUB_ALL)) {
            return new Progress(State.DONE, 0, "");
        }
        String note =
                silent.isEmpty()
                        ? lossNote(job)
                        : "waits for the primaries of groups on silent nodes: " + silent;
        return Progress.running(job.left().size(), note);
    }
}
