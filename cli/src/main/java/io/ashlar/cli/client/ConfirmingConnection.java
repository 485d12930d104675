package io.ashlar.cli.client;

import io.ashlar.api.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** The options of a command that calls the API, and asks before a destructive change. */
public final class ConfirmingConnection extends Connection {
    @Mixin private Confirmation confirmation;

    public Confirmation confirmation() {
        return confirmation;
    }

    @Override
    public <T> Reply<T> send(Call<T> call) {
        return confirmation.send(call, super::send);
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
        return confirmation.proceeds(action, _ -> printDryRun(action, call));
    }

    private <T> void printDryRun(Action action, Call<T> call) {
        List<String> reductions = new ArrayList<>();
        Reply<T> reply = YesOption.send(call.dryRun(), super::send, reductions::add);
        print(
                reply.json(),
                (reductions.isEmpty() ? action : action.and(reductions.getFirst()))::would);
    }
}
