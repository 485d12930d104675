package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.DiskChecks;

/** The contents of one SMART report. */
record Reading(Schemas.Disk disk, Extent extent) {
    enum Extent {
        /** There is no report, or it has no result of the disk's health check. */
        NONE,
        /** Some of smartctl's commands have failed. */
        PARTIAL,
        COMPLETE
    }

    static Reading none(String name, String reason) {
        return new Reading(
                Schemas.Disk.builder()
                        .name(name)
                        .status(DiskChecks.UNKNOWN)
                        .problem(reason)
                        .build(),
                Extent.NONE);
    }
}
