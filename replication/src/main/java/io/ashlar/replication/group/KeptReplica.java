package io.ashlar.replication.group;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Protects a replica with committed entries that its group's history lacks, because a primary's
 * disk was restored from an earlier image (docs/dev/protocol.md, "Kept replicas"). Confined to the
 * group's shard.
 */
final class KeptReplica {
    private static final long STORE_COMMIT_NANOS = 1_000_000_000L;

    private final GroupContext group;
    private final PgRules rules;
    private final Replica replica;
    private final @Nullable LogEntry loaded;
    private long committedSeen;
    private long committedSeenNanos;

    KeptReplica(GroupContext group, PgRules rules) {
        this.group = group;
        this.rules = rules;
        this.replica = group.replica();
        this.loaded = group.replica().newest();
        this.committedSeen = group.replica().committed();
    }

    /** Whether the replica must be neither overwritten nor deleted. */
    boolean isKept(@Nullable PgConfig config) {
        LogEntry last = replica.newest();
        if (config == null || last == null || !config.restarts().endAfter(last.epoch())) {
            return false;
        }
        OptionalLong shared = config.restarts().exceededBy(last.epoch(), replica.committed());
        return shared.isPresent() && hasDataAbove(shared.getAsLong()) && rules.has(Rule.KEEP_NEWER);
    }

    /** The entries of deleted volumes do not matter, and cached ones may be lost. */
    private boolean hasDataAbove(long sequence) {
        List<LogEntry> entries = replica.above(sequence);
        return entries.size() == replica.logSize()
                || entries.stream()
                        .filter(entry -> entry.sequence() <= replica.committed())
                        .map(entry -> group.view().volumes().get(entry.range().chunk().volume()))
                        .anyMatch(volume ->
                                volume != null && volume.traits().durability() == Durability.SYNC);
    }

    /** Whether no term has written to the log since it was loaded, so that it may be outdated. */
    boolean isAsLoaded() {
        return Objects.equals(replica.newest(), loaded);
    }

    /** Whether the view must show a term, with its restart point, before the replica follows it. */
    boolean awaitsView(@Nullable PgConfig config, long primaryEpoch, long committedThere) {
        return committedThere < replica.committed()
                && (config == null || config.epoch() < primaryEpoch)
                && rules.has(Rule.KEEP_AWAITS_VIEW);
    }

    /** The commit point is the evidence, so it is stored also if no further write carries it. */
    void onTick(long nowNanos) {
        if (replica.committed() != committedSeen) {
            committedSeen = replica.committed();
            committedSeenNanos = nowNanos;
        } else if (nowNanos - committedSeenNanos >= STORE_COMMIT_NANOS
                && rules.has(Rule.STORE_COMMIT_POINT)) {
            // A retry in every tick would always be in flight, which prevents a join request.
            committedSeenNanos = nowNanos;
            replica.storeCommitPoint();
        }
    }
}
