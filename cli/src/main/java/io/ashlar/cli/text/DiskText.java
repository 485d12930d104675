package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats the physical disks of a node's devices. */
final class DiskText {
    private DiskText() {}

    /** Empty if no disk is known. */
    static String table(List<Schemas.Device> devices) {
        List<Row> rows = new ArrayList<>();
        for (Schemas.Device device : devices) {
            if (device.disks() != null) {
                device.disks().forEach(disk -> rows.add(new Row(device, disk)));
            }
        }
        return Table.of(rows)
                .column("DIRECTORY", row -> row.device.directory())
                .column("DISK", row -> row.disk.name())
                .column("MODEL", row -> row.disk.model())
                .column("SERIAL", row -> row.disk.serial())
                .column("SLOT", row -> row.disk.slot())
                .column("WEAR", row -> percent(row.disk.wearPercent()))
                .column("SPARE", row -> percent(row.disk.sparePercent()))
                .column("MEDIA ERRORS", row -> row.disk.mediaErrors())
                .column("CELSIUS", row -> row.disk.temperatureCelsius())
                .column("SMART", Row::verdict)
                .asParagraph();
    }

    private record Row(Schemas.Device device, Schemas.Disk disk) {
        String verdict() {
            return (device.failure() == null ? "" : "as last seen: ")
                    + disk.status().toLowerCase(Locale.ROOT)
                    + (disk.problem() == null ? "" : ": " + disk.problem())
                    + (disk.unanswered() == null
                            ? ""
                            : "; no report since %s (%s)"
                                    .formatted(disk.reportedAt(), disk.unanswered()));
        }
    }

    private static @Nullable String percent(@Nullable Long value) {
        return value == null ? null : value + " %";
    }
}
