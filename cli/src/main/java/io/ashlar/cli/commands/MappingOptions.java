package io.ashlar.cli.commands;

import io.ashlar.api.Schemas;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code ashlar volume map}. */
final class MappingOptions {
    @Option(names = "--read-only", description = "The hosts see a write-protected disk.")
    private @Nullable Boolean readOnly;

    @Option(
            names = "--exclusive",
            description =
                    "Refuse if the volume has another mapping, and refuse others while this one exists.")
    private @Nullable Boolean exclusive;

    @Option(
            names = "--avoid-lun-reuse",
            description =
                    "Skip the 128 LUNs most recently unmapped from the hosts, for which they may have stale devices.")
    private @Nullable Boolean avoidLunReuse;

    Schemas.MapVolume request(@Nullable Integer lun) {
        return new Schemas.MapVolume(lun, readOnly, exclusive, avoidLunReuse);
    }
}
