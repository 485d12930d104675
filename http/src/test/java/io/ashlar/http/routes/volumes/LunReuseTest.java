package io.ashlar.http.routes.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.testsupport.ReportedHost;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A host that may still have a device for a lost LUN does not reach the next volume through it. */
class LunReuseTest extends ApiFixture {
    private static final String HOST = "iqn.2027-01.test:a";
    private static final String OTHER = "iqn.2027-01.test:b";

    private final ReportedHost host = ReportedHost.ofIscsi(metadata, HOST);
    private final ReportedHost other = ReportedHost.ofIscsi(metadata, OTHER);

    @BeforeEach
    void createHosts() {
        succeed("POST", "hosts", "{'name': '" + HOST + "'}");
        succeed("POST", "hosts", "{'name': '" + OTHER + "'}");
        succeed("POST", "host-groups", "{'name': 'g'}");
        succeed("PUT", "host-groups/g/hosts/" + HOST, "");
    }

    /** Creates a volume, maps it, and returns its LUN. */
    private int map(String target, String volume) {
        succeed("POST", "volumes", "{'name': '" + volume + "', 'size': '1MiB'}");
        return succeed("PUT", mapping(target, volume), "{}").path("lun").asInt();
    }

    private static String mapping(String target, String volume) {
        return switch (target) {
            case "any" -> "volumes/" + volume + "/any-host";
            case "group" -> "host-groups/g/volumes/" + volume;
            case "host" -> "hosts/" + HOST + "/volumes/" + volume;
            default -> "hosts/" + OTHER + "/volumes/" + volume;
        };
    }

    private void lose(String way, String target, String volume) {
        switch (way) {
            case "unmap" -> succeed("DELETE", mapping(target, volume), "");
            case "trash" -> succeed("DELETE", "volumes/" + volume, "");
            default ->
                    assertThat(query("DELETE", "/v1/volumes/" + volume, way + "=true", "").status())
                            .isEqualTo(204);
        }
    }

    static Stream<Arguments> losses() {
        List<String> targets = List.of("any", "group", "host");
        return Stream.of("unmap", "trash", "now", "defer")
                .flatMap(way ->
                        targets.stream()
                                .flatMap(former ->
                                        targets.stream()
                                                .map(next -> Arguments.of(way, former, next))));
    }

    /** Like {@link #map}, and the host then reads the volume. */
    private int mapUsed(String target, String volume) {
        int lun = map(target, volume);
        (target.equals("other") ? other : host).reads(3, volume);
        return lun;
    }

    @ParameterizedTest
    @MethodSource("losses")
    void aLostLunIsSkippedUntilItsHostLogsOut(String way, String former, String next) {
        assertThat(map(former, "unused")).isZero();
        lose(way, former, "unused");
        assertThat(mapUsed(former, "used")).isZero();
        lose(way, former, "used");
        host.session(3, ViewReport.Event.LOST);
        assertThat(map(next, "next")).isOne();

        host.session(3, ViewReport.Event.LOGGED_OUT);
        assertThat(map(next, "last")).isZero();
    }

    @Test
    void volumesAndClonesThatAreCreatedForEveryHostSkipItToo() {
        map("any", "a");
        ReportedHost.ofIscsi(metadata, "iqn.2027-01.test:unknown").reads(2, "a");
        lose("trash", "any", "a");

        assertThat(
                        succeed("POST", "volumes", "{'name': 'b', 'size': '1MiB', 'anyHost': true}")
                                .path("anyHostLun")
                                .asInt())
                .isOne();
        assertThat(
                        succeed("POST", "volumes/b/clone", "{'name': 'c', 'anyHost': true}")
                                .path("anyHostLun")
                                .asInt())
                .isEqualTo(2);
        String fixed = "{\"name\": \"d\", \"size\": \"1MiB\", \"lun\": 0}";
        assertThat(failure(send("POST", "/v1/volumes", fixed), 409).code()).isEqualTo("stale_view");
        assertThat(query("POST", "/v1/volumes", "assumeDetached=true", fixed).status())
                .isEqualTo(201);
    }

    @Test
    void theSessionsAndLunsOfOtherHostsDoNotMatter() {
        map("host", "a");
        mapUsed("other", "b");
        lose("unmap", "host", "a");
        lose("unmap", "other", "b");

        assertThat(List.of(map("host", "c"), map("other", "d"))).containsExactly(0, 1);
    }

    @Test
    void aHostThatLeavesItsGroupOrIsDeletedKeepsItsDevices() {
        mapUsed("group", "a");
        succeed("DELETE", "host-groups/g/hosts/" + HOST, "");
        lose("unmap", "group", "a");
        succeed("DELETE", "hosts/" + HOST, "");

        assertThat(map("any", "b")).isOne();
    }

    @Test
    void theSameVolumeGetsItsLunAgain() {
        mapUsed("host", "a");
        lose("unmap", "host", "a");
        assertThat(succeed("PUT", mapping("host", "a"), "{}").path("lun").asInt()).isZero();
        lose("trash", "host", "a");
        map("host", "b");

        JsonNode restored = succeed("POST", "trash/a/restore", "{}");
        assertThat(restored.at("/mappings/0/lun").asInt(-1)).isZero();
        assertThat(restored.hasNonNull("notes")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "group", "host"})
    void aRestoreSaysWhyAMappingIsMissing(String target) {
        map(target, "a");
        lose("trash", target, "a");
        map(target, "b");
        assertThat(succeed("POST", "trash/a/restore", "{}").at("/notes/0").asString())
                .contains("volume a is not LUN 0", "volume b", "ashlar volume map a");

        lose("trash", target, "b");
        mapUsed(target, "c");
        lose("now", target, "c");
        JsonNode restored = succeed("POST", "trash/b/restore", "{}");
        assertThat(restored.path("mappings")).isEmpty();
        assertThat(restored.at("/notes/0").asString()).contains("the device of another volume");
    }

    @Test
    void noNumberOfLaterLossesFreesALun() {
        IntStream.range(0, 150).forEach(i -> mapUsed("host", "v" + i));
        IntStream.range(0, 150).forEach(i -> lose("unmap", "host", "v" + i));

        assertThat(map("host", "next")).isEqualTo(150);
    }

    @Test
    void aDeletedHostHoldsNoLunOfOtherHosts() {
        mapUsed("host", "a");
        lose("unmap", "host", "a");
        succeed("DELETE", "host-groups/g/hosts/" + HOST, "");
        succeed("DELETE", "hosts/" + HOST, "");
        assertThat(map("other", "b")).isZero();
        succeed("POST", "hosts", "{'name': '" + HOST + "'}");
        assertThat(map("host", "c")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "group", "host"})
    void aVolumeThatWasGivenAHeldLunIsRestoredToIt(String former) {
        mapUsed(former, "a");
        lose("now", former, "a");
        succeed("POST", "volumes", "{'name': 'b', 'size': '1MiB'}");
        String path = "/v1/" + mapping("host", "b");
        assertThat(query("PUT", path, "assumeDetached=true", "{\"lun\": 0}").status())
                .isEqualTo(200);
        lose("trash", "host", "b");
        assertThat(succeed("POST", "trash/b/restore", "{}").at("/mappings/0/lun").asInt(-1))
                .isZero();
    }
}
