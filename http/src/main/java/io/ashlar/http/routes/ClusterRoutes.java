package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.cluster.DigestOperations;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.jobs.JobCommand;
import java.time.Duration;
import java.util.Locale;

/** Status, nodes, devices, pools, jobs, settings, upgrades and recovery. */
final class ClusterRoutes {
    /** Covers closing the old device and formatting the new one. */
    private static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(60);

    private ClusterRoutes() {}

    static void add(Routes routes, Operations ops, NodeClient nodes) {
        routes.get("/v1/status", (r, p) -> ops.cluster.status());
        routes.get("/v1/local", (r, p) -> ops.cluster.local());
        routes.named("/v1/placement-groups", r -> ops.cluster.groups(), Schemas.Group::id);
        routes.get(
                "/v1/placement-groups/{group}/digest",
                (r, p) ->
                        ops.digests.digests(
                                p.get("group"),
                                r.query("after"),
                                r.query(
                                        "limit",
                                        1,
                                        DigestOperations.CHUNKS_MAX,
                                        DigestOperations.CHUNKS_MAX),
                                r.flag("blocks")));
        routes.get("/v1/capacity", (r, p) -> ops.capacity.all(r.query("lose")));
        routes.get("/v1/local/capacity", (r, p) -> ops.capacity.local());
        routes.get("/v1/scrub", (r, p) -> ops.scrubs.state());
        routes.get("/v1/ok-to-stop", (r, p) -> ops.stopChecks.check(r.query("nodes")));

        String node = "/v1/nodes/{node}";
        routes.numbered("/v1/nodes", r -> ops.cluster.nodes(), Schemas.Node::id);
        routes.get(node, (r, p) -> ops.cluster.node(p.get("node")));
        routes.add(
                "PUT",
                node + "/state",
                (r, p) ->
                        ops.nodes.setState(p.get("node"), r.body(Schemas.NodeState.class).state()));
        routes.add(
                "POST",
                node + "/replace",
                (r, p) -> ops.nodes.replace(p.get("node"), r.body(Schemas.ReplaceNode.class)));
        routes.add(
                "PUT",
                node + "/settings",
                (r, p) -> ops.nodes.set(p.get("node"), r.body(Schemas.NodeSettings.class)));
        routes.delete(node, (r, p) -> ops.nodes.remove(p.get("node"), r.flag("acceptDataLoss")));
        routes.add(
                "PUT",
                node + "/devices/{device}/state",
                (r, p) ->
                        ops.devices.setState(
                                p.get("node"), p.get("device"), r.body(Schemas.DeviceState.class)));
        routes.add(
                "PUT",
                node + "/devices/{device}/settings",
                (r, p) ->
                        ops.devices.set(
                                p.get("node"),
                                p.get("device"),
                                r.body(Schemas.DeviceSettings.class)));
        routes.raw(
                "POST",
                node + "/devices/{device}/replace",
                (r, p) -> replaceDevice(ops, nodes, r, p.get("node"), p.get("device")));

        String pool = "/v1/pools/{pool}";
        routes.numbered("/v1/pools", r -> ops.pools.list(), Schemas.Pool::id);
        routes.create("/v1/pools", (r, p) -> ops.pools.create(r.body(Schemas.CreatePool.class)));
        routes.get(pool, (r, p) -> ops.pools.show(p.get("pool")));
        routes.delete(pool, (r, p) -> ops.pools.delete(p.get("pool")));
        routes.add(
                "PUT",
                pool + "/settings",
                (r, p) -> ops.pools.set(p.get("pool"), r.body(Schemas.PoolSettings.class)));
        routes.add(
                "PUT",
                pool + "/qos",
                (r, p) -> ops.qos.limitPool(p.get("pool"), r.body(Schemas.Qos.class)));
        routes.add(
                "PUT",
                pool + "/latency",
                (r, p) -> ops.qos.setLatency(p.get("pool"), r.body(Schemas.LatencyTarget.class)));
        routes.delete(pool + "/qos", (r, p) -> ops.qos.freePool(p.get("pool")));

        routes.numbered("/v1/jobs", r -> ops.jobs.list(), Schemas.Job::id);
        routes.get("/v1/jobs/{job}", (r, p) -> ops.jobs.show(p.get("job")));
        routes.create("/v1/jobs", (r, p) -> ops.jobs.start(r.body(Schemas.StartJob.class)));
        for (JobCommand.ChangeJob.Wish wish : JobCommand.ChangeJob.Wish.values()) {
            routes.add(
                    "POST",
                    "/v1/jobs/{job}/" + wish.name().toLowerCase(Locale.ROOT),
                    (r, p) -> ops.jobs.change(p.get("job"), wish));
        }

        routes.get("/v1/settings", (r, p) -> ops.settings.show());
        routes.add(
                "PATCH",
                "/v1/settings",
                (r, p) -> ops.settings.change(r.body(Schemas.Settings.class)));
        routes.get("/v1/upgrade", (r, p) -> ops.upgrades.show());
        routes.add("POST", "/v1/upgrade/finalize", (r, p) -> ops.upgrades.finalizeUpgrade());
        routes.get("/v1/recovery", (r, p) -> ops.recovery.show());
        routes.raw(
                "GET",
                "/v1/recovery/backup",
                (r, p) -> ApiResponse.secret(200, ops.recovery.backup()));
        routes.add(
                "POST",
                "/v1/recovery/release",
                (r, p) -> ops.recovery.release(r.body(Schemas.ReleaseVolumes.class)));
        routes.add("POST", "/v1/recovery/finish", (r, p) -> ops.recovery.finish());
    }

    /** Forwards the request if the device belongs to another node. */
    private static ApiResponse replaceDevice(
            Operations ops, NodeClient nodes, ApiRequest request, String node, String device) {
        var body = request.body(Schemas.ReplaceDevice.class);
        String path = request.path() + (ChangeRequest.isCurrentDryRun() ? "?dryRun=true" : "");
        return ops.devices
                .otherNode(node, device)
                .map(other -> nodes.post(other, path, body, REPLACE_TIMEOUT))
                .or(() -> ops.devices.replace(node, device, body).map(ApiResponse::ok))
                .orElseGet(ApiResponse::empty);
    }
}
