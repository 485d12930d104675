package io.ashlar.http.contract;

import io.ashlar.api.Call;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import java.lang.invoke.MethodType;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * An API request, independent of the transport.
 *
 * @param method GET, HEAD, POST, PUT, PATCH, DELETE or OPTIONS
 * @param path without the query; see {@link ApiPath}
 * @param query one value per name
 * @param body may be empty
 * @param key the idempotency key; empty if there is none
 */
public record ApiRequest(
        String method,
        String path,
        Map<String, String> query,
        byte[] body,
        Caller caller,
        String key) {
    /** Header in which {@code ashlar} names the user that runs it. */
    public static final String USER_HEADER = "Ashlar-User";

    /** Header in which a node that forwards a request names its source address. */
    public static final String FOR_HEADER = "Ashlar-For";

    /** Header in which a node that forwards a request names its token. */
    public static final String TOKEN_HEADER = "Ashlar-Token-Name";

    public ApiRequest {
        query = Map.copyOf(query);
    }

    public ApiRequest(String method, String path, Map<String, String> query, byte[] body) {
        this(method, path, query, body, Caller.UNKNOWN, "");
    }

    /** A GET from within this node. */
    public static ApiRequest of(Call<?> call, Caller caller) {
        String path = ApiPath.of(call.path(), URI.create(call.path()).getPath());
        return new ApiRequest(call.method(), path, call.query(), new byte[0], caller, "");
    }

    /**
     * Rejects unknown query parameters.
     *
     * @param known the names that the operation accepts
     */
    public void checkQuery(Set<String> known) {
        for (String name : new TreeSet<>(query.keySet())) {
            if (!known.contains(name)) {
                String meant =
                        known.stream()
                                .filter(name::equalsIgnoreCase)
                                .map(other -> "write '" + other + "'; ")
                                .findFirst()
                                .orElse("");
                throw ControlException.invalid(
                        "there is no query parameter '" + name + "' here, and nothing was done",
                        meant
                                + (known.isEmpty()
                                        ? "leave it out"
                                        : "there are: " + String.join(", ", new TreeSet<>(known))));
            }
        }
    }

    /** Whether the body has content; clients send an empty object for no body. */
    public boolean hasBody() {
        return !new String(body, StandardCharsets.ISO_8859_1).matches("\\s*(\\{\\s*}|null)?\\s*");
    }

    /** Parses the body; unknown fields are rejected by name. */
    public <T> T body(Class<T> type) {
        if (body.length == 0) {
            throw ControlException.invalid("the request has no body", "send a JSON object");
        }
        try {
            T value = Json.MAPPER.readValue(body, type);
            if (value == null) {
                throw ControlException.invalid("the body is null", "send a JSON object");
            }
            return value;
        } catch (JacksonException e) {
            throw wrongBody(e);
        }
    }

    /** Describes a parse error in terms of the JSON, not of Java types. */
    private static ControlException wrongBody(JacksonException e) {
        String field =
                e.getPath().stream()
                        .map(part ->
                                part.getPropertyName() == null
                                        ? Integer.toString(part.getIndex())
                                        : part.getPropertyName())
                        .collect(Collectors.joining("."));
        return switch (e) {
            case UnrecognizedPropertyException unknown ->
                    ControlException.invalid(
                            "the body has a field '" + field + "', which is unknown here",
                            "there are: "
                                    + unknown.getKnownPropertyIds().stream()
                                            .map(String::valueOf)
                                            .sorted()
                                            .collect(Collectors.joining(", ")));
            case InputCoercionException _ ->
                    ControlException.invalid(
                            (field.isEmpty() ? "a" : "'" + field + "': the")
                                    + " number is out of its range",
                            "correct it; GET /v1/openapi.json lists the fields and their types");
            case StreamReadException _ -> {
                var place = e.getLocation();
                yield ControlException.invalid(
                        "the body is not what is expected: it is not JSON"
                                + (place == null
                                        ? ""
                                        : " from line %s, column %s on"
                                                .formatted(place.getLineNr(), place.getColumnNr())),
                        "send a JSON object with the documented fields");
            }
            case MismatchedInputException wrong when !field.isEmpty() ->
                    ControlException.invalid(
                            "'" + field + "' is not " + kind(wrong.getTargetType()),
                            "correct it; GET /v1/openapi.json lists the fields and their types");
            default ->
                    ControlException.invalid(
                            "the body is not what is expected",
                            "send a JSON object with the documented fields");
        };
    }

    private static String kind(@Nullable Class<?> type) {
        if (type == null) {
            return "what is expected";
        }
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        return Number.class.isAssignableFrom(boxed)
                ? "a whole number in its range"
                : boxed == Boolean.class
                        ? "true or false"
                        : boxed == String.class
                                ? "a text"
                                : boxed == UUID.class
                                        ? "an id such as 6ba7b810-9dad-41d1-80b4-00c04fd430c8"
                                        : Collection.class.isAssignableFrom(boxed)
                                                ? "a list"
                                                : "an object";
    }

    public @Nullable String query(String key) {
        return query.get(key);
    }

    /** A boolean query parameter; false if absent. */
    public boolean flag(String key) {
        String text = query.getOrDefault(key, "false");
        if (!text.equals("true") && !text.equals("false")) {
            throw ControlException.invalid("'" + key + "' is '" + text + "'", "give true or false");
        }
        return text.equals("true");
    }

    /** A number of bytes from the query; 0 if absent. */
    public long bytes(String key) {
        return number(key, 0, Long.MAX_VALUE - 1, 0, "give a number of bytes");
    }

    /** An integer query parameter. */
    public int query(String key, int min, int max, int absent) {
        return (int) number(key, min, max, absent, "give a number in " + min + " to " + max);
    }

    private long number(String key, long min, long max, long absent, String remedy) {
        String text = query.get(key);
        if (text == null) {
            return absent;
        }
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw ControlException.invalid("'" + key + "' is '" + text + "'", remedy);
    }
}
