package io.ashlar.cli.commands;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.UpgradeText;
import io.ashlar.common.FormatVersion;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code ashlar upgrade}. */
@Command(
        name = "upgrade",
        description = "Show the nodes' versions, and finalize a rolling upgrade.")
public final class UpgradeCommand {
    private static final String PATH = "/v1/upgrade";

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Command(
            name = "status",
            description =
                    "Show the active format version, and each node's software and supported format"
                            + " versions.")
    void status(@Mixin Connection connection) {
        JsonNode json = connection.client().get(PATH);
        connection.print(
                json, () -> UpgradeText.status(ClusterClient.convert(json, Schemas.Upgrade.class)));
    }

    @Command(
            name = "finalize",
            description = {
                "Activate the newest format version. Nodes cannot be downgraded afterwards.",
                "Refused while a node, up or down, last ran software that does not support it."
            })
    void finalizeUpgrade(@Mixin Connection connection, @Mixin Confirmation confirmation) {
        confirmation.change(
                connection,
                new Confirmation.Action(
                        "activate the newest format version, after which there is no downgrade",
                        false),
                "POST",
                PATH + "/finalize",
                null,
                json ->
                        UpgradeText.finalized(
                                ClusterClient.convert(json, Schemas.Finalized.class)));
    }

    @Command(
            name = "supported",
            description =
                    "Print the oldest and newest format version that this installation supports.")
    void supported() {
        PrintWriter out = spec.commandLine().getOut();
        out.println(FormatVersion.OLDEST.number() + " " + FormatVersion.NEWEST.number());
        out.flush();
    }
}
