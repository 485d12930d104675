package io.ashlar.replication.group.secondary;

import io.ashlar.common.ChunkId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.wire.GroupMessage.Copy;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a learner's copies from taking its device's headroom (docs/dev/protocol.md, "Headroom").
 * Owned by the group's shard.
 */
final class CatchUpSpace {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpSpace.class);

    private static final long RETRY_NANOS_MIN = 60_000_000_000L;
    private static final long RETRY_NANOS_MAX = 15 * RETRY_NANOS_MIN;

    private final GroupContext group;

    /** The chunks that the replica has already; listed only if the device lacks headroom. */
    private final NavigableSet<ChunkId> stored = new TreeSet<>();

    private boolean needsHeadroom;

    /** Whether a copy was refused, so that the catch-up cannot succeed. */
    private boolean hasSkipped;

    /** Whether the last catch-up ended for lack of space. */
    private boolean hasFailed;

    private long retryNanos;

    CatchUpSpace(GroupContext group) {
        this.group = group;
    }

    /**
     * @param isLarge whether the catch-up may copy more than a log's worth
     */
    void onStart(boolean isLarge) {
        stored.clear();
        needsHeadroom = isLarge && group.environment().rules().has(PgRules.Rule.CATCH_UP_HEADROOM);
        hasSkipped = false;
        hasFailed = false;
    }

    /** Whether only chunks that the replica has already may be copied now. */
    boolean isShort() {
        return needsHeadroom && !mayGrow();
    }

    /** Below its minimum of replicas, a group takes neither writes nor trims. */
    private boolean mayGrow() {
        PgConfig config = group.view().placementGroups().get(group.id());
        return group.environment().rules().hasHeadroom(group.replica().device().space())
                || (config != null && config.members().size() < group.inSyncMin());
    }

    void onListed(List<ChunkId> chunks) {
        if (isShort()) {
            stored.addAll(chunks);
        }
    }

    /** Decides whether a copy must be refused. */
    boolean skips(Copy copy) {
        boolean skips =
                isShort() && copy.blocks().bytesSet() > 0 && !stored.contains(copy.range().chunk());
        hasSkipped |= skips;
        return skips;
    }

    boolean hasSkipped() {
        return hasSkipped;
    }

    /** Whether later copies may still trim chunks that the replica has, and so make room. */
    boolean mayShrinkAfter(ChunkId chunk) {
        return stored.higher(chunk) != null;
    }

    void onFailed() {
        LOG.info(
                "{}: catch-up stopped, because device {} has only its headroom left",
                group.id(),
                group.replica().device().id());
        hasFailed = true;
        retryNanos = Math.clamp(2 * retryNanos, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
    }

    void onCopied() {
        retryNanos = 0;
    }

    /** Whether the last catch-up ended for lack of space, and would do so again. */
    boolean isLacking() {
        return hasFailed && !mayGrow();
    }

    /** Whether a catch-up that lacked space this long ago should wait. Another may copy less. */
    boolean delaysRetry(long ageNanos) {
        return ageNanos < retryNanos && isLacking();
    }
}
