package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.List;

/** Formats the audit log and the cluster events. */
public final class AuditText {
    private AuditText() {}

    public static String entries(List<Schemas.Audit> entries) {
        var table = Table.of(entries).column("TIME", Schemas.Audit::time);
        if (entries.stream().anyMatch(entry -> entry.token() != null)) {
            table.column("TOKEN", Schemas.Audit::token);
        }
        return table.column("USER", Schemas.Audit::user)
                .column("FROM", Schemas.Audit::address)
                .column("NODE", Schemas.Audit::node)
                .column("CHANGE", e -> e.action() + (e.detail() == null ? "" : " " + e.detail()))
                .render();
    }

    public static String events(List<Schemas.ClusterEvent> events) {
        return Table.of(events)
                .column("BEGAN", Schemas.ClusterEvent::began)
                .column("ENDED", Schemas.ClusterEvent::ended)
                .column("SEVERITY", Schemas.ClusterEvent::severity)
                .column("CODE", Schemas.ClusterEvent::code)
                .column("EVENT", Schemas.ClusterEvent::message)
                .render();
    }
}
