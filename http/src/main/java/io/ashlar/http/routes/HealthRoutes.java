package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.health.SlowestOperations;
import io.ashlar.control.health.StatisticsOperations;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import java.nio.charset.StandardCharsets;

/** Health, events, metrics and I/O statistics. */
final class HealthRoutes {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private HealthRoutes() {}

    static void add(Routes routes, Operations ops) {
        routes.get("/v1/health", (r, p) -> ops.health.report());
        routes.add(
                "PUT",
                "/v1/health/mutes/{code}",
                (r, p) -> ops.health.mute(p.get("code"), r.body(Schemas.SetMute.class)));
        routes.delete(
                "/v1/health/mutes/{code}",
                (r, p) -> ops.health.unmute(p.get("code"), r.query("subject")));
        routes.get("/v1/channels", (r, p) -> ops.channels.list());
        routes.add(
                "PUT",
                "/v1/channels/{channel}",
                (r, p) -> ops.channels.set(p.get("channel"), r.body(Schemas.SetChannel.class)));
        routes.delete("/v1/channels/{channel}", (r, p) -> ops.channels.delete(p.get("channel")));
        routes.add(
                "POST",
                "/v1/channels/{channel}/test",
                (r, p) -> ops.channels.test(p.get("channel")));
        routes.get("/v1/local/quorum", (r, p) -> ops.notifier.quorumReport());
        routes.get("/v1/events", (r, p) -> ops.health.events());
        routes.raw(
                "GET",
                "/metrics",
                (r, p) ->
                        new ApiResponse(
                                200,
                                PROMETHEUS_TEXT,
                                ops.health.metrics().getBytes(StandardCharsets.UTF_8)));

        routes.get("/v1/statistics", (r, p) -> ops.statistics.all(seconds(r)));
        routes.get(
                "/v1/volumes/{volume}/statistics",
                (r, p) -> ops.statistics.volume(p.get("volume"), seconds(r)));
        routes.get(
                "/v1/slowest",
                (r, p) ->
                        ops.slowest.slowest(
                                r.query("seconds", 1, SlowestOperations.SECONDS_MAX, 60),
                                r.query("rows", 1, SlowestOperations.ROWS_MAX, 20)));
        routes.get("/v1/local/slowest", (r, p) -> ops.slowest.local());
        routes.get(
                "/v1/local/statistics",
                (r, p) -> r.flag("brief") ? ops.statistics.localBrief() : ops.statistics.local());
    }

    private static int seconds(ApiRequest request) {
        return request.query("seconds", 1, StatisticsOperations.SECONDS_MAX, 1);
    }
}
