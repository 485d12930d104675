package io.ashlar.node.api;

import io.ashlar.api.AccessSchemas;
import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.HealthSchemas;
import io.ashlar.api.HostSchemas;
import io.ashlar.api.NodeSchemas;
import io.ashlar.api.RecoverySchemas;
import io.ashlar.api.SnapshotSchemas;
import io.ashlar.api.VolumeSchemas;
import io.ashlar.common.RandomSource;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.command.Command;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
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

    static final ClusterSchemas.Failure INTERNAL_FAILURE =
            new ClusterSchemas.Failure(
                    "internal",
                    "the node failed to answer, which is a bug",
                    "look at the log of the node, and report what it has of this");

    private interface Handler {
        ApiResponse handle(ApiRequest request, Map<String, String> path);
    }

    /**
     * @param carriesData whether the route transfers volume data or a stream key; such a request
     *     bypasses {@link Changes}, so it needs no leader, its response is not stored, and its
     *     handler writes any audit entry
     */
    private record Route(
            String method, List<String> pattern, Handler handler, boolean carriesData) {}

    private final List<Route> routes = new ArrayList<>();
    private final Changes changes;
    private final Optional<ApiSecurity> security;
    private final Optional<Authenticator> authenticator;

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
        Stamps stamps = new Stamps(local);
        NodeHandlers nodes = new NodeHandlers(control, cluster, local, stamps);
        KeyHandlers keys = new KeyHandlers(control, cluster, local);
        Unmapping unmapping = new Unmapping(control, local);
        VolumeHandlers volumes =
                new VolumeHandlers(control, cluster, fences, keys, unmapping, random);
        HostHandlers hosts = new HostHandlers(control, unmapping);
        HostSecretHandlers secrets = new HostSecretHandlers(control, keys, hosts);
        DigestHandler digest = new DigestHandler(control, local);

        get("/v1/openapi.json", (r, p) -> ApiResponse.ok(Contract.document()));
        get("/v1/status", (r, p) -> ApiResponse.ok(cluster.status()));
        get("/v1/local", (r, p) -> ApiResponse.ok(cluster.local()));
        numbered("/v1/nodes", r -> cluster.nodes(), NodeSchemas.Node::id);
        get("/v1/nodes/{node}", (r, p) -> ApiResponse.ok(cluster.node(of(p, "node"))));
        add(
                "PUT",
                "/v1/nodes/{node}/state",
                (r, p) ->
                        ApiResponse.ok(
                                nodes.wish(
                                        of(p, "node"),
                                        r.body(NodeSchemas.NodeState.class).state())));
        add(
                "POST",
                "/v1/nodes/{node}/replace",
                (r, p) ->
                        ApiResponse.ok(
                                nodes.replace(
                                        of(p, "node"), r.body(NodeSchemas.ReplaceNode.class))));
        add(
                "PUT",
                "/v1/nodes/{node}/settings",
                (r, p) ->
                        ApiResponse.ok(
                                nodes.set(of(p, "node"), r.body(NodeSchemas.NodeSettings.class))));
        add(
                "DELETE",
                "/v1/nodes/{node}",
                (r, p) -> {
                    nodes.remove(of(p, "node"));
                    return ApiResponse.empty();
                });
        StopCheckHandler stops = new StopCheckHandler(control, cluster);
        get("/v1/ok-to-stop", (r, p) -> ApiResponse.ok(stops.check(r.query("nodes"))));
        PoolHandlers pools = new PoolHandlers(control);
        numbered("/v1/pools", r -> pools.list(), VolumeSchemas.Pool::id);
        add(
                "POST",
                "/v1/pools",
                (r, p) ->
                        ApiResponse.created(pools.create(r.body(VolumeSchemas.CreatePool.class))));
        get("/v1/pools/{pool}", (r, p) -> ApiResponse.ok(pools.show(of(p, "pool"))));
        add(
                "DELETE",
                "/v1/pools/{pool}",
                (r, p) -> {
                    pools.delete(of(p, "pool"));
                    return ApiResponse.empty();
                });
        add(
                "PUT",
                "/v1/pools/{pool}/settings",
                (r, p) ->
                        ApiResponse.ok(
                                pools.set(
                                        of(p, "pool"), r.body(VolumeSchemas.PoolSettings.class))));
        named("/v1/placement-groups", r -> cluster.groups(), NodeSchemas.Group::id);
        get(
                "/v1/placement-groups/{group}/digest",
                (r, p) -> ApiResponse.ok(digest.digests(of(p, "group"), r)));

        DeviceHandlers devices = new DeviceHandlers(control, local, peers);
        add(
                "POST",
                "/v1/nodes/{node}/devices/{device}/replace",
                (r, p) ->
                        devices.replace(
                                of(p, "node"),
                                of(p, "device"),
                                r.body(NodeSchemas.ReplaceDevice.class)));

        ScrubHandlers scrub = new ScrubHandlers(control, cluster);
        get("/v1/scrub", (r, p) -> ApiResponse.ok(scrub.state()));

        addJobs(new JobHandlers(control, cluster, stamps), new SettingsHandlers(control));

        numbered("/v1/volumes", volumes::list, VolumeSchemas.Volume::id);
        add(
                "POST",
                "/v1/volumes",
                (r, p) ->
                        ApiResponse.created(
                                volumes.create(r.body(VolumeSchemas.CreateVolume.class))));
        get("/v1/volumes/{volume}", (r, p) -> ApiResponse.ok(volumes.show(of(p, "volume"))));
        add(
                "DELETE",
                "/v1/volumes/{volume}",
                (r, p) -> {
                    volumes.delete(of(p, "volume"), r.flag("now"));
                    return ApiResponse.empty();
                });

        add(
                "DELETE",
                "/v1/volumes/{volume}/reservations",
                (r, p) -> {
                    volumes.clearReservations(of(p, "volume"));
                    return ApiResponse.empty();
                });
        add(
                "DELETE",
                "/v1/volumes/{volume}/write-protection",
                (r, p) -> {
                    volumes.clearProtection(of(p, "volume"));
                    return ApiResponse.empty();
                });

        add(
                "POST",
                "/v1/volumes/{volume}/move",
                (r, p) ->
                        ApiResponse.ok(
                                fences.move(
                                        of(p, "volume"), r.body(VolumeSchemas.MoveVolume.class))));
        get(
                "/v1/volumes/{volume}/fence-proof",
                (r, p) -> ApiResponse.ok(fences.proof(of(p, "volume"))));
        get(
                "/v1/local/volumes/{id}/fence-proof",
                (r, p) -> ApiResponse.ok(fences.localProof(of(p, "id"))));

        addQos(new QosHandlers(control));

        StatisticsHandlers statistics = new StatisticsHandlers(control, local, peers);
        get("/v1/statistics", (r, p) -> ApiResponse.ok(statistics.all(r)));
        get(
                "/v1/volumes/{volume}/statistics",
                (r, p) -> ApiResponse.ok(statistics.volume(of(p, "volume"), r)));
        get("/v1/local/statistics", (r, p) -> ApiResponse.ok(statistics.local()));

        PathHandlers paths = new PathHandlers(control, local, peers);
        get("/v1/paths", (r, p) -> ApiResponse.ok(paths.all()));
        get(PathHandlers.LOCAL_PATH, (r, p) -> ApiResponse.ok(paths.local()));

        named("/v1/hosts", r -> hosts.list(), HostSchemas.Host::name);
        add(
                "POST",
                "/v1/hosts",
                (r, p) -> ApiResponse.created(hosts.create(r.body(HostSchemas.CreateHost.class))));
        get("/v1/hosts/{host}", (r, p) -> ApiResponse.ok(hosts.show(of(p, "host"))));
        add(
                "DELETE",
                "/v1/hosts/{host}",
                (r, p) -> {
                    hosts.delete(of(p, "host"));
                    return ApiResponse.empty();
                });
        add(
                "PUT",
                "/v1/hosts/{host}/chap",
                (r, p) ->
                        ApiResponse.ok(
                                secrets.setChap(
                                        of(p, "host"),
                                        r.body(HostSchemas.HostChap.class),
                                        r.flag("force"))));
        add(
                "DELETE",
                "/v1/hosts/{host}/chap",
                (r, p) -> ApiResponse.ok(secrets.removeChap(of(p, "host"), r.flag("force"))));
        add(
                "PUT",
                "/v1/hosts/{host}/dhchap",
                (r, p) ->
                        ApiResponse.ok(
                                secrets.setDhchap(
                                        of(p, "host"),
                                        r.body(HostSchemas.HostDhchap.class),
                                        r.flag("force"))));
        add(
                "DELETE",
                "/v1/hosts/{host}/dhchap",
                (r, p) -> ApiResponse.ok(secrets.removeDhchap(of(p, "host"), r.flag("force"))));
        add(
                "PUT",
                "/v1/hosts/{host}/tls",
                (r, p) ->
                        ApiResponse.ok(
                                secrets.setTls(
                                        of(p, "host"),
                                        r.body(HostSchemas.HostTls.class),
                                        r.flag("force"))));
        add(
                "DELETE",
                "/v1/hosts/{host}/tls",
                (r, p) -> ApiResponse.ok(secrets.removeTls(of(p, "host"), r.flag("force"))));
        add(
                "PUT",
                "/v1/hosts/{host}/nqns/{nqn}",
                (r, p) -> ApiResponse.ok(hosts.setNqn(of(p, "host"), of(p, "nqn"), true)));
        add(
                "DELETE",
                "/v1/hosts/{host}/nqns/{nqn}",
                (r, p) -> ApiResponse.ok(hosts.setNqn(of(p, "host"), of(p, "nqn"), false)));
        named("/v1/mappings", r -> hosts.mappings(), m -> m.host() + " " + m.volume());
        add(
                "PUT",
                "/v1/hosts/{host}/volumes/{volume}",
                (r, p) ->
                        ApiResponse.ok(
                                hosts.map(
                                        of(p, "host"),
                                        of(p, "volume"),
                                        r.body(HostSchemas.MapVolume.class))));
        add(
                "DELETE",
                "/v1/hosts/{host}/volumes/{volume}",
                (r, p) -> {
                    hosts.unmap(of(p, "host"), of(p, "volume"));
                    return ApiResponse.empty();
                });

        add(
                "PUT",
                "/v1/volumes/{volume}/any-host",
                (r, p) ->
                        ApiResponse.ok(
                                hosts.mapToEvery(
                                        of(p, "volume"), r.body(HostSchemas.MapVolume.class))));
        add(
                "DELETE",
                "/v1/volumes/{volume}/any-host",
                (r, p) -> {
                    hosts.unmapFromEvery(of(p, "volume"));
                    return ApiResponse.empty();
                });

        UpgradeHandlers upgrade = new UpgradeHandlers(control, cluster);
        get("/v1/upgrade", (r, p) -> ApiResponse.ok(upgrade.show()));
        add("POST", "/v1/upgrade/finalize", (r, p) -> ApiResponse.ok(upgrade.finalizeUpgrade()));

        get("/v1/keys", (r, p) -> ApiResponse.ok(keys.list()));
        add("POST", "/v1/keys/rotate", (r, p) -> ApiResponse.ok(keys.rotate()));
        addData("POST", "/v1/stream-keys", (r, p) -> ApiResponse.created(keys.makeStreamKey()));
        addData(
                "POST",
                "/v1/stream-keys/open",
                (r, p) ->
                        ApiResponse.ok(
                                keys.openStreamKey(
                                        r.body(ClusterSchemas.OpenStreamKey.class), r.caller())));

        addAccess(
                new TokenHandlers(control, security),
                new JoinTokenHandlers(
                        control, local.self().node(), peers, security, joinTokens, events),
                new JoinHandlers(control, local, security, joinTokens));
        addRecovery(new RecoveryHandlers(control, local));
        addHostGroups(new HostGroupHandlers(control, unmapping));
        addTraits(volumes, new TrashHandlers(control, volumes));

        addSchedules(new ScheduleHandlers(control));
        SnapshotHandlers snapshots = new SnapshotHandlers(control, local, volumes);
        Rests rests = new Rests(() -> local.importWriter().hostsWait());
        SnapshotContents contents = new SnapshotContents(control, local.groups(), rests);
        addSnapshots(snapshots);
        addContents(contents, new ExportAudit(control, local, events));
        Shrinking sizes = new Shrinking(control, local, volumes, snapshots, contents);
        add(
                "PATCH",
                "/v1/volumes/{volume}",
                (r, p) ->
                        ApiResponse.ok(
                                sizes.resize(
                                        of(p, "volume"),
                                        r.body(VolumeSchemas.ResizeVolume.class))));
        DurabilityHandler durability = new DurabilityHandler(control, volumes, snapshots);
        add(
                "PUT",
                "/v1/volumes/{volume}/settings",
                (r, p) ->
                        ApiResponse.ok(
                                durability.set(
                                        of(p, "volume"),
                                        r.body(VolumeSchemas.VolumeSettings.class))));
        addImports(new ImportHandlers(control, local, volumes, snapshots, contents, rests));

        CapacityHandlers capacity = new CapacityHandlers(control, local, peers);
        get("/v1/capacity", (r, p) -> ApiResponse.ok(capacity.all(r)));
        get("/v1/local/capacity", (r, p) -> ApiResponse.ok(capacity.local()));

        AuditHandler audit = new AuditHandler(control);
        get("/v1/audit", (r, p) -> ApiResponse.ok(audit.list(r)));

        addHealth(new HealthHandlers(control, cluster, local));
        SupportBundles bundles = new SupportBundles(control, local, peers, this::handle);
        get("/v1/support-bundle", (r, p) -> bundles.ofCluster());
        get("/v1/local/support-bundle", (r, p) -> bundles.ofThisNode(r));
    }

    private void addHealth(HealthHandlers health) {
        get("/v1/health", (r, p) -> ApiResponse.ok(health.report()));
        add(
                "PUT",
                "/v1/health/mutes/{code}",
                (r, p) ->
                        ApiResponse.ok(
                                health.mute(of(p, "code"), r.body(HealthSchemas.SetMute.class))));
        add(
                "DELETE",
                "/v1/health/mutes/{code}",
                (r, p) -> {
                    health.unmute(of(p, "code"), r.query("subject"));
                    return ApiResponse.empty();
                });
        get("/metrics", (r, p) -> health.metrics());
    }

    private void addAccess(TokenHandlers tokens, JoinTokenHandlers joinTokens, JoinHandlers joins) {
        get("/v1/identity", (r, p) -> ApiResponse.ok(r.caller().identity()));
        named("/v1/tokens", r -> tokens.list(), AccessSchemas.Token::name);
        add(
                "POST",
                "/v1/tokens",
                (r, p) -> tokens.create(r.body(AccessSchemas.CreateToken.class), r.caller()));
        add(
                "DELETE",
                "/v1/tokens/{token}",
                (r, p) -> {
                    tokens.revoke(of(p, "token"), r.flag("keepCreated"), r.caller());
                    return ApiResponse.empty();
                });
        // These must work without a leader, so they cannot go through Changes.
        addData("POST", "/v1/join-tokens", (r, p) -> joinTokens.create(r));
        get("/v1/join-tokens", (r, p) -> ApiResponse.ok(joinTokens.list()));
        get(JoinTokenHandlers.LOCAL_PATH, (r, p) -> ApiResponse.ok(joinTokens.listLocal()));
        addData("POST", "/v1/join-tokens/{id}/revoke", (r, p) -> joinTokens.revoke(of(p, "id"), r));
        get("/v1/join", (r, p) -> ApiResponse.ok(joins.outline(r.caller())));
        addData("POST", "/v1/join", (r, p) -> joins.join(r));
    }

    private void addRecovery(RecoveryHandlers recovery) {
        get("/v1/recovery", (r, p) -> ApiResponse.ok(recovery.show()));
        get("/v1/recovery/backup", (r, p) -> recovery.backup());
        add(
                "POST",
                "/v1/recovery/release",
                (r, p) ->
                        ApiResponse.ok(
                                recovery.release(r.body(RecoverySchemas.ReleaseVolumes.class))));
        add("POST", "/v1/recovery/finish", (r, p) -> ApiResponse.ok(recovery.finish()));
    }

    private void addHostGroups(HostGroupHandlers groups) {
        named("/v1/host-groups", r -> groups.list(), HostSchemas.HostGroup::name);
        add(
                "POST",
                "/v1/host-groups",
                (r, p) ->
                        ApiResponse.created(
                                groups.create(r.body(HostSchemas.CreateHostGroup.class))));
        get("/v1/host-groups/{group}", (r, p) -> ApiResponse.ok(groups.show(of(p, "group"))));
        add(
                "DELETE",
                "/v1/host-groups/{group}",
                (r, p) -> {
                    groups.delete(of(p, "group"));
                    return ApiResponse.empty();
                });
        add(
                "PUT",
                "/v1/host-groups/{group}/hosts/{host}",
                (r, p) -> ApiResponse.ok(groups.add(of(p, "group"), of(p, "host"))));
        add(
                "DELETE",
                "/v1/host-groups/{group}/hosts/{host}",
                (r, p) -> {
                    groups.remove(of(p, "group"), of(p, "host"));
                    return ApiResponse.empty();
                });
        add(
                "PUT",
                "/v1/host-groups/{group}/volumes/{volume}",
                (r, p) ->
                        ApiResponse.ok(
                                groups.map(
                                        of(p, "group"),
                                        of(p, "volume"),
                                        r.body(HostSchemas.MapVolume.class))));
        add(
                "DELETE",
                "/v1/host-groups/{group}/volumes/{volume}",
                (r, p) -> {
                    groups.unmap(of(p, "group"), of(p, "volume"));
                    return ApiResponse.empty();
                });
    }

    private void addTraits(VolumeHandlers volumes, TrashHandlers trash) {
        add(
                "PUT",
                "/v1/volumes/{volume}/name",
                (r, p) ->
                        ApiResponse.ok(
                                volumes.rename(
                                        of(p, "volume"),
                                        r.body(VolumeSchemas.RenameVolume.class))));
        add(
                "PATCH",
                "/v1/volumes/{volume}/labels",
                (r, p) ->
                        ApiResponse.ok(
                                volumes.label(
                                        of(p, "volume"), r.body(VolumeSchemas.LabelVolume.class))));
        numbered("/v1/trash", r -> trash.list(), VolumeSchemas.TrashedVolume::id);
        add(
                "POST",
                "/v1/trash/{volume}/restore",
                (r, p) ->
                        ApiResponse.ok(
                                trash.restore(
                                        of(p, "volume"),
                                        r.body(VolumeSchemas.RestoreVolume.class))));
        add(
                "DELETE",
                "/v1/trash/{volume}",
                (r, p) -> {
                    trash.purge(of(p, "volume"));
                    return ApiResponse.empty();
                });
    }

    private void addQos(QosHandlers qos) {
        add(
                "PUT",
                "/v1/volumes/{volume}/qos",
                (r, p) ->
                        ApiResponse.ok(
                                qos.limitVolume(of(p, "volume"), r.body(VolumeSchemas.Qos.class))));
        add(
                "DELETE",
                "/v1/volumes/{volume}/qos",
                (r, p) -> {
                    qos.freeVolume(of(p, "volume"));
                    return ApiResponse.empty();
                });
        add(
                "PUT",
                "/v1/pools/{pool}/qos",
                (r, p) ->
                        ApiResponse.ok(
                                qos.limitPool(of(p, "pool"), r.body(VolumeSchemas.Qos.class))));
        add(
                "DELETE",
                "/v1/pools/{pool}/qos",
                (r, p) -> {
                    qos.freePool(of(p, "pool"));
                    return ApiResponse.empty();
                });
    }

    private void addSchedules(ScheduleHandlers schedules) {
        String one = "/v1/schedules/{schedule}";
        named("/v1/schedules", r -> schedules.list(), SnapshotSchemas.Schedule::name);
        add(
                "PUT",
                one,
                (r, p) ->
                        ApiResponse.ok(
                                schedules.set(
                                        of(p, "schedule"),
                                        r.body(SnapshotSchemas.SetSchedule.class))));
        add(
                "DELETE",
                one,
                (r, p) -> {
                    schedules.delete(of(p, "schedule"));
                    return ApiResponse.empty();
                });
    }

    private void addSnapshots(SnapshotHandlers snapshots) {
        String one = "/v1/volumes/{volume}/snapshots/{snapshot}";
        named(
                "/v1/snapshots",
                snapshots::list,
                s -> s.volume() + " " + s.created() + " " + s.name());
        add(
                "POST",
                "/v1/snapshots",
                (r, p) ->
                        ApiResponse.created(
                                snapshots.create(r.body(SnapshotSchemas.CreateSnapshot.class))));
        get(one, (r, p) -> ApiResponse.ok(snapshots.show(of(p, "volume"), of(p, "snapshot"))));
        add(
                "PATCH",
                one,
                (r, p) ->
                        ApiResponse.ok(
                                snapshots.change(
                                        of(p, "volume"),
                                        of(p, "snapshot"),
                                        r.body(SnapshotSchemas.ChangeSnapshot.class))));
        add(
                "DELETE",
                one,
                (r, p) -> {
                    snapshots.delete(of(p, "volume"), of(p, "snapshot"));
                    return ApiResponse.empty();
                });
        add(
                "POST",
                one + "/rollback",
                (r, p) ->
                        ApiResponse.ok(
                                snapshots.rollBack(
                                        of(p, "volume"),
                                        of(p, "snapshot"),
                                        r.body(SnapshotSchemas.RollBack.class))));
        add(
                "POST",
                "/v1/volumes/{volume}/rewind",
                (r, p) ->
                        ApiResponse.ok(
                                snapshots.rewind(
                                        of(p, "volume"), r.body(SnapshotSchemas.Rewind.class))));
        add(
                "POST",
                one + "/clone",
                (r, p) ->
                        ApiResponse.created(
                                snapshots.clone(
                                        of(p, "volume"),
                                        of(p, "snapshot"),
                                        r.body(SnapshotSchemas.CloneVolume.class))));
    }

    private void addContents(SnapshotContents contents, ExportAudit exports) {
        String one = "/v1/volumes/{volume}/snapshots/{snapshot}";
        get(
                one + "/extents",
                (r, p) -> ApiResponse.ok(contents.extents(of(p, "volume"), of(p, "snapshot"), r)));
        get(
                "/v1/volumes/{volume}/space",
                (r, p) -> ApiResponse.ok(contents.usedSpace(of(p, "volume"), r)));
        get(
                one + "/space",
                (r, p) -> ApiResponse.ok(contents.ownSpace(of(p, "volume"), of(p, "snapshot"), r)));
        addData(
                "GET",
                one + "/data",
                (r, p) -> {
                    ApiResponse data = contents.data(of(p, "volume"), of(p, "snapshot"), r);
                    exports.onRead(r);
                    return data;
                });
    }

    private void addImports(ImportHandlers imports) {
        String one = "/v1/volumes/{volume}/import";
        add(
                "POST",
                one,
                (r, p) ->
                        ApiResponse.ok(
                                imports.begin(
                                        of(p, "volume"),
                                        r.body(SnapshotSchemas.BeginImport.class))));
        addData("PUT", one + "/data", (r, p) -> imports.write(of(p, "volume"), r));
        addData("PUT", one + "/position", (r, p) -> imports.noteProgress(of(p, "volume"), r));
        add(
                "POST",
                one + "/finish",
                (r, p) ->
                        ApiResponse.ok(
                                imports.finish(
                                        of(p, "volume"),
                                        r.body(SnapshotSchemas.FinishImport.class))));
        add(
                "DELETE",
                one,
                (r, p) -> {
                    imports.cancel(of(p, "volume"));
                    return ApiResponse.empty();
                });
    }

    private void addJobs(JobHandlers jobs, SettingsHandlers settings) {
        numbered("/v1/jobs", r -> jobs.list(), ClusterSchemas.Job::id);
        get("/v1/jobs/{job}", (r, p) -> ApiResponse.ok(jobs.show(of(p, "job"))));
        add(
                "POST",
                "/v1/jobs",
                (r, p) -> ApiResponse.created(jobs.start(r.body(ClusterSchemas.StartJob.class))));
        for (Command.ChangeJob.Wish wish : Command.ChangeJob.Wish.values()) {
            add(
                    "POST",
                    "/v1/jobs/{job}/" + wish.name().toLowerCase(Locale.ROOT),
                    (r, p) -> ApiResponse.ok(jobs.change(of(p, "job"), wish)));
        }
        get("/v1/settings", (r, p) -> ApiResponse.ok(settings.show()));
        add(
                "PATCH",
                "/v1/settings",
                (r, p) -> ApiResponse.ok(settings.change(r.body(ClusterSchemas.Settings.class))));
    }

    private static String of(Map<String, String> path, String name) {
        return path.getOrDefault(name, "");
    }

    private void get(String pattern, Handler handler) {
        add("GET", pattern, handler);
    }

    /** A list whose items have numbers. */
    private <T> void numbered(
            String pattern, Function<ApiRequest, List<T>> list, ToLongFunction<T> key) {
        get(pattern, (r, p) -> Pages.of(r, list.apply(r), key::applyAsLong, Long::valueOf));
    }

    /** A list whose items have names. */
    private <T> void named(
            String pattern, Function<ApiRequest, List<T>> list, Function<T, String> key) {
        get(pattern, (r, p) -> Pages.of(r, list.apply(r), key, name -> name));
    }

    private void add(String method, String pattern, Handler handler) {
        routes.add(new Route(method, List.of(pattern.split("/", -1)), handler, false));
    }

    private void addData(String method, String pattern, Handler handler) {
        routes.add(new Route(method, List.of(pattern.split("/", -1)), handler, true));
    }

    /** Whether the route transfers volume data or a stream key. */
    boolean carriesData(String method, String path) {
        return route(method, path).filter(Route::carriesData).isPresent();
    }

    /** Whether the request or its response carries up to 1 MiB of volume data. */
    boolean carriesPiece(String method, String path) {
        return route(method, path)
                .filter(route -> route.carriesData() && route.pattern().getLast().equals("data"))
                .isPresent();
    }

    private Optional<Route> route(String method, String path) {
        String wanted = method.equals("HEAD") ? "GET" : method;
        List<String> segments = List.of(path.split("/", -1));
        return routes.stream()
                .filter(route ->
                        route.method().equals(wanted) && match(route.pattern(), segments) != null)
                .findFirst();
    }

    /** Throws an {@link ApiException} if the caller may not use the route. Needs no body. */
    void authorize(Caller caller, String method, String path) {
        route(method, path).ifPresent(route -> authorize(caller, route));
    }

    private void authorize(Caller caller, Route route) {
        if (authenticator.isPresent()) {
            authenticator.get().checkNotRevoked(caller);
            caller.checkAllowed(Contract.roleOf(route.method(), String.join("/", route.pattern())));
        }
    }

    /** Every route as {@code METHOD /path}, for documentation and its test. */
    List<String> routes() {
        return routes.stream().map(r -> r.method() + " " + String.join("/", r.pattern())).toList();
    }

    /** Empty if the API is open. */
    Optional<ApiSecurity> security() {
        return security;
    }

    /** Identifies the caller; throws an {@link ApiException} if authentication fails. */
    Caller authenticate(Authenticator.Presented request) {
        return authenticator
                .map(secure -> secure.authenticate(request))
                .orElseGet(() -> new Caller(request.origin(), request.user()));
    }

    /** Handles a request; never throws. */
    ApiResponse handle(ApiRequest request) {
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
        for (Route route : routes) {
            Map<String, String> parameters = match(route.pattern(), segments);
            if (parameters == null) {
                continue;
            }
            if (route.method().equals(method)) {
                authorize(request.caller(), route);
                checkInput(route, request);
                return method.equals("GET") || route.carriesData()
                        ? route.handler().handle(request, parameters)
                        : changes.handle(
                                request, () -> route.handler().handle(request, parameters));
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

    private static @org.jspecify.annotations.Nullable Map<String, String> match(
            List<String> pattern, List<String> segments) {
        if (pattern.size() != segments.size()) {
            return null;
        }
        Map<String, String> parameters = new LinkedHashMap<>();
        for (int i = 0; i < pattern.size(); i++) {
            String expected = pattern.get(i);
            String found = segments.get(i);
            if (expected.startsWith("{")) {
                parameters.put(
                        expected.substring(1, expected.length() - 1), ApiPath.unescaped(found));
            } else if (!expected.equals(found)) {
                return null;
            }
        }
        return parameters;
    }
}
