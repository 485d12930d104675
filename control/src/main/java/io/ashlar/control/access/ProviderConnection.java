package io.ashlar.control.access;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import io.ashlar.common.crypt.TrustedCas;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.model.Names;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** HTTP requests to an OpenID Connect provider. Calls block, and throw {@link ControlException}. */
final class ProviderConnection {

    /** The code of a failure after which a client may repeat its request. */
    static final String UNAVAILABLE = "sso_unavailable";

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int TEXT_MAX = 400;
    private static final int TOO_MANY_REQUESTS = 429;

    /**
     * @param json empty if the body is no JSON object
     */
    record Answer(int status, Map<String, Object> json) {

        boolean isSuccess() {
            return status == HTTPResponse.SC_OK && !json.isEmpty() && error().isEmpty();
        }

        /** The code of RFC 6749, section 5.2; empty if there is none. */
        String error() {
            return json.get("error") instanceof String code ? code : "";
        }

        /** Whether the server, or a proxy, has failed, as opposed to refusing the request. */
        boolean isOutage() {
            return status >= HTTPResponse.SC_SERVER_ERROR
                    || status == TOO_MANY_REQUESTS
                    || error().matches("|temporarily_unavailable|server_error");
        }

        /** A failure may quote the request, and is shown to people who have not signed in. */
        Answer without(String secret) {
            String encoded = URLEncoder.encode(secret, StandardCharsets.UTF_8);
            Map<String, Object> masked = new HashMap<>(json);
            masked.replaceAll((name, value) -> {
                String text = String.valueOf(value);
                String rest = text.replace(secret, "***").replace(encoded, "***");
                boolean isCode = name.equals("error") && text.matches("[a-z_]+");
                return isCode || rest.equals(text) ? value : rest;
            });
            return new Answer(status, masked);
        }

        /** The provider's error message, which Microsoft Graph nests in an object. */
        String problem() {
            Stream<Object> parts =
                    json.get("error") instanceof Map<?, ?> nested
                            ? Stream.of(nested.get("code"), nested.get("message"))
                            : Stream.of(json.get("error"), json.get("error_description"));
            String text =
                    parts.filter(Objects::nonNull)
                            .map(String::valueOf)
                            .collect(Collectors.joining(": "));
            return text.isEmpty()
                    ? "an unexpected response with the HTTP status " + status
                    : printable(text);
        }
    }

    private final String issuer;
    private final SSLSocketFactory sockets;

    ProviderConnection(SsoSettings settings) {
        issuer = settings.issuer();
        String certificates = settings.caCertificates();
        try {
            sockets =
                    (certificates.isEmpty()
                                    ? TrustedCas.ofSystem(System.getenv())
                                    : TrustedCas.of(certificates.getBytes(StandardCharsets.UTF_8)))
                            .getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw ControlException.invalid(
                    "the provider's CA cannot be read: " + e.getMessage(),
                    "give its certificate in PEM format");
        }
    }

    /** A public JSON document. */
    Map<String, Object> get(@Nullable URI uri) {
        Answer answer = send(request(HTTPRequest.Method.GET, uri));
        if (!answer.isSuccess()) {
            throw unusable(uri + ": " + answer.problem());
        }
        return answer.json();
    }

    static HTTPRequest request(HTTPRequest.Method method, @Nullable URI uri) {
        return new HTTPRequest(method, secure(uri));
    }

    Answer send(HTTPRequest request) {
        secure(request.getURI());
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setFollowRedirects(false);
        request.setSSLSocketFactory(sockets);
        request.setAccept("application/json");
        try {
            HTTPResponse response = request.send();
            return new Answer(response.getStatusCode(), json(response));
        } catch (IOException e) {
            throw unusable(e.getMessage());
        }
    }

    private static Map<String, Object> json(HTTPResponse response) {
        try {
            return JSONObjectUtils.parse(Objects.requireNonNullElse(response.getBody(), "{}"));
        } catch (ParseException _) {
            return Map.of();
        }
    }

    static URI secure(@Nullable URI uri) {
        if (uri == null
                || uri.getHost() == null
                || !("https".equals(uri.getScheme())
                        || ("http".equals(uri.getScheme())
                                && uri.getHost().matches("localhost|127(\\.[0-9]+){3}")))) {
            throw ControlException.invalid(
                    "the provider's address "
                            + Names.quoted(String.valueOf(uri))
                            + " does not use HTTPS",
                    "give an issuer that begins with https://");
        }
        return uri;
    }

    ControlException unusable(@Nullable String reason) {
        return ControlException.conflict(
                UNAVAILABLE,
                "the provider " + issuer + " cannot be used: " + printable(String.valueOf(reason)),
                "check the provider, the network and the CA certificate, or use a token");
    }

    /** A provider's text, on one line. */
    static String printable(String text) {
        return ChangeRequest.printable(text.replaceAll("\\s+", " "), TEXT_MAX);
    }
}
