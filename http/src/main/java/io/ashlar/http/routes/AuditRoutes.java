package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.model.Limits;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Serves the recent audit entries; older ones are only in the nodes' logs. */
public final class AuditRoutes {
    private static final int ENTRIES_DEFAULT = 100;

    private final ControlAccess control;

    public AuditRoutes(ControlAccess control) {
        this.control = control;
    }

    public void addRoutes(Routes routes) {
        routes.get("/v1/audit", (r, p) -> list(r));
    }

    /** The newest entries, in chronological order. */
    List<Schemas.Audit> list(ApiRequest request) {
        int limit =
                request.query(
                        "limit",
                        1,
                        Limits.AUDIT_ENTRIES_MAX + Limits.DISPLACED_AUDIT_ENTRIES_MAX,
                        ENTRIES_DEFAULT);
        List<AuditEntry> all = control.current().administration().wholeAudit();
        return all.subList(Math.max(0, all.size() - limit), all.size()).stream()
                .map(AuditRoutes::view)
                .toList();
    }

    private static Schemas.Audit view(AuditEntry entry) {
        String detail = AuditSummary.withoutNames(entry.detail());
        return new Schemas.Audit(
                entry.index(),
                Instant.ofEpochMilli(entry.millis()).truncatedTo(ChronoUnit.SECONDS).toString(),
                entry.user().isEmpty() ? null : entry.user(),
                entry.address(),
                entry.node().value(),
                entry.action(),
                detail.isEmpty() ? null : detail,
                entry.token().isEmpty() ? null : entry.token(),
                AuditSummary.of(entry.action(), entry.detail()));
    }
}
