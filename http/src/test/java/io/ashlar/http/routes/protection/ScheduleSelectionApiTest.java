package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A schedule follows its labels and project, and loses a volume only with a confirmation. */
class ScheduleSelectionApiTest extends ApiFixture {
    private static final String DAILY = "'everySeconds': 86400, 'keep': 7";

    private void create(String name, String labels) {
        succeed(
                "POST",
                "volumes",
                "{'name': '%s', 'size': '4MiB', 'labels': {%s}}".formatted(name, labels));
    }

    private List<String> members(String schedule) {
        return metadata.state().schedules().get(schedule).members(metadata.state()).stream()
                .map(VolumeRecord::name)
                .toList();
    }

    private String refusal(String method, String path, String body, int status) {
        return failure(send(method, "/v1/" + path, body.replace('\'', '"')), status).message();
    }

    @Test
    void volumesJoinAndLeaveByTheirLabels() {
        create("a", "'tier': 'gold'");
        create("b", "");
        create("named", "'tier': 'gold'");
        succeed(
                "PUT",
                "schedules/daily",
                "{'volumes': ['named'], 'labels': ['tier=gold'], " + DAILY + "}");
        create("c", "'tier': 'gold'");
        succeed("PATCH", "volumes/b/labels", "{'labels': {'tier': 'gold'}}");
        succeed("PATCH", "volumes/named/labels", "{'labels': {'tier': null}}");
        assertThat(members("daily")).containsExactly("a", "b", "named", "c");

        assertThat(refusal("PATCH", "volumes/a/labels", "{'labels': {'tier': 'tin'}}", 409))
                .contains("stop the snapshots of a by schedule daily");
        succeed("PATCH", "volumes/a/labels?reduceProtection=true", "{'labels': {'tier': 'tin'}}");
        assertThat(members("daily")).containsExactly("b", "named", "c");
    }

    @Test
    void anotherChangeKeepsTheSelectionAndDoesNotNameItsVolumes() {
        create("a", "'tier': 'gold'");
        create("b", "");
        succeed("PUT", "schedules/daily", "{'labels': ['tier'], " + DAILY + "}");

        var changed = succeed("PUT", "schedules/daily", "{'keep': 9, 'addVolumes': ['b']}");

        assertThat(changed.path("volumes").toString()).isEqualTo("[\"b\"]");
        assertThat(changed.path("selectedVolumes").toString()).isEqualTo("[\"a\"]");
        assertThat(refusal("PUT", "schedules/daily", "{'removeVolumes': ['a']}", 400))
                .contains("selects volume a");
        assertThat(refusal("PUT", "schedules/daily", "{'labels': []}", 409))
                .contains("stop the snapshots of a");
        assertThat(refusal("PUT", "schedules/daily", "{'labels': ['a b']}", 400))
                .contains("not a label");
    }

    @Test
    void aScheduleSelectsInItsProjectAndHealthNamesWhatItSkips() {
        succeed("POST", "projects", "{'name': 'acme'}");
        succeed("PUT", "schedules/daily", "{'labels': ['tier'], " + DAILY + "}");
        create("acme:a", "'tier': 'gold'");
        assertThat(raised(HealthCode.SCHEDULE_EMPTY)).containsExactly("schedule/daily");
        assertThat(raised(HealthCode.SCHEDULE_SKIPS_VOLUME)).containsExactly("volume/acme:a");
        assertThat(refusal("PUT", "schedules/daily", "{'project': 'acme'}", 400))
                .contains("not in project acme");

        succeed("PUT", "schedules/acme:daily", "{'project': 'acme', " + DAILY + "}");
        create("acme:b", "");
        create("c", "");

        assertThat(members("acme:daily")).containsExactly("acme:a", "acme:b");
        assertThat(raised(HealthCode.SCHEDULE_SKIPS_VOLUME)).isEmpty();
    }

    @Test
    void aVolumeThatReturnsFromTheTrashIsSelectedByThePresentLabels() {
        create("a", "'tier': 'gold'");
        create("b", "'tier': 'tin'");
        succeed("PUT", "schedules/daily", "{'labels': ['tier=gold'], " + DAILY + "}");
        succeed("DELETE", "volumes/a", "");
        succeed("DELETE", "volumes/b", "");
        succeed("PUT", "schedules/daily?reduceProtection=true", "{'labels': ['tier=tin']}");

        succeed("POST", "trash/a/restore", "{}");
        succeed("POST", "trash/b/restore", "{}");

        assertThat(members("daily")).containsExactly("b");
    }
}
