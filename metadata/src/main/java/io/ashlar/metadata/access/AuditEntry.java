package io.ashlar.metadata.access;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.projects.Projects;

/**
 * A change made through the administration API; see {@link AdminRequest}.
 *
 * @param index log index of the change
 * @param token the name of the API token; empty if the API was open
 */
public record AuditEntry(
        long index,
        long millis,
        NodeId node,
        String address,
        String user,
        String action,
        String detail,
        String token) {
    /** The project of the request's token; empty for none. */
    public String project() {
        return Projects.projectOf(token);
    }
}
