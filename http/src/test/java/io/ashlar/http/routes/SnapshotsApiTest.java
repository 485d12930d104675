package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.data.Crc32c;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Snapshots, schedules, clones, differences and imports. */
class SnapshotsApiTest extends ApiFixture {
    /** Protects who trusts that a snapshot is taken each night. */
    @Test
    void schedulesAreMadeAndTakenBack() {
        send("POST", "/v1/volumes", "{\"name\": \"db\", \"size\": \"4MiB\"}");
        String hourly = "{\"volumes\": [\"db\"], \"everySeconds\": 3600, \"keep\": 24}";
        assertThat(send("PUT", "/v1/schedules/hourly", hourly).status()).isEqualTo(200);
        assertThat(get("/v1/schedules", Schemas.Schedule[].class))
                .singleElement()
                .satisfies(schedule -> {
                    assertThat(schedule.volumes()).containsExactly("db");
                    assertThat(schedule.next()).contains(":00:00Z");
                });
        for (int hour = 0; hour < 3; hour++) {
            String snapshot = "{\"volumes\": [\"db\"], \"name\": \"hourly-20261217-0%d00\"}";
            send("POST", "/v1/snapshots", snapshot.formatted(hour));
        }
        ApiResponse fewer =
                query(
                        "PUT",
                        "/v1/schedules/hourly",
                        "dryRun=true&reduceProtection=true",
                        hourly.replace("24", "1"));
        assertThat(Json.MAPPER.readValue(fewer.body(), Schemas.Schedule.class).surplus())
                .isEqualTo(2);
        failure(send("PUT", "/v1/schedules/x", "{\"volumes\": [\"db\"]}"), 400);
        failure(send("PUT", "/v1/schedules/x", hourly.replace("3600", "0")), 400);
        failure(send("PUT", "/v1/schedules/x", hourly.replace("db", "no")), 404);
        assertThat(send("DELETE", "/v1/schedules/hourly?reduceProtection=true", "").status())
                .isEqualTo(204);
        failure(send("DELETE", "/v1/schedules/hourly", ""), 404);
    }

    /**
     * Protects what is kept: snapshots go only when nobody needs them, and are there when asked.
     */
    @Test
    void snapshotsAreTakenTogetherProtectedClonedAndGoneBackTo() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        create("{\"name\": \"logs\", \"size\": \"2GiB\"}");
        String both = "{\"volumes\": [\"db\", \"logs\"], \"name\": \"monday\"}";
        assertThat(send("POST", "/v1/snapshots", both).status()).isEqualTo(201);
        assertThat(failure(send("POST", "/v1/snapshots", both), 409).remedy())
                .contains("choose another name");
        failure(send("POST", "/v1/snapshots", "{\"volumes\": [], \"name\": \"x\"}"), 400);
        failure(
                send("POST", "/v1/snapshots", "{\"volumes\": [\"db\", \"db\"], \"name\": \"x\"}"),
                400);
        failure(send("POST", "/v1/snapshots", "{\"volumes\": [\"no\"], \"name\": \"x\"}"), 404);
        assertThat(get("/v1/snapshots", Schemas.Snapshot[].class)).hasSize(2);

        String path = "/v1/volumes/db/snapshots/monday";
        assertThat(send("PATCH", path, "{\"isProtected\": true}").status()).isEqualTo(200);
        assertThat(failure(send("DELETE", path, ""), 409).message()).contains("is protected");
        assertThat(
                        send("PATCH", path + "?reduceProtection=true", "{\"isProtected\": false}")
                                .status())
                .isEqualTo(200);

        ApiResponse clone = send("POST", path + "/clone", "{\"name\": \"test\", \"lun\": 9}");
        assertThat(clone.status()).isEqualTo(201);
        assertThat(get("/v1/volumes/test", Schemas.Volume.class).anyHostLun()).isEqualTo(9);
        assertThat(get(path, Schemas.Snapshot.class).clones()).containsExactly("test");
        assertThat(failure(send("DELETE", path, ""), 409).remedy()).contains("delete that one");
        failure(send("DELETE", "/v1/volumes/db", ""), 409);

        ApiResponse back = send("POST", path + "/rollback", "{\"keep\": \"mistake\"}");
        assertThat(Json.MAPPER.readValue(back.body(), Schemas.Snapshot.class).name())
                .isEqualTo("mistake");
        assertThat(send("POST", path + "/rollback", "{}").status()).isEqualTo(200);
        failure(send("POST", "/v1/volumes/db/snapshots/no/rollback", "{}"), 404);
        assertThat(send("DELETE", "/v1/volumes/db/snapshots/mistake", "").status()).isEqualTo(204);
    }

    /** Protects who looks for what has changed: it is told where, and bad questions are refused. */
    @Test
    void differencesAreToldByPlace() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        create("{\"name\": \"other\", \"size\": \"1GiB\", \"chunkBytes\": 65536}");
        for (String name : List.of("a", "b")) {
            send(
                    "POST",
                    "/v1/snapshots",
                    "{\"volumes\": [\"db\", \"other\"], \"name\": \"" + name + "\"}");
        }
        String path = "/v1/volumes/db/snapshots/b/extents";
        isChanged = true;
        Schemas.Extents extents = get(path, Schemas.Extents.class);
        assertThat(extents.extents())
                .containsExactly(new Schemas.Extent((4 << 20) + 3 * 4096, 4096, "data"));
        assertThat(extents.next()).isNull();
        assertThat(get("/v1/volumes/db/snapshots/a/space", Schemas.SpacePart.class))
                .isEqualTo(new Schemas.SpacePart(4096, null));
        assertThat(get("/v1/volumes/db/space", Schemas.SpacePart.class))
                .isEqualTo(new Schemas.SpacePart(4096, null));
        failure(ask("/v1/volumes/no/space", Map.of()), 404);
        failure(ask(path, Map.of("from", "other@a")), 400);
        failure(ask(path, Map.of("from", "no")), 404);
        failure(ask(path, Map.of("offset", Long.toString(1 << 30))), 400);
        assertThat(ask(path, Map.of("from", "a")).status()).isEqualTo(200);
    }

    private ApiResponse ask(String path, Map<String, String> query) {
        return api.handle(new ApiRequest("GET", path, query, new byte[0]));
    }

    private ApiResponse put(String path, Map<String, String> query, byte[] body) {
        return api.handle(new ApiRequest("PUT", path, query, body));
    }

    /** Protects volumes from streams that do not fit, and streams from being taken twice. */
    @Test
    void anImportGoesOnFromItsBaseAndBringsItsSnapshot() {
        String path = "/v1/volumes/copy/import";
        String one = "00000000-0000-0001-0000-000000000001";
        String two = "00000000-0000-0001-0000-000000000002";
        String begin = "{\"stream\": \"" + one + "\", \"bytes\": 1073741824%s}";
        assertThat(send("POST", path, begin.formatted("")).status()).isEqualTo(200);
        assertThat(failure(send("POST", path, begin.formatted("")), 409).remedy())
                .contains("--resume");
        assertThat(send("POST", path, begin.formatted(", \"resume\": true")).status())
                .isEqualTo(200);
        byte[] block = new byte[4096];
        block[7] = 1;
        Map<String, String> place =
                Map.of(
                        "stream",
                        one,
                        "offset",
                        "8192",
                        "checksum",
                        String.format("%08x", Crc32c.of(block, 0, 4096)));
        assertThat(put(path + "/data", place, block).status()).isEqualTo(204);
        block[7] = 3;
        assertThat(failure(put(path + "/data", place, block), 503).code()).isEqualTo("damaged");
        failure(put(path + "/data", Map.of("stream", two), new byte[0]), 409);
        assertThat(imported).hasSize(1);
        put(path + "/position", Map.of("stream", one, "position", "12288"), new byte[0]);
        assertThat(get("/v1/volumes/copy", Schemas.Volume.class).imported()).isEqualTo(12_288);
        String finish = "{\"stream\": \"%s\", \"snapshot\": \"%s\", \"id\": \"%s\"}";
        assertThat(send("POST", path + "/finish", finish.formatted(one, "mon", two)).status())
                .isEqualTo(200);
        assertThat(get("/v1/volumes/copy", Schemas.Volume.class).imported()).isNull();
        assertThat(get("/v1/volumes/copy/snapshots/mon", Schemas.Snapshot.class).id())
                .isEqualTo(UUID.fromString(two));

        String next = ", \"base\": \"%s\", \"snapshot\": \"%s\"";
        assertThat(failure(send("POST", path, begin.formatted("")), 409).code())
                .isEqualTo("exists");
        assertThat(
                        failure(
                                        send(
                                                "POST",
                                                path,
                                                begin.formatted(next.formatted(one, "tue"))),
                                        409)
                                .code())
                .isEqualTo("wrong_base");
        failure(send("POST", path, begin.formatted(next.formatted(two, "mon"))), 409);
        isChanged = true;
        var before = metadata.state();
        assertThat(
                        failure(
                                        send(
                                                "POST",
                                                path,
                                                begin.formatted(next.formatted(two, "tue"))),
                                        409)
                                .code())
                .isEqualTo("changed");
        assertThat(metadata.state().volumes())
                .as("hosts are not kept out for a stream that does not fit")
                .isEqualTo(before.volumes());
        isChanged = false;
        assertThat(send("POST", path, begin.formatted(next.formatted(two, "tue"))).status())
                .isEqualTo(200);
        assertThat(send("DELETE", path, "").status()).isEqualTo(204);
        assertThat(failure(send("DELETE", path, ""), 409).code()).isEqualTo("no_import");
    }

    /** Protects sealed backups: their keys open where the cluster key is, and are kept nowhere. */
    @Test
    void keysOfStreamsAreOpenedAndNotKept() {
        ApiResponse made = send("POST", "/v1/stream-keys", "", "one");
        assertThat(made.status()).isEqualTo(201);
        Schemas.StreamKey key = Json.MAPPER.readValue(made.body(), Schemas.StreamKey.class);
        assertThat(key.toString()).doesNotContain(key.secret());
        String request = "{\"key\": \"%s\", \"sealed\": \"%s\"}";
        ApiResponse opened =
                send(
                        "POST",
                        "/v1/stream-keys/open",
                        request.formatted(key.key(), key.sealed()),
                        "two");
        assertThat(Json.MAPPER.readValue(opened.body(), Schemas.StreamKey.class)).isEqualTo(key);
        assertThat(metadata.state().administration().requests()).isEmpty();
        assertThat(metadata.state().toString()).doesNotContain(key.secret());

        String other = "0123456789abcdef";
        Schemas.Failure missing =
                failure(
                        send(
                                "POST",
                                "/v1/stream-keys/open",
                                request.formatted(other, key.sealed())),
                        409);
        assertThat(missing.message()).contains(other);
        assertThat(missing.remedy()).contains("key file");
        String first = KEYS.keys().ids().getFirst().toString();
        failure(send("POST", "/v1/stream-keys/open", request.formatted(first, key.sealed())), 400);
        failure(send("POST", "/v1/stream-keys/open", request.formatted("x", "?")), 400);
    }

    /** Protects who has secrets in a backup: they are in clear nowhere, and increments follow. */
    @Test
    void anImportMakesAnEncryptedVolumeOrNone() {
        String stream = "00000000-0000-0001-0000-000000000001";
        String begin =
                "{\"stream\": \"" + stream + "\", \"bytes\": 1073741824, \"encrypted\": true%s}";
        String path = "/v1/volumes/hidden/import";
        assertThat(send("POST", path, begin.formatted("")).status()).isEqualTo(200);
        assertThat(get("/v1/volumes/hidden", Schemas.Volume.class).encrypted()).isTrue();
        assertThat(send("POST", path, begin.formatted(", \"resume\": true")).status())
                .isEqualTo(200);
        String finish = "{\"stream\": \"%s\", \"snapshot\": \"mon\", \"id\": \"%s\"}";
        send("POST", path + "/finish", finish.formatted(stream, stream));
        String next = ", \"base\": \"" + stream + "\", \"snapshot\": \"tue\"";
        assertThat(send("POST", path, begin.formatted(next)).status()).isEqualTo(200);
        assertThat(send("DELETE", path, "").status()).isEqualTo(204);

        create("{\"name\": \"plain\", \"size\": \"1GiB\"}");
        assertThat(
                        failure(
                                        send(
                                                "POST",
                                                "/v1/volumes/plain/import",
                                                begin.formatted(next)),
                                        409)
                                .code())
                .isEqualTo("not_encrypted");
    }
}
