package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.List;
import java.util.Locale;

/** Formats fence certificates. */
public final class FenceText {
    private FenceText() {}

    public static String proof(Schemas.FenceProof proof) {
        StringBuilder text = new StringBuilder();
        text.append("volume       ").append(proof.volume()).append('\n');
        text.append("nodes asked  ").append(proof.nodes()).append('\n');
        text.append("refused      ").append(proof.refused()).append(" parts of commands\n\n");
        return text + ownerChanges(proof.ownerChanges()) + switches(proof.ingressSwitches());
    }

    private static String ownerChanges(List<Schemas.OwnerChange> changes) {
        return Table.of(changes)
                .column("EPOCH", c -> c.formerEpoch() + " to " + c.accessEpoch())
                .column("CAUSE", c -> c.cause().toLowerCase(Locale.ROOT).replace('_', ' '))
                .column("FROM", Schemas.OwnerChange::former)
                .column("TO", Schemas.OwnerChange::owner)
                .column("BEGAN", Schemas.OwnerChange::began)
                .column("DRAINED", Schemas.OwnerChange::drained)
                .column("HELD", c -> c.held() + c.heldHere())
                .column("TICKETS", c -> c.ticketsTaken() ? "taken" : "refused")
                .column("GROUPS", c -> c.confirmations().size())
                .column("COMMIT MS", c -> Words.decimal(c.committedMillis() - c.drainedMillis(), 1))
                .column(
                        "INSTALL MS",
                        c -> Words.decimal(c.installedMillis() - c.committedMillis(), 1))
                .column("PAUSE MS", c -> Words.decimal(c.pauseMillis(), 1))
                .renderOr("no change of owner is recorded\n");
    }

    private static String switches(List<Schemas.IngressSwitch> switches) {
        return Table.of(switches)
                .column("EPOCH", Schemas.IngressSwitch::accessEpoch)
                .column("HOST", Schemas.IngressSwitch::host)
                .column("FROM", Schemas.IngressSwitch::former)
                .column("TO", Schemas.IngressSwitch::ingress)
                .column("AT", Schemas.IngressSwitch::at)
                .column("MARK", Schemas.IngressSwitch::mark)
                .column("DRAINED", Schemas.IngressSwitch::drained)
                .column("WAITED MS", each -> Words.decimal(each.waitedMillis(), 1))
                .asParagraph();
    }
}
