package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * This cluster's side of a consistency group that is mirrored (docs/dev/protocol.md, "Mirrors").
 *
 * @param id the same on both clusters
 * @param pool in which this cluster creates the volumes that it receives
 * @param revision rises with every change
 * @param volumes each with the key by which both clusters know it
 * @param offeredPool the pool that the peer is to use, until the peer has created its side
 * @param points complete ones, oldest first
 * @param acknowledged on the source, the newest point that the destination is known to have
 * @param receivedBytes from the link since the mirror was created, compressed
 * @param isRecovered whether this is a destination whose control state was recovered, so that its
 *     contents are unknown
 */
public record Mirror(
        String name,
        UUID id,
        String peer,
        String pool,
        long revision,
        Role role,
        SortedMap<VolumeId, UUID> volumes,
        Settings settings,
        Optional<String> offeredPool,
        List<MirrorPoint> points,
        Optional<UUID> acknowledged,
        Optional<Transfer> transfer,
        long receivedBytes,
        Verification verification,
        Problems problems,
        boolean isRecovered,
        MirrorExtras extras) {
    /** Only a source serves hosts. */
    public enum Role {
        SOURCE,
        /** It has taken the final point of a planned failover, which can still be undone. */
        DEMOTED,
        /** The peer has the final point, and may become the source. */
        RELEASED,
        DESTINATION;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether the peer may fetch points from it. */
        public boolean sends() {
            return this == SOURCE || this == DEMOTED;
        }
    }

    /**
     * The destination copies the RPO and the rate from the source.
     *
     * @param bytesPerSecond on the link; 0 for no limit
     */
    public record Settings(long rpoSeconds, long bytesPerSecond, boolean isPaused) {
        /** Leaves half of the RPO for a transfer, and a margin. */
        public long intervalMillis() {
            return rpoSeconds * 1000 / 3;
        }
    }

    /** Volumes with a lower id, and this one up to the offset, are done. */
    public record Cursor(long volume, long offset) {
        public static final Cursor START = new Cursor(0, 0);

        /** Where to continue in a volume; the maximum if it is done. */
        public long offsetIn(VolumeId id) {
            return id.value() < volume ? Long.MAX_VALUE : id.value() == volume ? offset : 0;
        }
    }

    /**
     * A point that is being received. Each of its volumes has a running import.
     *
     * @param stream of the imports
     * @param base the point from which the imports that have a base start
     */
    public record Transfer(
            UUID stream, UUID point, long millis, Optional<UUID> base, Cursor done) {}

    /**
     * The comparison of a destination's data with the source's.
     *
     * @param running empty unless one is in progress
     * @param passedMillis when the last one ended without a difference; 0 if none did
     * @param mismatch where the data differs; empty if it is not known to
     */
    public record Verification(Optional<Cursor> running, long passedMillis, String mismatch) {
        public static final Verification NONE = new Verification(Optional.empty(), 0, "");

        public Verification at(Cursor cursor) {
            return new Verification(Optional.of(cursor), passedMillis, mismatch);
        }
    }

    /**
     * What the worker last saw.
     *
     * @param error this cluster's, as "problem; remedy"; may be empty
     * @param peerError the peer's
     */
    public record Problems(boolean isSplit, String error, String peerError) {
        public static final Problems NONE = new Problems(false, "", "");
    }

    public Mirror {
        volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
        points = List.copyOf(points);
    }

    public Optional<MirrorPoint> newest() {
        return points.isEmpty() ? Optional.empty() : Optional.of(points.getLast());
    }

    public Optional<MirrorPoint> point(UUID wanted) {
        return points.stream().filter(point -> point.id().equals(wanted)).findFirst();
    }

    public Optional<VolumeId> volume(UUID key) {
        return volumes.keySet().stream().filter(each -> key.equals(volumes.get(each))).findFirst();
    }

    /** The newest point that is known to be on both clusters. */
    public Optional<MirrorPoint> recoveryPoint() {
        return role.sends()
                ? acknowledged.flatMap(this::point)
                : newest().filter(point -> !point.isAbandoned());
    }

    /** A source's points that are not known to have arrived, oldest first. */
    public List<MirrorPoint> pendingPoints() {
        return role.sends()
                ? points.subList(recoveryPoint().map(points::indexOf).orElse(-1) + 1, points.size())
                : List.of();
    }

    /** A source's volumes of which the peer is not known to have a complete copy. */
    public SortedSet<VolumeId> unconfirmedVolumes() {
        SortedSet<VolumeId> unconfirmed = new TreeSet<>(volumes.keySet());
        recoveryPoint().ifPresent(point -> unconfirmed.removeAll(point.layers().keySet()));
        return unconfirmed;
    }

    /** Where the contents are known to differ from what the source had; empty if they are not. */
    public String mismatch() {
        return verification.mismatch().isEmpty()
                ? extras.inheritedMismatch()
                : verification.mismatch();
    }

    /** The age of the {@link #recoveryPoint}, or without one, for how long there has been none. */
    public long exposureMillis(long nowMillis) {
        long recorded = extras.observed().noPointSinceMillis();
        // It is 0 until the worker has observed it.
        long since =
                recorded != 0
                        ? recorded
                        : newest().map(MirrorPoint::millis)
                                .or(() -> transfer.map(Transfer::millis))
                                .orElse(nowMillis);
        return lagMillis(nowMillis).orElse(Math.max(0, nowMillis - since));
    }

    /** The age of the {@link #recoveryPoint}. */
    public Optional<Long> lagMillis(long nowMillis) {
        return recoveryPoint().map(point -> Math.max(0, nowMillis - point.millis()));
    }

    /** After a recovery of the control state, the data of its points may have been reclaimed. */
    public Mirror recovered() {
        Draft next = new Draft(this);
        next.isRecovered = role != Role.SOURCE;
        // A point that an old release has taken has no attributes.
        if (role == Role.DEMOTED && !extras.attributes().isEmpty()) {
            next.extras.waiting.addAll(unconfirmedVolumes());
        }
        next.role = next.isRecovered ? Role.DESTINATION : Role.SOURCE;
        next.points.clear();
        next.acknowledged = Optional.empty();
        next.transfer = Optional.empty();
        next.verification = Verification.NONE;
        next.extras.displaced.clear();

        return next.done();
    }

    /** A mutable copy, which becomes the next revision. */
    public static final class Draft {
        private final Mirror from;
        public String pool;
        public Role role;
        public final SortedMap<VolumeId, UUID> volumes;
        public Settings settings;
        public Optional<String> offeredPool;
        public final List<MirrorPoint> points;
        public Optional<UUID> acknowledged;
        public Optional<Transfer> transfer;
        public long receivedBytes;
        public Verification verification;
        public Problems problems;
        public boolean isRecovered;
        public final MirrorExtras.Draft extras;

        public Draft(Mirror from) {
            this.from = from;
            pool = from.pool;
            role = from.role;
            volumes = new TreeMap<>(from.volumes);
            settings = from.settings;
            offeredPool = from.offeredPool;
            points = new ArrayList<>(from.points);
            acknowledged = from.acknowledged;
            transfer = from.transfer;
            receivedBytes = from.receivedBytes;
            verification = from.verification;
            problems = from.problems;
            isRecovered = from.isRecovered;
            extras = new MirrorExtras.Draft(from.extras);
        }

        public Mirror done() {
            return new Mirror(
                    from.name,
                    from.id,
                    from.peer,
                    pool,
                    from.revision + 1,
                    role,
                    volumes,
                    settings,
                    offeredPool,
                    points,
                    acknowledged,
                    transfer,
                    receivedBytes,
                    verification,
                    problems,
                    isRecovered,
                    extras.done(volumes.keySet(), transfer.isPresent()));
        }
    }
}
