package io.ashlar.common;

/**
 * One process of a node. The incarnation changes at every start; messages from another incarnation
 * of the same node are ignored (docs/dev/protocol.md, "Members").
 */
public record ProcessId(NodeId node, long incarnation) implements Comparable<ProcessId> {
    @Override
    public int compareTo(ProcessId other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : Long.compare(incarnation, other.incarnation);
    }

    @Override
    public String toString() {
        return node + "#" + Long.toHexString(incarnation);
    }
}
