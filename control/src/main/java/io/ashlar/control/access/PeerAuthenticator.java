package io.ashlar.control.access;

import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.security.PeerInvitation;
import io.ashlar.security.Secrets;
import java.util.Optional;

/** Authenticates mirror peers. An open cluster needs that too, to know which peer is calling. */
public record PeerAuthenticator(ControlAccess control) {

    /**
     * Empty unless the request has a peer's token. Throws a {@link ControlException} if that is not
     * valid.
     */
    public Optional<Caller> authenticate(Authenticator.Presented request) {
        return request.bearer()
                .filter(PeerInvitation::isToken)
                .map(token -> grant(Secrets.hash(token)))
                .map(peer -> new Caller(request.address(), "peer", peer.name(), peer));
    }

    private Caller.OfPeer grant(String hash) {
        if (!control.isInTouch()) {
            throw ControlException.outOfTouch(
                    "this node has no contact with a leader", "start the nodes that are down");
        }
        long now = control.env().millis();
        for (MirrorPeer peer : control.current().mirrors().peers().values()) {
            boolean isPaired =
                    peer.link().filter(link -> link.tokenHash().equals(hash)).isPresent();
            if (isPaired
                    || peer.invitation()
                            .filter(each ->
                                    each.tokenHash().equals(hash) && now < each.expiresMillis())
                            .isPresent()) {
                return new Caller.OfPeer(peer.name(), hash, isPaired);
            }
        }
        throw ControlException.unauthenticated(
                "the token was revoked, or is a used or expired invitation",
                "pair the clusters again, starting with 'ashlar mirror peer invite'");
    }
}
