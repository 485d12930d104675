package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.TimeSpan;
import io.ashlar.cli.setup.InitCommand;
import io.ashlar.cli.setup.SecureCommand;
import io.ashlar.common.ByteSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar cluster}. */
@Command(
        name = "cluster",
        description = "Set up or secure a cluster; show and change its settings.",
        subcommands = {InitCommand.class, SecureCommand.class})
public final class ClusterCommand {
    @Command(name = "show", description = "Show the settings.")
    void show(@Mixin Connection connection) {
        connection.print(Api.showSettings(), ClusterCommand::text);
    }

    @Command(name = "set", description = "Change the given settings, with immediate effect.")
    void set(
            @Mixin Connection connection,
            @Option(
                            names = "--away",
                            paramLabel = "TIME",
                            description =
                                    "How long a node can be down before its replicas are rebuilt"
                                            + " elsewhere, for example 90s, 10min, 2h or 1d.")
                    @Nullable String away,
            @Option(
                            names = "--moves-per-node",
                            paramLabel = "N",
                            description =
                                    "Maximum number of groups that a node receives or sends at a"
                                            + " time while rebalancing or rebuilding. At the default of 8, a node with more than four disks takes two per disk.")
                    @Nullable Integer moves,
            @Option(
                            names = "--rebalance",
                            paramLabel = "true|false",
                            arity = "1",
                            description =
                                    "Whether data is rebalanced automatically, or only by 'ashlar"
                                            + " rebalance'.")
                    @Nullable Boolean rebalance,
            @Option(
                            names = "--copy-rate-min",
                            paramLabel = "SIZE",
                            description =
                                    "Bytes per second and disk at which a node copies even under"
                                            + " heavy host I/O, for example 16MiB.")
                    @Nullable String copyMin,
            @Option(
                            names = "--copy-rate-max",
                            paramLabel = "SIZE",
                            description =
                                    "Maximum bytes per second at which a node copies to others.")
                    @Nullable String copyMax,
            @Option(
                            names = "--explicit-alua",
                            paramLabel = "true|false",
                            arity = "1",
                            description =
                                    "Whether hosts may also move volumes between nodes, with SET"
                                            + " TARGET PORT GROUPS. Hosts see the change when"
                                            + " they rescan their devices.")
                    @Nullable Boolean explicitAlua,
            @Option(
                            names = "--trash",
                            paramLabel = "TIME",
                            description =
                                    "How long volumes deleted from now on can be restored, for"
                                            + " example 12h or 7d; 0s deletes them immediately."
                                            + " Volumes already in the trash keep their retention"
                                            + " time.")
                    @Nullable String trash,
            @Option(
                            names = "--voters",
                            paramLabel = "1|3|5|7|auto",
                            description =
                                    "How many nodes vote in Raft. Three tolerate the loss of one,"
                                            + " and five of two. 'auto' keeps three, or as many as"
                                            + " vote already.")
                    @Nullable String voters,
            @Option(
                            names = "--preferred-site",
                            paramLabel = "SITE",
                            description =
                                    "The site that continues if only the link between two sites fails; '' for the first by name.")
                    @Nullable String preferredSite,
            @Option(
                            names = "--failover",
                            paramLabel = "auto|fast|standard",
                            description =
                                    "How soon a silent node is replaced: after 0.5 s (fast) or 2 s (standard). 'auto' is fast while the nodes' pauses and round trips are short.")
                    @Nullable String failover) {
        if (away == null
                && moves == null
                && rebalance == null
                && copyMin == null
                && copyMax == null
                && explicitAlua == null
                && trash == null
                && voters == null
                && preferredSite == null
                && failover == null) {
            throw connection.usage("name a setting to change; 'ashlar cluster show' lists them");
        }
        connection.print(
                Api.changeSettings(
                        new Schemas.Settings(
                                away == null ? null : connection.seconds(away),
                                moves,
                                rebalance,
                                connection.bytes(copyMin),
                                connection.bytes(copyMax),
                                explicitAlua,
                                trash == null ? null : connection.seconds(trash),
                                voters == null ? null : voters(connection, voters),
                                preferredSite,
                                failover)),
                ClusterCommand::text);
    }

    private static int voters(Connection connection, String text) {
        if (!text.matches("[1357]|auto")) {
            throw connection.usage("--voters is 1, 3, 5, 7 or 'auto', not '" + text + "'");
        }
        return text.equals("auto") ? 0 : Integer.parseInt(text);
    }

    private static String text(Schemas.Settings settings) {
        return "away            "
                + (settings.awaySeconds() == null ? "?" : TimeSpan.format(settings.awaySeconds()))
                + " until the replicas of a node that is down are rebuilt elsewhere\n"
                + "moves-per-node  "
                + settings.movesPerNode()
                + " groups at a time\n"
                + "rebalance       "
                + (Boolean.TRUE.equals(settings.rebalance())
                        ? "by itself\n"
                        : "by 'ashlar rebalance' only\n")
                + "copy-rate-min   "
                + rate(settings.copyBytesPerSecondMin())
                + "copy-rate-max   "
                + rate(settings.copyBytesPerSecondMax())
                + "explicit-alua   "
                + (Boolean.TRUE.equals(settings.explicitAlua())
                        ? "hosts may move volumes, too\n"
                        : "off: the cluster moves volumes, hosts do not\n")
                + "trash           "
                + (settings.trashSeconds() == null || settings.trashSeconds() == 0
                        ? "none: deleted volumes are gone at once\n"
                        : TimeSpan.format(settings.trashSeconds())
                                + " in which deleted volumes can be restored\n")
                + "voters          "
                + (settings.voters() == null || settings.voters() == 0
                        ? "auto: three, or as many as vote already\n"
                        : settings.voters() + " nodes vote in Raft\n")
                + failover(settings.failover())
                + (settings.preferredSite() == null
                        ? ""
                        : "preferred-site  "
                                + settings.preferredSite()
                                + " continues if the link between the sites fails\n");
    }

    private static String failover(@Nullable String mode) {
        return mode == null
                ? ""
                : "failover        "
                        + mode
                        + switch (mode) {
                            case "fast" -> ": a node is replaced after 0.5 s of silence\n";
                            case "standard" -> ": a node is replaced after 2 s of silence\n";
                            default ->
                                    ": fast while pauses and round trips are short; see 'ashlar status'\n";
                        };
    }

    private static String rate(@Nullable Long bytes) {
        return (bytes == null ? "?" : ByteSize.format(bytes)) + " per second and node\n";
    }
}
