package io.ashlar.control.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.ashlar.common.crypt.TrustedCas;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.model.Names;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Requests to an OpenID Connect provider, as a public client. Calls block, and throw {@link
 * ControlException}.
 */
final class OidcProvider {
    private static final int TIMEOUT_MILLIS = 5_000;

    record Person(String name, Set<String> groups) {}

    private final SsoSettings settings;
    private final ClientID client;
    private final SSLSocketFactory sockets;
    private final OIDCProviderMetadata metadata;

    /** Reads the provider's configuration. */
    OidcProvider(SsoSettings settings) {
        this.settings = settings;
        client = new ClientID(settings.clientId());
        sockets = sockets(settings.caCertificates());
        try {
            URI discovery =
                    new URI(
                            settings.issuer().replaceFirst("/$", "")
                                    + "/.well-known/openid-configuration");
            metadata = OIDCProviderMetadata.parse(get(discovery));
        } catch (URISyntaxException | ParseException e) {
            throw unusable(e);
        }
        if (!metadata.getIssuer().getValue().equals(settings.issuer())) {
            throw ControlException.invalid(
                    "the provider names itself " + Names.quoted(metadata.getIssuer().getValue()),
                    "give exactly that as the issuer");
        }
    }

    private static SSLSocketFactory sockets(String caCertificates) {
        try {
            return (caCertificates.isEmpty()
                            ? TrustedCas.ofSystem(System.getenv())
                            : TrustedCas.of(caCertificates.getBytes(StandardCharsets.UTF_8)))
                    .getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw ControlException.invalid(
                    "the provider's CA cannot be read: " + e.getMessage(),
                    "give its certificate in PEM format");
        }
    }

    /** Where a browser signs in. */
    URI authorization(URI redirect, State state, Nonce nonce, CodeVerifier verifier) {
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope(), client, redirect)
                .endpointURI(secure(metadata.getAuthorizationEndpointURI()))
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /** Some providers refuse a scope that they do not know. */
    private Scope scope() {
        Scope scope = new Scope("openid");
        Scope known = metadata.getScopes();
        Stream.of("profile", "email", settings.groupsClaim())
                .filter(name -> known != null && known.contains(name))
                .forEach(scope::add);
        return scope;
    }

    DeviceAuthorizationSuccessResponse authorizeDevice() {
        URI endpoint = metadata.getDeviceAuthorizationEndpointURI();
        if (endpoint == null) {
            throw ControlException.conflict(
                    "sso_unavailable",
                    "the provider offers no device flow",
                    "turn it on for this client, or log in with a token");
        }
        try {
            DeviceAuthorizationResponse response =
                    DeviceAuthorizationResponse.parse(
                            send(
                                    new DeviceAuthorizationRequest(endpoint, client, scope())
                                            .toHTTPRequest()));
            if (!response.indicatesSuccess()) {
                throw refusal(response.toErrorResponse().getErrorObject());
            }
            return response.toSuccessResponse();
        } catch (ParseException e) {
            throw unusable(e);
        }
    }

    /**
     * Exchanges a code for an ID token, and validates that.
     *
     * @param nonce null in the device flow
     */
    Person redeem(AuthorizationGrant grant, @Nullable Nonce nonce) {
        try {
            TokenResponse response =
                    OIDCTokenResponseParser.parse(
                            send(
                                    new TokenRequest.Builder(
                                                    secure(metadata.getTokenEndpointURI()),
                                                    client,
                                                    grant)
                                            .build()
                                            .toHTTPRequest()));
            if (!(response instanceof OIDCTokenResponse tokens)) {
                throw refusal(response.toErrorResponse().getErrorObject());
            }
            return person(validate(tokens.getOIDCTokens().getIDToken(), nonce));
        } catch (ParseException | java.text.ParseException e) {
            throw unusable(e);
        }
    }

    /** Accepts only the provider's public keys: never a shared secret, and never no signature. */
    private IDTokenClaimsSet validate(@Nullable JWT token, @Nullable Nonce nonce)
            throws ParseException, java.text.ParseException {
        if (token == null) {
            throw invalidToken("there is none");
        }
        var keys =
                new JWSVerificationKeySelector<SecurityContext>(
                        JWSAlgorithm.Family.SIGNATURE,
                        new ImmutableJWKSet<>(JWKSet.parse(get(metadata.getJWKSetURI()))));
        try {
            return new IDTokenValidator(metadata.getIssuer(), client, keys, null)
                    .validate(token, nonce);
        } catch (BadJOSEException | JOSEException e) {
            throw invalidToken(String.valueOf(e.getMessage()));
        }
    }

    /** People can choose an e-mail address that is not theirs, unless it is verified. */
    private Person person(IDTokenClaimsSet claims) {
        String email =
                Boolean.TRUE.equals(claims.getBooleanClaim("email_verified"))
                        ? claims.getStringClaim("email")
                        : null;
        String name =
                Stream.of(
                                email,
                                claims.getStringClaim("preferred_username"),
                                claims.getSubject().getValue())
                        .filter(text -> text != null && !text.isBlank())
                        .findFirst()
                        .orElseThrow();
        Object groups = claims.getClaim(settings.groupsClaim());
        Stream<?> all =
                groups instanceof Collection<?> list ? list.stream() : Stream.ofNullable(groups);
        return new Person(name, all.map(String::valueOf).collect(Collectors.toSet()));
    }

    private String get(URI uri) throws ParseException {
        HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, secure(uri)));
        response.ensureStatusCode(HTTPResponse.SC_OK);
        return Objects.requireNonNullElse(response.getBody(), "");
    }

    private HTTPResponse send(HTTPRequest request) {
        secure(request.getURI());
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setFollowRedirects(false);
        request.setSSLSocketFactory(sockets);
        try {
            return request.send();
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static URI secure(@Nullable URI uri) {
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

    private ControlException unusable(Exception e) {
        return ControlException.conflict(
                "sso_unavailable",
                "the provider "
                        + settings.issuer()
                        + " cannot be used: "
                        + ChangeRequest.printable(String.valueOf(e.getMessage()), 200),
                "check the provider, the network and the CA certificate, or use a token");
    }

    private static ControlException invalidToken(String reason) {
        return ControlException.unauthenticated(
                "the provider's ID token is invalid: " + ChangeRequest.printable(reason, 200),
                "check the clocks and the client's settings, and sign in again");
    }

    private static ControlException refusal(ErrorObject error) {
        String code = String.valueOf(error.getCode());
        return code.equals("authorization_pending") || code.equals("slow_down")
                ? ControlException.conflict(
                        code, "the sign-in is not complete yet", "wait, and ask again")
                : ControlException.unauthenticated(
                        "the provider has refused: " + Names.quoted(code),
                        "sign in again, or check that the client is public and allows this flow");
    }
}
