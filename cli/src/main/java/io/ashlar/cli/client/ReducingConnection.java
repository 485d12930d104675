package io.ashlar.cli.client;

import io.ashlar.api.Call;
import picocli.CommandLine.Mixin;

/**
 * The options of a command that asks only if its change would reduce protection, or if the node
 * does not check that.
 */
public final class ReducingConnection extends Connection {
    @Mixin private YesOption yes;

    @Override
    public <T> Reply<T> send(Call<T> call) {
        return yes.send(
                call.method().equals("GET") ? call : call.checkingProtection(), super::send);
    }
}
