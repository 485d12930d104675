package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.TimeSpan;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.state.ControlState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Protects data from a request that ends its snapshots, backups or replicas by the way. */
class ReductionsApiTest extends ApiFixture {
    private static final String CONFIRMED = "?reduceProtection=true";
    private static final String SCHEDULE = "schedules/hourly";
    private static final String POLICY = "backup-policies/nightly";

    @BeforeEach
    void protect(@TempDir Path directory) throws IOException {
        succeed("POST", "projects", "{'name': 'acme'}");
        for (String name : List.of("a", "b", "c", "gold", "acme:db")) {
            succeed("POST", "volumes", "{'name': '%s', 'size': '1MiB'}".formatted(name));
        }
        succeed("PATCH", "volumes/gold/labels", "{'labels': {'tier': 'gold'}}");
        succeed("POST", "snapshots", "{'volumes': ['a'], 'name': 'kept'}");
        succeed("PATCH", "volumes/a/snapshots/kept", "{'isProtected': true}");
        for (String time : List.of("0100", "0200")) {
            succeed(
                    "POST",
                    "snapshots",
                    "{'volumes': ['c'], 'name': 'old-20260101-%s'}".formatted(time));
        }
        succeed(
                "PUT",
                SCHEDULE,
                "{'volumes': ['a', 'b'], 'everySeconds': 3600, 'atSeconds': 600, 'keep': 24, 'lockSeconds': 7200}");
        for (String name : List.of("nas", "other")) {
            Path location = Files.createDirectory(directory.resolve(name));
            succeed(
                    "PUT",
                    "backup-repositories/" + name,
                    "{'url': '%s', 'keySecret': '%s'}".formatted(location, BackupsApiTest.KEY));
        }
        succeed(
                "PUT",
                POLICY,
                "{'repository': 'nas', 'volumes': ['a', 'b'], 'labels': ['tier=gold']}");
        succeed("PUT", "backup-policies/tenant", "{'repository': 'nas', 'project': 'acme'}");
        succeed("POST", "pools", "{'name': 'two', 'replicas': 2, 'placementGroups': 1}");
    }

    private Schemas.Failure refused(String method, String path, String body, int status) {
        return failure(send(method, "/v1/" + path, body.replace('\'', '"')), status);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    PUT    | schedules/hourly | {'volumes': ['c'], 'everySeconds': 3600, 'keep': 24} | stop the snapshots of a, b by schedule hourly
                    PUT    | schedules/hourly | {'removeVolumes': ['b']} | stop the snapshots of b by schedule hourly
                    PUT    | schedules/hourly | {'keep': 2} | keep the snapshots of schedule hourly for 2h instead of 1d
                    PUT    | schedules/hourly | {'everySeconds': 1800} | keep the snapshots of schedule hourly for 12h instead of 1d
                    PUT    | schedules/hourly | {'everySeconds': 7200} | run schedule hourly every 2h instead of every 1h
                    PUT    | schedules/hourly | {'lockSeconds': 3600} | lock the snapshots of schedule hourly for 1h instead of 2h
                    PATCH  | locks | {'lockSecondsMax': 3600} | lock the snapshots of schedule hourly for 1h instead of 2h
                    PUT    | schedules/old | {'volumes': ['c'], 'everySeconds': 3600, 'keep': 1} | delete 1 snapshots at the next run of schedule old
                    DELETE | schedules/hourly | "" | stop the snapshots of a, b by schedule hourly
                    PUT    | backup-policies/nightly | {'volumes': ['c']} | stop the backups of a, b by policy nightly
                    PUT    | backup-policies/nightly | {'removeVolumes': ['a']} | stop the backups of a by policy nightly
                    PUT    | backup-policies/nightly | {'labels': []} | stop the backups of gold by policy nightly
                    PUT    | backup-policies/nightly | {'keepLast': 1, 'keepMonthly': 0} | keep 1 instead of 3 latest backups of policy nightly, and keep 0 instead of 6 monthly backups of policy nightly
                    PUT    | backup-policies/nightly | {'everySeconds': 0} | run policy nightly only on request instead of every 1d
                    PUT    | backup-policies/nightly | {'verifySeconds': 0} | verify the backups of policy nightly only on request instead of every 30d
                    PUT    | backup-policies/nightly | {'repository': 'other'} | stop the backups of policy nightly to repository nas
                    DELETE | backup-policies/nightly | "" | stop the backups of a, b, gold by policy nightly
                    PATCH  | volumes/gold/labels | {'labels': {'tier': null}} | stop the backups of gold by policy nightly
                    PATCH  | volumes/gold/labels | {'labels': {'tier': 'tin'}} | stop the backups of gold by policy nightly
                    PUT    | volumes/acme:db/name | {'name': 'db'} | stop the backups of acme:db by policy tenant
                    PATCH  | volumes/a/snapshots/kept | {'isProtected': false} | allow the deletion of snapshot a@kept
                    PUT    | pools/default/settings | {'inSyncMin': 1, 'compression': 'lz4'} | let pool default accept writes with only 1 of its replicas in sync
                    PUT    | pools/two/settings | {'replicas': 1, 'placementGroups': 2} | reduce pool two from 2 replicas to 1
                    POST   | pools | {'name': 'p', 'inSyncMin': 1, 'placementGroups': 1} | let pool p accept writes with only 1 of its replicas in sync
                    POST   | jobs | {'kind': 'MOVE_POOL', 'volume': 'c', 'pool': 'two'} | move c to pool two, which survives fewer failures than pool default
                    PATCH  | settings | {'trashSeconds': 0, 'name': 'north'} | keep deleted volumes in the trash for 0s instead of 7d
                    """)
    void aReductionIsNamedAndNeedsAConfirmation(
            String method, String path, String body, String reduction) {
        ControlState before = metadata.state();
        for (String query : List.of("?dryRun=true", "")) {
            Schemas.Failure failure = refused(method, path + query, body, 409);
            assertThat(failure.code()).isEqualTo("reduces_protection");
            assertThat(failure.message()).isEqualTo("this would " + reduction);
        }
        assertThat(metadata.state()).as("no part of it is applied").isEqualTo(before);

        succeed(method, path + CONFIRMED, body);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    PUT    | schedules/hourly | {'volumes': ['a', 'b', 'c'], 'everySeconds': 1800, 'keep': 48}
                    PUT    | backup-policies/nightly | {'volumes': ['a', 'b', 'gold'], 'labels': [], 'everySeconds': 3600}
                    PATCH  | volumes/gold/labels | {'labels': {'app': 'shop'}}
                    PUT    | volumes/b/name | {'name': 'd'}
                    DELETE | volumes/gold | ""
                    DELETE | volumes/b | ""
                    PUT    | pools/two/settings | {'replicas': 3}
                    """)
    void otherChangesNeedNone(String method, String path, String body) {
        succeed(method, path, body);
    }

    @Test
    void aChangeThatTheClusterLockDelaysIsConfirmedBeforeItIsQueued() {
        succeed("PATCH", "locks", "{'delaySeconds': 3600}");
        assertThat(refused("DELETE", SCHEDULE, "", 409).code()).isEqualTo("reduces_protection");
        assertThat(metadata.state().locks().pending()).isEmpty();
        assertThat(refused("PUT", SCHEDULE + CONFIRMED, "{'removeVolumes': ['a']}", 409).code())
                .isEqualTo("delayed");
    }

    @Test
    void addingAndRemovingKeepTheRest() {
        JsonNode schedule = succeed("PUT", SCHEDULE, "{'addVolumes': ['c', 'a']}");
        assertThat(schedule.toString())
                .contains(
                        "[\"a\",\"b\",\"c\"]",
                        "\"atSeconds\":600",
                        "\"keep\":24",
                        "\"lockSeconds\":7200");
        for (String path : List.of(SCHEDULE, POLICY)) {
            JsonNode changed =
                    succeed(
                            "PUT",
                            path + CONFIRMED,
                            "{'addVolumes': ['c'], 'removeVolumes': ['a']}");
            assertThat(changed.path("volumes")).hasToString("[\"b\",\"c\"]");
            succeed("PUT", path, "{'removeVolumes': ['a']}");
            refused("PUT", path, "{'removeVolumes': ['typo']}", 404);
            refused("PUT", path, "{'volumes': ['a'], 'addVolumes': ['c']}", 400);
            refused("PUT", path, "{'addVolumes': ['c'], 'removeVolumes': ['c']}", 400);
        }
        assertThat(refused("PUT", POLICY, "{'removeVolumes': ['gold']}", 400).message())
                .contains("by its labels");
        refused("PUT", "schedules/typo", "{'addVolumes': ['c']}", 400);
    }

    @Test
    void aLostVolumeIsReportedUntilItIsNamed() {
        succeed("DELETE", "volumes/b", "");
        succeed("POST", "volumes", "{'name': 'b', 'size': '1MiB'}");
        succeed("PUT", "volumes/a/name", "{'name': 'renamed'}");
        succeed("POST", "volumes", "{'name': 'a', 'size': '1MiB'}");
        for (String path : List.of(SCHEDULE, POLICY)) {
            succeed("PUT", path, "{'addVolumes': ['c']}");
        }
        assertThat(succeed("GET", POLICY, "").path("lostVolumes")).hasToString("[\"a\",\"b\"]");
        assertThat(metadata.state().schedules().get("hourly").vacatedNames(metadata.state()))
                .contains("a");

        for (String path : List.of(SCHEDULE, POLICY)) {
            JsonNode changed =
                    succeed("PUT", path, "{'addVolumes': ['b'], 'removeVolumes': ['a']}");
            assertThat(changed.path("volumes")).hasToString("[\"renamed\",\"c\",\"b\"]");
        }
        assertThat(get("/v1/" + POLICY, Schemas.BackupPolicy.class).lostVolumes()).isNull();
        assertThat(metadata.state().schedules().get("hourly").vacatedNames(metadata.state()))
                .isEmpty();
    }

    @Test
    void addingAndRemovingWorkBeforeFormatVersion6() {
        metadata.activate(5);
        assertThat(succeed("PUT", SCHEDULE, "{'keep': 24}").path("volumes")).hasSize(2);
        assertThat(succeed("PUT", POLICY, "{'keepLast': 5}").path("volumes")).hasSize(2);
        assertThat(refused("DELETE", POLICY, "", 409).code()).isEqualTo("reduces_protection");
        addingAndRemovingKeepTheRest();
    }

    @Test
    void addingKeepsAVolumeInTheTrashBeforeFormatVersion6() {
        metadata.activate(5);
        succeed("DELETE", "volumes/b", "");
        for (String path : List.of(SCHEDULE, POLICY)) {
            succeed("PUT", path, "{'addVolumes': ['c']}");
        }
        assertThat(metadata.state().schedules().get("hourly").volumes()).hasSize(3);
        assertThat(succeed("GET", POLICY, "").path("lostVolumes")).hasToString("[\"b\"]");

        String remove = "{'removeVolumes': ['b']}";
        assertThat(succeed("PUT", POLICY + CONFIRMED, remove).path("volumes")).hasSize(2);
        assertThat(refused("PUT", SCHEDULE, remove, 409).code()).isEqualTo("format_version");
    }

    @Test
    void theRemedySaysThatAnOlderCommandCannotConfirm() {
        assertThat(refused("DELETE", POLICY, "", 409).remedy())
                .contains("--yes", "'ashlar' newer than 0.7.0");
    }

    @Test
    void aRepositoryOfAPolicyMovesOnlyWithAConfirmation(@TempDir Path directory) {
        String body = "{'url': '%s', 'keySecret': '%s', 'create': true}";
        String moved = body.formatted(directory, BackupsApiTest.KEY);
        String former = metadata.state().backups().repositories().get("nas").url();
        aReductionIsNamedAndNeedsAConfirmation(
                "PUT",
                "backup-repositories/nas",
                moved,
                "point repository nas to %s, away from its backups in %s"
                        .formatted(directory, former));
        succeed("PUT", "backup-repositories/nas", moved);
        succeed("PUT", "backup-repositories/other", moved);
    }

    @Test
    void aShorterPeriodNeedsAConfirmationUnlessATierKeepsAsMuch() {
        succeed("PUT", POLICY, "{'keepLast': 30}");
        succeed("PUT", POLICY + "?dryRun=true", "{'everySeconds': 900, 'keepDaily': 30}");
        succeed("PUT", POLICY + "?dryRun=true", "{'everySeconds': 43200, 'keepLast': 60}");
        aReductionIsNamedAndNeedsAConfirmation(
                "PUT",
                POLICY,
                "{'everySeconds': 900}",
                "keep the latest backups of policy nightly for %s instead of 30d"
                        .formatted(TimeSpan.format(30 * 900)));
    }

    @Test
    void aVolumeInTheTrashLeavesAPolicyOnlyWithAConfirmation() {
        succeed("DELETE", "volumes/b", "");
        succeed("PUT", POLICY, "{'keepLast': 5}");
        aReductionIsNamedAndNeedsAConfirmation(
                "PUT",
                POLICY,
                "{'volumes': ['a']}",
                "no longer back up b by policy nightly after a restore from the trash");
    }
}
