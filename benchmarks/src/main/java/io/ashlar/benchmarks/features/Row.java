package io.ashlar.benchmarks.features;

import org.jspecify.annotations.Nullable;

/** A result of the benchmark, and the result that it is compared with. */
enum Row {
    HOST_WRITE("`qemu-img convert -W` to a LUN", null),
    HOST_READ("`qemu-img convert -W` from a LUN", null),
    HOST_READ_FSYNC("the same, and `sync` of the copy", HOST_READ),
    RESTIC_BACKUP("`restic backup`", null),
    RESTIC_RESTORE("`restic restore`", null),
    IMPORT_RAW("`volume import`, raw", HOST_WRITE),
    IMPORT_QCOW2("`volume import`, qcow2", HOST_WRITE),
    IMPORT_STREAM("`volume import`, stream", HOST_WRITE),
    LIVE_IMPORT("`volume live-import`, until complete", HOST_WRITE),
    EXPORT_RAW("`volume export`, raw", HOST_READ),
    EXPORT_STREAM("`volume export`, stream", HOST_READ),
    NBD("`nbdcopy` of a snapshot", HOST_READ),
    BACKUP("backup to a directory", RESTIC_BACKUP),
    BACKUP_S3("backup to S3", RESTIC_BACKUP),
    EXTRACT("`backup extract`", RESTIC_RESTORE),
    RESTORE("restore from a directory, until complete", HOST_WRITE),
    RESTORE_S3("restore from S3, until complete", HOST_WRITE),
    FLATTEN("`volume flatten`", HOST_WRITE),
    MOVE_POOL("`volume move-pool`", HOST_WRITE),
    XCOPY("XCOPY, by `qemu-img convert -C`", HOST_WRITE),
    SCRUB("deep scrub", HOST_WRITE),
    REBUILD("rebuild of an empty node", HOST_WRITE),
    ENCODING("encoding, 2+1", HOST_WRITE),
    MIRROR("a mirror's first copy", HOST_WRITE),
    COMMAND_START("`volume list`", null);

    final String label;
    final @Nullable Row reference;

    Row(String label, @Nullable Row reference) {
        this.label = label;
        this.reference = reference;
    }
}
