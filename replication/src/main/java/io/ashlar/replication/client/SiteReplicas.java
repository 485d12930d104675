package io.ashlar.replication.client;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a secondary in this node's site for a read whose primary is in the other site. Confined
 * to one shard.
 */
final class SiteReplicas {
    /** How long a node that did not answer in time gets no reads. */
    private static final long AVOID_NANOS = 5_000_000_000L;

    private final NodeId self;
    private final Shard shard;
    private final Set<NodeId> avoided = new HashSet<>();

    SiteReplicas(NodeId self, Shard shard) {
        this.self = self;
        this.shard = shard;
    }

    /** Null if the primary is the best choice. A member on this node has declined already. */
    @Nullable Member choose(ControlState view, Pool pool, PgConfig group) {
        if (!pool.layout().spansSites() || group.members().containsKey(self)) {
            return null;
        }
        String site = view.siteOf(self);
        if (site.equals(view.siteOf(group.primary()))) {
            return null;
        }
        Member chosen = null;
        for (Member member : group.members().values()) {
            // Groups alternate between their first and their last member in the site.
            if (site.equals(view.siteOf(member.node()))
                    && !avoided.contains(member.node())
                    && (chosen == null || group.id().index() % 2 == 1)) {
                chosen = member;
            }
        }
        return chosen;
    }

    void avoid(NodeId node) {
        if (avoided.add(node)) {
            shard.schedule(AVOID_NANOS, () -> avoided.remove(node));
        }
    }
}
