package io.ashlar.csi.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the cluster's own "not found" may count as a finished deletion or fence. */
final class ApiClientTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "{}", "<html>Not Found</html>", "{\"code\": \"not_found\"}"})
    void errorOfAnotherServerIsAFailedAttempt(String body) {
        assertThatThrownBy(() -> ApiClient.transientFailure(new ApiClient.Response(404, body, "")))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({"504, not_fenced", "503, unknown_outcome", "409, stale"})
    void uncertainResultIsRetried(int status, String code) throws IOException {
        String body =
                "{\"code\": \"%s\", \"message\": \"m\", \"remedy\": \"r\", \"new\": 1}"
                        .formatted(code);
        assertThat(ApiClient.transientFailure(new ApiClient.Response(status, body, "")).code())
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "a.example, a.example:7480",
        "https://192.0.2.1:1/, 192.0.2.1:1",
        "[2001:db8::1], [2001:db8::1]:7480"
    })
    void parsesAddresses(String text, String expected) {
        assertThat(ApiClient.parseAddress(text)).hasToString("https://" + expected);
    }
}
