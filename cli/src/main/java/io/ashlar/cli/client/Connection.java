package io.ashlar.cli.client;

import io.ashlar.api.Call;
import io.ashlar.common.ByteSize;
import io.ashlar.common.TimeSpan;
import java.nio.file.Path;
import java.util.Map;
import java.util.Stack;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of every command that calls the API. */
public class Connection extends FormattedOutput {
    @Option(
            names = "--api",
            paramLabel = "URL",
            description =
                    "Nodes to connect to, separated by commas. Default: $ASHLAR_API, else those"
                            + " of 'ashlar login', the development cluster or this machine's node.")
    private String api = "";

    @Option(
            names = "--local",
            paramLabel = "CONFIG",
            arity = "0..1",
            fallbackValue = NodeFile.DEFAULT_PATH,
            preprocessor = OnlyAttached.class,
            description = "Use this machine's node and its admin token, which needs root.")
    private @Nullable Path local;

    /** Takes a value only as {@code --local=CONFIG}, so that a following name is not mistaken. */
    static final class OnlyAttached implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> arguments,
                CommandSpec command,
                ArgSpec option,
                Map<String, Object> info) {
            if (" ".equals(info.get("separator"))) {
                arguments.push(NodeFile.DEFAULT_PATH);
            }
            return false;
        }
    }

    public ClusterClient client() {
        if (local == null) {
            return Target.client(api);
        }
        if (!api.isEmpty()) {
            throw usage("--local and --api exclude each other; leave one out");
        }
        return Target.local(local);
    }

    /** Sends the call, and returns its result. */
    public <T> T call(Call<T> call) {
        return client().call(call);
    }

    public <T> Reply<T> send(Call<T> call) {
        return client().send(call);
    }

    /** Sends the call, and prints its response as JSON or YAML, or else the text. */
    public void print(Call<?> call, String forPeople) {
        print(send(call).json(), () -> forPeople);
    }

    public <T> void print(Call<T> call, Function<T, String> forPeople) {
        print(send(call), forPeople);
    }

    public <T> void print(Reply<T> reply, Function<T, String> forPeople) {
        print(reply.json(), () -> forPeople.apply(reply.value()));
    }

    public long seconds(String text) {
        if (TimeSpan.isAmbiguous(text)) {
            throw usage(
                    "'" + text + "' could mean minutes or months; write for example 1min or 30d");
        }
        return TimeSpan.seconds(text)
                .orElseThrow(() ->
                        usage(
                                "'"
                                        + text
                                        + "' is not a time; write for example 90s, 10min, 2h or 1d"));
    }

    public @Nullable Long bytes(@Nullable String text) {
        try {
            return text == null ? null : ByteSize.parse(text);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    public @Nullable Long optionalSeconds(@Nullable String text) {
        return text == null ? null : seconds(text);
    }

    /** Also accepts a time of day, such as 02:00. */
    public @Nullable Long offsetSeconds(@Nullable String text) {
        return text == null ? null : TimeSpan.secondsOfDay(text).orElseGet(() -> seconds(text));
    }
}
