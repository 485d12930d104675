package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.PrintableText;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar node maintenance}. */
@Command(
        name = "maintenance",
        description = "Stop a node for planned work, without rebuilds or alarms.",
        addMethodSubcommands = false)
public final class MaintenanceCommand {
    private static final Duration POLL = Duration.ofMillis(500);

    /** A stop hands over whatever is left. */
    private static final Duration HANDOVER_MAX = Duration.ofMinutes(1);

    @Command(
            name = "begin",
            description = {
                "Check and reserve the stop of a node, and wait until it has handed over its roles.",
                "Its replicas are then not rebuilt, and the conditions that its stop explains are muted."
                        + " That ends early if another failure leaves a placement group with one replica."
            },
            footer = {
                "ashlar node maintenance begin 2",
                "ashlar node maintenance begin 2 --extend --for 4h"
            })
    void begin(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node,
            @Option(
                            names = "--for",
                            paramLabel = "TIME",
                            description = "When it expires, up to 24h; default: 1h.")
                    @Nullable String time,
            @Option(
                            names = "--allow-pause",
                            description =
                                    "Accept that hosts without another path pause during the stop.")
                    boolean allowsPause,
            @Option(
                            names = "--extend",
                            description = "Only set a new expiry for the present maintenance.")
                    boolean extendsIt)
            throws InterruptedException {
        var request =
                new Schemas.BeginMaintenance(
                        connection.optionalSeconds(time),
                        allowsPause ? Boolean.TRUE : null,
                        extendsIt ? Boolean.TRUE : null);
        var reply = connection.send(Api.beginMaintenance(node, request));
        long deadline = System.nanoTime() + HANDOVER_MAX.toNanos();
        while (!extendsIt && hasRoles(reply.value()) && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL);
            reply = connection.send(Api.showNode(node));
        }
        String until = reply.value().maintenanceUntil();
        if (until == null) {
            throw CliException.failed(
                    "the maintenance of node "
                            + node
                            + " has ended already; do not stop the node; 'ashlar audit' shows the reason");
        }
        connection.print(
                reply,
                _ ->
                        "node %s is in maintenance until %s%s\n"
                                .formatted(node, until, extendsIt ? "" : ", and can be stopped"));
    }

    private static boolean hasRoles(Schemas.Node node) {
        return node.maintenanceUntil() != null
                && node.up()
                && (node.leader() || node.primaries() > 0 || node.volumes() > 0);
    }

    @Command(
            name = "end",
            description =
                    "Wait until a node is up and in sync and its hosts have their paths again, and end its maintenance.",
            footer = {"ashlar node maintenance end 2", "ashlar node maintenance end 2 --force"})
    void end(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node,
            @Option(
                            names = "--wait",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            description = "Fail after this time; default: 1h.")
                    String time,
            @Option(
                            names = "--force",
                            description =
                                    "End it now. A node that is down is then reported, and rebuilt after the away time.")
                    boolean isForced)
            throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(connection.seconds(time));
        boolean wasIn = connection.send(Api.showMaintenance(node)).value().until() != null;
        String shown = "";
        while (!isForced && System.nanoTime() - deadline < 0) {
            String awaited =
                    String.join(
                            "; ", connection.send(Api.showMaintenance(node)).value().waitsFor());
            if (awaited.isEmpty()) {
                break;
            }
            if (!awaited.equals(shown)) {
                connection
                        .err()
                        .println("waiting for node " + node + ": " + PrintableText.escape(awaited));
                connection.err().flush();
                shown = awaited;
            }
            Thread.sleep(POLL);
        }
        connection.print(
                Api.endMaintenance(node, isForced),
                (wasIn
                                ? "the maintenance of node %s has ended\n"
                                : "node %s is not in maintenance\n")
                        .formatted(node));
    }
}
