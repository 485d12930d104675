package io.ashlar.cli.client;

import io.ashlar.api.Call;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** The options of a command that calls the API, and asks before a destructive change. */
public final class ConfirmingConnection extends Connection {
    @Mixin private Confirmation confirmation;

    public Confirmation confirmation() {
        return confirmation;
    }

    /** Sends a change after confirmation, or as a dry run, and prints the result. */
    public <T> void change(Action action, Call<T> call, Function<T, String> done) {
        if (proceeds(action, call)) {
            print(call, done);
        }
    }

    public void change(Action action, Call<?> call, String done) {
        if (proceeds(action, call)) {
            print(call, done);
        }
    }

    /** Returns true when the change is confirmed. A dry run is sent and printed here instead. */
    public boolean proceeds(Action action, Call<?> call) {
        return confirmation.proceeds(action, would -> print(call.dryRun(), would));
    }
}
