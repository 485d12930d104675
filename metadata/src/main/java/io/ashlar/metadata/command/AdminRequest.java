package io.ashlar.metadata.command;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.AuditEntry;

/**
 * What somebody asked of the administration interface, in the words of the node that was asked.
 *
 * @param key the caller's name for the request, which is done once however often it comes; empty if
 *     it has none
 * @param step how many commands were applied for it before this one
 * @param digest of the request, so that a key is not used for another one
 * @param node that was asked
 * @param millis since 1970, by that node's wall clock: for people, nothing is decided by it
 * @param address where it came from
 * @param user whom the caller named, which proves nothing; empty if nobody
 * @param action method and path
 * @param detail the rest of it, without secrets
 * @param token the name of the API token that authenticated it; empty if none did
 */
public record AdminRequest(
        String key,
        int step,
        long digest,
        NodeId node,
        long millis,
        String address,
        String user,
        String action,
        String detail,
        String token) {
    /** Without a token. */
    public AdminRequest(
            String key,
            int step,
            long digest,
            NodeId node,
            long millis,
            String address,
            String user,
            String action,
            String detail) {
        this(key, step, digest, node, millis, address, user, action, detail, "");
    }

    AuditEntry entry(long index) {
        return new AuditEntry(index, millis, node, address, user, action, detail, token);
    }
}
