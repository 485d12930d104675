package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every request by which a host loses a volume is answered only once the host is fenced. */
class UnmappingTest extends ApiFixture {
    private static final String HOST = "/v1/hosts/iqn.2026-01.org.example:a";
    private static final String NQN = HOST + "/nqns/nqn.2026-01.org.example:a";
    private static final String MAPPING = HOST + "/volumes/db";
    private static final String MEMBER = "/v1/host-groups/rack/hosts/iqn.2026-01.org.example:a";
    private static final String GROUP_MAPPING = "/v1/host-groups/rack/volumes/db";
    private static final String ANY_HOST = "/v1/volumes/db/any-host";
    private static final String VOLUME = "/v1/volumes/db";

    /** Access is granted by a PUT to each of some paths, and lost by a DELETE. */
    record Loss(List<String> granted, String deleted) {}

    private VolumeId volume;

    static Stream<Loss> losses() {
        return Stream.of(
                new Loss(List.of(MAPPING), MAPPING),
                new Loss(List.of(MAPPING, NQN), NQN),
                new Loss(List.of(MEMBER, GROUP_MAPPING), GROUP_MAPPING),
                new Loss(List.of(MEMBER, GROUP_MAPPING), MEMBER),
                new Loss(List.of(ANY_HOST), ANY_HOST),
                new Loss(List.of(MAPPING), VOLUME));
    }

    @BeforeEach
    void createVolumeAndHost() {
        volume = new VolumeId(create("{\"name\":\"db\",\"size\":\"1GiB\"}").id());
        create("{\"name\":\"other\",\"size\":\"1GiB\"}");
        send("POST", "/v1/hosts", "{\"name\":\"iqn.2026-01.org.example:a\"}");
        send("POST", "/v1/host-groups", "{\"name\":\"rack\"}");
    }

    private void grant(Loss loss) {
        for (String path : loss.granted()) {
            String body = path.equals(NQN) || path.equals(MEMBER) ? "" : "{}";
            assertThat(send("PUT", path, body).status()).as(path).isBetween(200, 204);
        }
        assertThat(fenced).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("losses")
    void onlyTheAffectedVolumeIsFenced(Loss loss) {
        grant(loss);
        assertThat(query("DELETE", loss.deleted(), "dryRun=true", "").status()).isBetween(200, 204);
        assertThat(fenced).isEmpty();
        assertThat(send("DELETE", loss.deleted(), "").status()).isBetween(200, 204);
        assertThat(fenced).containsExactly(volume);
    }

    @ParameterizedTest
    @MethodSource("losses")
    void retriesFailUntilTheOwnerConfirms(Loss loss) {
        grant(loss);
        unavailable.add(volume);
        for (String key : List.of("first", "first", "second", "")) {
            var failure = failure(send("DELETE", loss.deleted(), "", key), 504);
            assertThat(failure.code()).isEqualTo("not_fenced");
            assertThat(failure.message()).contains("volume db");
        }
        unavailable.clear();
        assertThat(send("DELETE", loss.deleted(), "", "first").status()).isBetween(200, 204);
        assertThat(fenced).hasSize(5);
    }

    @Test
    void aVolumeIsDeletedPermanentlyWhileItsOwnerHoldsIo() {
        assertThat(query("DELETE", VOLUME, "now=true", "").status()).isEqualTo(204);
        assertThat(held).containsExactly(volume);
        assertThat(metadata.state().volumes()).doesNotContainKey(volume);
    }

    @Test
    void anUnavailableVolumeCanStillBeDeletedPermanently() {
        unavailable.add(volume);
        assertThat(query("DELETE", VOLUME, "now=true", "").status()).isEqualTo(204);
        assertThat(metadata.state().volumes()).doesNotContainKey(volume);
    }
}
