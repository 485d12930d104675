package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.control.backups.PolicyStatuses;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A volume's protection names only backups and points from which it could be recovered. */
class ProtectionApiTest extends MirrorPair {
    private static final String POLICY = "backup-policies/nightly";

    @TempDir private Path directory;

    private static JsonNode protection(MirrorSide side, String volume) {
        return side.ok("GET", "volumes/" + volume + "/protection", "");
    }

    @Test
    void aVolumeThatJoinsAMirrorHasNoPointUntilOneHasIt() {
        assertThat(protection(north, "db").path("mirror").isObject()).isFalse();
        mirror("db");
        north.ok("PUT", SHOP, "{'volumes': ['db', 'logs']}");

        assertThat(protection(north, "db").at("/mirror/recoveryPoint").isString()).isTrue();
        assertThat(protection(north, "logs").at("/mirror/recoveryPoint").isString()).isFalse();
        assertThat(protection(north, "logs").at("/mirror/state").asString()).isEqualTo("copying");
        assertThat(protection(south, "db").at("/mirror/role").asString()).isEqualTo("destination");
    }

    @Test
    void isAnsweredWithoutALeader() {
        mirror("db");
        north.metadata.inTouch = false;
        assertThat(protection(north, "db").at("/mirror/recoveryPoint").isString()).isTrue();
    }

    @Test
    void theSnapshotsOfAMirrorDoNotCount() {
        north.ok("POST", "snapshots", "{'volumes': ['db'], 'name': 'monday'}");
        north.ok("PUT", "schedules/hourly", "{'volumes': ['db'], 'everySeconds': 3600, 'keep': 2}");
        mirror("db");

        JsonNode protection = protection(north, "db");
        assertThat(north.volume("db").layers().snapshots()).hasSize(2);
        assertThat(protection.path("snapshots").asInt()).isOne();
        assertThat(protection.path("lastSnapshot").asString()).isEqualTo("monday");
        assertThat(protection.at("/schedules/0").asString()).isEqualTo("hourly");
    }

    private String backup(String volume) {
        JsonNode backup = protection(north, volume).at("/backups/0");
        return backup.path("state").asString("none")
                + (backup.path("time").isString() ? " with a time" : "");
    }

    private void change(Consumer<BackupStatusBuilder> change) {
        PolicyStatuses.update(north.api.operations().control, "nightly", change);
    }

    private BackupRun run(long millis) {
        return new BackupRun(
                1, millis, new TreeMap<>(Map.of(north.volume("db").id(), 1L)), "m", 0, 0);
    }

    @Test
    void aBackupCountsOnlyForTheVolumesThatItHas() {
        north.ok(
                "PUT",
                "backup-repositories/nas",
                "{'url': '%s', 'keySecret': '%s'}".formatted(directory, BackupsApiTest.KEY));
        north.ok("PUT", POLICY, "{'repository': 'nas', 'volumes': ['db']}");
        assertThat(List.of(backup("db"), backup("logs"))).containsExactly("waiting", "none");

        change(next -> next.last(Optional.of(run(System.currentTimeMillis()))));
        north.ok("PUT", POLICY, "{'volumes': ['db', 'logs']}");
        assertThat(List.of(backup("db"), backup("logs")))
                .containsExactly("ok with a time", "waiting");

        change(next -> next.last(Optional.of(run(1000))));
        assertThat(backup("db")).isEqualTo("overdue with a time");
        change(next -> next.error("no space"));
        assertThat(backup("db")).isEqualTo("failed with a time");
        north.ok("PUT", POLICY + "?reduceProtection=true", "{'volumes': ['logs']}");
        assertThat(backup("db")).isEqualTo("excluded with a time");
        change(next -> next.damagedRuns(new TreeSet<>(Set.of(1L))));
        assertThat(backup("db")).isEqualTo("damaged with a time");
    }

    @Test
    void aProjectLearnsThatItsVolumeIsBackedUpButNotWhere() {
        north.ok("POST", "projects", "{'name': 'acme'}");
        create("acme:db");
        north.ok(
                "PUT",
                "backup-repositories/nas",
                "{'url': '%s', 'keySecret': '%s'}".formatted(directory, BackupsApiTest.KEY));
        north.ok("PUT", POLICY, "{'repository': 'nas', 'project': 'acme'}");

        assertThat(
                        ProjectContext.call(
                                        "acme",
                                        () -> north.api.operations().backup.protection.of("db"))
                                .backups())
                .containsExactly(new Schemas.BackupProtection(null, null, "waiting", null));
    }
}
