package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerSnapshot;
import java.util.List;
import java.util.UUID;

/**
 * The details that are too large for the report that a source sends each second. Calls may block.
 */
interface PeerDetails {
    /** The attributes of the source's newest point; fails if a newer point has replaced it. */
    List<PeerAttributes> attributes(UUID point);

    /** The users' snapshots of a volume, at least as recent as the digest. */
    List<PeerSnapshot> snapshots(UUID key, UUID digest);
}
