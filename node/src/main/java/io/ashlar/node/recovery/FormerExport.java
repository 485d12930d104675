package io.ashlar.node.recovery;

import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.recovery.Lineage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The export on a disk that has missed a recovery. A survey has only its node's newest export, so
 * this one counts only if the operator supplies it.
 */
record FormerExport(ExportDirectory directory, StateExport export) {
    /** Empty if the state has all audit log entries of every such export on these disks. */
    static Optional<String> changesMissingIn(ControlState state, DiskExports disks) {
        return on(disks)
                .filter(former -> !former.missingIn(state).isEmpty())
                .max(Comparator.comparing(FormerExport::export, StateExport.BY_AGE))
                .map(former ->
                        "%s is from before the last recovery, and has %s, which the cluster lacks"
                                .formatted(
                                        former.file(),
                                        RecoveryReport.changes(former.missingIn(state))));
    }

    /** Empty if each such export is the last one that its disk was given. */
    static Optional<String> damageOn(DiskExports disks) {
        return on(disks)
                .filter(former -> former.directory.isOutdated(former.export))
                .findFirst()
                .map(former ->
                        "the export after "
                                + former.file()
                                + " is damaged, or could not be written");
    }

    private static Stream<FormerExport> on(DiskExports disks) {
        return disks.working().stream()
                .filter(disk -> disk.generation() < disks.newest().recovery().generation())
                .map(DiskExports.OnDisk::directory)
                .flatMap(directory ->
                        directory
                                .newest(disks.newest().clusterId())
                                .map(export -> new FormerExport(directory, export))
                                .stream());
    }

    private Path file() {
        return directory.fileOf(export);
    }

    private List<AuditEntry> missingIn(ControlState state) {
        return Lineage.missingChanges(export.state(), state);
    }
}
