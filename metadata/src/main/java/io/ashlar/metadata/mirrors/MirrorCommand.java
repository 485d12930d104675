package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;

/** The commands for mirrors and their peers. */
public sealed interface MirrorCommand extends Command {
    /**
     * Adds or replaces a mirror peer.
     *
     * @param expected its present record; empty if it must be new
     */
    record SetMirrorPeer(MirrorPeer peer, Optional<MirrorPeer> expected) implements MirrorCommand {}

    /** Revokes a peer's token. Its mirrors stay, and fail until it is paired again. */
    record DeleteMirrorPeer(String name) implements MirrorCommand {}

    /**
     * Creates this cluster's side of a mirror.
     *
     * @param volumes of a source, with their keys; empty for a destination
     * @param pool of the destination's volumes
     */
    record CreateMirror(
            String name,
            UUID id,
            String peer,
            SortedMap<VolumeId, UUID> volumes,
            String pool,
            Mirror.Settings settings)
            implements MirrorCommand {}

    /**
     * Changes a mirror.
     *
     * @param expectedRevision 0 for any
     * @param held behind a barrier, the access epochs at which the owners hold; otherwise empty
     */
    record ChangeMirror(
            UUID mirror, long expectedRevision, SortedMap<VolumeId, Long> held, MirrorChange change)
            implements MirrorCommand {
        public ChangeMirror {
            if (change instanceof MirrorChange.AddCopy add) {
                Command.checkIsNoRequest(add.creation());
            }
        }
    }
}
