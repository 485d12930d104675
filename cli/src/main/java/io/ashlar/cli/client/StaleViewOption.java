package io.ashlar.cli.client;

import io.ashlar.api.Call;
import picocli.CommandLine.Option;

/** The option of the commands that can expose other contents to a host's stale view. */
public final class StaleViewOption {
    @Option(
            names = "--assume-detached",
            description =
                    "You have made sure that no host still has a device, queued writes or cached"
                            + " data that this change concerns. If one does, it can damage data.")
    private boolean isAssumed;

    public <T> Call<T> applyTo(Call<T> call) {
        return call.assumeDetached(isAssumed);
    }
}
