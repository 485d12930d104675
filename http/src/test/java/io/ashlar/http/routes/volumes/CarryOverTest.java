package io.ashlar.http.routes.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Each operation that makes or replaces a volume keeps what the manual's table says, and names what
 * it does not.
 */
class CarryOverTest extends ApiFixture {
    /** The table's columns that are tested, with what a note says if the setting is missing. */
    private static final Map<String, String> NOTES =
            Map.of(
                    "labels",
                    "labels",
                    "QoS limits",
                    "QoS limits",
                    "priority",
                    "priority",
                    "schedules",
                    "schedule hourly",
                    "backup policies",
                    "policy nightly");

    @TempDir private Path directory;

    @BeforeEach
    void protectAVolume() {
        succeed(
                "POST",
                "volumes",
                "{'name': 'db', 'size': '1MiB', 'anyHost': true, 'labels': {'tier': 'gold'}}");
        succeed("PUT", "volumes/db/qos", "{'iops': 500}");
        succeed("PUT", "volumes/db/priority", "{'weight': 300}");
        succeed("PUT", "schedules/hourly", "{'volumes': ['db'], 'everySeconds': 3600, 'keep': 2}");
        succeed(
                "PUT",
                "backup-repositories/nas",
                "{'url': '%s', 'keySecret': 'ashlar-backup-key-1:%s'}"
                        .formatted(directory, "ab".repeat(32)));
        succeed("PUT", "backup-policies/nightly", "{'repository': 'nas', 'volumes': ['db']}");
    }

    /**
     * Applies the command of a restore, which gives labels only to a volume with the original's
     * name.
     */
    private JsonNode restore(String name) {
        var creation =
                new VolumeCommand.CreateVolume(
                                name,
                                "default",
                                1 << 20,
                                1 << 20,
                                512,
                                0,
                                Fixtures.node(1, 101).process(),
                                -1)
                        .withLabels(
                                new TreeMap<>(
                                        name.equals("db") ? Map.of("tier", "gold") : Map.of()));
        var base = new ExternalBase.OfBackup("nas", new UUID(1, 1), 1, "db", 1 << 20);
        metadata.apply(
                new BackupCommand.CreateWithBase(
                        creation, base, new JobStamp(new NodeId(1), 0, true)));
        List<String> notes =
                api.operations()
                        .storage
                        .volumes
                        .carryOver()
                        .ofRestored("db", metadata.state().volumeNamed(name).orElseThrow().id());
        return Json.MAPPER.valueToTree(Map.of("name", name, "notes", notes));
    }

    private void delete(String way) {
        switch (way) {
            case "trash" -> succeed("DELETE", "volumes/db", "");
            case "rename" -> succeed("PUT", "volumes/db/name", "{'name': 'db.old'}");
            default ->
                    assertThat(query("DELETE", "/v1/volumes/db", way + "=true", "").status())
                            .isEqualTo(204);
        }
    }

    /** Returns the response, with the name of the resulting volume. */
    private JsonNode run(String operation) {
        if (operation.endsWith("former name")
                || operation.endsWith("own name")
                || operation.equals("volume restore")) {
            delete("trash");
        }
        return switch (operation) {
            case "volume rename" -> succeed("PUT", "volumes/db/name", "{'name': 'new'}");
            case "volume resize" -> succeed("PATCH", "volumes/db", "{'size': '2MiB'}");
            case "snapshot rollback" -> {
                succeed("POST", "snapshots", "{'volumes': ['db'], 'name': 's'}");
                succeed("POST", "volumes/db/snapshots/s/rollback", "{}");
                yield succeed("GET", "volumes/db", "");
            }
            case "volume restore" -> succeed("POST", "trash/db/restore", "{'name': 'back'}");
            case "volume clone" -> succeed("POST", "volumes/db/clone", "{'name': 'copy'}");
            case "volume clone of a snapshot" -> {
                succeed("POST", "snapshots", "{'volumes': ['db'], 'name': 's'}");
                yield succeed("POST", "volumes/db/snapshots/s/clone", "{'name': 'copy'}");
            }
            case "backup restore under its own name" -> restore("db");
            case "backup restore under another name" -> restore("db.restored");
            case "volume create under a former name" ->
                    succeed("POST", "volumes", "{'name': 'db', 'size': '1MiB'}");
            case "volume import under a former name" ->
                    ((ObjectNode)
                                    succeed(
                                            "POST",
                                            "volumes/db/import",
                                            "{'stream': '%s', 'bytes': 1048576}"
                                                    .formatted(new UUID(1, 2))))
                            .put("name", "db");
            default ->
                    throw new AssertionError(
                            "the manual has an operation that is not tested: " + operation);
        };
    }

    private Map<String, Boolean> settingsOf(String name) {
        ControlState state = metadata.state();
        VolumeRecord volume = state.volumeNamed(name).orElseThrow();
        return Map.of(
                "mappings", volume.anyHostLun() >= 0,
                "labels", !volume.traits().labels().isEmpty(),
                "QoS limits", !state.qos().of(volume.id()).isNone(),
                "priority", state.qos().priorities().containsKey(volume.id()),
                "schedules", state.schedules().get("hourly").members(state).contains(volume),
                "backup policies",
                        state.backups().policies().get("nightly").members(state).contains(volume));
    }

    /** The rows of the manual's table, each by column. */
    static Stream<Map<String, String>> table() throws IOException {
        List<List<String>> rows =
                Files.readAllLines(Path.of("../docs/volume-settings.md")).stream()
                        .dropWhile(line -> !line.startsWith("|"))
                        .takeWhile(line -> line.startsWith("|"))
                        .map(line ->
                                Stream.of(line.replace("`", "").split("\\|"))
                                        .skip(1)
                                        .map(String::strip)
                                        .toList())
                        .toList();
        List<String> headings = rows.getFirst();
        return rows.stream()
                .skip(2)
                .map(row ->
                        IntStream.range(0, row.size())
                                .boxed()
                                .collect(Collectors.toMap(headings::get, row::get)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void theManualSaysWhatCarriesOver(Map<String, String> row) {
        JsonNode result = run(row.get("operation"));
        String notes = result.path("notes").toString();

        settingsOf(result.path("name").asString())
                .forEach((setting, isThere) -> {
                    String documented = row.get(setting);
                    assertThat(isThere).as(setting).isEqualTo(documented.equals("yes"));
                    if (NOTES.containsKey(setting)) {
                        assertThat(notes.contains(NOTES.get(setting)))
                                .as("%s in %s", setting, notes)
                                .isEqualTo(documented.equals("warns"));
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"trash", "now", "defer", "rename"})
    void aVolumeThatIsRestoredUnderItsNameRejoinsItsSchedule(String way) {
        delete(way);
        assertThat(succeed("GET", "schedules", "").at("/0/volumes").toString())
                .doesNotContain("\"db\"");
        assertThat(raised(HealthCode.SCHEDULE_EMPTY)).hasSize(way.equals("rename") ? 0 : 1);

        assertThat(restore("db").path("notes").toString()).doesNotContain("schedule");

        assertThat(settingsOf("db"))
                .containsEntry("schedules", true)
                .containsEntry("backup policies", true);
        assertThat(raised(HealthCode.SCHEDULE_EMPTY)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"trash", "now", "defer", "rename"})
    void aVolumeThatTakesTheNameOfAScheduledOneIsReported(String way) {
        succeed("POST", "volumes", "{'name': 'other', 'size': '1MiB'}");
        delete(way);

        assertThat(succeed("PUT", "volumes/other/name", "{'name': 'db'}").path("notes").toString())
                .contains("schedule set hourly --add db", "policy set nightly --add db");
        assertThat(raised(HealthCode.SCHEDULE_SKIPS_VOLUME)).containsExactly("volume/db");

        succeed("PUT", "schedules/hourly", "{'addVolumes': ['db']}");
        assertThat(raised(HealthCode.SCHEDULE_SKIPS_VOLUME)).isEmpty();
    }

    @Test
    void aScheduleThatIsSetAgainKeepsItsVolumeInTheTrash() {
        succeed("POST", "volumes", "{'name': 'other', 'size': '1MiB'}");
        delete("trash");
        succeed(
                "PUT",
                "schedules/hourly",
                "{'volumes': ['other'], 'everySeconds': 3600, 'keep': 3}");
        succeed("POST", "trash/db/restore", "{}");
        assertThat(settingsOf("db")).containsEntry("schedules", true);
    }
}
