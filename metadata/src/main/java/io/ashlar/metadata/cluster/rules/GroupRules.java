package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rules for changing a placement group's configuration (docs/dev/protocol.md, "Configurations" and
 * "Restart"). Each rule here keeps a replica out that could lack an acknowledged write, or a
 * process that could act on a configuration that has been superseded.
 */
public final class GroupRules {
    private GroupRules() {}

    static Result reconfigure(Step step, ClusterCommand.ReconfigureGroup command) {
        ProcessId proposer = command.proposer();
        PgConfig group = current(step, command.pg(), command.expectedEpoch(), proposer);
        return switch (command.change()) {
            case Change.Remove change -> remove(step, group, proposer, change);
            case Change.Add change -> add(step, group, proposer, change);
            case Change.HandOver change -> handOver(step, group, proposer, change);
            case Change.Petition() -> petition(step, group, proposer);
            case Change.Lead() -> lead(step, group, proposer, false);
            case Change.LeadAlone() -> lead(step, group, proposer, true);
        };
    }

    /** Reconfigures a group, and records where its log continues. */
    public static Result restart(Step step, ClusterCommand.ResumeGroup command) {
        return withRestartPoint(
                step,
                reconfigure(step, command.change()),
                command.change().pg(),
                command.lastEpoch(),
                command.lastSequence());
    }

    static Result resume(Step step, ClusterCommand.ResumeGroup command) {
        PgId pg = command.change().pg();
        Result result = restart(step, command);
        PgConfig group = result.state().placementGroups().get(pg);
        PgConfig former = step.state().placementGroups().get(pg);
        Change change = command.change().change();
        if (group == null
                || former == null
                || !(change instanceof Change.Lead || change instanceof Change.LeadAlone)) {
            return result;
        }
        List<ProcessId> sources = group.members().values().stream().map(Member::process).toList();
        List<NodeId> absent =
                former.members().keySet().stream()
                        .filter(node -> !group.members().containsKey(node))
                        .toList();
        PgConfig restarted = group.withRestarts(group.restarts().withSources(sources, absent));
        return step.applied(
                RecoveryRules.holdIfRestored(
                        result.state().withGroup(restarted), List.of(restarted)));
    }

    static Result demote(Step step, ClusterCommand.DemotePrimary command) {
        PgConfig group = current(step, command.pg(), command.expectedEpoch(), command.proposer());
        Result result = takeOver(step, group, command.proposer(), group.members());
        return command.restartPoint()
                .map(end ->
                        withRestartPoint(step, result, command.pg(), end.epoch(), end.sequence()))
                .orElse(result);
    }

    /** Records where the new primary's log ends, unless cached writes make that meaningless. */
    private static Result withRestartPoint(
            Step step, Result result, PgId pg, long lastEpoch, long lastSequence) {
        PgConfig former = step.state().placementGroups().get(pg);
        PgConfig group = result.state().placementGroups().get(pg);
        if (former == null || group == null || group.primaryEpoch() == former.primaryEpoch()) {
            return result;
        }
        RestartPoints points = former.restarts().continuing(lastEpoch, lastSequence);
        points =
                CachedWrites.mayBeIn(step.state(), group.id().pool())
                        ? points.since(group.epoch())
                        : points.with(
                                group.epoch(),
                                lastSequence,
                                former.members().keySet().containsAll(former.targets()));
        return step.applied(result.state().withGroup(group.withRestarts(points)));
    }

    static Result noteScrubs(Step step, ClusterCommand.NoteScrubs command) {
        ControlState state = step.state();
        TreeMap<PgId, ScrubMark> marks = new TreeMap<>(state.jobs().scrubs());
        command.marks()
                .forEach((pg, mark) -> {
                    PgConfig group = state.placementGroups().get(pg);
                    if (group != null && group.primary().equals(command.primary())) {
                        marks.put(pg, mark);
                    }
                });
        return step.applied(state.withJobs(state.jobs().withScrubs(marks)));
    }

    /** The group, which must be at the expected epoch. The proposer must be registered. */
    private static PgConfig current(Step step, PgId pg, long epoch, ProcessId proposer) {
        PgConfig group = step.state().placementGroups().get(pg);
        if (group == null) {
            throw Rejection.notFound("there is no placement group " + pg);
        }
        if (group.epoch() != epoch) {
            throw Rejection.stale(
                    "placement group "
                            + group.id()
                            + " is at epoch "
                            + group.epoch()
                            + ", not "
                            + epoch
                            + "; reload the state and try again");
        }
        if (!step.state().isRegistered(proposer)) {
            throw Rejection.stale(
                    proposer + " is not the registered process of its node; register it first");
        }
        return group;
    }

    private static Result remove(
            Step step, PgConfig group, ProcessId proposer, Change.Remove change) {
        requirePrimary(group, proposer);
        if (change.nodes().isEmpty() || change.nodes().contains(group.primary())) {
            throw Rejection.invalid(
                    subject(group)
                            + "remove at least one member, and not the primary; a secondary must take over to replace it");
        }
        TreeMap<NodeId, Member> members = new TreeMap<>(group.members());
        for (NodeId node : change.nodes()) {
            if (members.remove(node) == null) {
                throw Rejection.invalid(subject(group) + node + " is not a member");
            }
        }
        return step.applied(step.state().withGroup(next(step, group, members)));
    }

    private static Result add(Step step, PgConfig group, ProcessId proposer, Change.Add change) {
        requirePrimary(group, proposer);
        Member member = change.member();
        if (group.members().containsKey(member.node())) {
            throw Rejection.exists(
                    subject(group)
                            + member.node()
                            + " is a member; remove it before another process of its node joins");
        }
        if (!group.targets().contains(member.node())
                || group.targetsIndex() != change.targetsIndex()) {
            // A node that was briefly not a target may have dropped its replica.
            throw Rejection.stale(
                    "placement group "
                            + group.id()
                            + " is planned for "
                            + group.targets()
                            + " since "
                            + group.targetsIndex()
                            + "; let "
                            + member.node()
                            + " restart its catch-up if it is one of them");
        }
        NodeRecord node = step.state().nodes().get(member.node());
        if (node == null
                || node.incarnation() != member.incarnation()
                || !node.bootId().equals(member.bootId())
                || !node.devices().contains(member.device())) {
            throw Rejection.stale(
                    subject(group)
                            + member.process()
                            + " with device "
                            + member.device()
                            + " is not what its node registered; let the registered process catch"
                            + " up");
        }
        if (group.members().size() >= Limits.MEMBERS_MAX) {
            throw Rejection.invalid(
                    "placement group "
                            + group.id()
                            + " has "
                            + Limits.MEMBERS_MAX
                            + " members; remove one first");
        }
        TreeMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.put(member.node(), member);
        return step.applied(step.state().withGroup(next(step, group, members)));
    }

    static Result moveReplica(Step step, ClusterCommand.MoveReplica command) {
        ProcessId proposer = command.member();
        DeviceId device = command.device();
        PgConfig group = current(step, command.pg(), command.expectedEpoch(), proposer);
        Member member = group.members().get(proposer.node());
        NodeRecord node = step.state().nodes().get(proposer.node());
        if (member == null
                || node == null
                || !group.isMember(proposer)
                || !(node.devices().contains(device) || member.device().equals(device))) {
            throw Rejection.stale(
                    "placement group %s: %s is not a member, or has no device %s; reload the state and try again"
                            .formatted(group.id(), proposer, device));
        }
        TreeMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.put(member.node(), member.withDevice(device));
        return step.applied(step.state().withGroup(next(step, group, members)));
    }

    /**
     * The primary released its lease before proposing this, so there is no wait for it to expire.
     * It stays a member, and acknowledges the new term like any secondary.
     */
    private static Result handOver(
            Step step, PgConfig group, ProcessId proposer, Change.HandOver change) {
        requirePrimary(group, proposer);
        Member heir = group.members().get(change.to());
        if (heir == null || change.to().equals(group.primary())) {
            throw Rejection.invalid(
                    subject(group)
                            + change.to()
                            + " is not one of its secondaries; hand over to a secondary");
        }
        if (!step.state().isRegistered(heir.process())) {
            throw Rejection.stale(
                    subject(group)
                            + heir.process()
                            + " has been replaced by another process; remove it first");
        }
        return step.applied(step.state().withGroup(led(step, group, change.to(), group.members())));
    }

    private static Result petition(Step step, PgConfig group, ProcessId proposer) {
        TreeMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.remove(group.primary());
        return takeOver(step, group, proposer, members);
    }

    private static Result takeOver(
            Step step, PgConfig group, ProcessId proposer, SortedMap<NodeId, Member> members) {
        if (!group.isMember(proposer) || group.isPrimary(proposer)) {
            throw Rejection.stale(
                    subject(group)
                            + "only a secondary can take over, and "
                            + proposer
                            + " is not one");
        }
        return step.applied(step.state().withGroup(led(step, group, proposer.node(), members)));
    }

    /**
     * The proposer's configured process is gone, since its node has registered another. No write
     * was acknowledged beyond what its device holds, so it may become primary. The same is true of
     * other restarted members of the last configuration, so they join immediately and reconcile.
     * Cached writes are an exception: see {@link CachedWrites}.
     */
    private static Result lead(Step step, PgConfig group, ProcessId proposer, boolean isAlone) {
        Member configured = group.members().get(proposer.node());
        if (configured == null) {
            throw Rejection.stale(
                    subject(group)
                            + proposer.node()
                            + " was not a member of its last configuration; join as a learner");
        }
        TreeMap<NodeId, Member> members = returned(step.state(), group.members());
        if (!members.containsKey(proposer.node())) {
            throw Rejection.stale(
                    subject(group)
                            + proposer
                            + (configured.incarnation() == proposer.incarnation()
                                    ? " is still a member; request a takeover instead"
                                    : " came back without device "
                                            + configured.device()
                                            + "; bring that disk back, or join as a learner"));
        }
        if (isAlone) {
            members.keySet().removeIf(node -> !node.equals(proposer.node()));
            return step.applied(step.state().withGroup(led(step, group, proposer.node(), members)));
        }
        String problem = CachedWrites.whyNotLead(step.state(), group, proposer.node());
        if (problem != null) {
            throw Rejection.stale(subject(group) + problem);
        }
        return step.applied(
                step.state()
                        .withGroup(
                                led(
                                        step,
                                        group,
                                        proposer.node(),
                                        CachedWrites.beside(
                                                step.state(), group, proposer.node(), members))));
    }

    /** Members whose node has registered another process that still has the member's device. */
    private static TreeMap<NodeId, Member> returned(
            ControlState state, SortedMap<NodeId, Member> last) {
        TreeMap<NodeId, Member> members = new TreeMap<>();
        for (Member member : last.values()) {
            NodeRecord node = state.nodes().get(member.node());
            if (node != null
                    && node.incarnation() != member.incarnation()
                    && node.devices().contains(member.device())) {
                members.put(
                        member.node(),
                        new Member(
                                member.node(), node.incarnation(), node.bootId(), member.device()));
            }
        }
        return members;
    }

    /** Another set of members under the same primary. */
    private static PgConfig next(Step step, PgConfig group, SortedMap<NodeId, Member> members) {
        return group.with().epoch(group.epoch() + 1).members(members).index(step.index()).build();
    }

    /** A new primary, whose term begins with this epoch. */
    private static PgConfig led(
            Step step, PgConfig group, NodeId primary, SortedMap<NodeId, Member> members) {
        return group.with()
                .epoch(group.epoch() + 1)
                .primaryEpoch(group.epoch() + 1)
                .primary(primary)
                .members(members)
                .index(step.index())
                .build();
    }

    private static void requirePrimary(PgConfig group, ProcessId proposer) {
        if (!group.isPrimary(proposer)) {
            throw Rejection.stale(
                    subject(group)
                            + "only its primary adds and removes members, and "
                            + proposer
                            + " is not");
        }
    }

    private static String subject(PgConfig group) {
        return "placement group " + group.id() + ": ";
    }
}
