package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.http.contract.Contract;
import io.ashlar.http.contract.Json;
import io.ashlar.security.Secrets;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/** Compares the contract with the routes, and with the records that are generated from it. */
class ContractTest {
    private static final String SCHEMAS = "#/components/schemas/";
    private static final List<String> METHODS = List.of("get", "put", "post", "delete", "patch");
    private static final JsonNode DOCUMENT = Contract.document();

    /** Protects who generates a client: the document is one for other people's programs, too. */
    @Test
    void anOpenApiParserFindsNothingWrong() {
        ParseOptions options = new ParseOptions();
        options.setResolve(true);
        var result =
                new OpenAPIV3Parser()
                        .readContents(Json.MAPPER.writeValueAsString(DOCUMENT), null, options);
        assertThat(result.getMessages()).isEmpty();
        assertThat(result.getOpenAPI().getPaths()).hasSameSizeAs(DOCUMENT.path("paths"));
    }

    /** Protects callers who compare versions: the version rises when a path or a schema changes. */
    @Test
    void theVersionRisesWithThePathsAndSchemas() throws IOException {
        String digest =
                Secrets.hash(
                        structure(DOCUMENT.path("paths")) + structure(DOCUMENT.path("components")));
        List<String> history =
                Files.readAllLines(Path.of("src/test/resources/contract-versions.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .toList();
        assertThat(history.getLast())
                .as("raise info.version in openapi.yaml, and append it to contract-versions.txt")
                .isEqualTo(DOCUMENT.at("/info/version").asString() + " " + digest);
        assertThat(history.stream().map(line -> line.split(" ")[0]))
                .doesNotHaveDuplicates()
                .isSortedAccordingTo(Comparator.comparing(ModuleDescriptor.Version::parse));
    }

    /** A part of the document without its prose, and with sorted keys. */
    private static String structure(JsonNode node) {
        if (!node.isObject()) {
            return node.isArray()
                    ? node.valueStream().map(ContractTest::structure).toList().toString()
                    : node.toString();
        }
        Map<String, String> fields = new TreeMap<>();
        node.forEachEntry((key, value) -> {
            if (value.isObject() || !key.matches("summary|description|x-ashlar-(verbs|audit)")) {
                fields.put(key, structure(value));
            }
        });
        return fields.toString();
    }

    /**
     * Protects handlers and clients, whose arguments are all text: they come in the path's order.
     */
    @Test
    void pathParametersAreDeclaredInTheirOrder() {
        DOCUMENT.path("paths")
                .forEachEntry((path, item) -> {
                    for (String method : METHODS.stream().filter(item::has).toList()) {
                        var declared =
                                Stream.of(item, item.path(method))
                                        .flatMap(each -> each.path("parameters").valueStream())
                                        .map(each ->
                                                each.has("$ref")
                                                        ? DOCUMENT.at(
                                                                each.path("$ref")
                                                                        .asString()
                                                                        .substring(1))
                                                        : each)
                                        .filter(each -> each.path("in").asString().equals("path"))
                                        .map(each -> "{" + each.path("name").asString() + "}");
                        assertThat(declared)
                                .as("%s %s", method, path)
                                .containsExactlyElementsOf(
                                        Stream.of(path.split("/"))
                                                .filter(each -> each.startsWith("{"))
                                                .toList());
                    }
                });
    }

    /** Protects callers: the served document says nothing of the node's code. */
    @Test
    void theServedDocumentNamesNoHandlers() {
        assertThat(DOCUMENT.toString())
                .doesNotContain("x-ashlar-handler", "x-ashlar-common", "x-ashlar-builder");
    }

    /** Protects callers: each route is in the document, and nothing else is. */
    @Test
    void theDocumentHasEveryRoute() {
        List<String> operations = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : DOCUMENT.path("paths").properties()) {
            for (String method : METHODS) {
                if (path.getValue().has(method)) {
                    operations.add(method.toUpperCase(java.util.Locale.ROOT) + " " + path.getKey());
                }
            }
        }
        assertThat(operations).containsExactlyInAnyOrderElementsOf(ApiFixture.routes());
    }

    /** Protects callers: what is answered and taken has the documented fields and types. */
    @TestFactory
    Stream<DynamicTest> schemasAreThoseOfTheRecords() {
        List<Class<?>> types =
                Arrays.stream(Schemas.class.getDeclaredClasses())
                        .filter(type -> type.isRecord())
                        .toList();
        assertThat(new TreeSet<>(types.stream().map(Class::getSimpleName).toList()))
                .containsAll(
                        DOCUMENT.path("components").path("schemas").propertyNames().stream()
                                .filter(name -> !name.matches("Chap|Health|Phase"))
                                .toList());
        return types.stream()
                .map(type -> DynamicTest.dynamicTest(type.getSimpleName(), () -> check(type)));
    }

    private static void check(Class<?> type) {
        JsonNode schema = DOCUMENT.path("components").path("schemas").path(type.getSimpleName());
        List<String> names = new ArrayList<>();
        List<String> required = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            names.add(component.getName());
            AnnotatedType annotated = component.getAnnotatedType();
            boolean mayBeNull = isNullable(annotated);
            if (!mayBeNull) {
                required.add(component.getName());
            }
            JsonNode property = schema.path("properties").path(component.getName());
            assertThat(shape(property)).as(component.getName()).isEqualTo(shape(annotated));
        }
        assertThat(schema.path("properties").propertyNames())
                .containsExactlyInAnyOrderElementsOf(names);
        assertThat(schema.path("required").valueStream().map(JsonNode::asString))
                .containsExactlyInAnyOrderElementsOf(required);
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    /** What a schema says a value is, in short: {@code integer64?}, {@code [Node]}. */
    private static String shape(JsonNode schema) {
        if (schema.has("anyOf")) {
            return shape(schema.path("anyOf").get(0)) + "?";
        }
        if (schema.has("$ref")) {
            return schema.path("$ref").asString().substring(SCHEMAS.length());
        }
        JsonNode type = schema.path("type");
        String name = type.isArray() ? type.get(0).asString() : type.asString();
        String shape =
                switch (name) {
                    case "array" -> "[" + shape(schema.path("items")) + "]";
                    case "object" -> "{" + shape(schema.path("additionalProperties")) + "}";
                    case "integer" ->
                            schema.path("format").asString("").equals("int64") ? "long" : "int";
                    case "string" ->
                            schema.path("format").asString("").equals("uuid") ? "uuid" : name;
                    default -> name;
                };
        return shape + (type.isArray() ? "?" : "");
    }

    private static String shape(AnnotatedType annotated) {
        String suffix = isNullable(annotated) ? "?" : "";
        if (annotated instanceof AnnotatedParameterizedType generic) {
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            return (arguments.length == 1
                            ? "[" + shape(arguments[0]) + "]"
                            : "{" + shape(arguments[1]) + "}")
                    + suffix;
        }
        return name((Class<?>) annotated.getType()) + suffix;
    }

    private static String name(Class<?> type) {
        if (type == int.class || type == Integer.class) {
            return "int";
        }
        if (type == long.class || type == Long.class) {
            return "long";
        }
        if (type == double.class || type == Double.class) {
            return "number";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "boolean";
        }
        if (type == UUID.class) {
            return "uuid";
        }
        return type == String.class ? "string" : type.getSimpleName();
    }
}
