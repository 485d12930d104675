package io.ashlar.replication;

import io.ashlar.common.Check;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;

/**
 * A node, link or device that the Raft leader has found far slower than its peers. The latencies
 * are those at the time of that finding.
 *
 * @param usualNanos the latency of its peers
 * @param holdDownNanos how long it must be fast before it is used again
 */
public record SlowComponent(Id id, long nanos, long usualNanos, long holdDownNanos) {
    /** Identifies a component. */
    public sealed interface Id {
        /** Whether the component is, or belongs to, this node. */
        boolean involves(NodeId other);
    }

    /** A node's process, or all of its network. */
    public record Node(NodeId node) implements Id {
        @Override
        public boolean involves(NodeId other) {
            return node.equals(other);
        }

        @Override
        public String toString() {
            return node.toString();
        }
    }

    /** The network between two nodes, in either direction. */
    public record Link(NodeId lower, NodeId higher) implements Id {
        public Link {
            Check.argument(lower.compareTo(higher) < 0, "link from %s to %s", lower, higher);
        }

        @Override
        public boolean involves(NodeId other) {
            return lower.equals(other) || higher.equals(other);
        }

        @Override
        public String toString() {
            return "the link between " + lower + " and " + higher;
        }
    }

    /** A data device. */
    public record Device(NodeId node, DeviceId device) implements Id {
        @Override
        public boolean involves(NodeId other) {
            return node.equals(other);
        }

        @Override
        public String toString() {
            return "device " + device + " of " + node;
        }
    }
}
