package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats each volume's mean read and write latency by stage. */
public final class StagesTable {
    private StagesTable() {}

    public static String of(List<Schemas.VolumeActivity> volumes) {
        Table table =
                new Table(
                        "VOLUME",
                        "KIND",
                        "PER S",
                        "HOST DATA",
                        "TO OWNER",
                        "ADMISSION",
                        "TO GROUP",
                        "GROUP",
                        "DEVICE",
                        "REPLICAS");
        for (Schemas.VolumeActivity volume : volumes) {
            row(table, volume, "reads", volume.reads());
            row(table, volume, "writes", volume.writes());
        }
        return "mean times in ms, one after the other%n%n%s".formatted(table.render());
    }

    private static void row(
            Table table, Schemas.VolumeActivity volume, String kind, Schemas.IoActivity done) {
        Stages stages = done.stages();
        if (stages != null) {
            List<Object> cells =
                    new ArrayList<>(List.of(volume.volume(), kind, Math.round(done.perSecond())));
            inOrder(stages).forEach(millis -> cells.add(time(millis)));
            table.row(cells.toArray());
        }
    }

    /** The latency of each stage, in the order of the columns. */
    static List<Double> inOrder(Stages stages) {
        return List.of(
                stages.hostDataMillis(),
                stages.forwardingMillis(),
                stages.admissionMillis(),
                stages.networkMillis(),
                stages.groupMillis(),
                stages.deviceMillis(),
                stages.copiesMillis());
    }

    private static String time(double millis) {
        return String.format(Locale.ROOT, "%.3f", millis);
    }
}
