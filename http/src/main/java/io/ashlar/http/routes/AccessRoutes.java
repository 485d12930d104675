package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.access.JoinTokenOperations;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.cluster.NodeRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Tokens, joins, single sign-on, locks, cluster keys and projects. */
final class AccessRoutes {
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(30);

    private AccessRoutes() {}

    static void add(Routes routes, Operations ops, NodeClient nodes, AuditEvents audit) {
        routes.get("/v1/identity", (r, p) -> r.caller().identity());
        routes.named("/v1/tokens", r -> ops.tokens.list(), Schemas.Token::name);
        routes.raw(
                "POST",
                "/v1/tokens",
                (r, p) ->
                        ApiResponse.secret(
                                201,
                                ops.tokens.create(r.body(Schemas.CreateToken.class), r.caller())));
        routes.delete(
                "/v1/tokens/{token}",
                (r, p) -> ops.tokens.revoke(p.get("token"), r.flag("keepCreated"), r.caller()));

        // Joins must work without a leader, so they bypass Changes.
        routes.get("/v1/join-tokens", (r, p) -> ops.joinTokens.list());
        routes.get("/v1/local/join-tokens", (r, p) -> ops.joinTokens.listLocal());
        routes.addData(
                "POST",
                "/v1/join-tokens",
                (r, p) -> {
                    var token =
                            ops.joinTokens.create(
                                    r.body(Schemas.CreateJoinToken.class), r.caller());
                    audit.record(
                            r,
                            Map.of("id", String.valueOf(token.id()), "expires", token.expires()));
                    return ApiResponse.secret(201, token);
                });
        routes.addData(
                "POST",
                "/v1/join-tokens/{id}/revoke",
                (r, p) -> revoke(ops.joinTokens, nodes, audit, r, p.get("id")));
        routes.get("/v1/join", (r, p) -> ops.joins.outline(r.caller()));
        routes.addData(
                "POST",
                "/v1/join",
                (r, p) -> {
                    ops.joins.authorize(r.caller());
                    return ApiResponse.secret(
                            200, ops.joins.join(r.body(Schemas.Join.class), r.caller()));
                });
        routes.addData(
                "POST",
                "/v1/witness-certificates",
                (r, p) ->
                        ApiResponse.ok(
                                ops.witnessCertificates.renew(
                                        r.body(Schemas.RenewWitnessCertificate.class))));

        routes.get("/v1/sso", (r, p) -> ops.sso.offer());
        routes.get("/v1/sso/settings", (r, p) -> ops.sso.show());
        routes.add(
                "PUT",
                "/v1/sso/settings",
                (r, p) -> ops.sso.set(r.body(Schemas.SsoSettings.class)));
        routes.delete("/v1/sso/settings", (r, p) -> ops.sso.turnOff());
        routes.addData(
                "POST",
                "/v1/sso/redirects",
                (r, p) ->
                        ApiResponse.secret(
                                201, ops.sso.beginInBrowser(r.body(Schemas.BeginSso.class))));
        routes.addData(
                "POST",
                "/v1/sso/devices",
                (r, p) -> ApiResponse.secret(201, ops.sso.beginOnDevice()));
        routes.addData(
                "POST",
                "/v1/sso/tokens",
                (r, p) ->
                        ApiResponse.secret(
                                201,
                                ops.sso.complete(r.body(Schemas.CompleteSso.class), r.caller())));

        routes.get("/v1/locks", (r, p) -> ops.locks.show());
        routes.add(
                "PATCH",
                "/v1/locks",
                (r, p) -> ops.locks.set(r.body(Schemas.SetLocks.class), r.caller()));
        routes.delete("/v1/locks/changes/{change}", (r, p) -> ops.locks.cancel(p.get("change")));
        routes.add(
                "POST",
                "/v1/locks/release",
                (r, p) -> ops.locks.release(r.body(Schemas.ReleaseLocks.class), r.caller()));

        routes.get("/v1/keys", (r, p) -> ops.keys.list());
        routes.add("POST", "/v1/keys/rotate", (r, p) -> ops.keys.rotate());
        routes.addData(
                "POST", "/v1/stream-keys", (r, p) -> ApiResponse.created(ops.keys.makeStreamKey()));
        routes.addData(
                "POST",
                "/v1/stream-keys/open",
                (r, p) ->
                        ApiResponse.ok(
                                ops.keys.openStreamKey(
                                        r.body(Schemas.OpenStreamKey.class), r.caller())));

        String project = "/v1/projects/{project}";
        routes.named("/v1/projects", r -> ops.projects.list(), Schemas.Project::name);
        routes.create(
                "/v1/projects", (r, p) -> ops.projects.create(r.body(Schemas.CreateProject.class)));
        routes.get(project, (r, p) -> ops.projects.show(p.get("project")));
        routes.delete(project, (r, p) -> ops.projects.delete(p.get("project")));
        routes.add(
                "PUT",
                project + "/quotas",
                (r, p) -> ops.projects.setQuotas(p.get("project"), r.body(Schemas.Quotas.class)));
        routes.add(
                "PUT",
                project + "/hosts/{host}",
                (r, p) -> ops.projects.assign(p.get("project"), p.get("host"), true));
        routes.add(
                "DELETE",
                project + "/hosts/{host}",
                (r, p) -> ops.projects.assign(p.get("project"), p.get("host"), false));
    }

    /** Forwards the request if another node has issued the token. */
    private static ApiResponse revoke(
            JoinTokenOperations tokens,
            NodeClient nodes,
            AuditEvents audit,
            ApiRequest request,
            String id) {
        Optional<NodeRecord> issuer = tokens.otherIssuer(id);
        if (issuer.isPresent()) {
            return audit.onBehalfOf(
                    request,
                    () -> nodes.post(issuer.get(), request.path(), Map.of(), FORWARD_TIMEOUT));
        }
        tokens.revoke(id);
        audit.record(request, Map.of());
        return ApiResponse.empty();
    }
}
