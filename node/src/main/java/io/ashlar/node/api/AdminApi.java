package io.ashlar.node.api;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.common.RandomSource;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.node.api.Routes.Route;
import io.ashlar.node.api.access.AuditHandler;
import io.ashlar.node.api.access.Authenticator;
import io.ashlar.node.api.access.JoinHandlers;
import io.ashlar.node.api.access.JoinTokenHandlers;
import io.ashlar.node.api.access.JoinTokens;
import io.ashlar.node.api.access.KeyHandlers;
import io.ashlar.node.api.access.PeerAuthenticator;
import io.ashlar.node.api.access.ProjectHandlers;
import io.ashlar.node.api.access.TokenHandlers;
import io.ashlar.node.api.backups.PolicyHandlers;
import io.ashlar.node.api.backups.RepositoryHandlers;
import io.ashlar.node.api.backups.RestoreHandlers;
import io.ashlar.node.api.cluster.ClusterHandlers;
import io.ashlar.node.api.cluster.DeviceHandlers;
import io.ashlar.node.api.cluster.JobHandlers;
import io.ashlar.node.api.cluster.JobStamps;
import io.ashlar.node.api.cluster.NodeHandlers;
import io.ashlar.node.api.cluster.PoolHandlers;
import io.ashlar.node.api.cluster.RecoveryHandlers;
import io.ashlar.node.api.cluster.SettingsHandlers;
import io.ashlar.node.api.cluster.StopCheckHandler;
import io.ashlar.node.api.cluster.UpgradeHandlers;
import io.ashlar.node.api.hosts.HostGroupHandlers;
import io.ashlar.node.api.hosts.HostHandlers;
import io.ashlar.node.api.hosts.HostSecretHandlers;
import io.ashlar.node.api.hosts.Mapper;
import io.ashlar.node.api.hosts.PathHandlers;
import io.ashlar.node.api.hosts.Unmapping;
import io.ashlar.node.api.local.LocalNode;
import io.ashlar.node.api.mirrors.MirrorHandlers;
import io.ashlar.node.api.mirrors.PairingHandlers;
import io.ashlar.node.api.mirrors.PeerHandlers;
import io.ashlar.node.api.monitoring.CapacityHandlers;
import io.ashlar.node.api.monitoring.DigestHandler;
import io.ashlar.node.api.monitoring.EventRecorder;
import io.ashlar.node.api.monitoring.HealthHandlers;
import io.ashlar.node.api.monitoring.ScrubHandlers;
import io.ashlar.node.api.monitoring.StatisticsHandlers;
import io.ashlar.node.api.monitoring.SupportBundles;
import io.ashlar.node.api.snapshots.CloneHandlers;
import io.ashlar.node.api.snapshots.ExportAudit;
import io.ashlar.node.api.snapshots.ImportHandlers;
import io.ashlar.node.api.snapshots.ImportWrites;
import io.ashlar.node.api.snapshots.ScheduleHandlers;
import io.ashlar.node.api.snapshots.SnapshotContents;
import io.ashlar.node.api.snapshots.SnapshotHandlers;
import io.ashlar.node.api.snapshots.TransferThrottle;
import io.ashlar.node.api.volumes.DurabilityHandler;
import io.ashlar.node.api.volumes.FenceHandlers;
import io.ashlar.node.api.volumes.QosHandlers;
import io.ashlar.node.api.volumes.ResizeHandler;
import io.ashlar.node.api.volumes.TrashHandlers;
import io.ashlar.node.api.volumes.VolumeHandlers;
import io.ashlar.node.backup.Repositories;
import io.ashlar.node.mirror.MirrorCommands;
import io.ashlar.node.mirror.MirrorServices;
import io.ashlar.node.mirror.PeerClients;
import io.ashlar.node.mirror.PointReader;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

    public static final ClusterSchemas.Failure INTERNAL_FAILURE =
            new ClusterSchemas.Failure(
                    "internal",
                    "the node failed to answer, which is a bug",
                    "look at the log of the node, and report what it has of this");

    private final Routes routes = new Routes();
    private final Changes changes;
    private final Optional<ApiSecurity> security;
    private final Optional<Authenticator> authenticator;
    private final PeerAuthenticator peerAuthenticator;
    private final MirrorServices mirrors;
    private final EventRecorder eventRecorder;

    public AdminApi(
            MetadataClient metadata,
            LocalNode local,
            Peers peers,
            RandomSource random,
            Optional<ApiSecurity> security) {
        ControlAccess control = new ControlAccess(metadata);
        changes = new Changes(control, local);
        this.security = security;
        AuditEvents events = new AuditEvents(control, local);
        JoinTokens joinTokens =
                new JoinTokens(local.self().node(), control, InstantSource.system());
        authenticator = security.map(secure -> new Authenticator(secure, control, joinTokens));
        ClusterHandlers cluster = new ClusterHandlers(control, local, peers);
        FenceHandlers fences = new FenceHandlers(control, local, peers);
        JobStamps stamps = new JobStamps(local);
        KeyHandlers keys = new KeyHandlers(control, cluster, local);
        Unmapping unmapping = new Unmapping(control, local);
        VolumeHandlers volumes =
                new VolumeHandlers(control, cluster, fences, keys, unmapping, random);
        Mapper mapper = new Mapper(control, unmapping, volumes);
        HostHandlers hosts = new HostHandlers(control, unmapping, mapper);
        SnapshotHandlers snapshots = new SnapshotHandlers(control, local);
        TransferThrottle throttle =
                new TransferThrottle(() -> local.importWriter().isHostIoQueued());
        SnapshotContents contents = new SnapshotContents(control, local.groups(), throttle);

        routes.get("/v1/openapi.json", (r, p) -> ApiResponse.ok(Contract.document()));

        cluster.addRoutes(routes);
        new NodeHandlers(control, cluster, local, stamps).addRoutes(routes);
        new StopCheckHandler(control, cluster).addRoutes(routes);
        new DeviceHandlers(control, local, peers).addRoutes(routes);
        var capacity = new CapacityHandlers(control, local, peers);
        new PoolHandlers(control, () -> capacity.all(null)).addRoutes(routes);
        new JobHandlers(control, cluster, stamps).addRoutes(routes);
        new SettingsHandlers(control).addRoutes(routes);
        new UpgradeHandlers(control, cluster).addRoutes(routes);
        new RecoveryHandlers(control, local).addRoutes(routes);

        volumes.addRoutes(routes);
        fences.addRoutes(routes);
        new TrashHandlers(control, volumes).addRoutes(routes);
        new CloneHandlers(control, volumes, snapshots).addRoutes(routes);
        new QosHandlers(control).addRoutes(routes);
        new DurabilityHandler(control, volumes, snapshots).addRoutes(routes);
        new ResizeHandler(control, local, volumes, snapshots, contents).addRoutes(routes);

        snapshots.addRoutes(routes);
        contents.addRoutes(routes, new ExportAudit(control, local, events));
        new ScheduleHandlers(control).addRoutes(routes);
        new ImportHandlers(control, local, volumes, snapshots, contents, throttle)
                .addRoutes(routes);

        Repositories repositories = new Repositories(() -> local.keys().keys());
        new RepositoryHandlers(control, local, peers, keys, repositories).addRoutes(routes);
        new PolicyHandlers(control).addRoutes(routes);
        new RestoreHandlers(control, volumes, stamps, repositories).addRoutes(routes);
        peerAuthenticator = new PeerAuthenticator(control);
        mirrors =
                new MirrorServices(
                        control,
                        new MirrorCommands(control, snapshots, volumes),
                        new PeerClients(control, () -> local.keys().keys()),
                        new PointReader(control, local.groups(), throttle),
                        new ImportWrites(local),
                        throttle);
        new PairingHandlers(control, keys, events, security).addRoutes(routes);
        new MirrorHandlers(mirrors).addRoutes(routes);
        new PeerHandlers(mirrors, events).addRoutes(routes);

        hosts.addRoutes(routes);
        new HostSecretHandlers(control, keys, hosts).addRoutes(routes);
        new HostGroupHandlers(control, unmapping, mapper).addRoutes(routes);
        new PathHandlers(control, local, peers).addRoutes(routes);

        keys.addRoutes(routes);
        new TokenHandlers(control, security).addRoutes(routes);
        new JoinTokenHandlers(control, local.self().node(), peers, security, joinTokens, events)
                .addRoutes(routes);
        new JoinHandlers(control, local, security, joinTokens).addRoutes(routes);
        new ProjectHandlers(control).addRoutes(routes);
        new AuditHandler(control).addRoutes(routes);

        new HealthHandlers(control, cluster, local).addRoutes(routes);
        eventRecorder = new EventRecorder(control, cluster);
        capacity.addRoutes(routes);
        new StatisticsHandlers(control, local, peers).addRoutes(routes);
        new ScrubHandlers(control, cluster).addRoutes(routes);
        new DigestHandler(control, local).addRoutes(routes);
        new SupportBundles(control, local, peers, this::handle).addRoutes(routes);
    }

    /** Whether the route transfers volume data or a stream key. */
    public boolean carriesData(String method, String path) {
        return route(method, path).filter(Route::carriesData).isPresent();
    }

    /** Whether the request or its response carries up to 1 MiB of volume data. */
    public boolean carriesPiece(String method, String path) {
        return route(method, path)
                .filter(route -> route.carriesData() && route.pattern().getLast().equals("data"))
                .isPresent();
    }

    private Optional<Route> route(String method, String path) {
        String wanted = method.equals("HEAD") ? "GET" : method;
        List<String> segments = List.of(path.split("/", -1));
        return routes.all().stream()
                .filter(route ->
                        route.method().equals(wanted)
                                && ApiPath.match(route.pattern(), segments) != null)
                .findFirst();
    }

    /** Throws an {@link ApiException} if the caller may not use the route. Needs no body. */
    public void authorize(Caller caller, String method, String path) {
        route(method, path).ifPresent(route -> authorize(caller, route));
    }

    private void authorize(Caller caller, Route route) {
        if (authenticator.isPresent() || caller.grant() instanceof Caller.OfPeer) {
            authenticator.ifPresent(secure -> secure.checkNotRevoked(caller));
            String path = String.join("/", route.pattern());
            caller.checkAllowed(Contract.roleOf(route.method(), path));
            if (!caller.project().isEmpty() && !Contract.admitsProjects(route.method(), path)) {
                throw new ApiException(
                        403,
                        "forbidden",
                        "this concerns the whole cluster, and the token is limited to project "
                                + caller.project(),
                        "ask an administrator");
            }
        }
    }

    /** Every route as {@code METHOD /path}, for documentation and its test. */
    List<String> routes() {
        return routes.all().stream()
                .map(r -> r.method() + " " + String.join("/", r.pattern()))
                .toList();
    }

    public MirrorServices mirrors() {
        return mirrors;
    }

    public EventRecorder eventRecorder() {
        return eventRecorder;
    }

    /** Empty if the API is open. */
    public Optional<ApiSecurity> security() {
        return security;
    }

    /** Identifies the caller; throws an {@link ApiException} if authentication fails. */
    public Caller authenticate(Authenticator.Presented request) {
        return peerAuthenticator
                .authenticate(request)
                .or(() -> authenticator.map(secure -> secure.authenticate(request)))
                .orElseGet(() -> new Caller(request.origin(), request.user()));
    }

    /** Handles a request; never throws. */
    public ApiResponse handle(ApiRequest request) {
        try {
            return dispatch(request);
        } catch (ApiException e) {
            return ApiResponse.json(e.status(), e.failure());
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", request.method(), request.path(), e);
            return ApiResponse.json(500, INTERNAL_FAILURE);
        }
    }

    private ApiResponse dispatch(ApiRequest request) {
        List<String> segments = List.of(request.path().split("/", -1));
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        TreeSet<String> methods = new TreeSet<>();
        for (Route route : routes.all()) {
            Map<String, String> parameters = ApiPath.match(route.pattern(), segments);
            if (parameters == null) {
                continue;
            }
            if (route.method().equals(method)) {
                authorize(request.caller(), route);
                checkInput(route, request);
                var path = new Routes.PathParameters(parameters);
                Supplier<ApiResponse> handler =
                        () ->
                                ProjectContext.call(
                                        request.caller().project(),
                                        () -> route.handler().handle(request, path));
                return method.equals("GET") || route.carriesData()
                        ? handler.get()
                        : changes.handle(request, handler);
            }
            methods.add(route.method());
        }
        if (methods.isEmpty()) {
            throw ApiException.notFound(
                    "there is nothing at " + request.path(),
                    "GET /v1/openapi.json lists the operations");
        }
        String remedy = "use " + String.join(" or ", methods);
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        Map<String, String> allow = Map.of("Allow", String.join(", ", methods));
        if (method.equals("OPTIONS")) {
            return new ApiResponse(204, ApiResponse.JSON, new byte[0], allow);
        }
        var failure =
                new ClusterSchemas.Failure(
                        "method_not_allowed",
                        request.method() + " is not possible at " + request.path(),
                        remedy);
        return new ApiResponse(
                405, ApiResponse.JSON, Json.MAPPER.writeValueAsBytes(failure), allow);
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
        String path = String.join("/", route.pattern());
        if (request.hasBody()
                && !route.carriesData()
                && !Contract.takesBody(route.method(), path)) {
            throw ApiException.invalid(
                    "this operation takes no body, and nothing was done",
                    "leave the body out; options such as dryRun go into the query");
        }
        if (!request.query().isEmpty()) {
            Set<String> known = new HashSet<>(Contract.queryOf(route.method(), path));
            if (!route.carriesData()) {
                known.add(DRY_RUN); // a handler without a dry run rejects it
            }
            request.checkQuery(known);
        }
    }
}
