package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.Table;
import io.ashlar.common.ByteSize;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar scrub}. */
@Command(name = "scrub", description = "Compare the replicas of all data, and repair corruption.")
public final class ScrubCommand {
    @Command(
            name = "start",
            description =
                    "Start a job that scrubs all data or one volume, at full rate. Without --deep"
                            + " it is a sample: for each chunk that any replica has, one 256 KiB"
                            + " range (a sixteenth of a 4 MiB chunk, a different one each time)"
                            + " is read and compared on every replica. Only --deep checks"
                            + " everything.")
    void start(
            @Mixin Connection connection,
            @Parameters(
                            paramLabel = "VOLUME",
                            arity = "0..1",
                            defaultValue = "all",
                            description = "A volume, or all (default).")
                    String volume,
            @Option(names = "--deep", description = "Read and verify every block of every replica.")
                    boolean deep) {
        @Nullable String name = volume.equals("all") ? null : volume;
        JobCommand.start(connection, new Schemas.StartJob("SCRUB", null, name, deep, null));
    }

    @Command(
            name = "status",
            description =
                    "Show scrub progress and findings, and when each node's groups were last"
                            + " scrubbed.")
    void status(
            @Mixin Connection connection,
            @Option(names = "--groups", description = "Also show each placement group.")
                    boolean groups) {
        connection.print(
                Api.showScrubs(),
                state -> groups ? text(state) + "\n" + groups(state) : text(state));
    }

    private static String groups(Schemas.ScrubState state) {
        Table table = new Table("GROUP", "PRIMARY", "LIGHT", "DEEP");
        state.nodes()
                .forEach((node, scrub) -> {
                    if (scrub.scrubbed() != null) {
                        scrub.scrubbed()
                                .forEach((group, when) ->
                                        table.row(
                                                group,
                                                node,
                                                age(when.lightSeconds()),
                                                age(when.deepSeconds())));
                    }
                });
        return table.render();
    }

    private static String text(Schemas.ScrubState state) {
        int led = state.nodes().values().stream().mapToInt(Schemas.NodeScrub::groups).sum();
        int left = state.nodes().values().stream().mapToInt(n -> n.running() + n.waiting()).sum();
        StringBuilder text = new StringBuilder();
        text.append("scrub     ");
        if (state.running()) {
            text.append("running, ").append(left).append(" of ").append(led).append(" groups left");
        } else {
            text.append("idle");
        }
        if (led < state.groups()) {
            text.append("; of ")
                    .append(state.groups() - led)
                    .append(" groups nothing is known, since their primary does not answer");
        }
        text.append("\n\n");
        Table table =
                new Table(
                        "NODE",
                        "LEADS",
                        "RUNNING",
                        "WAITING",
                        "LIGHT DONE",
                        "OLDEST",
                        "DEEP DONE",
                        "OLDEST",
                        "COMPARED",
                        "DAMAGED",
                        "REPAIRED",
                        "INCONSISTENT",
                        "LOST");
        for (Map.Entry<Integer, Schemas.NodeScrub> entry : state.nodes().entrySet()) {
            Schemas.NodeScrub node = entry.getValue();
            table.row(
                    entry.getKey(),
                    node.groups(),
                    node.running(),
                    node.waiting(),
                    node.lightDone(),
                    age(node.oldestLightSeconds()),
                    node.deepDone(),
                    age(node.oldestDeepSeconds()),
                    ByteSize.format(node.bytes()),
                    node.damaged(),
                    node.repaired(),
                    node.inconsistent(),
                    node.unrecoverable().size());
        }
        text.append(table.render());
        state.nodes()
                .values()
                .forEach(node -> {
                    node.problems()
                            .forEach((problem, count) ->
                                    text.append(count)
                                            .append(" ended early: ")
                                            .append(problem)
                                            .append('\n'));
                    for (Schemas.Lost lost : node.unrecoverable()) {
                        text.append("no replica is intact: ")
                                .append(lost.bytes())
                                .append(" bytes at ")
                                .append(lost.offset())
                                .append(" of volume ")
                                .append(lost.volume())
                                .append("; write them again, or restore them\n");
                    }
                });
        return text.toString();
    }

    private static String age(@Nullable Long seconds) {
        if (seconds == null) {
            return "-";
        }
        return seconds < 120
                ? seconds + " s"
                : seconds < 7200
                        ? seconds / 60 + " min"
                        : seconds < 172_800 ? seconds / 3600 + " h" : seconds / 86_400 + " d";
    }
}
