package io.ashlar.metadata.state;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import java.util.BitSet;
import java.util.OptionalInt;

/**
 * Which node uses which NVMe controller ids. All nodes are one subsystem, whose 16-bit ids are
 * divided into ranges numbered from 1. A node uses the range that it has claimed, or else the one
 * with the number of its id, unless another node has claimed that. A node keeps its range until it
 * is removed, and a cluster with no node id above {@value #COUNT} needs no claims.
 */
public final class ControllerRanges {
    /** Ranges of 1,024 ids below the reserved ids, which begin at FFF0h. */
    public static final int COUNT = 63;

    private ControllerRanges() {}

    /** The node's range; empty if it has none, or is not registered. */
    public static OptionalInt of(ControlState state, NodeId id) {
        NodeRecord node = state.nodes().get(id);
        if (node == null) {
            return OptionalInt.empty();
        }
        if (node.controllerRange() != 0) {
            return OptionalInt.of(node.controllerRange());
        }
        boolean hasOwn =
                id.value() <= COUNT
                        && state.nodes().values().stream()
                                .noneMatch(other -> other.controllerRange() == id.value());
        return hasOwn ? OptionalInt.of(id.value()) : OptionalInt.empty();
    }

    /** The highest range that no node has, which a new node is least likely to have by its id. */
    public static OptionalInt free(ControlState state) {
        BitSet used = new BitSet();
        state.nodes().keySet().forEach(node -> of(state, node).ifPresent(used::set));
        int range = used.previousClearBit(COUNT);
        return range > 0 ? OptionalInt.of(range) : OptionalInt.empty();
    }
}
