package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.backup.store.StorageException;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.access.Authenticator;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiPath;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.support.BundleWriter;
import io.ashlar.metadata.hosts.ViewPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin API, independent of the transport: it routes, authorizes and validates requests.
 * Handlers block, so they run on virtual threads. A change is answered after it commits, and is
 * then visible through every node.
 */
public final class AdminApi {
    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

    private static final String DRY_RUN = "dryRun";
    static final String REDUCE_PROTECTION = "reduceProtection";

    /** By query parameter. */
    private static final List<Map.Entry<String, ViewPolicy>> VIEW_POLICIES =
            List.of(
                    Map.entry("assumeDetached", ViewPolicy.ASSUME_DETACHED),
                    Map.entry("detached", ViewPolicy.DETACHED),
                    Map.entry("keepOut", ViewPolicy.KEEP_OUT));

    /** What a cluster may need before it can finalize: to lose, readmit or recover a node. */
    private static final Set<String> CHANGES_WHILE_WAITING =
            Set.of(
                    "DELETE /v1/nodes/{node}",
                    "POST /v1/join-tokens",
                    "POST /v1/join-tokens/{id}/revoke",
                    "POST /v1/join",
                    "POST /v1/witness-certificates",
                    "POST /v1/local/recovery",
                    "POST /v1/recovery/release",
                    "POST /v1/recovery/finish");

    public static final Schemas.Failure INTERNAL_FAILURE =
            new Schemas.Failure(
                    "internal",
                    "the node failed to answer, which is a bug",
                    "report it, with the error from the node's log");

    private final List<Route> routes;
    private final Changes changes;
    private final Operations operations;

    /**
     * @param diagnostics adds this node's files to a support bundle, given the log size limit in
     *     bytes
     */
    public AdminApi(
            Operations operations, NodeClient nodes, ObjIntConsumer<BundleWriter> diagnostics) {
        this.operations = operations;
        ControlAccess control = operations.control;
        LocalNode local = operations.local;
        var requests = new ChangeRequests(local.id(), control.env().wallClock(), local.clock());
        changes = new Changes(control, requests);
        var bundles =
                new SupportBundles(
                        control, local.id(), local.metrics(), nodes, diagnostics, this::handle);
        routes =
                Routes.of(
                        operations,
                        new Handlers(
                                operations, nodes, bundles, new AuditEvents(control, requests)));
    }

    /** Whether the route bypasses {@link Changes}. */
    public boolean isDirect(String method, String path) {
        return route(method, path).filter(Route::isDirect).isPresent();
    }

    /** Whether the route needs no token. */
    public boolean isPublic(String method, String path) {
        return route(method, path)
                .filter(route -> route.role().equals(Caller.ANYONE_ROLE))
                .isPresent();
    }

    /** Whether the request or its response carries up to 1 MiB of volume data, or of device ids. */
    public boolean carriesPiece(String method, String path) {
        return route(method, path)
                .filter(route ->
                        route.isDirect()
                                && Set.of("data", "recovery").contains(route.pattern().getLast()))
                .isPresent();
    }

    private Optional<Route> route(String method, String path) {
        String wanted = method.equals("HEAD") ? "GET" : method;
        List<String> segments = List.of(path.split("/", -1));
        for (Route route : routes) {
            if (ApiPath.matches(route.pattern(), segments) && route.method().equals(wanted)) {
                return Optional.of(route);
            }
        }
        return Optional.empty();
    }

    /** Throws a {@link ControlException} if the caller may not use the route. Needs no body. */
    public void authorize(Caller caller, String method, String path) {
        route(method, path).ifPresent(route -> authorize(caller, route));
    }

    private void authorize(Caller caller, Route route) {
        if (operations.access.authenticator.isPresent()
                || caller.grant() instanceof Caller.OfPeer) {
            operations.access.authenticator.ifPresent(secure -> secure.checkNotRevoked(caller));
            caller.checkAllowed(route.role());
            if (!caller.project().isEmpty() && !route.admitsProjects()) {
                throw ControlException.forbidden(
                        "this concerns the whole cluster, and the token is limited to project "
                                + caller.project(),
                        "ask an administrator");
            }
        }
    }

    /** Every route as {@code METHOD /path}, for documentation and its test. */
    List<String> routes() {
        return routes.stream().map(Route::toString).toList();
    }

    public Operations operations() {
        return operations;
    }

    /** Empty if the API is open. */
    public Optional<ApiSecurity> security() {
        return operations.security;
    }

    /** Identifies the caller; throws a {@link ControlException} if authentication fails. */
    public Caller authenticate(Authenticator.Presented request) {
        return operations
                .access
                .peerAuthenticator
                .authenticate(request)
                .or(() ->
                        operations.access.authenticator.map(secure -> secure.authenticate(request)))
                .orElseGet(() -> new Caller(request.origin(), request.user()));
    }

    /** Handles a request; never throws. */
    public ApiResponse handle(ApiRequest request) {
        try {
            return dispatch(request);
        } catch (ControlException e) {
            return ApiResponse.of(e);
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", request.method(), request.path(), e);
            return ApiResponse.json(500, INTERNAL_FAILURE);
        }
    }

    private ApiResponse dispatch(ApiRequest request) {
        List<String> segments = List.of(request.path().split("/", -1));
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        TreeSet<String> methods = new TreeSet<>();
        for (Route route : routes) {
            Map<String, String> parameters = ApiPath.match(route.pattern(), segments);
            if (parameters == null) {
                continue;
            }
            if (route.method().equals(method)) {
                authorize(request.caller(), route);
                checkInput(route, request);
                checkNotWaiting(route);
                Supplier<ApiResponse> handler =
                        () ->
                                ProjectContext.call(
                                        request.caller().project(),
                                        () ->
                                                ControlAccess.under(
                                                        viewPolicy(route, request),
                                                        () -> run(route, request, parameters)));
                return method.equals("GET") || route.isDirect()
                        ? handler.get()
                        : changes.handle(request, handler);
            }
            methods.add(route.method());
        }
        if (methods.isEmpty()) {
            throw ControlException.notFound(
                    "there is nothing at " + request.path(),
                    "GET /v1/openapi.json lists the operations");
        }
        String remedy = "use " + String.join(" or ", methods);
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        Map<String, String> allow = Map.of("Allow", String.join(", ", methods));
        if (method.equals("OPTIONS")) {
            return ApiResponse.empty().with(allow);
        }
        var failure =
                new Schemas.Failure(
                        "method_not_allowed",
                        request.method() + " is not possible at " + request.path(),
                        remedy);
        return ApiResponse.json(405, failure).with(allow);
    }

    private void checkNotWaiting(Route route) {
        if (!route.method().equals("GET") && !CHANGES_WHILE_WAITING.contains(route.toString())) {
            operations
                    .local
                    .status()
                    .upgradeWait()
                    .ifPresent(wait -> {
                        throw UpgradeWait.refusal(wait);
                    });
        }
    }

    /** The first that the request selects, of those that the operation has. */
    private static ViewPolicy viewPolicy(Route route, ApiRequest request) {
        return VIEW_POLICIES.stream()
                .filter(each ->
                        route.query().contains(each.getKey()) && request.flag(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(ViewPolicy.REFUSE);
    }

    private static ApiResponse run(Route route, ApiRequest request, Map<String, String> path) {
        try {
            return route.handler().handle(request, path);
        } catch (StorageException e) {
            throw ControlException.of(e);
        }
    }

    /**
     * Rejects a change with a parameter or body that the contract does not define, so that a
     * mistyped or misplaced {@code dryRun} cannot apply it. Reads ignore unknown parameters,
     * because monitors and browsers add their own.
     */
    private static void checkInput(Route route, ApiRequest request) {
        if (route.method().equals("GET")) {
            return;
        }
        if (!route.isDirect() && !route.takesBody() && request.hasBody()) {
            throw ControlException.invalid(
                    "this operation takes no body, and nothing was done",
                    "leave the body out; options such as dryRun go into the query");
        }
        if (!request.query().isEmpty()) {
            Set<String> known = new HashSet<>(route.query());
            if (!route.isDirect()) {
                known.add(DRY_RUN); // a handler without a dry run rejects it
                known.add(REDUCE_PROTECTION);
            }
            request.checkQuery(known);
        }
    }
}
