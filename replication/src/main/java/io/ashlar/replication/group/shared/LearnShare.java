package io.ashlar.replication.group.shared;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the copy bytes that each primary may have in flight to this process. A returning node
 * catches up on all its groups at once, and must not run out of memory. The total is divided among
 * the primaries that it has to catch up from. Thread-safe.
 */
public final class LearnShare {
    /** The total grows with the node's devices, from this many on. */
    private static final int DEVICES_PER_TOTAL = 4;

    private final NodeId self;
    private final long bytesMax;

    /** The state for which the primaries were last counted. Many groups query the same one. */
    private @Nullable ControlState counted;

    private int sources;

    /**
     * @param bytesMax the total for all primaries
     */
    public LearnShare(NodeId self, long bytesMax) {
        this.self = self;
        this.bytesMax = bytesMax;
    }

    /** Returns the share of one primary. */
    public synchronized long of(ControlState state) {
        if (counted != state) {
            counted = state;
            TreeSet<NodeId> primaries = new TreeSet<>();
            for (PgConfig group : state.placementGroups().values()) {
                if (group.targets().contains(self) && !group.members().containsKey(self)) {
                    primaries.add(group.primary());
                }
            }
            sources = Math.max(1, primaries.size());
        }
        NodeRecord node = state.nodes().get(self);
        int devices = Math.max(DEVICES_PER_TOTAL, node == null ? 0 : node.deviceBytes().size());
        return bytesMax * devices / DEVICES_PER_TOTAL / sources;
    }
}
