package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.http.contract.Contract;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.statistics.IoSample;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/**
 * Runs every operation of the contract with a project's token, in two clusters that differ only in
 * whether other tenants exist. The responses must be equal, and the other tenants unchanged. So a
 * route that leaks a name, a count or the existence of an object fails here, without a case of its
 * own.
 */
class ProjectIsolationTest extends ProjectFixture {
    private static final String STREAM = "6ba7b810-9dad-41d1-80b4-00c04fd430c8";

    /** What differs between two runs of one request: times, and random keys and placement. */
    private static final Pattern VARIABLE =
            Pattern.compile(
                    "\\d{4}-?\\d\\d-?\\d\\d[T-][\\d:.]+Z?|\"primaries\":\\{[^}]*}|\"(sealed|secret)\":\"[^\"]*\"");

    /**
     * A valid body for each request schema; {@code $} is the prefix of the names that the request
     * aims at.
     */
    private static final Map<String, String> BODIES =
            Map.ofEntries(
                    Map.entry("CreateVolume", "{'name':'$spare','size':'1MiB'}"),
                    Map.entry("ResizeVolume", "{'size':'2MiB'}"),
                    Map.entry("VolumeSettings", "{'durability':'sync'}"),
                    Map.entry("RenameVolume", "{'name':'$spare'}"),
                    Map.entry("LabelVolume", "{'labels':{'a':'b'}}"),
                    Map.entry("RestoreVolume", "{}"),
                    Map.entry("Qos", "{'iops':1000}"),
                    Map.entry("StartJob", "{'kind':'FLATTEN','volume':'$clone'}"),
                    Map.entry("CreateSnapshot", "{'volumes':['$db'],'name':'new'}"),
                    Map.entry("SetSchedule", "{'volumes':['$db'],'everySeconds':86400,'keep':2}"),
                    Map.entry("ChangeSnapshot", "{'name':'new'}"),
                    Map.entry("LockSnapshot", "{'seconds':60}"),
                    Map.entry("RollBack", "{}"),
                    Map.entry("Rewind", "{'to':'2999-01-01T00:00:00Z'}"),
                    Map.entry("CloneVolume", "{'name':'$spare'}"),
                    Map.entry(
                            "BeginImport",
                            "{'stream':'" + STREAM + "','bytes':1048576,'resume':true}"),
                    Map.entry("FinishImport", "{'stream':'" + STREAM + "'}"),
                    Map.entry("CreateHost", "{'name':'new'}"),
                    Map.entry("HostSettings", "{'site':''}"),
                    Map.entry("CreateHostGroup", "{'name':'$group'}"),
                    Map.entry("HostChap", "{'secret':'correct-horse-1'}"),
                    Map.entry(
                            "HostDhchap",
                            "{'secret':'"
                                    + NvmeKey.generate(NvmeKey.Kind.DHCHAP, Nonces.system())
                                            .reveal()
                                    + "'}"),
                    Map.entry(
                            "HostTls",
                            "{'secret':'"
                                    + NvmeKey.generate(NvmeKey.Kind.TLS, Nonces.system()).reveal()
                                    + "'}"),
                    Map.entry("MapVolume", "{}"));

    /**
     * The names that a request aims at.
     *
     * @param prefix of volumes, groups and schedules
     * @param trashed the id of a volume in the trash
     */
    private record Names(String project, String prefix, String host, String job, String trashed) {}

    private record Call(String method, String path, String body) {}

    private String token;
    private Names own;
    private final List<Names> foreign = new ArrayList<>();
    private String streamKey;
    private ControlState alone;
    private ControlState shared;

    /** Creates one object of each kind. The names start with the prefix. */
    private Names populate(String by, String project, String prefix) throws Exception {
        String host = prefix + "host";
        for (String name : List.of("db", "base", "old")) {
            volume(by, prefix + name);
            snapshot(by, prefix + name, "s");
        }
        long trashed = ok(by, "GET", "/v1/volumes/" + prefix + "old", "").path("id").asLong();
        ok(by, "DELETE", "/v1/volumes/" + prefix + "old", "");
        ok(
                by,
                "POST",
                "/v1/volumes/" + prefix + "base/snapshots/s/clone",
                "{'name':'" + prefix + "clone'}");
        ok(
                by,
                "POST",
                "/v1/volumes/" + prefix + "import/import",
                BODIES.get("BeginImport").replace("true", "false"));
        ok(by, "PUT", "/v1/volumes/" + prefix + "db/qos", "{'iops':500}");
        ok(
                by,
                "PUT",
                "/v1/schedules/" + prefix + "daily",
                BODIES.get("SetSchedule").replace("$", prefix));
        ok(by, "POST", "/v1/hosts", "{'name':'" + host + "'}");
        ok(by, "PUT", "/v1/hosts/" + host + "/nqns/nqn.2026-01." + host, "");
        ok(by, "PUT", "/v1/hosts/" + host + "/volumes/" + prefix + "db", "{'readOnly':true}");
        ok(by, "POST", "/v1/host-groups", "{'name':'" + prefix + "group'}");
        ok(by, "PUT", "/v1/host-groups/" + prefix + "group/hosts/" + host, "");
        ok(by, "PUT", "/v1/host-groups/" + prefix + "group/volumes/" + prefix + "base", "{}");
        String job =
                ok(by, "POST", "/v1/jobs", BODIES.get("StartJob").replace("$", prefix))
                        .path("id")
                        .asString();
        return new Names(project, prefix, host, job, Long.toString(trashed));
    }

    private void prepare() throws Exception {
        token = project("mine", "{'bytes':1073741824}");
        own = populate(token, "mine", "m-");
        JsonNode key = ok(token, "POST", "/v1/stream-keys", "");
        streamKey =
                "{'key':'%s','sealed':'%s'}"
                        .formatted(key.path("key").asString(), key.path("sealed").asString());
        ok(ROOT, "PUT", "/v1/volumes/mine:m-clone/any-host", "{}");
        ControlState before = fixture.metadata.state();

        String other = project("other", "{}");
        Names theirs = populate(other, "other", "o-");
        foreign.add(theirs);
        foreign.add(
                new Names(
                        "other",
                        "other:o-",
                        theirs.host(),
                        theirs.job(),
                        "id:" + theirs.trashed()));
        Names cluster = populate(ROOT, "other", "c-");
        foreign.add(cluster);
        foreign.add(
                new Names(
                        "other", ":c-", cluster.host(), cluster.job(), "id:" + cluster.trashed()));
        for (String name : List.of("o-spare", "m-spare", "m-db")) {
            volume(other, name);
        }
        volume(ROOT, "c-spare");
        volume(ROOT, "m-spare");

        shared = fixture.metadata.state();
        // Ids and log indexes come from counters of the whole cluster.
        alone =
                before.at(shared.index())
                        .withNextIds(shared.nextVolumeId(), 0)
                        .withJobs(new JobBoard(shared.jobs().nextId(), before.jobs().all()));
    }

    /** Also sets what the node itself knows of volumes and hosts. */
    private void use(ControlState state) {
        fixture.metadata.replaceState(state);
        ApiFixture.MOVES.samples.clear();
        state.volumes()
                .keySet()
                .forEach(volume ->
                        ApiFixture.MOVES.samples.put(
                                volume, new IoSample(1, IoSample.NONE.byKind())));
        fixture.associations.put(
                HostProtocol.ISCSI,
                state.hosts().keySet().stream().map(ProjectIsolationTest::session).toList());
        fixture.localConditions =
                () ->
                        state.volumes().values().stream()
                                .map(ProjectIsolationTest::condition)
                                .toList();
    }

    private static AssociationId session(String host) {
        return new AssociationId(host, host + ",i,0x1", new NodeId(1));
    }

    private static Schemas.Condition condition(VolumeRecord volume) {
        return new Schemas.Condition(
                "DEVICE_FAILED",
                "WARNING",
                "volume/" + volume.name(),
                volume.name(),
                "effect",
                "remedy",
                null,
                null);
    }

    @AfterEach
    void clearSamples() {
        ApiFixture.MOVES.samples.clear();
    }

    @TestFactory
    Stream<DynamicTest> everyOperationIsRefusedOrBlindToOtherProjects() throws Exception {
        prepare();
        return operations().stream()
                .map(each ->
                        DynamicTest.dynamicTest(
                                each.method() + " " + each.path(), () -> check(each)));
    }

    private void check(Operation operation) throws Exception {
        if (operation.role().equals("anyone")) { // needs no token, so it must be blind to all
            compare(new Call(operation.method(), operation.path(), ""));
            return;
        }
        if (!Contract.document()
                .path("paths")
                .path(operation.path())
                .path(operation.method().toLowerCase(Locale.ROOT))
                .path("x-ashlar-projects")
                .asBoolean(false)) {
            use(shared);
            assertRefused(
                    call(token, operation.method(), path(operation, own), ""), 403, "forbidden");
            assertThat(fixture.metadata.state()).isEqualTo(shared);
            return;
        }
        Call valid = request(operation, own);
        HttpResponse<String> response = compare(valid);
        // A malformed request would pass the comparison without reaching the handler's work.
        assertThat(response.statusCode())
                .as("%s: %s", valid, response.body())
                .isIn(200, 201, 204, 409);
        for (Names names : foreign) {
            Call call = request(operation, names);
            if (!call.equals(valid)) {
                compare(call);
            }
        }
    }

    private HttpResponse<String> compare(Call call) throws Exception {
        use(alone);
        String expected = text(call(token, call.method(), call.path(), call.body()));
        use(shared);
        HttpResponse<String> response = call(token, call.method(), call.path(), call.body());
        assertThat(text(response)).as("%s", call).isEqualTo(expected).doesNotStartWith("5");
        assertThat(others(fixture.metadata.state())).as("after %s", call).isEqualTo(others(shared));
        return response;
    }

    private static String text(HttpResponse<String> response) {
        return response.statusCode() + " " + VARIABLE.matcher(response.body()).replaceAll("");
    }

    /** The objects of the other project, and those in no project. */
    private static List<ControlState> others(ControlState state) {
        ControlState plain =
                state.at(0)
                        .withNextIds(Long.MAX_VALUE, 0)
                        .withAdministration(Administration.EMPTY)
                        .withJobs(new JobBoard(0, state.jobs().all()));
        return List.of(ProjectView.of(plain, "other"), ProjectView.of(plain, ""));
    }

    private Call request(Operation operation, Names names) {
        String reference =
                Contract.document()
                        .path("paths")
                        .path(operation.path())
                        .path(operation.method().toLowerCase(Locale.ROOT))
                        .at("/requestBody/content/application~1json/schema/$ref")
                        .asString("");
        String schema = reference.substring(reference.lastIndexOf('/') + 1);
        String body =
                schema.isEmpty()
                        ? ""
                        : schema.equals("OpenStreamKey") ? streamKey : BODIES.get(schema);
        assertThat(body).as("a sample of %s in BODIES", schema).isNotNull();
        return new Call(
                operation.method(), path(operation, names), body.replace("$", names.prefix()));
    }

    private static String path(Operation operation, Names names) {
        String path = operation.path();
        String volume =
                path.startsWith("/v1/trash")
                        ? names.trashed()
                        : names.prefix()
                                + (path.contains("/import")
                                        ? "import"
                                        : path.endsWith("/any-host")
                                                ? "clone"
                                                : path.startsWith("/v1/host-groups")
                                                        ? "base"
                                                        : "db");
        String query =
                path.matches(".*/import/(data|position)")
                        ? "?stream="
                                + STREAM
                                + (path.endsWith("data") ? "&offset=0&length=4096" : "&position=0")
                        : "";
        return path.replace("{volume}", volume)
                        .replace("{snapshot}", "s")
                        .replace("{host}", names.host())
                        .replace("{nqn}", "nqn.2026-01." + names.host())
                        .replace("{group}", names.prefix() + "group")
                        .replace("{schedule}", names.prefix() + "daily")
                        .replace("{job}", names.job())
                        .replace("{project}", names.project())
                        .replace("{pool}", "default")
                        .replaceAll("\\{[^}]*}", "1")
                + query;
    }
}
