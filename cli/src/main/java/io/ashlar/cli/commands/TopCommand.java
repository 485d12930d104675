package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.SlowestTable;
import io.ashlar.cli.text.StagesTable;
import io.ashlar.cli.text.Table;
import io.ashlar.cli.text.Terminal;
import io.ashlar.cli.text.Words;
import io.ashlar.cli.trace.OtlpSpans;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar top}. */
@Command(
        name = "top",
        description = {
            "Show live I/O statistics of volumes: IOPS, throughput and latency.",
            "On a terminal it refreshes until q or Ctrl-C; otherwise it prints one table per"
                    + " interval. A narrow terminal shows fewer columns.",
            "Latency is measured at the volume's owner; a node's figures cover the volumes that"
                    + " it owns. 'others' are flushes, trims and reservation changes."
        })
public final class TopCommand implements Runnable {
    private static final int INTERVAL_MAX = 30;
    private static final int SINCE_SECONDS_MAX = 900;
    private static final int SLOWEST_ROWS_MAX = 500;
    private static final double MIB = 1024 * 1024;

    /** Moves the cursor home; the other sequences erase the rest of a line and of the screen. */
    private static final String HOME = "\u001b[H";

    private static final String ERASE_LINE = "\u001b[K";
    private static final String ERASE_BELOW = "\u001b[J";

    /** Lines of the display other than the volume and node rows. */
    private static final int LINES_AROUND = 7;

    /** The columns to drop on a narrow terminal, in order. */
    private static final List<String> EXPENDABLE =
            List.of("OTHERS/S", "P50", "OWNER", "QUEUE", "MIB/S");

    @Mixin private Connection connection;

    @Option(names = "--once", description = "Measure once, print the result, and exit.")
    private boolean isOnce;

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            description = "Measurement interval in seconds, 1 to 30; default ${DEFAULT-VALUE}.")
    private int interval = 2;

    @Option(
            names = "--rows",
            paramLabel = "N",
            description =
                    "Show only the N busiest volumes, or the N slowest commands; default ${DEFAULT-VALUE}.")
    private int rows = 20;

    @Option(
            names = "--stages",
            description = {
                "Show read and write latency by stage instead: receiving the host's data,"
                        + " forwarding to the owner, admission, the network to the placement"
                        + " group, the group, its device, and the other replicas."
            })
    private boolean isByStage;

    @Option(
            names = "--slowest",
            description =
                    "Print the slowest recent commands instead, with their host, their latency by stage, and the slowest replica's disk.")
    private boolean isSlowest;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "With --slowest: how far to look back, up to 15min; default 1min.")
    private @Nullable String since;

    @Option(
            names = "--otlp",
            description =
                    "With --slowest: print OpenTelemetry spans, as JSON for a collector's /v1/traces.")
    private boolean isOtlp;

    @Override
    public void run() {
        if (interval < 1 || interval > INTERVAL_MAX || rows < 1) {
            throw connection.usage("--interval takes 1 to " + INTERVAL_MAX + ", --rows at least 1");
        }
        if (isSlowest) {
            printSlowest();
            return;
        }
        if (since != null || isOtlp) {
            throw connection.usage("--since and --otlp need --slowest");
        }
        boolean isLive = !isOnce && connection.isForPeople() && Terminal.isPresent();
        PrintWriter out = connection.out();
        if (isLive) {
            Terminal.endAtQ(out);
        }
        Terminal terminal = new Terminal();
        do {
            var reply = connection.send(Api.listStatistics(interval));
            if (isLive) {
                var activity = reply.value();
                int fit = terminal.rows() - LINES_AROUND - activity.nodes().size();
                int width = terminal.columns() - 1; // some terminals wrap at the last column
                String text = text(activity, Math.clamp(fit, 1, rows), isByStage, width);
                out.print(HOME + text.replace("\n", ERASE_LINE + "\n") + ERASE_BELOW);
                out.flush();
            } else {
                connection.print(
                        reply, activity -> text(activity, rows, isByStage, Integer.MAX_VALUE));
            }
        } while (!isOnce && !out.checkError());
    }

    private void printSlowest() {
        long seconds = since == null ? 60 : connection.seconds(since);
        if (seconds < 1 || seconds > SINCE_SECONDS_MAX || rows > SLOWEST_ROWS_MAX) {
            throw connection.usage("--since takes 1s to 15min, --rows at most " + SLOWEST_ROWS_MAX);
        }
        var reply = connection.send(Api.listSlowestCommands((int) seconds, rows));
        if (isOtlp) {
            connection.out().println(OtlpSpans.of(reply.value().commands()));
        } else {
            connection.print(reply, SlowestTable::of);
        }
    }

    public static String text(Schemas.Activity activity, int rows, boolean isByStage, int width) {
        List<Schemas.VolumeActivity> busiest =
                activity.volumes().stream()
                        .sorted(
                                Comparator.comparingDouble(TopCommand::perSecond)
                                        .reversed()
                                        .thenComparing(Schemas.VolumeActivity::volume))
                        .limit(rows)
                        .toList();
        return isByStage
                ? Terminal.cut(StagesTable.of(busiest), width)
                : text(activity, busiest, width);
    }

    private static String text(
            Schemas.Activity activity, List<Schemas.VolumeActivity> busiest, int width) {
        var volumes = table("VOLUME", "OWNER", busiest.stream().map(Row::of).toList());
        var nodes = table("NODE", "", activity.nodes().stream().map(Row::of).toList());
        int hidden = activity.volumes().size() - busiest.size();
        return "%s, %s s measured, times in ms%n%n%s%s%n%s"
                .formatted(
                        LocalTime.now().truncatedTo(ChronoUnit.SECONDS),
                        activity.seconds(),
                        volumes.render(width, EXPENDABLE),
                        hidden == 0 ? "" : "and " + hidden + " less active ones; see --rows\n",
                        nodes.render(width, EXPENDABLE));
    }

    private static double perSecond(Schemas.VolumeActivity volume) {
        return volume.reads().perSecond()
                + volume.writes().perSecond()
                + volume.others().perSecond();
    }

    private record Row(
            Object name,
            String owner,
            int queueDepth,
            Schemas.IoActivity reads,
            Schemas.IoActivity writes,
            Schemas.IoActivity others) {
        static Row of(Schemas.VolumeActivity v) {
            return new Row(
                    v.volume(),
                    "node " + v.owner(),
                    v.queueDepth(),
                    v.reads(),
                    v.writes(),
                    v.others());
        }

        static Row of(Schemas.NodeActivity n) {
            return new Row(n.node(), "", n.queueDepth(), n.reads(), n.writes(), n.others());
        }
    }

    private static Table<Row> table(String name, String owner, List<Row> rows) {
        var table =
                Table.of(rows)
                        .column(name, Row::name)
                        .column(owner, Row::owner)
                        .column("QUEUE", Row::queueDepth);
        addActivity(table, "READS/S", Row::reads);
        addActivity(table, "WRITES/S", Row::writes);
        return table.column("OTHERS/S", row -> Math.round(row.others().perSecond()));
    }

    private static void addActivity(
            Table<Row> table, String heading, Function<Row, Schemas.IoActivity> kind) {
        table.column(heading, row -> Math.round(kind.apply(row).perSecond()))
                .column("MIB/S", row -> Words.decimal(kind.apply(row).bytesPerSecond() / MIB, 1))
                .column("P50", row -> time(kind.apply(row).p50Millis()))
                .column("P99", row -> time(kind.apply(row).p99Millis()));
    }

    private static String time(@Nullable Double millis) {
        return millis == null ? "-" : Words.decimal(millis, 2);
    }
}
