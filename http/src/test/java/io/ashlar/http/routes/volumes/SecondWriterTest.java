package io.ashlar.http.routes.volumes;

import static io.ashlar.metadata.hosts.ViewReport.Event.LOGGED_OUT;
import static io.ashlar.metadata.hosts.ViewReport.Event.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.testsupport.ReportedHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume that one host may have mounted gets a second writer only after a confirmation. */
class SecondWriterTest extends ApiFixture {
    private static final String FIRST = "iqn.2027-01.test:a";
    private static final String SECOND = "iqn.2027-01.test:b";
    private static final String FIRST_MAPPING = "hosts/" + FIRST + "/volumes/db";
    private static final String SECOND_MAPPING = "hosts/" + SECOND + "/volumes/db";

    private final ReportedHost first = ReportedHost.ofIscsi(metadata, FIRST);

    @BeforeEach
    void mapVolume() {
        succeed("POST", "hosts", "{'name': '" + FIRST + "'}");
        succeed("POST", "hosts", "{'name': '" + SECOND + "'}");
        succeed("POST", "host-groups", "{'name': 'kvm'}");
        succeed("POST", "volumes", "{'name': 'db', 'size': '1MiB'}");
        succeed("PUT", FIRST_MAPPING, "{}");
    }

    private void assertNeedsConfirmation(String mapping) {
        Schemas.Failure failure = failure(send("PUT", "/v1/" + mapping, "{}"), 409);
        assertThat(failure.code()).isEqualTo("reduces_protection");
        assertThat(failure.message()).contains("volume db", FIRST);
        assertThat(query("PUT", "/v1/" + mapping, "reduceProtection=true", "{}").status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {SECOND_MAPPING, "host-groups/kvm/volumes/db"})
    void anotherWritableMappingIsConfirmedOnce(String mapping) {
        first.writes(1, "db");

        assertNeedsConfirmation(mapping);
        succeed("PUT", mapping, "{}");
        succeed("PUT", FIRST_MAPPING, "{}");
    }

    @Test
    void aWriterThatHasLostItsSessionsStillCounts() {
        first.writes(1, "db");
        first.session(1, LOST);

        assertNeedsConfirmation(SECOND_MAPPING);
    }

    @Test
    void aReaderNeedsNoConfirmation() {
        first.writes(1, "db");

        succeed("PUT", SECOND_MAPPING, "{'readOnly': true}");
    }

    @Test
    void aHostThatHasOnlyReadDoesNotCount() {
        first.reads(1, "db");

        succeed("PUT", SECOND_MAPPING, "{}");
    }

    @Test
    void aWriterThatHasLoggedOutDoesNotCount() {
        first.writes(1, "db");
        first.session(1, LOGGED_OUT);

        succeed("PUT", SECOND_MAPPING, "{}");
    }

    @Test
    void aWriterThatIsUnmappedOrFencedDoesNotCount() {
        first.writes(1, "db");
        succeed("DELETE", FIRST_MAPPING, "");
        succeed("PUT", SECOND_MAPPING, "{}");
        succeed("DELETE", SECOND_MAPPING, "");
        succeed("PUT", FIRST_MAPPING, "{}");

        succeed("PUT", "hosts/" + FIRST + "/fence", "");
        succeed("PUT", SECOND_MAPPING, "{}");
    }

    @Test
    void aHostJoinsAGroupWhoseVolumeIsInUse() {
        succeed("DELETE", FIRST_MAPPING, "");
        succeed("PUT", "host-groups/kvm/volumes/db", "{}");
        succeed("PUT", "host-groups/kvm/hosts/" + FIRST, "");
        first.writes(1, "db");

        succeed("PUT", "host-groups/kvm/hosts/" + SECOND, "");
    }
}
