package io.ashlar.http.routes;

import io.ashlar.control.core.ControlException;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Pagination: {@code ?limit=} sets the page size, and a {@code Link} header (RFC 8288) names the
 * next page. A page starts after the key of the previous page's last item, so concurrent inserts
 * and deletes do not make it skip items.
 */
final class Pages {
    static final int LIMIT_MAX = 10_000;

    private Pages() {}

    static <T> ApiResponse numbered(ApiRequest request, List<T> all, ToLongFunction<T> key) {
        return of(request, all, key::applyAsLong, Long::valueOf);
    }

    static <T> ApiResponse named(ApiRequest request, List<T> all, Function<T, String> key) {
        return of(request, all, key, name -> name);
    }

    /**
     * @param key unique per item; pages are sorted by it
     */
    private static <T, K extends Comparable<K>> ApiResponse of(
            ApiRequest request, List<T> all, Function<T, K> key, Function<String, K> parse) {
        String after = request.query("after");
        if (request.query("limit") == null && after == null) {
            return ApiResponse.ok(all);
        }
        int limit = request.query("limit", 1, LIMIT_MAX, LIMIT_MAX);
        K begin = after == null ? null : parsed(after, parse);
        List<T> rest =
                all.stream()
                        .filter(item -> begin == null || key.apply(item).compareTo(begin) > 0)
                        .sorted(Comparator.comparing(key))
                        .limit(limit + 1L)
                        .toList();
        if (rest.size() <= limit) {
            return ApiResponse.ok(rest);
        }
        List<T> part = rest.subList(0, limit);
        Map<String, String> next = new TreeMap<>(request.query());
        next.put("after", String.valueOf(key.apply(part.getLast())));
        String link = "<" + request.path() + "?" + query(next) + ">; rel=\"next\"";
        return ApiResponse.ok(part).with(Map.of("Link", link));
    }

    private static <K> K parsed(String after, Function<String, K> parse) {
        try {
            return parse.apply(after);
        } catch (NumberFormatException e) {
            throw ControlException.invalid(
                    "'after' is '" + after + "'",
                    "follow the Link header of the previous response");
        }
    }

    private static String query(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(each ->
                        each.getKey()
                                + "="
                                + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }
}
