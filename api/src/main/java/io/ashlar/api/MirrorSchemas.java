package io.ashlar.api;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bodies of requests about mirrors; openapi.yaml describes their fields. */
public final class MirrorSchemas {
    private MirrorSchemas() {}

    /** A request for an invitation. */
    public record InvitePeer(@Nullable List<String> addresses) {}

    /** Lets one cluster become a peer. */
    public record PeerInvitation(String secret, String expires) {
        @Override
        public String toString() {
            return "PeerInvitation";
        }
    }

    /** A request to use an invitation. */
    public record AddPeer(@Nullable String invitationSecret, @Nullable List<String> addresses) {
        @Override
        public String toString() {
            return "AddPeer";
        }
    }

    /** New addresses of a peer. */
    public record ChangePeer(@Nullable List<String> addresses) {}

    /** Another cluster. */
    public record MirrorPeer(
            String name,
            @Nullable UUID cluster,
            List<String> addresses,
            @Nullable String invitedUntil) {}

    /** Absent fields stay as they are. */
    public record SetMirror(
            @Nullable String peer,
            @Nullable List<String> volumes,
            @Nullable String pool,
            @Nullable Long rpoSeconds,
            @Nullable Long bytesPerSecond,
            @Nullable Boolean paused,
            @Nullable Boolean snapshots) {}

    /** A request for clones of the newest point. */
    public record RehearseMirror(@Nullable String suffix) {}

    /** This cluster's side of a mirror. */
    public record MirrorStatus(
            String name,
            String peer,
            String role,
            String state,
            List<String> volumes,
            long rpoSeconds,
            long bytesPerSecond,
            boolean paused,
            @Nullable String recoveryPoint,
            @Nullable Long lagSeconds,
            List<UUID> pendingPoints,
            @Nullable MirrorProgress transfer,
            long receivedBytes,
            @Nullable MirrorProgress verification,
            @Nullable String verified,
            @Nullable String mismatch,
            @Nullable String error,
            @Nullable Boolean snapshots,
            @Nullable SortedMap<String, String> namesOnPeer,
            @Nullable List<String> warnings) {}

    /** A position within the volumes of a mirror. */
    public record MirrorProgress(long doneBytes, long totalBytes) {}

    /** The invited cluster's request. */
    public record PeerPairing(
            @Nullable UUID cluster,
            @Nullable List<String> addresses,
            @Nullable String caFingerprint,
            @Nullable String secret) {
        @Override
        public String toString() {
            return "PeerPairing";
        }
    }

    /** Asks the peer to create the destination of a mirror. */
    public record PeerOffer(
            @Nullable String name,
            @Nullable String pool,
            @Nullable List<PeerVolume> volumes,
            @Nullable Boolean checkOnly,
            @Nullable Boolean snapshots) {}

    /** A volume of a mirror. */
    public record PeerVolume(
            UUID key, String name, int chunkBytes, int logicalBlockBytes, boolean encrypted) {}

    /** A complete point. */
    public record PeerPoint(UUID id, long millis, Map<UUID, Long> sizes, boolean abandoned) {}

    /** One side of a mirror, as the other reads it. */
    public record PeerReport(
            UUID cluster,
            String role,
            List<PeerVolume> volumes,
            List<PeerPoint> points,
            long rpoSeconds,
            long bytesPerSecond,
            boolean paused,
            boolean recovered,
            boolean mismatched,
            String error,
            @Nullable String pool,
            @Nullable PeerExtras extras) {}

    /** The part of a report that needs format version 3. */
    public record PeerExtras(
            boolean described,
            @Nullable UUID receiving,
            boolean stalled,
            List<UUID> backedUp,
            List<UUID> scheduled,
            String warning,
            boolean snapshots,
            Map<UUID, UUID> snapshotDigests,
            Map<UUID, Map<UUID, Long>> layers) {}

    /** The name, labels and limits of a volume at a point. */
    public record PeerAttributes(
            UUID key,
            String name,
            SortedMap<String, String> labels,
            long iops,
            long bytesPerSecond,
            long burstSeconds) {}

    /** A user's snapshot of a mirrored volume. */
    public record PeerSnapshot(
            UUID id,
            String name,
            long layer,
            long bytes,
            long millis,
            boolean isProtected,
            SortedMap<String, String> labels) {}

    /** The hash of a range of a point. */
    public record PeerDigest(long end, String sha256) {}
}
