package io.ashlar.control.core;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;

/**
 * The sender of a request.
 *
 * @param address its source address
 * @param user its operating system user, unverified; may be empty
 * @param token the name of the token that authenticated it; empty if the API is open
 */
public record Caller(String address, String user, String token, Grant grant) {

    /** The role of the operations that take a join token. */
    public static final String JOIN_ROLE = "join";

    /** The role of the operations that take a mirror peer's token. */
    public static final String PEER_ROLE = "peer";

    /** The role of the operations that need no token. */
    public static final String ANYONE_ROLE = "anyone";

    public static final Caller UNKNOWN = new Caller("", "");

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

    /** Only permits a sign-in. */
    public record Anonymous() implements Grant {}

    /** Only permits a join, with the token that has this hash. */
    public record ToJoin(String hash) implements Grant {}

    /**
     * Only permits the requests between mirror peers.
     *
     * @param isPaired false if the token is an invitation
     */
    public record OfPeer(String name, String tokenHash, boolean isPaired) implements Grant {}

    /** A caller of an open API. */
    public Caller(String address, String user) {
        this(address, user, "", new ByRole(Role.ADMIN));
    }

    /** The name of a node's local token, which only root can read. */
    public static String rootOf(NodeId node) {
        return "root@" + node;
    }

    /** Whether a node's certificate authenticated a request that the node makes for itself. */
    public boolean isNode() {
        return token.startsWith("@") && tokenHash().isEmpty() && grant instanceof ByRole;
    }

    /** Empty unless an API token authenticated the caller. */
    public String tokenHash() {
        return grant instanceof ByRole(_, String hash) ? hash : "";
    }

    /** The project that the caller's API token is limited to; empty if there is none. */
    public String project() {
        return tokenHash().isEmpty() ? "" : Projects.projectOf(token);
    }

    /** Throws a {@link ControlException} unless the caller is a mirror peer. */
    public OfPeer peer() {
        if (grant instanceof OfPeer peer) {
            return peer;
        }
        throw ControlException.forbidden("only a mirror peer may send this", "use 'ashlar mirror'");
    }

    public boolean isRevokedIn(ControlState state) {
        return !tokenHash().isEmpty() && state.access().tokenWithHash(tokenHash()).isEmpty();
    }

    /** The response of {@code GET /v1/identity}. */
    public Schemas.Identity identity() {
        String role = grant instanceof ByRole(Role granted, _) ? granted.label() : JOIN_ROLE;
        return new Schemas.Identity(
                role, token.isEmpty() ? null : token, project().isEmpty() ? null : project());
    }

    /**
     * Refuses an operation that the caller may not use.
     *
     * @param required the operation's {@code x-ashlar-role}
     */
    public void checkAllowed(String required) {
        if (required.equals(ANYONE_ROLE)) {
            return;
        }
        if (required.equals(PEER_ROLE)) {
            peer();
            return;
        }
        if (grant instanceof OfPeer) {
            throw ControlException.forbidden("a peer's token can only mirror", "use an API token");
        }
        if (required.equals(JOIN_ROLE)) {
            return; // JoinOperations checks the join token
        }
        checkRole(Role.named(required).orElseThrow());
    }

    void checkRole(Role required) {
        if (!(grant instanceof ByRole(Role role, _))) {
            throw ControlException.forbidden(
                    "a join token can only join a node", "use an API token");
        }
        if (!role.includes(required)) {
            throw ControlException.forbidden(
                    "this needs the role %s, and the token '%s' has the role %s"
                            .formatted(required.label(), token, role.label()),
                    "ask an admin for another token");
        }
    }
}
