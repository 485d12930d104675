package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPeer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Requests to a peer cluster. Every request is safe to repeat. Failures are {@link
 * ControlException}s. Thread-safe.
 */
public interface PeerClient extends AutoCloseable {
    int READS_MAX = 16;

    /** The code of a failure that says nothing about the request itself. */
    String UNREACHABLE = "peer_unreachable";

    /** The code of the peer's own error responses. */
    String REFUSED = "peer_refused";

    interface Connector {
        PeerClient connect(String name, MirrorPeer.Link link, String token);
    }

    /** One volume of one of the peer's points, or a user's snapshot by its reference. */
    record Remote(UUID mirror, UUID point, UUID key) {}

    void pair(Schemas.PeerPairing pairing);

    void offer(UUID mirror, Schemas.PeerOffer offer);

    /** A linearizable read of the peer's side. */
    Schemas.PeerReport report(UUID mirror);

    List<Schemas.PeerAttributes> attributes(UUID mirror, UUID point);

    List<Schemas.PeerSnapshot> snapshots(UUID mirror, UUID key);

    Schemas.Extents extents(Remote volume, Optional<UUID> base, long offset);

    /** Compressed; see {@link Window#decompress}. */
    byte[] data(Remote volume, Window window);

    Schemas.PeerDigest digest(Remote volume, long offset);

    @Override
    void close();

    /** The peer's text reaches logs, terminals and the control state. */
    static String printable(@Nullable String text) {
        String plain = String.valueOf(text).replaceAll("[^ -~]", "?");
        return plain.substring(0, Math.min(plain.length(), MirrorLimits.TEXT_MAX));
    }
}
