package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats the physical disks of a node's devices. */
final class DiskText {
    private DiskText() {}

    /** Empty if no disk is known. */
    static String table(List<Schemas.Device> devices) {
        Table table =
                new Table(
                        "DIRECTORY",
                        "DISK",
                        "MODEL",
                        "SERIAL",
                        "SLOT",
                        "WEAR",
                        "SPARE",
                        "MEDIA ERRORS",
                        "CELSIUS",
                        "SMART");
        boolean isEmpty = true;
        for (Schemas.Device device : devices) {
            for (Schemas.Disk disk :
                    Objects.requireNonNullElse(device.disks(), List.<Schemas.Disk>of())) {
                isEmpty = false;
                table.row(
                        cell(device.directory(), ""),
                        disk.name(),
                        cell(disk.model(), ""),
                        cell(disk.serial(), ""),
                        cell(disk.slot(), ""),
                        cell(disk.wearPercent(), " %"),
                        cell(disk.sparePercent(), " %"),
                        cell(disk.mediaErrors(), ""),
                        cell(disk.temperatureCelsius(), ""),
                        (device.failure() == null ? "" : "as last seen: ")
                                + disk.status().toLowerCase(Locale.ROOT)
                                + (disk.problem() == null ? "" : ": " + disk.problem())
                                + (disk.unanswered() == null
                                        ? ""
                                        : "; no report since %s (%s)"
                                                .formatted(disk.reportedAt(), disk.unanswered())));
            }
        }
        return isEmpty ? "" : "\n" + table.render();
    }

    private static String cell(@Nullable Object value, String unit) {
        return value == null ? "-" : value + unit;
    }
}
