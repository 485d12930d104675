package io.ashlar.csi.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the cluster's own "not found" may count as a finished deletion or fence. */
final class FailoverClientTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "{}", "<html>Not Found</html>", "{\"code\": \"not_found\"}"})
    void errorOfAnotherServerIsAFailedAttempt(String body) {
        assertThatThrownBy(() -> FailoverClient.transientFailure(response(404, body)))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({"504, not_fenced", "503, unknown_outcome", "409, stale"})
    void uncertainResultIsRetried(int status, String code) throws IOException {
        String body =
                "{\"code\": \"%s\", \"message\": \"m\", \"remedy\": \"r\", \"new\": 1}"
                        .formatted(code);
        assertThat(FailoverClient.transientFailure(response(status, body)).code()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "a.example, a.example:7480",
        "https://192.0.2.1:1/, 192.0.2.1:1",
        "[2001:db8::1], [2001:db8::1]:7480"
    })
    void parsesAddresses(String text, String expected) {
        assertThat(FailoverClient.parseAddress(text)).hasToString("https://" + expected);
    }

    private static Response response(int status, String body) {
        return new Response(
                URI.create("https://a.example"),
                status,
                HttpHeaders.of(Map.of(), (_, _) -> true),
                body.getBytes(StandardCharsets.UTF_8));
    }
}
