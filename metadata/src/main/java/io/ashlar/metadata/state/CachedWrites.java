package io.ashlar.metadata.state;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node may become primary after all of a group's processes have died, if its members
 * may have acknowledged writes that were only in the page cache (docs/dev/protocol.md, "Restart";
 * ADR 19). A host that has rebooted since may have lost the tail of its log. One that has not has
 * every write, since none was acknowledged without it.
 */
public final class CachedWrites {
    /** Members that must have lost their cache; the durability guarantee tolerates one. */
    private static final int LOST_MIN = 2;

    private CachedWrites() {}

    /** Whether a pool has volumes with replicated durability. */
    public static boolean mayBeIn(ControlState state, int pool) {
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.pool() == pool && volume.traits().durability() == Durability.REPLICATED) {
                return true;
            }
        }
        return false;
    }

    /**
     * Why a member of the last configuration must not become primary; null if it may. A sole member
     * had everything on stable storage. Otherwise a node that has lost its cache may do so only if
     * another has too, which exceeds the guarantee.
     */
    public static @Nullable String whyNotLead(ControlState state, PgConfig group, NodeId node) {
        Member member = group.members().get(node);
        if (member == null
                || group.members().size() == 1
                || !mayBeIn(state, group.id().pool())
                || isIntact(state, member)) {
            return null;
        }
        long lost = group.members().values().stream().filter(m -> isLost(state, m)).count();
        return lost >= LOST_MIN ? null : problem(group.id(), group, node);
    }

    private static String problem(PgId id, PgConfig group, NodeId node) {
        TreeMap<NodeId, Member> others = new TreeMap<>(group.members());
        others.remove(node);
        return "the host of "
                + node
                + " has rebooted, and may have lost the last acknowledged writes for "
                + id
                + "; start one of "
                + others.keySet()
                + ", or wait until they count as gone ('ashlar cluster show')";
    }

    /** The returned members that may join the new primary immediately. */
    public static TreeMap<NodeId, Member> beside(
            ControlState state, PgConfig group, NodeId leader, SortedMap<NodeId, Member> returned) {
        TreeMap<NodeId, Member> members = new TreeMap<>(returned);
        if (mayBeIn(state, group.id().pool())) {
            Map<NodeId, Member> last = group.members();
            boolean isWhole = isIntact(state, present(last, leader));
            members.keySet()
                    .removeIf(node ->
                            !node.equals(leader)
                                    && !(isWhole && isIntact(state, present(last, node))));
        }
        return members;
    }

    private static Member present(Map<NodeId, Member> members, NodeId node) {
        return java.util.Objects.requireNonNull(members.get(node));
    }

    private static boolean isIntact(ControlState state, Member member) {
        NodeRecord node = state.nodes().get(member.node());
        return node != null && node.bootId().equals(member.bootId());
    }

    /** Whether its node, its cache or its disk is known to be gone. */
    private static boolean isLost(ControlState state, Member member) {
        NodeRecord node = state.nodes().get(member.node());
        return node == null
                || !node.bootId().equals(member.bootId())
                || !node.devices().contains(member.device());
    }
}
