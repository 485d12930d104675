package io.ashlar.api;

import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/** A node's response, with any status. */
public record Response(URI uri, int status, HttpHeaders headers, byte[] body) {
    static Response of(HttpResponse<byte[]> http) {
        return new Response(http.uri(), http.statusCode(), http.headers(), http.body());
    }

    public boolean isSuccess() {
        return status / 100 == 2;
    }

    /** Empty if it is absent. */
    public String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    /**
     * @throws JacksonException if the body is something else
     */
    public <T> T as(Class<T> type) {
        return ClientJson.MAPPER.readValue(body, type);
    }

    /**
     * @throws JacksonException if the body is not what the call returns
     */
    public <T> T resultOf(Call<T> call) {
        return ClientJson.MAPPER.readValue(body, call.result());
    }

    /** The API's error; empty if the body is not one, as when a proxy has answered. */
    public Optional<Schemas.Failure> failure() {
        try {
            return Optional.ofNullable(as(Schemas.Failure.class))
                    .filter(failure -> failure.message() != null);
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }
}
