package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the slowest commands with their latency by stage. */
public final class SlowestTable {
    private SlowestTable() {}

    public static String of(Schemas.SlowCommands slowest) {
        String silent =
                slowest.silentNodes().isEmpty()
                        ? ""
                        : "missing: the commands of nodes "
                                + slowest.silentNodes()
                                + ", which do not answer\n";
        if (slowest.commands().isEmpty()) {
            return "no commands in that time; see --since\n" + silent;
        }
        Table table =
                new Table(
                        "BEGAN",
                        "VOLUME",
                        "HOST",
                        "COMMAND",
                        "TOTAL",
                        "HOST DATA",
                        "TO OWNER",
                        "ADMISSION",
                        "TO GROUP",
                        "GROUP",
                        "DEVICE",
                        "REPLICAS",
                        "ANSWERED LAST");
        for (Schemas.SlowCommand command : slowest.commands()) {
            List<Object> cells =
                    new ArrayList<>(
                            List.of(
                                    LocalTime.ofInstant(
                                                    Instant.parse(command.began()),
                                                    ZoneId.systemDefault())
                                            .format(
                                                    DateTimeFormatter.ofPattern(
                                                            "HH:mm:ss", Locale.ROOT)),
                                    command.volume(),
                                    command.host(),
                                    operation(command),
                                    time(command.millis())));
            StagesTable.inOrder(command.stages()).forEach(millis -> cells.add(time(millis)));
            cells.add(replica(command.lastReplica()));
            table.row(cells.toArray());
        }
        return "times in ms, one after the other\n\n" + table.render() + silent;
    }

    private static String operation(Schemas.SlowCommand command) {
        return command.operation()
                + (command.bytes() == 0 ? "" : " " + ByteSize.format(command.bytes()))
                + (command.error() == null ? "" : ", failed: " + command.error());
    }

    private static String replica(Schemas.@Nullable LastReplica replica) {
        if (replica == null) {
            return "-";
        }
        return "node "
                + replica.node()
                + (replica.device() == null ? ", catching up" : ", device " + replica.device())
                + (replica.directory() == null ? "" : " in " + replica.directory())
                + Objects.requireNonNullElse(replica.disks(), List.<Schemas.Disk>of()).stream()
                        .map(disk ->
                                ", "
                                        + disk.name()
                                        + (disk.serial() == null ? "" : " " + disk.serial()))
                        .collect(Collectors.joining());
    }

    private static String time(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }
}
