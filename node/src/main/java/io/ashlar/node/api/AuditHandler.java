package io.ashlar.node.api;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.metadata.state.AuditEntry;
import io.ashlar.metadata.state.Limits;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The head of the audit log; what is older stands in the nodes' own logs. */
final class AuditHandler {
    private static final int ENTRIES_DEFAULT = 100;

    private final ControlAccess control;

    AuditHandler(ControlAccess control) {
        this.control = control;
    }

    /** The newest entries, the oldest of them first. */
    List<ClusterSchemas.Audit> list(ApiRequest request) {
        int limit = request.query("limit", 1, Limits.AUDIT_ENTRIES_MAX, ENTRIES_DEFAULT);
        List<AuditEntry> all = control.current().administration().audit();
        return all.subList(Math.max(0, all.size() - limit), all.size()).stream()
                .map(AuditHandler::view)
                .toList();
    }

    private static ClusterSchemas.Audit view(AuditEntry entry) {
        return new ClusterSchemas.Audit(
                entry.index(),
                Instant.ofEpochMilli(entry.millis()).truncatedTo(ChronoUnit.SECONDS).toString(),
                entry.user().isEmpty() ? null : entry.user(),
                entry.address(),
                entry.node().value(),
                entry.action(),
                entry.detail().isEmpty() ? null : entry.detail(),
                entry.token().isEmpty() ? null : entry.token());
    }
}
