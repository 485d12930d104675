package io.ashlar.metadata.volumes;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.Projects;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A volume.
 *
 * @param id never reused
 * @param name unique
 * @param pool its pool
 * @param bytes its size, a multiple of 4096
 * @param chunkBytes the unit of placement, a power of two
 * @param logicalBlockBytes 512 or 4096
 * @param base selects the placement group of chunk 0; see {@link io.ashlar.common.Striping}
 * @param layers its layers and snapshots
 * @param identity what NAA, EUI-64 and serial are made of
 * @param owner the process that admits I/O
 * @param accessEpoch rises with every change of owner
 * @param ownerIndex the log index at which the current owner was appointed
 * @param former the owner before this one; null if there was none
 * @param isHandedOver whether the former owner itself moved the volume here, after draining its
 *     admitted I/O; otherwise it was a takeover
 * @param anyHostLun the LUN under which every host sees it, or -1 if only mapped hosts do
 * @param reservations its reservations and write protection @param traits attributes that its data
 *     does not depend on @param key the encryption key of its data and its clones' data; empty if
 *     unencrypted
 */
@RecordBuilder
public record VolumeRecord(
        VolumeId id,
        String name,
        int pool,
        long bytes,
        int chunkBytes,
        int logicalBlockBytes,
        int base,
        VolumeLayers layers,
        UUID identity,
        ProcessId owner,
        long accessEpoch,
        long ownerIndex,
        @Nullable ProcessId former,
        boolean isHandedOver,
        int anyHostLun,
        ReservationTable reservations,
        VolumeTraits traits,
        Optional<Sealed> key)
        implements VolumeRecordBuilder.With {

    /** The placement group of a chunk: consecutive chunks fall on consecutive groups. */
    public PgId placementGroup(long chunk, Pool pool) {
        return new PgId(pool.id(), pool.striping().groupOf(base, chunk));
    }

    /** The newest layer; only this one is written. */
    public long layer() {
        return layers.newest();
    }

    public ChunkId chunk(long index) {
        return new ChunkId(id, layer(), index);
    }

    public int chunkBlocks() {
        return chunkBytes / Sizes.BLOCK_BYTES;
    }

    public long chunkCount() {
        return (bytes + chunkBytes - 1) / chunkBytes;
    }

    /** How many chunks it or any of its snapshots has: it may have been larger. */
    public long chunkCountOfAll() {
        long largest = bytes;
        for (SnapshotRecord snapshot : layers.readable()) {
            largest = Math.max(largest, snapshot.bytes());
        }
        return (largest + chunkBytes - 1) / chunkBytes;
    }

    /** The same volume with another owner, at the next access epoch. */
    public VolumeRecord ownedBy(ProcessId newOwner, boolean handedOver, long index) {
        return with().owner(newOwner)
                .accessEpoch(accessEpoch + 1)
                .ownerIndex(index)
                .former(owner)
                .isHandedOver(handedOver)
                .build();
    }

    /**
     * The volume in another pool, at the next access epoch, so that its owner takes it over there
     * like a new owner.
     *
     * @param first the oldest of its layers there
     */
    public VolumeRecord movedTo(int newPool, int newBase, long first, long index) {
        return ownedBy(owner, false, index)
                .with()
                .pool(newPool)
                .base(newBase)
                .layers(layers.moved(first))
                .build();
    }

    /** The same volume after a recovery: its owner is gone, and has handed nothing over. */
    public VolumeRecord atAccessEpoch(long epoch, long index) {
        return ownedBy(owner, false, index).withAccessEpoch(epoch);
    }

    /** The spans, truncated at the end of the volume. */
    public List<LayerSpan> within(List<LayerSpan> spans) {
        int block = (int) (bytes % chunkBytes) / Sizes.BLOCK_BYTES;
        return spans.stream().map(span -> span.until(bytes / chunkBytes, block)).toList();
    }

    /** Whether it is hidden from hosts and lists: in the trash, or deleted. */
    public boolean isTrashed() {
        return traits.trashed().isPresent();
    }

    /** Whether it can be restored from the trash. */
    public boolean isInTrash() {
        return isTrashed() && !isDeleted();
    }

    /** Whether it is deleted, and its record is kept only for its snapshots and clones. */
    public boolean isDeleted() {
        return traits.isDeleted();
    }

    /** Whether it is deleted and has no snapshots, so that only its clones keep it. */
    public boolean isDeletedAncestor() {
        return isDeleted() && layers.snapshots().isEmpty();
    }

    /** Empty if it is in no project. */
    public String project() {
        return Projects.projectOf(name);
    }

    /** The same volume with its key resealed. */
    public VolumeRecord with(Sealed sealed) {
        return withKey(Optional.of(sealed));
    }

    /** A volume as its project sees it. */
    public VolumeRecord withLocalNames() {
        Optional<VolumeTraits.Trashed> trashed =
                traits.trashed()
                        .map(each ->
                                each.withMappings(
                                        each.hosts(),
                                        SortedMaps.withKeys(each.groups(), Projects::localName)));
        VolumeRecord named = withName(Projects.localName(name));
        return trashed.isEmpty() ? named : named.withTraits(traits.withTrashed(trashed));
    }
}
