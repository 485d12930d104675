package io.ashlar.cli.client;

import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.Yaml;
import java.util.function.Supplier;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The option of every command that prints a result for people or for programs. */
public class FormattedOutput extends Invocation {
    public enum Output {
        table,
        json,
        yaml
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table (default), json or yaml.")
    private Output output = Output.table;

    public boolean isForPeople() {
        return output == Output.table;
    }

    public Output output() {
        return output;
    }

    /** Prints the result as JSON or YAML, or the caller's text. */
    public void print(JsonNode json, Supplier<String> forPeople) {
        write(
                switch (output) {
                    case table -> forPeople.get();
                    case json -> ClusterClient.pretty(json) + "\n";
                    case yaml -> Yaml.of(json);
                });
    }
}
