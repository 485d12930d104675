package io.ashlar.replication;

import io.ashlar.common.ProcessId;

/**
 * The isolation state of this node and its peers (docs/dev/protocol.md, "Isolated nodes").
 * Thread-safe.
 */
public interface Connectivity {
    /** Whether this node is isolated, and so must neither detect failures nor count as live. */
    boolean isIsolated();

    /**
     * Whether a process, which may be this one, has been isolated for so long that it serves
     * nothing.
     */
    default boolean staysIsolated(ProcessId process) {
        return false;
    }
}
