package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.setup.InitCommand;
import io.ashlar.cli.setup.SecureCommand;
import io.ashlar.cli.text.Fields;
import io.ashlar.common.ByteSize;
import io.ashlar.common.TimeSpan;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar cluster}. */
@Command(
        name = "cluster",
        description = "Set up or secure a cluster; show and change its settings.",
        subcommands = {InitCommand.class, SecureCommand.class},
        addMethodSubcommands = false)
public final class ClusterCommand {
    @Command(name = "show", description = "Show the settings.")
    void show(@Mixin Connection connection) {
        connection.print(Api.showSettings(), ClusterCommand::text);
    }

    /** The settings; one that is absent stays as it is. */
    static final class Changes {
        @Option(
                names = "--away",
                paramLabel = "TIME",
                description =
                        "How long a node can be down before its replicas are rebuilt"
                                + " elsewhere, for example 90s, 10min, 2h or 1d.")
        @Nullable String away;

        @Option(
                names = "--moves-per-node",
                paramLabel = "N",
                description =
                        "Maximum number of groups that a node receives or sends at a"
                                + " time while rebalancing or rebuilding. At the default of 8, a node with more than four disks takes two per disk.")
        @Nullable Integer moves;

        @Option(
                names = "--rebalance",
                paramLabel = "true|false",
                arity = "1",
                description =
                        "Whether data is rebalanced automatically, or only by 'ashlar"
                                + " rebalance'.")
        @Nullable Boolean rebalance;

        @Option(
                names = "--copy-rate-min",
                paramLabel = "SIZE",
                description =
                        "Bytes per second and disk at which a node copies even under"
                                + " heavy host I/O, for example 16MiB.")
        @Nullable String copyMin;

        @Option(
                names = "--copy-rate-max",
                paramLabel = "SIZE",
                description = "Maximum bytes per second at which a node copies to others.")
        @Nullable String copyMax;

        @Option(
                names = "--explicit-alua",
                paramLabel = "true|false",
                arity = "1",
                description =
                        "Whether hosts may also move volumes between nodes, with SET"
                                + " TARGET PORT GROUPS. Hosts see the change when"
                                + " they rescan their devices.")
        @Nullable Boolean explicitAlua;

        @Option(
                names = "--trash",
                paramLabel = "TIME",
                description =
                        "How long volumes deleted from now on can be restored, for"
                                + " example 12h or 7d; 0s deletes them immediately."
                                + " Volumes already in the trash keep their retention"
                                + " time.")
        @Nullable String trash;

        @Option(
                names = "--voters",
                paramLabel = "1|3|5|7|auto",
                description =
                        "How many nodes vote in Raft. Three tolerate the loss of one,"
                                + " and five of two. 'auto' keeps three, or as many as"
                                + " vote already.")
        @Nullable String voters;

        @Option(
                names = "--preferred-site",
                paramLabel = "SITE",
                description =
                        "The site that continues if only the link between two sites fails; '' for the first by name.")
        @Nullable String preferredSite;

        @Option(
                names = "--failover",
                paramLabel = "auto|fast|standard",
                description =
                        "How soon an unresponsive node is replaced: after 0.5 s (fast) or 2 s (standard). 'auto' is fast while the nodes' pauses and round trips are short.")
        @Nullable String failover;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "The cluster's name in notifications and the console; '' for none.")
        @Nullable String name;

        Schemas.Settings request(Connection connection) {
            if (Stream.of(
                            away,
                            moves,
                            rebalance,
                            copyMin,
                            copyMax,
                            explicitAlua,
                            trash,
                            voters,
                            preferredSite,
                            failover,
                            name)
                    .allMatch(Objects::isNull)) {
                throw connection.usage(
                        "name a setting to change; 'ashlar cluster show' lists them");
            }
            return new Schemas.Settings(
                    connection.optionalSeconds(away),
                    moves,
                    rebalance,
                    connection.bytes(copyMin),
                    connection.bytes(copyMax),
                    explicitAlua,
                    connection.optionalSeconds(trash),
                    voters == null ? null : voters(connection, voters),
                    preferredSite,
                    failover,
                    name);
        }
    }

    @Command(name = "set", description = "Change the given settings, with immediate effect.")
    void set(@Mixin ReducingConnection connection, @Mixin Changes changes) {
        connection.print(Api.changeSettings(changes.request(connection)), ClusterCommand::text);
    }

    private static int voters(Connection connection, String text) {
        if (!text.matches("[1357]|auto")) {
            throw connection.usage("--voters is 1, 3, 5, 7 or 'auto', not '" + text + "'");
        }
        return text.equals("auto") ? 0 : Integer.parseInt(text);
    }

    private static String text(Schemas.Settings settings) {
        Long away = settings.awaySeconds();
        Long trash = settings.trashSeconds();
        Integer voters = settings.voters();
        Fields text = new Fields(16);
        text.add("name", settings.name());
        text.format(
                "away",
                "%s until the replicas of a node that is down are rebuilt elsewhere",
                away == null ? "?" : TimeSpan.format(away));
        text.add("moves-per-node", settings.movesPerNode() + " groups at a time");
        text.add(
                "rebalance",
                Boolean.TRUE.equals(settings.rebalance())
                        ? "by itself"
                        : "by 'ashlar rebalance' only");
        text.add("copy-rate-min", rate(settings.copyBytesPerSecondMin(), "disk"));
        text.add("copy-rate-max", rate(settings.copyBytesPerSecondMax(), "node"));
        text.add(
                "explicit-alua",
                Boolean.TRUE.equals(settings.explicitAlua())
                        ? "hosts may move volumes, too"
                        : "off: the cluster moves volumes, hosts do not");
        text.add(
                "trash",
                trash == null || trash == 0
                        ? "none: deleted volumes are gone at once"
                        : TimeSpan.format(trash) + " in which deleted volumes can be restored");
        text.add(
                "voters",
                voters == null || voters == 0
                        ? "auto: three, or as many as vote already"
                        : voters + " nodes vote in Raft");
        text.add("failover", failover(settings.failover()));
        text.format(
                "preferred-site",
                "%s continues if the link between the sites fails",
                settings.preferredSite());
        return text.toString();
    }

    private static @Nullable String failover(@Nullable String mode) {
        return switch (mode) {
            case null -> null;
            case "fast" -> "fast: a node is replaced after 0.5 s of silence";
            case "standard" -> "standard: a node is replaced after 2 s of silence";
            default -> mode + ": fast while pauses and round trips are short; see 'ashlar status'";
        };
    }

    private static String rate(@Nullable Long bytes, String scope) {
        return (bytes == null ? "?" : ByteSize.format(bytes)) + " per second and " + scope;
    }
}
