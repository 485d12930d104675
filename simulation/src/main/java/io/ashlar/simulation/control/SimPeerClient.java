package io.ashlar.simulation.control;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.access.Authenticator;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.Window;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** The link from a node to the other site, in place of HTTP. */
record SimPeerClient(SimScheduler scheduler, Site other, BooleanSupplier isLinkUp, String token)
        implements PeerClient {
    private static final long CONNECT_TIMEOUT_NANOS = 4 * SimWorld.SECOND;

    private <T> T send(BiFunction<Operations, Caller.OfPeer, T> request) {
        checkLink();
        var presented =
                new Authenticator.Presented(
                        "peer", "", "Bearer " + token, Optional.empty(), "", "");
        T response;
        try {
            response =
                    other.call(
                            scheduler,
                            peer ->
                                    request.apply(
                                            peer,
                                            peer.access
                                                    .peerAuthenticator
                                                    .authenticate(presented)
                                                    .orElseThrow()
                                                    .peer()));
        } catch (ControlException e) {
            Schemas.Failure failure = e.failure();
            throw ControlException.conflict(
                    failure.code().equals(UNREACHABLE) ? UNREACHABLE : REFUSED,
                    PeerClient.printable(failure.message()),
                    failure.remedy());
        }
        checkLink();
        return response;
    }

    private void checkLink() {
        if (!isLinkUp.getAsBoolean()) {
            scheduler.pause(CONNECT_TIMEOUT_NANOS);
            throw ControlException.conflict(UNREACHABLE, "the link is down", "repair it");
        }
    }

    @Override
    public void pair(Schemas.PeerPairing pairing) {
        send((peer, caller) -> peer.mirroring.pairing.accept(pairing, caller));
    }

    @Override
    public void offer(UUID mirror, Schemas.PeerOffer offer) {
        send((peer, caller) -> peer.mirroring.mirrorPeers.accept(caller, mirror, offer));
    }

    @Override
    public Schemas.PeerReport report(UUID mirror) {
        return send((peer, caller) -> peer.mirroring.mirrorPeers.report(caller, mirror));
    }

    @Override
    public List<Schemas.PeerAttributes> attributes(UUID mirror, UUID point) {
        return send((peer, caller) -> peer.mirroring.mirrorPeers.attributes(caller, mirror, point));
    }

    @Override
    public List<Schemas.PeerSnapshot> snapshots(UUID mirror, UUID key) {
        return send((peer, caller) -> peer.mirroring.mirrorPeers.snapshots(caller, mirror, key));
    }

    @Override
    public Schemas.Extents extents(Remote volume, Optional<UUID> base, long offset) {
        return send(
                (peer, caller) -> peer.mirroring.mirrorPeers.extents(caller, volume, base, offset));
    }

    @Override
    public byte[] data(Remote volume, Window window) {
        return send(
                (peer, caller) -> peer.mirroring.mirrorPeers.data(caller, volume, window.text()));
    }

    @Override
    public Schemas.PeerDigest digest(Remote volume, long offset) {
        return send((peer, caller) -> peer.mirroring.mirrorPeers.digest(caller, volume, offset));
    }

    @Override
    public void close() {}
}
