package io.ashlar.metadata.volumes;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** The commands for volumes, their owners, imports and the trash. */
public sealed interface VolumeCommand extends Command {
    /**
     * Creates a volume; the result's value is its id.
     *
     * @param base placement group of its first chunk
     * @param owner its first owner
     * @param anyHostLun LUN under which every host sees it, or -1
     * @param isForEveryHost whether every host sees it under the lowest free LUN instead
     * @param key encrypts its data, and that of its clones; sealed with a cluster key
     */
    @RecordBuilder
    record CreateVolume(
            String name,
            String pool,
            long bytes,
            int chunkBytes,
            int logicalBlockBytes,
            int base,
            ProcessId owner,
            int anyHostLun,
            boolean isForEveryHost,
            Optional<Sealed> key,
            Durability durability,
            SortedMap<String, String> labels)
            implements VolumeCommand, VolumeCommandCreateVolumeBuilder.With {
        /** A volume without encryption and labels, of sync durability. */
        public CreateVolume(
                String name,
                String pool,
                long bytes,
                int chunkBytes,
                int logicalBlockBytes,
                int base,
                ProcessId owner,
                int anyHostLun) {
            this(
                    name,
                    pool,
                    bytes,
                    chunkBytes,
                    logicalBlockBytes,
                    base,
                    owner,
                    anyHostLun,
                    false,
                    Optional.empty(),
                    Durability.SYNC,
                    Collections.emptySortedMap());
        }

        public CreateVolume encrypted(Sealed with) {
            return withKey(Optional.of(with));
        }
    }

    /**
     * Switches a volume to sync durability. Its owner at the expected access epoch has already
     * flushed all acknowledged writes, and is holding new ones.
     */
    record HardenVolume(VolumeId volume, long expectedAccessEpoch) implements VolumeCommand {}

    /**
     * The same key of a volume, sealed with another cluster key.
     *
     * @param expected as it is sealed now
     */
    record ResealVolumeKey(VolumeId volume, Sealed expected, Sealed key) implements VolumeCommand {}

    /**
     * Deletes a volume and its mappings, if the access epoch matches. It must have no snapshots,
     * and no other volume may depend on it.
     */
    record DeleteVolume(VolumeId volume, long expectedAccessEpoch) implements VolumeCommand {}

    /**
     * Makes a volume larger. Existing data is unchanged; the new range reads as zeros.
     *
     * @param expectedBytes the present size
     */
    record GrowVolume(VolumeId volume, long expectedBytes, long bytes) implements VolumeCommand {}

    /**
     * Shrinks a volume, if the access epoch matches. Data beyond the new end stays hidden even if
     * the volume grows again; snapshots are unchanged. The owner has drained admitted I/O and holds
     * new I/O.
     *
     * @param expectedBytes the current size
     * @param keep name of a snapshot to take first; empty for none
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record ShrinkVolume(
            VolumeId volume,
            long expectedAccessEpoch,
            long expectedBytes,
            long bytes,
            String keep,
            long millis)
            implements VolumeCommand {}

    /**
     * Gives a volume another name.
     *
     * @param expectedName the present one
     */
    record RenameVolume(VolumeId volume, String expectedName, String name)
            implements VolumeCommand {}

    /**
     * Deletes a volume permanently, even if it has snapshots or clones. They stay usable, and its
     * record is kept until the last of them is gone (docs/dev/protocol.md, "Deferred deletion").
     *
     * @param millis since 1970, for display
     */
    record DeferVolumeDeletion(VolumeId volume, long expectedAccessEpoch, long millis)
            implements VolumeCommand {}

    /**
     * Joins the adjacent spans of a volume in all that read them.
     *
     * @param groups the number of groups of the pool, all of which have confirmed the vacancies
     * @param vacancies see {@link io.ashlar.metadata.cluster.SpanJoins}
     */
    record JoinSpans(VolumeId volume, int pool, int groups, List<LayerSpan> vacancies)
            implements VolumeCommand {}

    /** Sets labels of a volume, and removes others. */
    record LabelVolume(VolumeId volume, SortedMap<String, String> labels, SortedSet<String> removed)
            implements VolumeCommand {}

    /**
     * Moves a volume to the trash, if the access epoch matches: it is unmapped, and its data is
     * kept for the currently configured time.
     *
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record TrashVolume(VolumeId volume, long expectedAccessEpoch, long millis)
            implements VolumeCommand {}

    /**
     * Restores a volume from the trash under this name, with each former mapping whose LUN is free.
     */
    record RestoreVolume(VolumeId volume, String name) implements VolumeCommand {}

    /**
     * Deletes a volume that is in the trash.
     *
     * @param expectedMillis when it was trashed, so that a volume restored in between is not purged
     */
    record PurgeVolume(VolumeId volume, long expectedMillis) implements VolumeCommand {}

    /**
     * Reduces the remaining time of volumes in the trash. Volumes that do not match are skipped.
     */
    record AgeTrash(List<Part> volumes) implements VolumeCommand {
        /** Most volumes of one command. */
        public static final int VOLUMES_MAX = 1024;

        /**
         * A volume.
         *
         * @param expectedMillis as in {@link PurgeVolume}
         * @param expectedLeftMillis its previous remaining time
         * @param leftMillis its new remaining time, which is less
         */
        public record Part(
                VolumeId volume, long expectedMillis, long expectedLeftMillis, long leftMillis) {}
    }

    /**
     * Gives an import exclusive access to a volume, if the access epoch matches.
     *
     * @param stream the stream's random id
     * @param base the newest layer of the stream's base snapshot; 0 if the volume was created for
     *     the import, and is deleted if that is cancelled
     */
    record BeginImport(VolumeId volume, long expectedAccessEpoch, UUID stream, long base)
            implements VolumeCommand {}

    /**
     * Records an import's progress, as in {@link ImportRecord}; an outdated update has no effect.
     */
    record NoteImport(VolumeId volume, UUID stream, boolean isChecked, long position)
            implements VolumeCommand {}

    /**
     * Completes an import: hosts can use the volume again, with the imported contents.
     *
     * @param snapshot name of a snapshot to take of it; empty for none
     * @param origin id of these contents where they came from
     * @param millis since 1970, by the proposer's wall clock
     */
    record FinishImport(
            VolumeId volume,
            long expectedAccessEpoch,
            UUID stream,
            String snapshot,
            UUID origin,
            long millis)
            implements VolumeCommand {}

    /** Cancels an import and discards its data. */
    record CancelImport(VolumeId volume, long expectedAccessEpoch, UUID stream)
            implements VolumeCommand {}

    /** Sets a volume's QoS limits; {@link QosLimits#NONE} removes them. */
    record LimitVolume(VolumeId volume, QosLimits limits) implements VolumeCommand {}

    /**
     * Sets a volume's priority. Any but the default gives its pool a latency target, if it has
     * none.
     */
    record PrioritizeVolume(VolumeId volume, VolumePriority priority) implements VolumeCommand {}

    /** Makes a registered process the owner, at {@code accessEpoch + 1}. */
    record TakeOwnership(VolumeId volume, long expectedAccessEpoch, ProcessId owner)
            implements VolumeCommand {}

    /**
     * The present owner, which has drained what it admitted, makes another process the owner, at
     * {@code accessEpoch + 1}; the record then says so ({@link VolumeRecord#isHandedOver}).
     */
    record MoveOwnership(VolumeId volume, long expectedAccessEpoch, ProcessId owner)
            implements VolumeCommand {}

    /**
     * Changes a volume's reservations, on behalf of its owner at that access epoch. The result's
     * value is the code of the {@link io.ashlar.common.reservation.ReservationVerdict}; a verdict
     * other than DONE has changed nothing.
     */
    record ChangeReservations(VolumeId volume, long expectedAccessEpoch, ReservationChange change)
            implements VolumeCommand {}

    /**
     * Freezes a volume's newest layer without a snapshot, so that its data can be encoded. It runs
     * behind a barrier, at the access epoch at which the owner holds.
     */
    record OpenLayer(VolumeId volume, long expectedAccessEpoch) implements VolumeCommand {}
}
