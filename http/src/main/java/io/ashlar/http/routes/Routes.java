package io.ashlar.http.routes;

import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The API's route table. Each feature adds its routes while the API is constructed. */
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

    /** Returns the body of a successful response. */
    @FunctionalInterface
    public interface Call {
        Object run(ApiRequest request, PathParameters path);
    }

    public void get(String pattern, Call call) {
        add("GET", pattern, call);
    }

    /** Adds a route that answers 200. */
    public void add(String method, String pattern, Call call) {
        raw(method, pattern, (r, p) -> ApiResponse.ok(call.run(r, p)));
    }

    /** Adds a POST that answers 201. */
    public void create(String pattern, Call call) {
        raw("POST", pattern, (r, p) -> ApiResponse.created(call.run(r, p)));
    }

    /** Adds a DELETE that answers 204. */
    public void delete(String pattern, BiConsumer<ApiRequest, PathParameters> call) {
        raw(
                "DELETE",
                pattern,
                (r, p) -> {
                    call.accept(r, p);
                    return ApiResponse.empty();
                });
    }

    /** Adds a paginated list with numeric keys. */
    public <T> void numbered(
            String pattern, Function<ApiRequest, List<T>> list, ToLongFunction<T> key) {
        raw("GET", pattern, (r, p) -> Pages.of(r, list.apply(r), key::applyAsLong, Long::valueOf));
    }

    /** Adds a paginated list with text keys. */
    public <T> void named(
            String pattern, Function<ApiRequest, List<T>> list, Function<T, String> key) {
        raw("GET", pattern, (r, p) -> Pages.of(r, list.apply(r), key, name -> name));
    }

    /** Adds a route whose handler builds the response. */
    public void raw(String method, String pattern, Handler handler) {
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
