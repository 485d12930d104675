package io.ashlar.control.access;

import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.JoinToken;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.Secrets;
import java.util.Optional;

/** Authenticates requests to a secure node, by token or by node certificate. */
public record Authenticator(ApiSecurity security, ControlAccess control, JoinTokens joinTokens) {
    private static final String BEARER = "Bearer ";
    private static final String GET_A_TOKEN =
            "run 'ashlar login' with a valid token, or add --local as root on a node";

    /**
     * The credentials of a request.
     *
     * @param authorization the header's value; empty if there is none
     * @param certificate of a client that is a node; the handshake has verified it
     * @param forwardedFor and {@code forwardedToken} count only if it is a node
     */
    public record Presented(
            String address,
            String user,
            String authorization,
            Optional<NodeIdentity> certificate,
            String forwardedFor,
            String forwardedToken) {
        Optional<String> bearer() {
            return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                    ? Optional.of(authorization.substring(BEARER.length()).strip())
                    : Optional.empty();
        }

        public String origin() {
            return forwardedFor.isEmpty() ? address : forwardedFor + " by " + address;
        }

        @Override
        public String toString() {
            return "a request from " + address;
        }
    }

    /** Throws a {@link ControlException} if authentication fails. */
    public Caller authenticate(Presented request) {
        if (request.certificate.isPresent()) {
            return node(request, request.certificate.get());
        }
        String secret = request.bearer().orElseThrow(() -> refusal("the request has no token"));
        String hash = Secrets.hash(secret);
        String user = Person.withoutId(request.user);
        if (JoinToken.isJoinToken(secret)) {
            String creator = joinTokens.check(hash).createdBy();
            return new Caller(request.address, user, creator, new Caller.ToJoin(hash));
        }
        if (hash.equals(security.localTokenHash())) {
            return new Caller(request.address, user, localRoot(), new Caller.ByRole(Role.ADMIN));
        }
        ApiToken token = find(secret, hash);
        return new Caller(
                request.address,
                SsoSessions.personOf(token).orElse(user),
                token.name(),
                new Caller.ByRole(token.role(), hash));
    }

    /** For a request that was authenticated earlier, and whose body may have taken long. */
    public void checkNotRevoked(Caller caller) {
        if (caller.isRevokedIn(control.newest())) {
            throw refusal("the token is unknown or was revoked");
        }
    }

    private Caller node(Presented request, NodeIdentity peer) {
        Optional<String> reason = security.tls().membership().refusal(peer);
        if (reason.isPresent()) {
            throw ControlException.unauthenticated(reason.get(), "or use a token");
        }
        // Only the local token proves root on this node.
        String name =
                request.forwardedToken.isEmpty() || request.forwardedToken.equals(localRoot())
                        ? "@" + peer.node()
                        : request.forwardedToken;
        return new Caller(request.origin(), request.user, name, new Caller.ByRole(Role.ADMIN));
    }

    private ApiToken find(String secret, String hash) {
        if (!Secrets.isApiToken(secret)) {
            throw refusal("the token is malformed");
        }
        // After a read barrier, a token that was just revoked through another node is gone.
        boolean isInTouch = control.isInTouch();
        ControlState state = isInTouch ? control.newestKnown() : control.newest();
        Optional<ApiToken> found = state.access().tokenWithHash(hash);
        if (found.isEmpty() && !isInTouch) {
            throw ControlException.outOfTouch(
                    "this node does not know the token, and has no contact with a leader",
                    "ask another node, or add --local as root on a node");
        }
        if (found.isEmpty()) {
            // The barrier may have timed out: a node that has just started replays its log first.
            found = control.current().access().tokenWithHash(hash);
        }
        ApiToken token = found.orElseThrow(() -> refusal("the token is unknown or was revoked"));
        if (token.isExpiredAt(control.env().millis())) {
            String end = Timestamps.of(token.expiresMillis());
            throw refusal("the token '" + token.name() + "' expired at " + end);
        }
        return token;
    }

    private static ControlException refusal(String problem) {
        return ControlException.unauthenticated(problem, GET_A_TOKEN);
    }

    private String localRoot() {
        return Caller.rootOf(security.credentials().identity().node());
    }
}
