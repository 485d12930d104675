package io.ashlar.control.checks.survey;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PrintableText;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Optional;

/**
 * Finds data of which a failed device may hold the last copy, given the working replicas and
 * fragments.
 */
public final class LastCopies {
    private static final int GROUPS_NAMED = 5;

    private LastCopies() {}

    /** Says what would be lost with the device, as the rest of a sentence about it. */
    public static Optional<String> on(ClusterSurvey survey, NodeId node, DeviceId device) {
        ControlState state = survey.state();
        var rules = survey.rules();
        List<String> groups =
                state.placementGroups().values().stream()
                        .filter(group -> mayHold(group, node, device))
                        .filter(group ->
                                rules.liveMembers(group).stream()
                                        .noneMatch(other ->
                                                !other.equals(node)
                                                        && hasItsDevice(state, group, other)))
                        .map(group -> group.id().toString())
                        .toList();
        if (!groups.isEmpty()) {
            return Optional.of(
                    "may have the last replica of placement groups %s, since no other works"
                            .formatted(PrintableText.some(groups, GROUPS_NAMED)));
        }
        for (Pool pool : state.pools().values()) {
            if (pool.coding().holders().containsKey(device)
                    && rules.reachableFragments(pool).spare() < 0) {
                return Optional.of(
                        "has fragments of pool %s that cannot be rebuilt, since other devices are lost too"
                                .formatted(pool.name()));
            }
        }
        // A device stops being a holder when the loss is recorded, and may still undo that.
        return state.pools().values().stream()
                .filter(pool -> pool.coding().isActive())
                .filter(pool -> !pool.damage().ranges(GroupDamage.Kind.LOST).isEmpty())
                .findFirst()
                .map(Pool::name)
                .map("may have fragments of the blocks that pool %s has lost"::formatted);
    }

    /** The device of a former member is not recorded, and a recovery can use its stale replica. */
    private static boolean mayHold(PgConfig group, NodeId node, DeviceId device) {
        Member member = group.members().get(node);
        return member == null ? group.targets().contains(node) : member.device().equals(device);
    }

    private static boolean hasItsDevice(ControlState state, PgConfig group, NodeId id) {
        NodeRecord node = state.nodes().get(id);
        Member member = group.members().get(id);
        return node != null && member != null && node.devices().contains(member.device());
    }
}
