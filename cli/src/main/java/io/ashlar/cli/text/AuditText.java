package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.ArrayList;
import java.util.List;

/** Formats the audit log and the cluster events. */
public final class AuditText {
    private AuditText() {}

    public static String entries(List<Schemas.Audit> entries) {
        boolean hasTokens = entries.stream().anyMatch(entry -> entry.token() != null);
        Table table =
                hasTokens
                        ? new Table("TIME", "TOKEN", "USER", "FROM", "NODE", "CHANGE")
                        : new Table("TIME", "USER", "FROM", "NODE", "CHANGE");
        for (Schemas.Audit entry : entries) {
            List<Object> cells = new ArrayList<>(List.of(entry.time()));
            if (hasTokens) {
                cells.add(entry.token() == null ? "-" : entry.token());
            }
            cells.add(entry.user() == null ? "-" : entry.user());
            cells.add(entry.address());
            cells.add(entry.node());
            cells.add(
                    entry.detail() == null
                            ? entry.action()
                            : entry.action() + " " + entry.detail());
            table.row(cells.toArray());
        }
        return table.render();
    }

    public static String events(List<Schemas.ClusterEvent> events) {
        Table table = new Table("BEGAN", "ENDED", "SEVERITY", "CODE", "EVENT");
        for (Schemas.ClusterEvent event : events) {
            table.row(
                    event.began(),
                    event.ended() == null ? "-" : event.ended(),
                    event.severity(),
                    event.code(),
                    event.message());
        }
        return table.render();
    }
}
