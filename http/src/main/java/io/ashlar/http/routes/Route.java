package io.ashlar.http.routes;

import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An operation of the contract, with its handler. {@link Routes} has them all.
 *
 * @param pattern the path's segments; {@code {name}} stands for a parameter
 * @param role the least role that may use it
 * @param admitsProjects whether a project's token may use it
 * @param query the names of its query parameters
 * @param isDirect whether it bypasses {@link Changes}, so that it needs no leader, its response is
 *     not stored, and its handler writes any audit entry
 */
record Route(
        String method,
        List<String> pattern,
        String role,
        boolean admitsProjects,
        boolean takesBody,
        Set<String> query,
        boolean isDirect,
        Handler handler) {

    @FunctionalInterface
    interface Handler {
        /**
         * @param path the values of the pattern's parameters
         */
        ApiResponse handle(ApiRequest request, Map<String, String> path);
    }

    @Override
    public String toString() {
        return method + " " + String.join("/", pattern);
    }
}
