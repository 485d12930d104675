package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerSnapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** Requests details from the peer, and lists of snapshots only when they have changed. */
final class FetchedDetails implements PeerDetails {
    private record Listing(UUID digest, List<PeerSnapshot> snapshots) {}

    private final Supplier<PeerClient> peer;
    private final UUID mirror;
    private final Map<UUID, Listing> listings = new HashMap<>();

    FetchedDetails(Supplier<PeerClient> peer, UUID mirror) {
        this.peer = peer;
        this.mirror = mirror;
    }

    @Override
    public List<PeerAttributes> attributes(UUID point) {
        return peer.get().attributes(mirror, point);
    }

    @Override
    public List<PeerSnapshot> snapshots(UUID key, UUID digest) {
        Listing listing = listings.get(key);
        if (listing == null || !listing.digest().equals(digest)) {
            listing = new Listing(digest, peer.get().snapshots(mirror, key));
            listings.put(key, listing);
        }
        return listing.snapshots();
    }

    void retain(Collection<UUID> keys) {
        listings.keySet().retainAll(keys);
    }
}
