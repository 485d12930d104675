package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.VolumeId;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.statistics.VolumeCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Volumes: making, finding, moving, resizing and deleting them. */
class VolumesApiTest extends ApiFixture {
    /** A 404 says that nothing was changed, which is untrue if the volume existed for a moment. */
    @Test
    void aVolumeThatIsDeletedAtOnceIsNotReportedAsNeverCreated() {
        metadata.watch(
                Runnable::run,
                state ->
                        state.volumeNamed("a")
                                .map(v -> new VolumeCommand.DeleteVolume(v.id(), v.accessEpoch()))
                                .ifPresent(metadata::apply));
        ApiResponse response = send("POST", "/v1/volumes", "{\"name\": \"a\", \"bytes\": 4096}");
        assertThat(failure(response, 503).code()).isEqualTo("unknown_outcome");
    }

    /** Callers take out_of_touch for a refusal, and send the change to another node. */
    @Test
    void aCreationIsNotReportedAsRefusedIfTheLeaderIsLostAfterIt() {
        metadata.watch(Runnable::run, state -> metadata.inTouch = state.volumeNamed("a").isEmpty());
        ApiResponse response = send("POST", "/v1/volumes", "{\"name\": \"a\", \"bytes\": 4096}");
        assertThat(metadata.state().volumeNamed("a")).isPresent();
        assertThat(failure(response, 503).code()).isEqualTo("unknown_outcome");
    }

    /** A command without an outcome may still be applied, whatever the handler does next. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DELETE | /v1/volumes/a              | ''
                    DELETE | /v1/volumes/a/reservations | ''
                    PATCH  | /v1/volumes/a              | {"bytes": 8192}
                    """)
    void aChangeIsNotReportedAsRefusedIfTheLeaderIsLostDuringIt(
            String method, String path, String body) {
        create("{\"name\": \"a\", \"bytes\": 4096}");
        metadata.losesLeaderAtNextCommand = true;
        assertThat(failure(send(method, path, body), 503).code()).isEqualTo("unknown_outcome");
    }

    @Test
    void aChangeThatWasNeverSubmittedIsReportedAsRefused() {
        metadata.inTouch = false;
        int submitted = metadata.submitted.size();
        ApiResponse response = send("POST", "/v1/volumes", "{\"name\": \"a\", \"bytes\": 4096}");
        assertThat(failure(response, 503).code()).isEqualTo("out_of_touch");
        assertThat(metadata.submitted).hasSize(submitted);
    }

    /** Protects the way from a request to a volume, and its even spread over the nodes. */
    @Test
    void createsListsShowsAndDeletesAVolume() {
        Schemas.Volume made =
                create("{\"name\": \"demo\", \"size\": \"1GiB\", \"anyHost\": true, \"lun\": 1}");
        assertThat(made.bytes()).isEqualTo(1L << 30);
        assertThat(made.chunks()).isEqualTo(256);
        assertThat(made.anyHostLun()).isEqualTo(1);
        assertThat(made.primaries().values().stream().mapToLong(n -> n).sum()).isEqualTo(256);
        assertThat(made.primaries().values()).allMatch(n -> n >= 77 && n <= 94);

        assertThat(get("/v1/volumes", Schemas.Volume[].class))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("refused")
                .containsExactly(made);
        assertThat(get("/v1/volumes/demo", Schemas.Volume.class)).isEqualTo(made);
        assertThat(send("DELETE", "/v1/volumes/demo", "").status()).isEqualTo(204);
        assertThat(failure(send("GET", "/v1/volumes/demo", ""), 404).code()).isEqualTo("not_found");
    }

    /** Protects the spread of owners, which nodes that are down must not get. */
    @Test
    void givesVolumesToTheNodeThatHasFewestAndIsUp() {
        down.add(2);
        int[] owned = new int[4];
        for (int i = 0; i < 4; i++) {
            owned[create("{\"name\": \"v" + i + "\", \"bytes\": 4096}").owner()]++;
        }
        assertThat(owned).containsExactly(0, 2, 0, 2);
    }

    /** Protects hosts from two volumes at one LUN. */
    @Test
    void takesTheLowestLunThatNobodyHas() {
        assertThat(create("{\"name\": \"a\", \"bytes\": 4096, \"anyHost\": true}").anyHostLun())
                .isZero();
        assertThat(create("{\"name\": \"b\", \"bytes\": 4096, \"anyHost\": true}").anyHostLun())
                .isEqualTo(1);
        failure(
                send(
                        "POST",
                        "/v1/volumes",
                        "{\"name\": \"c\", \"bytes\": 4096, \"anyHost\": true, \"lun\": 1}"),
                409);
    }

    /** Parallel creates and clones must not pick the same LUN. */
    @Test
    void aLunTakenMeanwhileIsSkipped() {
        create("{\"name\": \"a\", \"bytes\": 4096}");
        create("{\"name\": \"b\", \"bytes\": 4096}");
        mapBeforeNextCommand("a");
        assertThat(create("{\"name\": \"c\", \"bytes\": 4096, \"anyHost\": true}").anyHostLun())
                .isEqualTo(1);
        send("POST", "/v1/snapshots", "{\"volumes\": [\"c\"], \"name\": \"s\"}");
        mapBeforeNextCommand("b");
        String clone = "{\"name\": \"d\", \"anyHost\": true}";
        assertThat(send("POST", "/v1/volumes/c/snapshots/s/clone", clone).status()).isEqualTo(201);
        assertThat(get("/v1/volumes/d", Schemas.Volume.class).anyHostLun()).isEqualTo(3);
    }

    private void mapBeforeNextCommand(String volume) {
        metadata.interpose(
                new HostCommand.MapToEveryHost(
                        metadata.state().volumeNamed(volume).orElseThrow().id(), -1));
    }

    /** Protects the state from requests that make no sense; each is answered with a remedy. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}|'name' is missing",
                "{\"name\": \"a b\", \"size\": \"1GiB\"}|'a b' is not a valid name",
                "{\"name\": \"a\"}|neither or both of 'size' and 'bytes'",
                "{\"name\": \"a\", \"size\": \"1GB\"}|write GiB",
                "{\"name\": \"a\", \"bytes\": 4097}|a volume of 4097 bytes",
                "{\"name\": \"a\", \"bytes\": -4096}|a volume of -4096 bytes",
                "{\"name\": \"a\", \"bytes\": 4096, \"chunkBytes\": 5}|chunks of 5 bytes",
                "{\"name\": \"a\", \"bytes\": 4096, \"logicalBlockBytes\": 520}|logical blocks of",
                "{\"name\": \"a\", \"bytes\": 4096, \"anyHost\": true, \"lun\": 99999}|LUN 99999",
                "{\"name\": \"a\", \"bytes\": 4096, \"anyHost\": false, \"lun\": 1}|'lun' without",
                "{\"name\": \"a\", \"colour\": 1}|colour",
                "[]|the body is not what is expected",
                "{|the body is not what is expected",
                "null|the body is null",
            })
    void refusesVolumesThatMakeNoSense(String body, String complaint) {
        Schemas.Failure failure = failure(send("POST", "/v1/volumes", body), 400);
        assertThat(failure.message()).contains(complaint);
        assertThat(metadata.state().volumes()).isEmpty();
    }

    /** Protects the evidence: each step of a change of owner is told, dated from its beginning. */
    @Test
    void fenceProofTellsEachStep() {
        create("{\"name\":\"proven\",\"size\":\"1GiB\"}");
        MOVES.counters.refused(new VolumeId(1), VolumeCounters.Refusal.TICKET);
        Schemas.FenceProof proof = get("/v1/volumes/proven/fence-proof", Schemas.FenceProof.class);
        assertThat(proof.nodes()).containsExactly(1);
        assertThat(proof.refused()).isPositive();
        Schemas.OwnerChange change = proof.ownerChanges().getFirst();
        assertThat(change.heldMillis()).isEqualTo(1.0);
        assertThat(change.servingMillis()).isEqualTo(5.5);
        assertThat(change.pauseMillis()).isEqualTo(4.5);
        assertThat(change.confirmations().getFirst().primary()).isEqualTo("node2#66");
        assertThat(proof.ingressSwitches().getFirst().mark()).isEqualTo(77);
        assertThat(get("/v1/volumes/proven", Schemas.Volume.class).refused()).isPositive();
        failure(send("GET", "/v1/volumes/none/fence-proof", ""), 404);
        failure(send("GET", "/v1/local/volumes/x/fence-proof", ""), 400);
    }

    /** Protects who asks for a move: each outcome has a status, a code and a remedy. */
    @Test
    void everyOutcomeOfAMoveHasAnAnswer() {
        create("{\"name\":\"mover\",\"size\":\"1GiB\"}");
        for (MoveResult.Code code : MoveResult.Code.values()) {
            MOVES.result = new MoveResult(code, 2, "a detail");
            ApiResponse response = send("POST", "/v1/volumes/mover/move", "{\"node\":2}");
            if (code == MoveResult.Code.MOVED) {
                assertThat(response.status()).isEqualTo(200);
            } else {
                failure(response, response.status());
                assertThat(response.status()).as(code.name()).isIn(404, 409, 503);
            }
        }
        failure(send("POST", "/v1/volumes/mover/move", "{}"), 400);
        failure(send("POST", "/v1/volumes/none/move", "{\"node\":2}"), 404);
    }

    /** Protects data from a size that was mistyped. */
    @Test
    void aVolumeShrinksOnlyOnRequestAndNotOverData() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        String small = "{\"size\": \"4MiB\", \"shrink\": true%s}";
        assertThat(failure(send("PATCH", "/v1/volumes/db", "{\"size\": \"4MiB\"}"), 400).remedy())
                .contains("--shrink");
        failure(
                send("PATCH", "/v1/volumes/db", "{\"size\": \"4MiB\", \"discardData\": true}"),
                400);
        isChanged = true;
        Schemas.Failure data = failure(send("PATCH", "/v1/volumes/db", small.formatted("")), 409);
        assertThat(data.code()).isEqualTo("holds_data");
        assertThat(data.message()).contains("at byte " + ((4 << 20) + 3 * 4096));
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(1 << 30);
        assertThat(get("/v1/snapshots", Schemas.Snapshot[].class)).isEmpty();
        assertThat(query("PATCH", "/v1/volumes/db", "dryRun=true", small.formatted("")).status())
                .isEqualTo(409);
        isChanged = false;
        assertThat(query("PATCH", "/v1/volumes/db", "dryRun=true", small.formatted("")).status())
                .isEqualTo(200);
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(1 << 30);
        assertThat(send("PATCH", "/v1/volumes/db", small.formatted("")).status()).isEqualTo(200);
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(4 << 20);
        assertThat(get("/v1/snapshots", Schemas.Snapshot[].class)).isEmpty();
        send("PATCH", "/v1/volumes/db", "{\"size\": \"1GiB\", \"shrink\": true}");
        isChanged = true;
        send("PATCH", "/v1/volumes/db", small.formatted(", \"discardData\": true"));
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(4 << 20);
    }

    /** Protects a host from a volume that shrinks when its administrator has given up. */
    @Test
    void whatTookTooLongChangesNothingAnyMore() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        String small = "{\"size\": \"4MiB\", \"shrink\": true}";
        lookNanos = Duration.ofSeconds(16).toNanos();
        assertThat(failure(send("PATCH", "/v1/volumes/db", small), 409).code())
                .isEqualTo("timed_out");
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(1 << 30);
        assertThat(metadata.state().volumeNamed("db").orElseThrow().layers().copyPoints())
                .isEmpty();
        lookNanos = 0;
        assertThat(send("PATCH", "/v1/volumes/db", small).status()).isEqualTo(200);
    }

    /** Protects who does what the remedy says and repeats: a refusal has done nothing. */
    @Test
    void aShrinkThatWasRefusedIsJudgedAnew() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        String small = "{\"size\": \"4MiB\", \"shrink\": true}";
        for (boolean hasData : List.of(true, true, false, false)) {
            isChanged = hasData;
            ApiResponse response = send("PATCH", "/v1/volumes/db", small, "key");
            assertThat(response.status()).isEqualTo(hasData ? 409 : 200);
            if (hasData) {
                assertThat(failure(response, 409).code()).isEqualTo("holds_data");
                assertThat(metadata.state().administration().requests()).isEmpty();
            }
        }
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(4 << 20);
        assertThat(get("/v1/snapshots", Schemas.Snapshot[].class)).isEmpty();
    }

    /** Protects hosts that were told of no cache, and therefore do not flush. */
    @Test
    void aVolumePromisesMoreOnRequestAndNeverLess() {
        create("{\"name\": \"db\", \"size\": \"1GiB\", \"durability\": \"replicated\"}");
        String path = "/v1/volumes/db/settings";
        ApiResponse dry = query("PUT", path, "dryRun=true", "{\"durability\": \"sync\"}");
        assertThat(dry.status()).isEqualTo(200);
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).durability())
                .isEqualTo("replicated");
        for (int i = 0; i < 2; i++) {
            assertThat(send("PUT", path, "{\"durability\": \"sync\"}").status()).isEqualTo(200);
            assertThat(get("/v1/volumes/db", Schemas.Volume.class).durability()).isNull();
        }
        failure(send("PUT", path, "{\"durability\": \"replicated\"}"), 400);
        failure(send("PUT", path, "{}"), 400);
    }

    /** Protects data from a hasty deletion, and the room on disks from what nobody wants back. */
    @Test
    void aDeletedVolumeCanBeRestored() {
        Schemas.Volume made = create("{\"name\": \"db\", \"size\": \"1GiB\", \"lun\": 3}");
        assertThat(send("DELETE", "/v1/volumes/db", "").status()).isEqualTo(204);
        assertThat(get("/v1/volumes", Schemas.Volume[].class)).isEmpty();
        assertThat(get("/v1/pools/default", Schemas.Pool.class).volumes()).isZero();
        Schemas.TrashedVolume trashed = get("/v1/trash", Schemas.TrashedVolume[].class)[0];
        assertThat(trashed.name()).isEqualTo("db");
        Instant until = Instant.parse(trashed.deleted()).plus(Duration.ofDays(7));
        assertThat(Instant.parse(trashed.until())).isBetween(until, until.plusSeconds(60));
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        failure(send("POST", "/v1/trash/db/restore", "{}"), 409);
        ApiResponse back = send("POST", "/v1/trash/db/restore", "{\"name\": \"db2\"}");
        Schemas.Volume restored = Json.MAPPER.readValue(back.body(), Schemas.Volume.class);
        assertThat(restored.identity()).isEqualTo(made.identity());
        assertThat(restored.anyHostLun()).isEqualTo(3);

        send("DELETE", "/v1/volumes/db", "");
        send("PUT", "/v1/volumes/db2/name", "{\"name\": \"db\"}");
        send("DELETE", "/v1/volumes/db", "");
        assertThat(failure(send("DELETE", "/v1/trash/db", ""), 409).remedy()).contains("1, 2");
        assertThat(send("DELETE", "/v1/trash/1", "").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/trash/db", "").status()).isEqualTo(204);
        failure(send("DELETE", "/v1/trash/db", ""), 404);
        assertThat(metadata.state().volumes()).isEmpty();

        create("{\"name\": \"a\", \"size\": \"1GiB\"}");
        assertThat(query("DELETE", "/v1/volumes/a", "now=true", "").status()).isEqualTo(204);
        create("{\"name\": \"a\", \"size\": \"1GiB\"}");
        send("PATCH", "/v1/settings?reduceProtection=true", "{\"trashSeconds\": 0}");
        send("DELETE", "/v1/volumes/a", "");
        assertThat(metadata.state().volumes()).isEmpty();
        failure(send("PATCH", "/v1/settings", "{\"trashSeconds\": -1}"), 400);
    }

    /** Protects who is told that a volume has a name: nobody else took it away in between. */
    @Test
    void ofTwoRenamesAtOnceOneIsRefused() {
        Schemas.Volume made = create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        metadata.interpose(new VolumeCommand.RenameVolume(new VolumeId(made.id()), "db", "one"));
        failure(send("PUT", "/v1/volumes/db/name", "{\"name\": \"two\"}"), 409);
        assertThat(get("/v1/volumes/one", Schemas.Volume.class).id()).isEqualTo(made.id());
    }

    /** Protects who keeps order by labels: lists hold what has all of them. */
    @Test
    void volumesAreFoundByTheirLabels() {
        create("{\"name\": \"a\", \"size\": \"1GiB\"}");
        create("{\"name\": \"b\", \"size\": \"1GiB\"}");
        send("PATCH", "/v1/volumes/a/labels", "{\"labels\": {\"tier\": \"gold\", \"x\": \"1\"}}");
        send("PATCH", "/v1/volumes/b/labels", "{\"labels\": {\"tier\": \"tin\"}}");
        ApiResponse changed = send("PATCH", "/v1/volumes/a/labels", "{\"labels\": {\"x\": null}}");
        assertThat(Json.MAPPER.readValue(changed.body(), Schemas.Volume.class).labels())
                .isEqualTo(Map.of("tier", "gold"));
        for (String[] each :
                new String[][] {{"tier", "2"}, {"tier=gold", "1"}, {"tier=gold,x", "0"}}) {
            ApiResponse found = query("GET", "/v1/volumes", "label=" + each[0], "");
            assertThat(Json.MAPPER.readValue(found.body(), Schemas.Volume[].class))
                    .as(each[0])
                    .hasSize(Integer.parseInt(each[1]));
        }
        failure(send("PATCH", "/v1/volumes/a/labels", "{\"labels\": {\"a b\": \"1\"}}"), 400);
        failure(send("PATCH", "/v1/volumes/a/labels", "{}"), 400);
    }

    /** Protects a deleted volume whose id is another's name: each can be restored. */
    @Test
    void whatIsInTheTrashCanBeNamedWhateverItsNameIs() {
        long first = create("{\"name\": \"db\", \"size\": \"1GiB\"}").id();
        create("{\"name\": \"%d\", \"size\": \"1GiB\"}".formatted(first));
        send("DELETE", "/v1/volumes/db", "");
        send("DELETE", "/v1/volumes/" + first, "");
        String remedy =
                failure(send("POST", "/v1/trash/" + first + "/restore", "{}"), 409).remedy();
        String[] ids = remedy.substring(remedy.lastIndexOf(": ") + 2).split(", ");
        assertThat(ids).hasSize(2);
        for (String id : ids) {
            assertThat(send("POST", "/v1/trash/" + id + "/restore", "{}").status()).isEqualTo(200);
        }
        assertThat(get("/v1/volumes", Schemas.Volume[].class))
                .extracting(Schemas.Volume::name)
                .containsExactlyInAnyOrder("db", Long.toString(first));
    }
}
