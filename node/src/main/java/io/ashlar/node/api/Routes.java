package io.ashlar.node.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The API's route table. Each handler class adds its own routes while the API is constructed. */
public final class Routes {
    /** Serves one route. */
    @FunctionalInterface
    public interface Handler {
        ApiResponse handle(ApiRequest request, PathParameters path);
    }

    /** The values of a pattern's {@code {name}} segments. */
    public record PathParameters(Map<String, String> values) {
        public String get(String name) {
            return values.getOrDefault(name, "");
        }
    }

    /**
     * @param carriesData whether the route transfers volume data or a stream key; such a request
     *     bypasses {@link Changes}, so it needs no leader, its response is not stored, and its
     *     handler writes any audit entry
     */
    record Route(String method, List<String> pattern, Handler handler, boolean carriesData) {}

    private final List<Route> routes = new ArrayList<>();

    public void get(String pattern, Handler handler) {
        add("GET", pattern, handler);
    }

    /** Adds a paginated list with numeric keys. */
    public <T> void numbered(
            String pattern, Function<ApiRequest, List<T>> list, ToLongFunction<T> key) {
        get(pattern, (r, p) -> Pages.of(r, list.apply(r), key::applyAsLong, Long::valueOf));
    }

    /** Adds a paginated list with text keys. */
    public <T> void named(
            String pattern, Function<ApiRequest, List<T>> list, Function<T, String> key) {
        get(pattern, (r, p) -> Pages.of(r, list.apply(r), key, name -> name));
    }

    public void add(String method, String pattern, Handler handler) {
        routes.add(new Route(method, List.of(pattern.split("/", -1)), handler, false));
    }

    /** Adds a route that bypasses {@link Changes}; see {@link Route#carriesData}. */
    public void addData(String method, String pattern, Handler handler) {
        routes.add(new Route(method, List.of(pattern.split("/", -1)), handler, true));
    }

    List<Route> all() {
        return Collections.unmodifiableList(routes);
    }
}
