package io.ashlar.cli.client;

import io.ashlar.api.Call;
import io.ashlar.cli.common.CliException;
import java.io.Console;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The option {@code --yes}, and the prompt that it replaces. */
public class YesOption {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    boolean isGiven() {
        return yes;
    }

    /**
     * Sends a call. If it would reduce protection, it is sent again after confirmation. So is a
     * call with {@link Call#checkingProtection} if the node cannot check that.
     */
    <T> Reply<T> send(Call<T> call, Function<Call<T>, Reply<T>> sender) {
        return send(call, sender, reductions -> confirm(Action.deleting(reductions)));
    }

    /**
     * @param onReductions gets the text that completes "this would ..."; throws to give up
     */
    static <T> Reply<T> send(
            Call<T> call, Function<Call<T>, Reply<T>> sender, Consumer<String> onReductions) {
        try {
            return sender.apply(call);
        } catch (CliException e) {
            if (e.problem().startsWith("there is no query parameter 'reduceProtection'")) {
                onReductions.accept(
                        "make a change that may reduce protection, which this node's older release does not check");
                return sender.apply(call.withoutProtectionCheck());
            }
            if (!e.hasApiCode("reduces_protection")) {
                throw e;
            }
            onReductions.accept(e.problem().replaceFirst("^this would ", ""));
            return sender.apply(call.reducingProtection());
        }
    }

    /**
     * Prompts if necessary.
     *
     * @throws CliException unless the action is confirmed
     */
    public void confirm(Action action) {
        if (yes || !action.asks()) {
            return;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            if (action.deletes()) {
                throw CliException.failed(
                        "not done, since there is no terminal to confirm on; pass --yes to "
                                + action.what());
            }
            return;
        }
        String answer = console.readLine("This will %s. Continue? [y/N] ", action.what());
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
            throw CliException.failed("not done");
        }
    }
}
