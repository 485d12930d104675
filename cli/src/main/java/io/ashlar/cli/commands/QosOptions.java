package io.ashlar.cli.commands;

import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.VolumeText;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The QoS options of a volume or pool, and the request that applies them. */
public final class QosOptions {
    @Option(names = "--iops", paramLabel = "N", description = "Commands per second, at least 10.")
    private @Nullable Long iops;

    @Option(
            names = "--bandwidth",
            paramLabel = "SIZE",
            description = "Bytes per second, at least 1MiB, for example 100MiB.")
    private @Nullable String bandwidth;

    @Option(
            names = "--burst",
            paramLabel = "TIME",
            description =
                    "How long unused quota accumulates for a burst, for example 10s; up to 1h.")
    private @Nullable String burst;

    @Option(names = "--none", description = "Remove all limits.")
    private boolean isNone;

    /**
     * @param name of the volume or pool, for messages
     * @param free removes its limits
     */
    void change(
            Connection connection,
            String name,
            Call<?> free,
            Function<Schemas.Qos, Call<Schemas.Qos>> limit) {
        boolean isLimit = iops != null || bandwidth != null;
        if (isNone ? isLimit || burst != null : !isLimit) {
            throw connection.usage("give --iops, --bandwidth or both, or --none alone");
        }
        if (iops != null && iops <= 0) {
            throw connection.usage(
                    "--iops " + iops + " would block all I/O; --none removes the limits");
        }
        if (isNone) {
            connection.print(free, name + " has no limits\n");
            return;
        }
        Schemas.Qos wanted =
                new Schemas.Qos(
                        iops, connection.bytes(bandwidth), connection.optionalSeconds(burst));
        connection.print(
                limit.apply(wanted), qos -> name + " is limited to " + VolumeText.qos(qos) + "\n");
    }
}
