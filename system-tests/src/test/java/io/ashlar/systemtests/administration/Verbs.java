package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs verbs of the {@code ashlar} command, holds what they print against the contract that the
 * node serves, and remembers which were run.
 */
final class Verbs {
    /** The completion script names each command with the words that lead to it. */
    private static final Pattern COMMAND = Pattern.compile("local cmds\\d+=\\(([^)]+)\\)");

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private final DevCluster cluster;
    private final JsonNode contract;
    private final SchemaRegistry schemas =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Set<String> all = new TreeSet<>();
    private final Set<String> run = new TreeSet<>();

    Verbs(DevCluster cluster) throws Exception {
        this.cluster = cluster;
        this.contract = cluster.api(1).contract();
        Program.Result script =
                Program.run(java.time.Duration.ofMinutes(1), program(), "completion");
        Matcher matcher = COMMAND.matcher(script.orThrow().output());
        while (matcher.find()) {
            all.add(matcher.group(1).replace("\"", "").strip());
        }
        assertThat(all).as("verbs that the completion script knows").contains("volume create");
        all.removeIf(verb -> all.stream().anyMatch(other -> other.startsWith(verb + " ")));
        run.addAll(
                List.of(
                        "health",
                        "health mute",
                        "health unmute",
                        "support-bundle")); // in MonitoringIT
        run.add("completion");
        run.addAll(List.of("check", "bench")); // in CheckIT and BenchIT
        run.addAll(List.of("cluster init", "node join", "node run")); // in DeployIT
        // In the suite "security".
        run.addAll(List.of("cluster secure", "node token", "node enroll", "login", "logout"));
        run.addAll(List.of("token create", "token list", "token revoke"));
        run.addAll(List.of("token list-join", "token revoke-join"));
        // In the suite "recovery".
        run.addAll(List.of("node rejoin", "recovery backup", "recovery start"));
        run.addAll(List.of("recovery show", "recovery release", "recovery finish"));
    }

    private static String program() {
        return System.getProperty("ashlar.home") + "/bin/ashlar";
    }

    /** Notes a verb that was run otherwise. */
    void note(String verb) {
        assertThat(all).contains(verb);
        run.add(verb);
    }

    /** Those that nobody has run. */
    Set<String> left() {
        Set<String> left = new TreeSet<>(all);
        left.removeAll(run);
        return left;
    }

    /**
     * Runs a verb, which must succeed, as people see it and as programs do.
     *
     * @param verb its words
     * @param arguments the others
     * @return what it prints with {@code -o json}
     */
    JsonNode run(String verb, String... arguments) throws Exception {
        note(verb);
        List<String> words = new ArrayList<>(Arrays.asList(verb.split(" ")));
        words.addAll(List.of(arguments));
        words.addAll(List.of("-o", "json"));
        String output = cluster.ashlar(1, words.toArray(String[]::new)).orThrow().output();
        JsonNode json = MAPPER.readTree(output);
        check(verb, json);
        return json;
    }

    private void check(String verb, JsonNode json) {
        List<String> complaints = new ArrayList<>();
        for (JsonNode path : contract.path("paths")) {
            for (JsonNode operation : path) {
                if (operation
                        .path("x-ashlar-verbs")
                        .valueStream()
                        .anyMatch(v -> v.asString().equals(verb))) {
                    List<String> wrong = complaints(operation.path("responses"), json);
                    if (wrong.isEmpty()) {
                        return;
                    }
                    complaints.addAll(wrong);
                }
            }
        }
        throw new AssertionError(
                "'ashlar %s' prints what the contract does not say: %s%n%s"
                        .formatted(verb, complaints, json));
    }

    /** Of all good answers, since the one with a body comes without its status here. */
    private List<String> complaints(JsonNode responses, JsonNode json) {
        List<String> complaints = new ArrayList<>();
        for (String status : List.of("200", "201", "204")) {
            JsonNode response = responses.path(status);
            if (response.isMissingNode()) {
                continue;
            }
            if (status.equals("204")) {
                if (json.isObject() && json.isEmpty()) {
                    return List.of();
                }
                complaints.add("there is a body");
                continue;
            }
            ObjectNode schema = MAPPER.createObjectNode();
            schema.set("components", contract.path("components"));
            schema.putArray("allOf")
                    .add(response.path("content").path("application/json").path("schema"));
            Schema compiled = schemas.getSchema(schema);
            List<String> wrong = compiled.validate(json).stream().map(Object::toString).toList();
            if (wrong.isEmpty()) {
                return List.of();
            }
            complaints.addAll(wrong);
        }
        return complaints;
    }
}
