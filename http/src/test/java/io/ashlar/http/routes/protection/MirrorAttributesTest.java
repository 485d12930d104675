package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.volumes.SnapshotRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a point carries besides data: names, labels, limits and users' snapshots. */
class MirrorAttributesTest extends MirrorPair {
    private void swap() {
        rename(north, "db", "spare");
        rename(north, "logs", "db");
        rename(north, "spare", "logs");
    }

    @Test
    void namesChangeWithThePointAtWhichTheyHadChanged() {
        mirror("db", "logs");
        UUID db = key(north, "db");
        north.ok("POST", SHOP + "/sync", "");
        swap();
        settle();
        assertThat(key(south, "db")).isEqualTo(db);

        failOver(north);
        assertThat(key(south, "logs")).isEqualTo(db);
        north.refuses("PUT", "volumes/db/name", "{'name': 'x'}", "rename it there");
        rename(south, "logs", "orders");
        sync(south);
        assertThat(key(north, "orders")).isEqualTo(db);
    }

    @Test
    void aNewVolumeMayTakeTheNameOfARenamedOrRemovedOne() {
        mirror("db", "logs");
        rename(north, "db", "old");
        rename(north, "logs", "gone");
        create("db");
        create("logs");
        north.ok("PUT", SHOP + "?reduceProtection=true", "{'volumes': ['old', 'db', 'logs']}");
        settle();
        for (String name : List.of("old", "db", "logs")) {
            assertThat(key(south, name)).isEqualTo(key(north, name));
        }
    }

    @Test
    void aNameThatIsNotAvailableIsReportedAndStopsNoData() {
        mirror("db", "logs");
        south.ok("POST", "volumes", "{'name': 'taken', 'size': '1MiB'}");
        rename(north, "logs", "taken");
        rename(north, "db", "logs");
        sync(north);
        assertThat(north.status().path("pendingPoints")).isEmpty();
        assertThat(key(south, "logs")).isEqualTo(key(north, "logs"));
        for (MirrorSide side : List.of(north, south)) {
            assertThat(side.health("MIRROR_NAMES_DIFFER"))
                    .singleElement()
                    .asString()
                    .contains("taken");
        }

        rename(south, "taken", "other");
        sync(north);
        assertThat(key(south, "taken")).isEqualTo(key(north, "taken"));
        assertThat(north.health("MIRROR")).isEmpty();
        assertThat(south.health("MIRROR")).isEmpty();
    }

    @Test
    void aRenameIntoAFullProjectStopsNoData() {
        north.ok("POST", "projects", "{'name': 'acme'}");
        south.ok("POST", "projects", "{'name': 'acme', 'quotas': {'volumes': 0}}");
        mirror("db", "logs");
        rename(north, "db", "acme:db");
        rename(north, "logs", "db");
        sync(north);
        assertThat(north.status().path("pendingPoints")).isEmpty();
        assertThat(key(south, "db")).isEqualTo(key(north, "db"));
        assertThat(south.health("MIRROR_NAMES_DIFFER"))
                .singleElement()
                .asString()
                .contains("acme:db");
    }

    @Test
    void labelsAndLimitsFollowTheSourceAndThoseOfTheDestinationStay() {
        north.ok("PATCH", "volumes/db/labels", "{'labels': {'app': 'shop', 'tier': 'gold'}}");
        north.ok("PUT", "volumes/db/qos", "{'iops': 500}");
        mirror("db", "logs");
        assertThat(limits("db").iops()).isEqualTo(500);
        south.ok("PATCH", "volumes/db/labels", "{'labels': {'rack': 'b'}}");
        south.ok("PUT", "volumes/logs/qos", "{'iops': 70}");

        north.ok("PATCH", "volumes/db/labels", "{'labels': {'app': 'web', 'tier': null}}");
        north.ok("DELETE", "volumes/db/qos", "");
        sync(north);
        assertThat(south.volume("db").traits().labels())
                .isEqualTo(Map.of("app", "web", "rack", "b"));
        assertThat(limits("db")).isEqualTo(QosLimits.NONE);
        assertThat(limits("logs").iops()).isEqualTo(70);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aCopyKeepsTheLabelsByWhichAPolicySelectsIt(int version, @TempDir Path directory) {
        south.metadata.activate(version);
        String labels = "volumes/db/labels";
        north.ok(
                "PATCH", labels, "{'labels': {'app': 'shop', 'tier': 'gold', 'b': 'x', 'c': 'x'}}");
        mirror("db", "logs");
        south.ok(
                "PUT",
                "backup-repositories/nas",
                "{'url': '%s', 'keySecret': '%s'}".formatted(directory, BackupsApiTest.KEY));
        south.ok(
                "PUT",
                "backup-policies/p",
                "{'repository': 'nas', 'everySeconds': 0, 'labels': ['app', 'b', 'tier=gold']}");

        north.ok(
                "PATCH", labels, "{'labels': {'app': 'web', 'tier': 'tin', 'b': null, 'c': null}}");
        for (int point = 0; point < 2; point++) {
            sync(north);
            assertThat(south.volume("db").traits().labels())
                    .isEqualTo(
                            version == 5
                                    ? Map.of("app", "web", "tier", "tin")
                                    : Map.of("app", "web", "tier", "gold", "b", "x"));
        }
    }

    private QosLimits limits(String volume) {
        return south.metadata.state().qos().of(south.volume(volume).id());
    }

    private static void snapshot(MirrorSide side, String volume, String name) {
        side.ok("POST", "snapshots", "{'volumes': ['" + volume + "'], 'name': '" + name + "'}");
    }

    private static List<String> snapshots(MirrorSide side, String volume) {
        return side.volume(volume).layers().snapshots().values().stream()
                .map(SnapshotRecord::name)
                .filter(name -> !name.startsWith("mirror-"))
                .toList();
    }

    @Test
    void snapshotsAreMirroredOnRequestInBothDirections() {
        snapshot(north, "db", "monday");
        mirror("db", "logs");
        assertThat(snapshots(south, "db")).isEmpty();

        north.ok("PUT", SHOP, "{'snapshots': true}");
        snapshot(north, "db", "tuesday");
        north.ok("PATCH", "volumes/db/snapshots/tuesday/labels", "{'labels': {'why': 'release'}}");
        snapshot(south, "db", "own");
        sync(north);
        assertThat(snapshots(south, "db")).containsExactly("own", "monday", "tuesday");
        for (String field : List.of("id", "created", "labels")) {
            assertThat(south.ok("GET", "volumes/db/snapshots/tuesday", "").path(field))
                    .isEqualTo(north.ok("GET", "volumes/db/snapshots/tuesday", "").path(field));
        }

        north.ok("DELETE", "volumes/db/snapshots/monday", "");
        north.ok("PATCH", "volumes/db/snapshots/tuesday", "{'name': 'v1'}");
        failOver(north);
        assertThat(snapshots(south, "db")).containsExactly("own", "v1");

        sync(south);
        assertThat(snapshots(north, "db")).containsExactly("v1", "own");
        south.ok("DELETE", "volumes/db/snapshots/v1", "");
        sync(south);
        assertThat(snapshots(north, "db")).containsExactly("own");
    }

    @Test
    void snapshotsFromBeforeAMismatchAreKeptAndCopiedAgain() {
        snapshot(north, "db", "monday");
        north.ok("PUT", SHOP, "{'volumes': ['db'], 'snapshots': true}");
        settle();
        north.isChanged = true;
        south.ok("POST", SHOP + "/verify", "");
        settle();
        south.ok("POST", SHOP + "/resync", "");
        settle();
        assertThat(snapshots(south, "db"))
                .hasSize(3)
                .startsWith("before-resync-monday-copy")
                .endsWith("monday");
        assertThat(south.volume("db").layers().snapshotNamed("monday").orElseThrow().below())
                .isEmpty();
    }

    @Test
    void aSnapshotQuotaStopsSnapshotsButNoPoints() {
        north.ok("POST", "projects", "{'name': 'acme', 'quotas': {'snapshots': 2}}");
        south.ok("POST", "projects", "{'name': 'acme', 'quotas': {'snapshots': 1}}");
        create("acme:db");
        snapshot(north, "acme:db", "first");
        snapshot(north, "acme:db", "second");
        north.ok("PUT", SHOP, "{'volumes': ['acme:db'], 'snapshots': true}");
        settle();
        sync(north);
        assertThat(north.status().path("pendingPoints")).isEmpty();
        assertThat(snapshots(south, "acme:db")).containsExactly("first");
        for (MirrorSide side : List.of(north, south)) {
            assertThat(side.health("MIRROR_INCOMPLETE"))
                    .singleElement()
                    .asString()
                    .contains("second", "quota");
        }

        south.ok("PUT", "projects/acme/quotas", "{'snapshots': 10}");
        pass(Duration.ofHours(1));
        assertThat(snapshots(south, "acme:db")).containsExactly("first", "second");
        assertThat(south.health("MIRROR_INCOMPLETE")).isEmpty();
    }
}
