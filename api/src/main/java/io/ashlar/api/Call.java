package io.ashlar.api;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/**
 * An operation with its arguments, from {@link Api}. The client chooses the node, the token and any
 * retries.
 *
 * @param <T> the body of a successful response
 * @param path URL-encoded, without the query
 * @param query not encoded, in the order in which it is sent
 * @param body a byte array is sent as it is, anything else as JSON
 * @param result {@code T}
 */
public record Call<T>(
        String method,
        String path,
        Map<String, String> query,
        @Nullable Object body,
        JavaType result) {
    private static final String REDUCE_PROTECTION = "reduceProtection";

    static <T> Call<T> of(
            String method,
            String pattern,
            @Nullable Object body,
            Class<?> result,
            Class<?>... elements) {
        var types = ClientJson.MAPPER.getTypeFactory();
        return new Call<>(
                method,
                pattern,
                Map.of(),
                body,
                elements.length == 0
                        ? types.constructType(result)
                        : types.constructParametricType(result, elements));
    }

    /** Fills in a parameter of the path. */
    Call<T> segment(String name, Object value) {
        return new Call<>(
                method,
                path.replace("{" + name + "}", encoded(value.toString())),
                query,
                body,
                result);
    }

    /** Adds a query parameter, unless it is null or false, which older nodes may not know. */
    Call<T> with(String name, @Nullable Object value) {
        if (value == null || value.equals(false)) {
            return this;
        }
        Map<String, String> longer = new LinkedHashMap<>(query);
        longer.put(name, value.toString());
        return new Call<>(method, path, Collections.unmodifiableMap(longer), body, result);
    }

    /** The same change, to be validated and answered but not made. */
    public Call<T> dryRun() {
        return with("dryRun", true);
    }

    /**
     * The same change, for a node that refuses it if it reduces protection. A node of release 0.7.0
     * or earlier, which does not check that, refuses the parameter instead.
     */
    public Call<T> checkingProtection() {
        return with(REDUCE_PROTECTION, "false");
    }

    /** Reverts {@link #checkingProtection}. */
    public Call<T> withoutProtectionCheck() {
        Map<String, String> shorter = new LinkedHashMap<>(query);
        shorter.remove(REDUCE_PROTECTION);
        return new Call<>(method, path, Collections.unmodifiableMap(shorter), body, result);
    }

    /** The same change, with the confirmation that it may reduce protection. */
    public Call<T> reducingProtection() {
        return with(REDUCE_PROTECTION, true);
    }

    /** The same change, for which hosts are taken to have dropped the volumes that it concerns. */
    public Call<T> assumeDetached(boolean isAssumed) {
        return with("assumeDetached", isAssumed);
    }

    /** The same mapping, which a host with a stale view sees only once it has dropped that. */
    public Call<T> keepOut() {
        return with("keepOut", true);
    }

    /**
     * One page of a list.
     *
     * @param after the cursor from the previous page; null for the first page
     */
    public Call<T> page(int limit, @Nullable String after) {
        return with("limit", limit).with("after", after);
    }

    /** The URL-encoded path and query. */
    public String target() {
        return query.isEmpty()
                ? path
                : query.entrySet().stream()
                        .map(each -> each.getKey() + "=" + encoded(each.getValue()))
                        .collect(Collectors.joining("&", path + "?", ""));
    }

    /** Colons and commas are common in names and lists, and need no escaping (RFC 3986). */
    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":")
                .replace("%2C", ",");
    }

    /** Leaves out the body, which may hold secrets. */
    @Override
    public String toString() {
        return method + " " + target();
    }
}
