package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Health;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derives the health of nodes and placement groups from the control state and the nodes' reports.
 */
public final class HealthRules {
    /** A group's health, and the reason unless it is healthy. */
    record Verdict(Health health, @Nullable String reason) {}

    private final ControlState state;
    private final Map<NodeId, Schemas.Local> answers;

    /** Nodes that others report as alive, even if this node cannot reach them. */
    private final Set<NodeId> alive = new TreeSet<>();

    private final Set<NodeId> heard;

    public HealthRules(ControlState state, Map<NodeId, Schemas.Local> answers) {
        this(state, answers, Set.of());
    }

    /**
     * @param heard nodes that answer heartbeats, and so serve their groups, although their API does
     *     not answer
     */
    public HealthRules(ControlState state, Map<NodeId, Schemas.Local> answers, Set<NodeId> heard) {
        this.heard = heard;
        this.state = state;
        this.answers = answers;
        for (Links.Link link : LinkViews.lost(answers.values())) {
            alive.add(link.from());
            alive.add(link.to());
        }
    }

    /** Whether the node's registered process replied, or is reachable from other nodes. */
    boolean isUp(NodeRecord node) {
        Schemas.Local answer = answers.get(node.id());
        return answer == null
                ? alive.contains(node.id())
                : answer.incarnation().equals(hex(node.incarnation()));
    }

    /**
     * Whether the node is up, not stalled, and follows the Raft log, so that it learns of new
     * roles.
     */
    public boolean isFit(NodeRecord node) {
        Schemas.Local answer = answers.get(node.id());
        return isUp(node) && answer != null && answer.inTouch() && stalled(node).isEmpty();
    }

    /** The node's components that make no progress. */
    List<String> stalled(NodeRecord node) {
        Schemas.Local answer = answers.get(node.id());
        return answer == null || answer.stalled() == null ? List.of() : answer.stalled();
    }

    public static String hex(long incarnation) {
        return Long.toHexString(incarnation);
    }

    /** Whether this member's incarnation is the registered one and is up, and its device works. */
    private boolean isLive(Member member) {
        NodeRecord node = state.nodes().get(member.node());
        return node != null
                && node.incarnation() == member.incarnation()
                && isUp(node, member.device());
    }

    /** The nodes whose replicas are in sync and work. */
    public List<NodeId> liveMembers(PgConfig group) {
        return group.members().values().stream().filter(this::isLive).map(Member::node).toList();
    }

    /** The members that are in sync and could take over as the primary. */
    public List<NodeId> fitMembers(PgConfig group) {
        return liveMembers(group).stream()
                .filter(id -> {
                    NodeRecord node = state.nodes().get(id);
                    return node != null && isFit(node);
                })
                .toList();
    }

    /** A pool's fragments on the devices that are up, whether or not they were verified. */
    public FragmentRedundancy reachableFragments(Pool pool) {
        return new FragmentRedundancy(pool, state.nodes(), this::isUp);
    }

    /**
     * The fragments that count towards guaranteed redundancy.
     *
     * @param stopped nodes that count as down
     */
    public FragmentRedundancy verifiedFragments(Pool pool, Set<Integer> stopped) {
        return new FragmentRedundancy(
                pool,
                state.nodes(),
                (node, device) ->
                        isUp(node, device)
                                && !stopped.contains(node.id().value())
                                && pool.inventory().isVerified(node, device));
    }

    private boolean isUp(NodeRecord node, DeviceId device) {
        return (isUp(node) || heard.contains(node.id()))
                && stalled(node).isEmpty()
                && !isWaiting(node)
                && !hasFailed(node.id(), device);
    }

    /** Whether the node runs no data path: it is in standby, or waits for an upgrade. */
    private boolean isWaiting(NodeRecord node) {
        Schemas.Local answer = answers.get(node.id());
        return answer != null
                && answer.conditions() != null
                && answer.conditions().stream()
                        .anyMatch(each ->
                                each.code().equals(HealthCode.UPGRADE_WAITING.name())
                                        || each.code().equals(HealthCode.NODE_STANDBY.name()));
    }

    /**
     * How many more failure domains a pool with a code may lose; negative if some data is
     * unavailable.
     */
    public int failuresSurvived(Pool pool) {
        long replicas =
                state.groupsOf(pool.id()).stream().mapToLong(this::liveDomains).min().orElse(0);
        boolean isUnavailable =
                reachableFragments(pool).isExceeded()
                        || !pool.damage().ranges(GroupDamage.Kind.UNAVAILABLE).isEmpty();
        int fragments = verifiedFragments(pool, Set.of()).domainsSurvived();
        return (int)
                Math.min(
                        replicas - 1,
                        isUnavailable ? Math.min(-1, fragments) : Math.max(0, fragments));
    }

    private long liveDomains(PgConfig group) {
        return liveMembers(group).stream()
                .map(id -> Objects.requireNonNull(state.nodes().get(id)).failureDomain())
                .distinct()
                .count();
    }

    private boolean hasFailed(Member member) {
        return hasFailed(member.node(), member.device());
    }

    private boolean hasFailed(NodeId node, DeviceId id) {
        Schemas.Local answer = answers.get(node);
        return answer != null
                && answer.devices().stream()
                        .anyMatch(device ->
                                device.failure() != null && device.id().equals(id.value()));
    }

    private String trouble(@Nullable Member member) {
        if (member == null) {
            return "is down";
        }
        if (hasFailed(member)) {
            return "has lost its device";
        }
        NodeRecord node = state.nodes().get(member.node());
        if (node != null && isWaiting(node)) {
            return "waits for the upgrade";
        }
        return node == null || stalled(node).isEmpty() ? "is down" : "is stalled";
    }

    Verdict of(PgConfig group) {
        Pool pool = state.pools().get(group.id().pool());
        int wanted = pool == null ? 1 : pool.replicas();
        int inSyncMin = pool == null ? 1 : pool.inSyncMin();
        Member primary = group.members().get(group.primary());
        if (primary == null || !isLive(primary)) {
            return new Verdict(
                    Health.UNAVAILABLE,
                    "primary node " + group.primary().value() + " " + trouble(primary));
        }
        long live = group.members().values().stream().filter(this::isLive).count();
        if (live < inSyncMin) {
            return new Verdict(
                    Health.UNAVAILABLE,
                    live + " of " + wanted + " replicas in sync, writes need " + inSyncMin);
        }
        if (live < wanted) {
            return new Verdict(Health.DEGRADED, live + " of " + wanted + " replicas in sync");
        }
        return new Verdict(Health.HEALTHY, null);
    }

    static Health worse(Health one, Health other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
