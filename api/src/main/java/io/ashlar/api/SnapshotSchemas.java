package io.ashlar.api;

import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Snapshots, their schedules, exports and imports. See {@code openapi.yaml}. */
public final class SnapshotSchemas {
    private SnapshotSchemas() {}

    /**
     * A snapshot.
     *
     * @param id of its contents, preserved by imports
     * @param bytes the volume's size at the time
     * @param created by the wall clock of the node that received the request
     * @param isProtected whether it must be unprotected before deletion
     * @param clones volumes that depend on it, and must be deleted first
     * @param ownBytes upper bound on the space that only it references; {@code ashlar} computes it
     *     on request
     */
    public record Snapshot(
            String volume,
            String name,
            UUID id,
            long bytes,
            String created,
            boolean isProtected,
            List<String> clones,
            @Nullable Long ownBytes,
            @Nullable UUID volumeIdentity,
            @Nullable SortedMap<String, String> labels) {}

    /**
     * Upper bound on the space that a volume, or one snapshot exclusively, uses in a range.
     *
     * @param next the cursor for the next request; null at the end
     */
    public record SpacePart(long bytes, @Nullable Long next) {}

    /**
     * A part of a volume.
     *
     * @param offset in bytes, as is the length
     * @param kind {@code data}, or {@code zero} if it reads as zeros for certain
     */
    public record Extent(long offset, long length, String kind) {}

    /**
     * Parts of a volume, in order.
     *
     * @param next the cursor for the next request; null at the end
     */
    public record Extents(List<Extent> extents, @Nullable Long next) {}

    /**
     * Request: start an import that creates or updates a volume.
     *
     * @param stream the stream's id
     * @param bytes the volume's size
     * @param logicalBlockBytes of a new volume
     * @param pool of a new volume; the default pool if absent
     * @param base id of an incremental stream's base snapshot; absent for a full stream
     * @param snapshot name of the stream's snapshot
     * @param resume whether to resume an interrupted import
     * @param encrypted whether the volume must be encrypted; a new one is created so
     */
    public record BeginImport(
            @Nullable UUID stream,
            @Nullable Long bytes,
            @Nullable Integer logicalBlockBytes,
            @Nullable String pool,
            @Nullable UUID base,
            @Nullable String snapshot,
            @Nullable Boolean resume,
            @Nullable Boolean encrypted) {}

    /**
     * An import in progress.
     *
     * @param isReady whether it accepts data; until then the volume is being compared with the base
     * @param position bytes written or compared so far
     */
    public record Import(String volume, UUID stream, boolean isReady, long position) {}

    /**
     * Request: finish an import whose stream was verified.
     *
     * @param snapshot name of a snapshot to take of the volume; absent for none
     * @param id of the contents of that snapshot
     */
    public record FinishImport(
            @Nullable UUID stream, @Nullable String snapshot, @Nullable UUID id) {}

    /** Request: a snapshot of volumes, of all at one point in time. */
    public record CreateSnapshot(
            @Nullable List<String> volumes,
            @Nullable String name,
            @Nullable SortedMap<String, @Nullable String> labels,
            @Nullable Boolean existOk) {}

    /** Request: the time to rewind a volume to, in ISO 8601, UTC. */
    public record Rewind(@Nullable String to) {}

    /**
     * The result of a rewind.
     *
     * @param created when the restored snapshot was taken
     * @param kept the snapshot that preserves the volume's previous contents
     */
    public record Rewound(String snapshot, String created, String kept) {}

    /**
     * A snapshot schedule.
     *
     * @param atSeconds how long after each full period, counted from midnight UTC
     * @param keep how many of its snapshots each volume keeps
     * @param done the last scheduled time that was handled
     * @param next when the next snapshot is due
     * @param surplus how many snapshots its volumes have beyond what it keeps; they are deleted
     *     when it takes its next one
     */
    public record Schedule(
            String name,
            List<String> volumes,
            long everySeconds,
            long atSeconds,
            int keep,
            String done,
            String next,
            @Nullable Integer surplus) {}

    /** See {@link Schedule}; {@code atSeconds} may be absent. */
    public record SetSchedule(
            @Nullable List<String> volumes,
            @Nullable Long everySeconds,
            @Nullable Long atSeconds,
            @Nullable Integer keep) {}

    /** Request: change a snapshot; absent fields are unchanged. */
    public record ChangeSnapshot(@Nullable String name, @Nullable Boolean isProtected) {}

    /**
     * Request: roll back to a snapshot; {@code keep} names a snapshot to take of the current
     * contents, unless {@code discard} is set.
     */
    public record RollBack(@Nullable String keep, @Nullable Boolean discard) {}

    /** Request: clone a snapshot or a volume; it has the source's size unless one is given. */
    public record CloneVolume(
            @Nullable String name,
            @Nullable Boolean anyHost,
            @Nullable Integer lun,
            @Nullable String size,
            @Nullable Long bytes,
            @Nullable SortedMap<String, @Nullable String> labels,
            @Nullable Boolean existOk) {}
}
