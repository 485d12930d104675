package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Protects programs: an error has the format that they have asked for, and its code. */
class ErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "volume show none -o json, 1, refused",
        "volume clone db a --output=JSON, 1, refused",
        "volume clone db a a -o json, 2, usage",
        "volume create db --block-size x -o json, 2, usage",
        "volume show -ojson, 2, usage",
        "volume import /none/x.raw db -o json, 1, failed"
    })
    void anErrorIsOneLineOfJson(String command, int exitCode, String code) throws IOException {
        try (var cluster = new FakeCluster()) {
            assertThat(cluster.ashlar(command.split(" "))).isEqualTo(exitCode);
            assertThat(cluster.out.toString()).isEmpty();
            assertThat(cluster.err.toString()).hasLineCount(1);
            JsonNode error = JsonMapper.shared().readTree(cluster.err.toString());
            assertThat(error.propertyNames()).containsExactly("code", "message", "remedy");
            assertThat(error.path("code").asString()).isEqualTo(code);
        }
    }

    @Test
    void otherFormatsHaveTheSameError() throws IOException {
        try (var cluster = new FakeCluster()) {
            cluster.ashlar("volume", "show", "none");
            assertThat(cluster.err.toString()).isEqualTo("ashlar: it is refused; begin anew\n");
            cluster.ashlar("volume", "show", "none", "-o", "yaml");
            assertThat(cluster.err.toString()).containsPattern("(?m)^code: \"?refused");
        }
    }
}
