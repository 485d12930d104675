package io.ashlar.node.api;

import io.ashlar.api.AccessSchemas;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.state.Role;

/**
 * The sender of a request.
 *
 * @param address its source address
 * @param user its operating system user, unverified; may be empty
 * @param token the name of the token that authenticated it; empty if the API is open
 */
public record Caller(String address, String user, String token, Grant grant) {
    /** Header in which {@code ashlar} names the user that runs it. */
    public static final String USER_HEADER = "Ashlar-User";

    /** Header in which a node that forwards a request names its source address. */
    public static final String FOR_HEADER = "Ashlar-For";

    /** Header in which a node that forwards a request names its token. */
    public static final String TOKEN_HEADER = "Ashlar-Token-Name";

    static final Caller UNKNOWN = new Caller("", "");

    /** A caller's permissions. */
    public sealed interface Grant {}

    /**
     * The operations of a role.
     *
     * @param tokenHash of the API token; empty for a node, its local token, and an open API
     */
    public record ByRole(Role role, String tokenHash) implements Grant {
        public ByRole(Role role) {
            this(role, "");
        }
    }

    /** Only permits a join, with the token that has this hash. */
    public record ToJoin(String hash) implements Grant {}

    /**
     * Only permits the requests between mirror peers.
     *
     * @param isPaired false if the token is an invitation
     */
    public record OfPeer(String name, String tokenHash, boolean isPaired) implements Grant {}

    /** A caller of an open API. */
    Caller(String address, String user) {
        this(address, user, "", new ByRole(Role.ADMIN));
    }

    /** Empty unless an API token authenticated the caller. */
    public String tokenHash() {
        return grant instanceof ByRole(_, String hash) ? hash : "";
    }

    /** The project that the caller's API token is limited to; empty if there is none. */
    public String project() {
        return tokenHash().isEmpty() ? "" : Projects.projectOf(token);
    }

    /** Throws an {@link ApiException} unless the caller is a mirror peer. */
    public OfPeer peer() {
        if (grant instanceof OfPeer peer) {
            return peer;
        }
        throw new ApiException(
                403, "forbidden", "only a mirror peer may send this", "use 'ashlar mirror'");
    }

    public boolean isRevokedIn(ControlState state) {
        return !tokenHash().isEmpty() && state.access().tokenWithHash(tokenHash()).isEmpty();
    }

    /** The response of {@code GET /v1/identity}. */
    public AccessSchemas.Identity identity() {
        String role =
                grant instanceof ByRole(Role granted, _) ? granted.label() : Contract.JOIN_ROLE;
        return new AccessSchemas.Identity(
                role, token.isEmpty() ? null : token, project().isEmpty() ? null : project());
    }

    /**
     * Refuses an operation that the caller may not use.
     *
     * @param required the operation's {@code x-ashlar-role}
     */
    void checkAllowed(String required) {
        if (required.equals(Contract.PEER_ROLE)) {
            peer();
            return;
        }
        if (grant instanceof OfPeer) {
            throw new ApiException(
                    403, "forbidden", "a peer's token can only mirror", "use an API token");
        }
        if (required.equals(Contract.JOIN_ROLE)) {
            return; // JoinHandlers checks the join token
        }
        checkRole(Role.named(required).orElseThrow());
    }

    void checkRole(Role required) {
        if (!(grant instanceof ByRole(Role role, _))) {
            throw new ApiException(
                    403, "forbidden", "a join token can only join a node", "use an API token");
        }
        if (!role.includes(required)) {
            throw new ApiException(
                    403,
                    "forbidden",
                    "this needs the role %s, and the token '%s' has the role %s"
                            .formatted(required.label(), token, role.label()),
                    "ask an admin for another token");
        }
    }
}
