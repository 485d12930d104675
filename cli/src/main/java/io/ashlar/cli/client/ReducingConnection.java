package io.ashlar.cli.client;

import io.ashlar.api.Call;
import picocli.CommandLine.Mixin;

/** The options of a command that asks only if the cluster finds that it would reduce protection. */
public final class ReducingConnection extends Connection {
    @Mixin private YesOption yes;

    @Override
    public <T> Reply<T> send(Call<T> call) {
        return yes.send(call, super::send);
    }
}
