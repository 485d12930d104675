package io.ashlar.control.notify;

import io.ashlar.api.Schemas;
import io.ashlar.common.net.Proxies;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP requests of one delivery. Calls block. */
record HttpSender(Proxies proxies, Trust trust) {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    private static final String MICROSOFT_365_SCOPE = "https://outlook.office365.com/.default";

    /** Asked only for HTTPS, because a machine's CAs take long to read. */
    interface Trust {
        /** A new factory for each call. */
        SSLSocketFactory sockets() throws DeliveryException;
    }

    private interface Exchange<T> {
        T run(HttpURLConnection connection) throws IOException, DeliveryException;
    }

    static boolean isLoopback(URI url) {
        return url.getHost().matches("localhost|127(\\.[0-9]+){3}|\\[::1]");
    }

    Receipt get(URI url) throws DeliveryException {
        return exchange(url, HttpSender::receipt);
    }

    /**
     * @param onSent called when the whole body has been written
     */
    Receipt post(URI url, Object json, Runnable onSent) throws DeliveryException {
        byte[] body = JsonMapper.shared().writeValueAsBytes(json);
        return exchange(
                url,
                connection -> {
                    // Otherwise the JDK repeats a request that gets no answer.
                    connection.setFixedLengthStreamingMode(body.length);
                    write(connection, "application/json", body);
                    onSent.run();
                    return receipt(connection);
                });
    }

    /** An access token by the client credentials grant, RFC 6749 section 4.4. */
    String token(Schemas.SetChannel settings) throws DeliveryException {
        String secret = Objects.requireNonNull(settings.oauthClientSecret());
        String form =
                "grant_type=client_credentials&client_id=%s&client_secret=%s&scope=%s"
                        .formatted(
                                encoded(Objects.requireNonNull(settings.oauthClientId())),
                                encoded(secret),
                                encoded(
                                        Objects.requireNonNullElse(
                                                settings.oauthScope(), MICROSOFT_365_SCOPE)));
        URI url = URI.create(Objects.requireNonNull(settings.oauthTokenUrl()));
        return exchange(url, connection -> token(connection, form, secret));
    }

    private static String token(HttpURLConnection connection, String form, String secret)
            throws IOException, DeliveryException {
        write(
                connection,
                "application/x-www-form-urlencoded",
                form.getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        boolean isError = status >= HttpURLConnection.HTTP_BAD_REQUEST;
        JsonNode answer = json(isError ? connection.getErrorStream() : connection.getInputStream());
        String token = answer.path("access_token").asString("");
        if (token.isEmpty()) {
            String problem =
                    answer.path("error").asString("")
                            + " "
                            + answer.path("error_description").asString("");
            throw new DeliveryException(
                    "the OAuth endpoint returned no token (HTTP "
                            + status
                            + ") "
                            + problem.replace(secret, "***").replace(encoded(secret), "***"));
        }
        return token;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static JsonNode json(@Nullable InputStream body) throws IOException {
        try {
            return JsonMapper.shared()
                    .readTree(body == null ? new byte[0] : body.readNBytes(RESPONSE_BYTES_MAX));
        } catch (JacksonException _) {
            return JsonMapper.shared().missingNode();
        }
    }

    private <T> T exchange(URI url, Exchange<T> exchange) throws DeliveryException {
        boolean isProxied = !isLoopback(url) && proxies.applyTo(url);
        String server = url.getRawAuthority();
        try {
            HttpURLConnection connection =
                    isProxied
                            ? proxies.open(url)
                            : (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
            try {
                configure(connection);
                return exchange.run(connection);
            } finally {
                connection.disconnect();
            }
        } catch (Proxies.InvalidVariable e) {
            throw new DeliveryException(e.getMessage() + "; " + Proxies.InvalidVariable.REMEDY);
        } catch (IOException e) {
            throw DeliveryException.of(
                    !isProxied
                            ? server
                            : e instanceof SSLException
                                    ? server + " (through the proxy)"
                                    : "the proxy for " + server,
                    e);
        }
    }

    private void configure(HttpURLConnection connection) throws DeliveryException {
        connection.setConnectTimeout(Courier.CONNECT_MILLIS);
        connection.setReadTimeout(Courier.ANSWER_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("User-Agent", "Ashlar");
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("Connection", "close");
        // The JDK pools the connection all the same, unless the response repeats that header. The
        // next message would be lost when the server closes it. A pooled connection is reused only
        // with the same socket factory and authenticator, so each request gets a new one.
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(trust.sockets());
        } else {
            connection.setAuthenticator(new Authenticator() {});
        }
    }

    private static void write(HttpURLConnection connection, String type, byte[] body)
            throws IOException {
        connection.setRequestMethod("POST");
        connection.setRequestProperty("Content-Type", type);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
    }

    /** The body is not shown, because it may quote the secret URL. */
    private static Receipt receipt(HttpURLConnection connection) throws IOException {
        int status;
        try {
            status = connection.getResponseCode();
        } catch (HttpRetryException e) {
            status = e.responseCode();
        }
        String problem = "the webhook answered HTTP " + status;
        return switch (status) {
            case -1 ->
                    Receipt.failed("the server does not speak HTTP; check the scheme and the port");
            case 301, 302, 303, 307, 308 ->
                    Receipt.failed(problem + ", a redirect; give the final URL");
            case 400, 415, 422 ->
                    Receipt.failed(problem + "; it may expect another format, such as --slack");
            case 401, 403 -> Receipt.failed(problem + ": access is denied");
            case 404, 410 -> Receipt.failed(problem + ": the URL is wrong, or was revoked");
            case 407 -> Receipt.failed("the proxy needs a valid login (HTTP 407)");
            case 429 -> Receipt.failed(problem + ": too many requests");
            case 504 -> Receipt.unconfirmed(problem + ": a gateway timed out");
            default -> status / 100 == 2 ? Receipt.DELIVERED : Receipt.failed(problem);
        };
    }
}
