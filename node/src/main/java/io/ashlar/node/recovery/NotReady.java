package io.ashlar.node.recovery;

/**
 * The node must not take part in Raft now. It stays in standby, where it answers a recovery. The
 * message has the form "problem; remedy".
 */
public final class NotReady extends RuntimeException {
    public NotReady(String message) {
        super(message);
    }
}
