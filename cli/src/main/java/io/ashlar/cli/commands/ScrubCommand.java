package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar scrub}. */
@Command(
        name = "scrub",
        description = "Compare the replicas of all data, and repair corruption.",
        addMethodSubcommands = false)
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
        record Row(String group, int node, Schemas.Scrubbed when) {}
        List<Row> rows = new ArrayList<>();
        state.nodes()
                .forEach((node, scrub) -> {
                    if (scrub.scrubbed() != null) {
                        scrub.scrubbed()
                                .forEach((group, when) -> rows.add(new Row(group, node, when)));
                    }
                });
        return Table.of(rows)
                .column("GROUP", Row::group)
                .column("PRIMARY", Row::node)
                .column("LIGHT", row -> age(row.when().lightSeconds()))
                .column("DEEP", row -> age(row.when().deepSeconds()))
                .render();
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
        text.append(
                Table.of(state.nodes().entrySet())
                        .column("NODE", Map.Entry::getKey)
                        .column("LEADS", node -> node.getValue().groups())
                        .column("RUNNING", node -> node.getValue().running())
                        .column("WAITING", node -> node.getValue().waiting())
                        .column("LIGHT DONE", node -> node.getValue().lightDone())
                        .column("OLDEST", node -> age(node.getValue().oldestLightSeconds()))
                        .column("DEEP DONE", node -> node.getValue().deepDone())
                        .column("OLDEST", node -> age(node.getValue().oldestDeepSeconds()))
                        .size("COMPARED", node -> node.getValue().bytes())
                        .column("DAMAGED", node -> node.getValue().damaged())
                        .column("REPAIRED", node -> node.getValue().repaired())
                        .column("INCONSISTENT", node -> node.getValue().inconsistent())
                        .column("LOST", node -> node.getValue().unrecoverable().size())
                        .render());
        for (Schemas.NodeScrub node : state.nodes().values()) {
            node.problems()
                    .forEach((why, count) -> text.append(count + " ended early: " + why + "\n"));
            for (Schemas.Lost lost : node.unrecoverable()) {
                text.append("no replica is known to be correct: ")
                        .append(lost.bytes())
                        .append(" bytes at ")
                        .append(lost.offset())
                        .append(" of volume ")
                        .append(lost.volume())
                        .append("; write them again, or restore them\n");
            }
        }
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
