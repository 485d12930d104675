package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.control.backups.Repositories;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRepository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupsApiTest extends ApiFixture {
    static final String KEY = "ashlar-backup-key-1:" + "ab".repeat(32);
    private static final String POLICY = "/v1/backup-policies/nightly";

    @TempDir private Path directory;

    private ApiResponse put(String path, String body) {
        return send("PUT", path, body.replace('\'', '"'));
    }

    private ApiResponse addRepository(Map<String, String> query, String key) {
        byte[] body =
                Json.MAPPER.writeValueAsBytes(
                        Map.of("url", directory.toString(), "keySecret", key));
        return api.handle(new ApiRequest("PUT", "/v1/backup-repositories/nas", query, body));
    }

    @Test
    void aDryRunCreatesNothingAndAnotherKeyIsRefused() {
        assertThat(addRepository(Map.of("dryRun", "true"), KEY).status()).isEqualTo(200);
        assertThat(directory).isEmptyDirectory();

        assertThat(addRepository(Map.of(), KEY).status()).isEqualTo(200);
        assertThat(failure(addRepository(Map.of(), KEY.replace("ab", "cd")), 409).message())
                .contains("another key");
        assertThat(failure(addRepository(Map.of(), "hunter2"), 400).toString())
                .doesNotContain("hunter2");
        assertThat(metadata.state().administration().audit().toString())
                .contains("nas")
                .doesNotContain("abab");
    }

    /** Its directory would be listed as an object, such as the record of a deletion. */
    @Test
    void aRepositoryInsideASeriesIsRefused() throws IOException {
        Path series = directory.resolve("series").resolve(new UUID(1, 1).toString());
        Files.createDirectories(series.resolve("manifests"));
        String body = "{'keySecret': '" + KEY + "', 'url': '%s/manifests/0000000001.deleted'}";

        for (Path path : List.of(series, series.resolveSibling("./" + series.getFileName()))) {
            assertThat(
                            failure(put("/v1/backup-repositories/inner", body.formatted(path)), 400)
                                    .message())
                    .contains("inside another repository");
        }
        assertThat(series.resolve("manifests")).isEmptyDirectory();
    }

    @Test
    void aRepositoryOfAnEarlierReleaseMayStayAtSuchALocation() throws IOException {
        Path path = Files.createDirectories(directory.resolve("series/" + new UUID(1, 1)));
        var access =
                new Repositories.Access(
                        StoreLocation.directory(path), RepositoryKey.parse(KEY).orElseThrow());
        metadata.apply(
                new BackupCommand.SetBackupRepository(
                        access.seal("nas", KEYS.keys()), Optional.empty()));

        String body = "{'keySecret': '%s', 'url': '%s', 'create': true}".formatted(KEY, path);
        assertThat(put("/v1/backup-repositories/nas", body).status()).isEqualTo(200);
    }

    @Test
    void rotationResealsTheSecretsOfARepository() {
        addRepository(Map.of(), KEY);
        BackupRepository added = metadata.state().backups().repositories().get("nas");
        ClusterKeys oldest = KEYS.keys().only(List.of(KEYS.keys().ids().getFirst()));
        BackupRepository old =
                new Repositories(KEYS::keys, StoreLocation::open, System::nanoTime)
                        .access(added)
                        .seal("nas", oldest);
        metadata.apply(new BackupCommand.SetBackupRepository(old, Optional.of(added.secrets())));
        assertThat(get("/v1/keys", Schemas.Key[].class))
                .extracting(Schemas.Key::repositories)
                .containsExactly(1, 0);

        assertThat(send("POST", "/v1/keys/rotate", "").status()).isEqualTo(200);

        assertThat(get("/v1/keys", Schemas.Key[].class))
                .extracting(Schemas.Key::repositories)
                .containsExactly(0, 1);
        assertThat(get("/v1/backup-repositories/nas/backups", Schemas.VolumeBackup[].class))
                .isEmpty();
    }

    @Test
    void aChangeOfAPolicyKeepsWhatItDoesNotName() {
        addRepository(Map.of(), KEY);
        create("{\"name\": \"db\", \"size\": \"1MiB\"}");
        assertThat(failure(put(POLICY, "{'volumes': ['db']}"), 400).message())
                .contains("needs a repository");
        put(POLICY, "{'repository': 'nas', 'volumes': ['db'], 'keepMonthly': 84}");
        put(POLICY, "{'everySeconds': 3600}");

        var policy = get(POLICY, Schemas.BackupPolicy.class);
        assertThat(List.of(policy.keepMonthly(), policy.everySeconds(), policy.volumes()))
                .containsExactly(84, 3600L, List.of("db"));
        for (String wrong :
                List.of(
                        "'keepLast': 0",
                        "'keepDaily': 2147483647",
                        "'everySeconds': 61",
                        "'atSeconds': 3600",
                        "'bytesPerSecond': 1",
                        "'volumes': []")) {
            assertThat(failure(put(POLICY, "{" + wrong + "}"), 400).remedy())
                    .isNotEqualTo("correct the request");
        }
    }

    @Test
    void aRepeatedAddWithAMistypedLocationCreatesNothing() throws IOException {
        Path right = Files.createDirectory(directory.resolve("rack1"));
        Path wrong = Files.createDirectory(directory.resolve("rakc1"));
        String path = "/v1/backup-repositories/nas";
        String body = "{'keySecret': '" + KEY + "', 'url': '%s'%s}";
        assertThat(put(path, body.formatted(right, "")).status()).isEqualTo(200);
        assertThat(failure(put(path, body.formatted(wrong, "")), 400).remedy())
                .contains("--create");
        assertThat(wrong).isEmptyDirectory();
        assertThat(put(path, body.formatted(right, "")).status()).isEqualTo(200);
        assertThat(put(path, body.formatted(wrong, ", 'create': true")).status()).isEqualTo(200);
        assertThat(wrong).isNotEmptyDirectory();
    }

    @Test
    void healthAndAMetricNameAVolumeThatItsPolicyHasLost() {
        addRepository(Map.of(), KEY);
        create("{\"name\": \"db\", \"size\": \"1MiB\"}");
        create("{\"name\": \"logs\", \"size\": \"1MiB\"}");
        put(POLICY, "{'repository': 'nas', 'volumes': ['db', 'logs']}");
        send("DELETE", "/v1/volumes/db", "");
        put(POLICY, "{'keepLast': 5}");
        assertThat(text("/v1/health")).contains("backup policy nightly does not back up db");
        assertThat(text("/metrics"))
                .contains(
                        "ashlar_volume_backup_lost_volume{policy=\"nightly\",volume=\"db\",reason=\"deleted\"} 1");
        put(POLICY + "?reduceProtection=true", "{'volumes': ['logs']}");
        assertThat(text("/v1/health")).doesNotContain("VOLUME_NOT_BACKED_UP");
    }

    @Test
    void aLabelSelectsAVolumeThatIsCreatedLater() {
        addRepository(Map.of(), KEY);
        assertThat(put(POLICY, "{'repository': 'nas', 'labels': ['tier=gold']}").status())
                .isEqualTo(200);
        assertThat(text("/v1/health")).contains("backup policy nightly has no volume");
        create("{\"name\": \"db\", \"size\": \"1MiB\", \"labels\": {\"tier\": \"gold\"}}");
        assertThat(text(POLICY)).containsPattern("selectedVolumes\\W+db");
        assertThat(text("/v1/health")).doesNotContain("VOLUME_NOT_BACKED_UP");
    }

    private String text(String path) {
        return new String(send("GET", path, "").body(), StandardCharsets.UTF_8);
    }
}
