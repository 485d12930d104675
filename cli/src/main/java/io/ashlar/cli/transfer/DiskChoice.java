package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.Table;
import java.util.List;

/** Applies {@code --disk} and {@code --all-disks} to the disks of an OVA. */
final class DiskChoice {
    private DiskChoice() {}

    /**
     * @param name the OVA, for messages
     * @throws CliException with a list of the disks, if the options leave the choice open
     */
    static List<OvfDescriptor.Disk> of(
            List<OvfDescriptor.Disk> disks, Import.Wanted wanted, String name) {
        String choice = wanted.disk();
        if (choice == null) {
            if (wanted.isAllDisks() || disks.size() == 1) {
                return disks;
            }
            throw CliException.failed(
                    "%s has %s disks; choose one with --disk NUMBER, or add --all-disks to import them as %3$s-1 to %3$s-%2$s%n%4$s"
                            .formatted(name, disks.size(), wanted.volume(), table(disks)));
        }
        // A number wins over an id that looks like one.
        List<OvfDescriptor.Disk> chosen =
                disks.stream().filter(disk -> choice.equals("" + disk.number())).toList();
        if (chosen.isEmpty()) {
            chosen =
                    disks.stream()
                            .filter(disk -> choice.equals(disk.id()) || choice.equals(file(disk)))
                            .toList();
        }
        if (chosen.size() != 1) {
            throw CliException.failed(
                    "--disk %s does not name one disk of %s; give its number%n%s"
                            .formatted(choice, name, table(disks)));
        }
        return chosen;
    }

    private static String table(List<OvfDescriptor.Disk> disks) {
        return Table.of(disks)
                .column("NUMBER", OvfDescriptor.Disk::number)
                .column("ID", disk -> OvaException.printable(disk.id()))
                .size("SIZE", OvfDescriptor.Disk::bytes)
                .column("FILE", disk -> OvaException.printable(file(disk)))
                .render()
                .stripTrailing();
    }

    private static String file(OvfDescriptor.Disk disk) {
        return disk.file() == null ? "(empty)" : disk.file().href();
    }
}
