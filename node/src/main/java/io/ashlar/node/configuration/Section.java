package io.ashlar.node.configuration;

import io.ashlar.node.exit.OperatorException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * One YAML mapping of the configuration file. It tracks its path, so that errors name the file and
 * key, and the keys that were read, so that misspelt ones are detected.
 */
final class Section {
    private final Path file;
    private final String path;
    private final JsonNode node;
    private final Set<String> known = new TreeSet<>();

    Section(Path file, String path, JsonNode node) {
        this.file = file;
        this.path = path;
        this.node = node;
    }

    /** An exception that names file, key, problem and remedy. */
    OperatorException wrong(String key, String problem) {
        return OperatorException.configuration(file + ": " + place(key) + ": " + problem);
    }

    private String place(String key) {
        return path.isEmpty() ? key : key.isEmpty() ? path : path + "." + key;
    }

    /** Whether the key is present and not null. */
    boolean has(String key) {
        known.add(key);
        return node.hasNonNull(key);
    }

    boolean isText(String key, String text) {
        return has(key) && text.equals(node.path(key).stringValue(null));
    }

    private JsonNode required(String key, String form) {
        if (!has(key)) {
            throw wrong(key, "missing; add " + form);
        }
        return node.path(key);
    }

    /** A mapping below this one. */
    Section section(String key, String form) {
        JsonNode value = required(key, form);
        if (!value.isObject()) {
            throw wrong(key, "is not a mapping; write " + form);
        }
        return new Section(file, place(key), value);
    }

    /** A mapping that may be absent, and is then empty. */
    Section optionalSection(String key, String form) {
        return has(key)
                ? section(key, form)
                : new Section(file, place(key), MissingNode.getInstance());
    }

    /** A parser for one of several names. */
    static <T> Function<String, T> oneOf(Function<String, Optional<T>> named) {
        return text ->
                named.apply(text)
                        .orElseThrow(
                                () -> new IllegalArgumentException("there is no '" + text + "'"));
    }

    /** The elements of a list, at least one. */
    List<JsonNode> list(String key, String form) {
        JsonNode value = required(key, form);
        if (!value.isArray() || value.isEmpty()) {
            throw wrong(key, "is not a list with at least one entry; write " + form);
        }
        return value.valueStream().toList();
    }

    /** A list of mappings, at least one. */
    List<Section> sections(String key, String form) {
        List<Section> sections = new ArrayList<>();
        for (JsonNode element : list(key, form)) {
            String place = place(key) + "[" + sections.size() + "]";
            if (!element.isObject()) {
                throw wrong(key + "[" + sections.size() + "]", "is not a mapping; write " + form);
            }
            sections.add(new Section(file, place, element));
        }
        return sections;
    }

    /** Parses a scalar; errors from {@code parse} get the file and key added. */
    <T> T text(String key, String form, Function<String, T> parse) {
        return parsed(key, required(key, form), form, parse);
    }

    /** One scalar, or a list of 1 to {@code max} scalars. */
    <T> List<T> texts(String key, String form, int max, Function<String, T> parse) {
        if (!required(key, form).isArray()) {
            return List.of(text(key, form, parse));
        }
        List<JsonNode> elements = list(key, form);
        if (elements.size() > max) {
            throw wrong(key, "has " + elements.size() + " entries; write at most " + max);
        }
        List<T> values = new ArrayList<>();
        for (JsonNode element : elements) {
            values.add(parsed(key + "[" + values.size() + "]", element, form, parse));
        }
        return values;
    }

    private <T> T parsed(String key, JsonNode value, String form, Function<String, T> parse) {
        if (!value.isValueNode()) {
            throw wrong(key, "is not a plain value; write " + form);
        }
        try {
            return parse.apply(value.asString());
        } catch (IllegalArgumentException e) {
            throw wrong(key, e.getMessage() + "; write " + form);
        }
    }

    /** Like {@link #text}, with a default. */
    <T> T text(String key, String form, Function<String, T> parse, T absent) {
        return has(key) ? text(key, form, parse) : absent;
    }

    /** An integer in a range. */
    int integer(String key, int min, int max) {
        JsonNode value = required(key, "a whole number, " + min + " to " + max);
        // Quoted numbers are accepted, because templates and spreadsheets produce them.
        String text = value.isValueNode() ? value.asString().strip() : "";
        boolean isWhole = text.matches("-?[0-9]{1,18}");
        if (!isWhole || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw wrong(
                    key,
                    "'"
                            + value.asString()
                            + "' is not a whole number in "
                            + min
                            + " to "
                            + max
                            + "; correct it");
        }
        return Integer.parseInt(text);
    }

    int integer(String key, int min, int max, int absent) {
        return has(key) ? integer(key, min, max) : absent;
    }

    boolean bool(String key, boolean absent) {
        if (!has(key)) {
            return absent;
        }
        JsonNode value = required(key, "true or false");
        String text = value.isValueNode() ? value.asString().strip() : "";
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw wrong(key, "'" + text + "' is not true or false; write one of them");
        };
    }

    /** Rejects unknown keys. Call it after all keys have been read. */
    void end() {
        for (String key : node.propertyNames()) {
            if (!known.contains(key)) {
                throw wrong(key, "unknown key; known here: " + String.join(", ", known));
            }
        }
    }

    /** The keys of a mapping whose keys are data. */
    List<String> keys() {
        return List.copyOf(node.propertyNames());
    }
}
