package io.ashlar.http.routes;

import io.ashlar.control.Operations;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.history.HistoryOperations;
import io.ashlar.http.contract.ApiRequest;
import java.util.Arrays;
import java.util.List;

/** The history of I/O and capacity. */
final class HistoryRoutes {
    private static final int STEPS_DEFAULT = 60;

    private HistoryRoutes() {}

    static void add(Routes routes, Operations ops) {
        routes.get("/v1/history", (r, p) -> ops.history.cluster(range(r)));
        routes.get("/v1/pools/{pool}/history", (r, p) -> ops.history.pool(p.get("pool"), range(r)));
        routes.get(
                "/v1/volumes/{volume}/history",
                (r, p) -> ops.history.volume(p.get("volume"), range(r)));
        routes.get("/v1/capacity/history", (r, p) -> ops.history.capacity(range(r)));
        routes.get("/v1/local/history", (r, p) -> ops.local.history(query(r)));
    }

    private static HistoryOperations.Range range(ApiRequest request) {
        int minute = HistoryQuery.MINUTE_SECONDS;
        return new HistoryOperations.Range(
                request.query("step", minute, HistoryQuery.STEP_SECONDS_MAX, minute),
                request.query("steps", 1, HistoryQuery.STEPS_MAX, STEPS_DEFAULT),
                request.query("skip", 0, HistoryOperations.SKIP_MAX, 0));
    }

    private static HistoryQuery query(ApiRequest request) {
        String name = request.query("kind");
        HistoryQuery.Kind kind =
                Arrays.stream(HistoryQuery.Kind.values())
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                ControlException.invalid(
                                        "'kind' is missing or unknown",
                                        "give one of " + List.of(HistoryQuery.Kind.values())));
        HistoryOperations.Range range = range(request);
        return new HistoryQuery(
                kind,
                request.bytes("id"),
                request.bytes("from"),
                range.stepSeconds(),
                range.steps());
    }
}
