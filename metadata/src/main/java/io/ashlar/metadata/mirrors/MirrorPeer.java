package io.ashlar.metadata.mirrors;

import io.ashlar.common.crypt.Sealed;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Another cluster, with which volumes may be mirrored.
 *
 * @param name this cluster's name for it
 * @param invitation lets a cluster become this peer, once
 * @param link empty until the first invitation is used
 */
public record MirrorPeer(String name, Optional<Invitation> invitation, Optional<Link> link) {
    /** An unused invitation. */
    public record Invitation(String tokenHash, long expiresMillis) {}

    /**
     * How the two clusters reach and authenticate each other.
     *
     * @param addresses of its API, as host:port
     * @param caFingerprint empty if both clusters are open
     * @param token presented in both directions
     */
    public record Link(
            UUID cluster,
            List<String> addresses,
            String caFingerprint,
            String tokenHash,
            Sealed token) {
        public Link {
            addresses = List.copyOf(addresses);
        }

        public Link with(Sealed resealed) {
            return new Link(cluster, addresses, caFingerprint, tokenHash, resealed);
        }

        public Link withAddresses(List<String> others) {
            return new Link(cluster, others, caFingerprint, tokenHash, token);
        }
    }

    /** The purpose for which a peer's token is sealed. */
    public static String purpose(String name) {
        return "mirror peer " + name;
    }

    public MirrorPeer with(Link other) {
        return new MirrorPeer(name, invitation, Optional.of(other));
    }
}
