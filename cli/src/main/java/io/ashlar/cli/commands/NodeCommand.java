package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.setup.EnrollCommand;
import io.ashlar.cli.setup.JoinCommand;
import io.ashlar.cli.setup.RejoinCommand;
import io.ashlar.cli.setup.RunCommand;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.Words;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar node}. */
@Command(
        name = "node",
        description = "Set up, run, list, drain, replace and remove nodes.",
        subcommands = {
            JoinCommand.class,
            RejoinCommand.class,
            EnrollCommand.class,
            RunCommand.class,
            MaintenanceCommand.class
        },
        addMethodSubcommands = false)
public final class NodeCommand {
    @Command(
            name = "token",
            description = {
                "Print a token with which one node can join or enroll.",
                "Only the node that issues it accepts it, until it expires or that node restarts."
                        + " Whoever uses it gains full control of the cluster."
            })
    void token(
            @Mixin Connection connection,
            @Option(
                            names = "--expires",
                            paramLabel = "TIME",
                            description = "Its lifetime, up to 7d; default: 1h.")
                    @Nullable String expires,
            @Option(
                            names = "--witness",
                            description =
                                    "Restrict the token to a witness, which does not receive the cluster keys or the CA's key.")
                    boolean isForWitness) {
        var wanted =
                new Schemas.CreateJoinToken(
                        TokenCommand.seconds(connection, expires),
                        isForWitness ? Boolean.TRUE : null);
        connection.print(Api.createJoinToken(wanted), token -> token.secret() + "\n");
    }

    @Command(name = "list", description = "List the nodes.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listNodes(), StatusText::nodes);
    }

    @Command(name = "show", description = "Show one node.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node) {
        connection.print(Api.showNode(node), StatusText::node);
    }

    @Command(
            name = "ok-to-stop",
            description = {
                "Check whether nodes can be stopped together now, without losing the Raft majority,"
                        + " a placement group or a host's last path.",
                "The exit code is 0 if they can. Otherwise it is 1, and the reasons are printed."
            })
    int okToStop(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", arity = "1..*", description = "Their ids.")
                    List<Integer> nodes) {
        var reply = connection.send(Api.checkStop(Words.join(",", nodes)));
        connection.print(reply, NodeCommand::verdict);
        return reply.value().ok() ? CliException.EXIT_OK : CliException.EXIT_FAILED;
    }

    private static String verdict(Schemas.StopCheck check) {
        StringBuilder text =
                new StringBuilder(Words.nodes(check.nodes()))
                        .append(check.ok() ? " can be stopped\n" : " must not be stopped now:\n");
        for (Schemas.StopObstacle reason : check.reasons()) {
            text.append("  %s; %s\n".formatted(reason.message(), reason.remedy()));
        }
        return text.toString();
    }

    @Command(name = "cordon", description = "Place nothing new on a node; its existing data stays.")
    void cordon(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node) {
        setState(connection, node, "CORDONED", "is cordoned: it gets no new replicas");
    }

    @Command(
            name = "drain",
            description = {
                "Move everything off a node: replicas, primaries, volumes and its vote.",
                "The drain runs as a background job; see 'ashlar job list'.",
                "Cancelling it, or 'ashlar node uncordon', makes the node active again."
            })
    void drain(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node) {
        setState(connection, node, "DRAINING", "drains; 'ashlar job list' shows its progress");
    }

    @Command(
            name = "uncordon",
            description = "End a cordon or drain, so that the node gets its share of data again.")
    void uncordon(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node) {
        setState(connection, node, "ACTIVE", "is active");
    }

    @Command(
            name = "replace",
            description = {
                "Drain a node, and move its replicas (one for one) and its vote to a replacement.",
                "This runs in the background; 'ashlar node show OLD' shows what remains."
            })
    void replace(
            @Mixin Connection connection,
            @Parameters(paramLabel = "OLD", description = "Id of the node to replace.") int node,
            @Parameters(paramLabel = "NEW", description = "Id of the replacement node.")
                    int successor) {
        connection.print(
                Api.replaceNode(node, new Schemas.ReplaceNode(successor)),
                result ->
                        "node "
                                + node
                                + " drains, and node "
                                + successor
                                + " takes its place\n"
                                + StatusText.left(result));
    }

    @Command(
            name = "set",
            description = {
                "Set a node's weight, failure domain or site. As few replicas as possible then move"
                        + " automatically.",
                "These settings override the node's configuration and the size of its disks."
            })
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node,
            @Option(
                            names = "--weight",
                            paramLabel = "W",
                            description =
                                    "Its share of the replicas, relative to other nodes' weights;"
                                            + " 'auto' (the default) uses the capacity of its"
                                            + " devices in GiB.")
                    @Nullable String weight,
            @Option(
                            names = "--failure-domain",
                            paramLabel = "D",
                            description =
                                    "Label of its rack or host; '' for the one in its"
                                            + " configuration.")
                    @Nullable String failureDomain,
            @Option(
                            names = "--site",
                            paramLabel = "SITE",
                            description =
                                    "Its room or building; '' for the one in its configuration.")
                    @Nullable String site) {
        if (weight == null && failureDomain == null && site == null) {
            throw connection.usage("give --weight, --failure-domain or --site");
        }
        connection.print(
                Api.setNode(
                        node,
                        new Schemas.NodeSettings(
                                weight == null ? null : weight(connection, weight),
                                failureDomain,
                                site)),
                StatusText::node);
    }

    private static int weight(Connection connection, String text) {
        if (text.equals("auto")) {
            return 0;
        }
        try {
            int weight = Integer.parseInt(text);
            if (weight > 0) {
                return weight;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw connection.usage(
                "--weight is a positive whole number or 'auto', not '"
                        + text
                        + "'; 'ashlar node drain' empties a node");
    }

    private static void setState(Connection connection, int node, String state, String said) {
        connection.print(
                Api.setNodeState(node, new Schemas.NodeState(state)),
                result -> "node " + node + " " + said + "\n" + StatusText.left(result));
    }

    @Command(
            name = "rebuild",
            description = {
                "Rebuild a down node's replicas on other nodes, without waiting for the",
                "configured delay ('ashlar cluster show'). The job ends if the node returns."
            })
    void rebuild(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node) {
        JobCommand.start(connection, new Schemas.StartJob("REBUILD", node, null, null, null));
    }

    @Command(name = "remove", description = "Remove an empty, stopped node from the cluster.")
    void remove(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NODE", description = "Its id.") int node,
            @Option(
                            names = "--accept-data-loss",
                            description =
                                    "Abandon its erasure-coded fragments, even if they cannot be rebuilt and data is lost.")
                    boolean acceptsDataLoss) {
        connection.change(
                Action.of("forget node " + node + (acceptsDataLoss ? " and its fragments" : ""))
                        .deletingIf(acceptsDataLoss),
                Api.removeNode(node, acceptsDataLoss),
                "node " + node + " removed\n");
    }
}
