package io.ashlar.metadata.access;

import io.ashlar.common.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A request to the administration API, as described by the node that received it.
 *
 * @param key the caller's idempotency key; empty if there is none
 * @param step how many commands were already applied for this request
 * @param digest of the request, which prevents reusing a key for another request
 * @param node that received it
 * @param millis since 1970, by that node's wall clock; for display only
 * @param address its source
 * @param user as claimed by the caller, not authenticated; may be empty
 * @param action method and path
 * @param detail query and body, without secrets
 * @param token the name of the API token that authenticated it; empty if none did
 */
@RecordBuilder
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
        String token)
        implements AdminRequestBuilder.With {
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

    public AuditEntry entry(long index) {
        return new AuditEntry(index, millis, node, address, user, action, detail, token);
    }
}
