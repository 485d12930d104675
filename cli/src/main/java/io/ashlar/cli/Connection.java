package io.ashlar.cli;

import io.ashlar.cli.setup.NodeFile;
import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Options that every command which talks to nodes has. */
final class Connection {
    enum Output {
        table,
        json,
        yaml
    }

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Option(
            names = "--api",
            paramLabel = "URL",
            description =
                    "Nodes to connect to, separated by commas. Default: $ASHLAR_API, else the"
                            + " development cluster, then this machine's node.")
    private String api = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table (default), json or yaml.")
    private Output output = Output.table;

    ApiClient client() {
        String fromEnvironment = System.getenv("ASHLAR_API");
        String urls =
                !api.isEmpty()
                        ? api
                        : fromEnvironment != null && !fromEnvironment.isBlank()
                                ? fromEnvironment
                                : ApiClient.DEFAULT_URLS
                                        + NodeFile.localApi().map(local -> "," + local).orElse("");
        return new ApiClient(urls);
    }

    boolean isForPeople() {
        return output == Output.table;
    }

    Output output() {
        return output;
    }

    PrintWriter out() {
        return spec.commandLine().getOut();
    }

    void warn(String warning) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("ashlar: warning: " + warning);
        err.flush();
    }

    ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Prints what the node answered, or what the caller makes of it. */
    void print(JsonNode json, Supplier<String> forPeople) {
        out().print(
                        switch (output) {
                            case table -> forPeople.get();
                            case json -> ApiClient.pretty(json) + "\n";
                            case yaml -> Yaml.of(json);
                        });
        out().flush();
    }
}
