package io.ashlar.replication.group.primary;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.faults.DeviceHangs;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a primary does about members whose device hangs (docs/dev/protocol.md, "Hung devices").
 * Owned by the group's shard.
 */
final class HungMembers {
    private final GroupContext group;
    private final GroupEnvironment environment;

    HungMembers(GroupContext group) {
        this.group = group;
        this.environment = group.environment();
    }

    /** Returns the secondaries on failed devices that the group can do without. */
    SortedSet<NodeId> removable(Primary primary) {
        DeviceHangs hangs = environment.faults().slowness().hangs();
        if (hangs.isEmpty()) {
            return Collections.emptySortedSet();
        }
        SortedSet<NodeId> removable = new TreeSet<>();
        for (Member member : primary.config().members().values()) {
            if (!isSelf(member)
                    && hasFailed(primary, member, hangs)
                    && suffice(working(primary, hangs), isChronic(primary, member))) {
                removable.add(member.node());
            }
        }
        return removable;
    }

    /** A device with a chronic fault is not given the time in which a stall becomes a hang. */
    private boolean hasFailed(Primary primary, Member member, DeviceHangs hangs) {
        return hangs.isHung(member.node(), member.device())
                || (hangs.isStalled(member.node(), member.device()) && isChronic(primary, member));
    }

    private boolean isChronic(Primary primary, Member member) {
        return environment
                .faults()
                .isChronic(group.view(), primary.config(), member.node(), member.device());
    }

    private boolean suffice(List<Member> working, boolean replaceChronic) {
        return replaceChronic
                ? working.size() >= group.inSyncMin()
                : environment.faults().rule().isSpare(working.size(), group.inSyncMin());
    }

    /**
     * Returns a working secondary, if the primary's own device hangs. That needs the members'
     * promises, which show that each has all committed entries.
     */
    @Nullable NodeId successor(Primary primary) {
        DeviceHangs hangs = environment.faults().slowness().hangs();
        PgConfig config = primary.config();
        Member self = hangs.isEmpty() ? null : config.members().get(config.primary());
        if (self == null
                || !hasFailed(primary, self, hangs)
                || !primary.hasPromises()
                || primary.readLeases().areHeldByNonMembers()) {
            return null;
        }
        Set<NodeId> lost = primary.lostMembers();
        List<Member> working =
                working(primary, hangs).stream()
                        .filter(member -> !lost.contains(member.node()))
                        .filter(member -> !environment.leases().isIsolated(member.process()))
                        .toList();
        return working.isEmpty() ? null : working.get(config.id().index() % working.size()).node();
    }

    private List<Member> working(Primary primary, DeviceHangs hangs) {
        return primary.config().members().values().stream()
                .filter(member -> !hangs.isStalled(member.node(), member.device()))
                .filter(member ->
                        isSelf(member)
                                || environment.leases().holds(member.process(), group.viewIndex()))
                .filter(member -> !environment.leases().isLeaving(member.process()))
                .toList();
    }

    private boolean isSelf(Member member) {
        return member.node().equals(environment.self().node());
    }
}
