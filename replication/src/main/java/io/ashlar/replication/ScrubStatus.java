package io.ashlar.replication;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import java.util.List;
import java.util.Optional;

/**
 * The scrub status of a group on its primary. The counts cover this process only.
 *
 * @param deep whether the running or queued pass is deep
 * @param chunksDone by the running pass
 * @param sinceLightNanos since any pass last succeeded; -1 if none has
 * @param sinceDeepNanos since a deep pass last succeeded; -1 if none has
 * @param bytes compared, counting one replica
 * @param damaged corrupt block replicas found
 * @param repaired blocks rewritten from an intact replica
 * @param inconsistent blocks whose intact replicas differed, which indicates a bug
 * @param unrecoverable blocks that no member has intact, or whose intact copies differ without a
 *     majority, according to the last passes; at most {@link #PLACES_MAX}
 * @param lightPasses see {@link ScrubHistory}
 * @param deepCursor see {@link ScrubHistory}
 * @param problem why the last pass was aborted, or empty
 */
public record ScrubStatus(
        PgId pg,
        State state,
        boolean deep,
        long chunksDone,
        long sinceLightNanos,
        long sinceDeepNanos,
        long bytes,
        long damaged,
        long repaired,
        long inconsistent,
        List<BlockLocation> unrecoverable,
        int lightPasses,
        Optional<ChunkId> deepCursor,
        String problem) {
    /** The limit of unrecoverable blocks recorded per group. */
    public static final int PLACES_MAX = 64;

    public enum State {
        IDLE,
        /** Requested by a job, and queued behind other passes. */
        WAITING,
        RUNNING
    }

    public record BlockLocation(ChunkId chunk, int block) {}
}
