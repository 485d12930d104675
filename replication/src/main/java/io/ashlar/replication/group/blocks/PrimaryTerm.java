package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.wire.GroupMessage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One term of this process as primary, as used by catch-up, repair, scrub and space reclamation.
 * Owned by the group's shard.
 */
public interface PrimaryTerm {
    PgConfig config();

    long primaryEpoch();

    boolean isServing();

    boolean isClosed();

    /** Whether the lease currently allows reads from the local store. */
    boolean hasLease();

    /** Whether the group accepts background writes. */
    boolean acceptsBackgroundWrites();

    /**
     * Whether it also accepts background writes that take space permanently: all members' devices
     * have their headroom, as last reported (docs/dev/protocol.md, "Full devices").
     */
    boolean hasHeadroom();

    /** Whether all members' devices are writable, as last reported. */
    boolean isWritable();

    long nextSequence();

    /** Whether an uncommitted entry changes these blocks. */
    boolean isUncommitted(BlockRange range);

    /** Ranges of all uncommitted entries. */
    List<BlockRange> uncommittedRanges();

    /** Appends an entry that invalidates all compare marks in its range. */
    void append(
            LogEntry.Kind kind, BlockRange range, Blocks blocks, @Nullable Consumer<PgReply> reply);

    /**
     * Appends an entry that rewrites a range with its current, or correct, contents. Compare marks
     * stay valid.
     */
    void appendContents(BlockRange range, Blocks blocks, @Nullable Consumer<PgReply> reply);

    /** Appends a trim of blocks that another layer now has. Compare marks stay valid. */
    void appendTrimOfMoved(BlockRange range);

    /**
     * Runs the task once all in-flight reads have completed. A read that misses in the newest layer
     * continues in older ones, so blocks overwritten meanwhile must be kept until then.
     */
    void afterReads(Runnable then);

    /**
     * Runs the task once no secondary serves reads with an older view than the current one, unless
     * the term ends first. Such a secondary may use layers that no reader of this view references.
     */
    void afterOlderLeases(Runnable then);

    /**
     * Runs the task once all entries that were appended so far are committed and fsynced, unless
     * the term ends first.
     */
    void afterCommit(Runnable then);

    void send(NodeId to, GroupMessage message);
}
