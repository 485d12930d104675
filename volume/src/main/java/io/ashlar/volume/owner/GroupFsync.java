package io.ashlar.volume.owner;

import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Fsyncs all of a volume's placement groups, making the acknowledged writes of this owner and
 * earlier ones durable (docs/protocol.md, "Durability"). Owned by the volume shard.
 */
final class GroupFsync {
    private final VolumeRecord record;
    private final Pool pool;
    private final OwnerContext context;
    private final Runnable onFsynced;
    private final LongConsumer onFenced;
    private final SortedMap<PgId, Shard.Cancellable> inFlight = new TreeMap<>();
    private int left;
    private boolean isOver;

    /**
     * @param onFsynced called on completion; never if a group has a higher access epoch
     * @param onFenced receives that epoch
     */
    GroupFsync(
            VolumeRecord record,
            Pool pool,
            OwnerContext context,
            Runnable onFsynced,
            LongConsumer onFenced) {
        this.record = record;
        this.pool = pool;
        this.context = context;
        this.onFsynced = onFsynced;
        this.onFenced = onFenced;
    }

    /** Whether the volume acknowledges writes before they are fsynced. */
    static boolean isNeeded(VolumeRecord record) {
        return record.traits().durability() == Durability.REPLICATED;
    }

    void start() {
        left =
                (int)
                        Math.min(
                                pool.pgCount(),
                                record.chunkCount()); // consecutive chunks are in distinct groups
        for (int chunk = 0, all = left; chunk < all && !isOver; chunk++) {
            send(record.placementGroup(chunk, pool));
        }
    }

    void cancel() {
        isOver = true;
        inFlight.values().forEach(Shard.Cancellable::cancel);
        inFlight.clear();
    }

    private void send(PgId pg) {
        PgRequest force = new PgRequest.Force(pg, record.id(), record.accessEpoch());
        Shard.Cancellable request =
                context.groups().submit(force, context.shard(), reply -> onReply(pg, reply));
        if (!isOver) {
            inFlight.put(pg, request);
        }
    }

    private void onReply(PgId pg, PgReply reply) {
        if (isOver) {
            return;
        }
        inFlight.remove(pg);
        switch (reply) {
            case PgReply.Done _ -> {
                if (--left == 0) {
                    isOver = true;
                    onFsynced.run();
                }
            }
            case PgReply.Fenced(long epoch) -> {
                isOver = true;
                onFenced.accept(Math.max(epoch, record.accessEpoch() + 1));
            }
            case PgReply.Installed _,
                    PgReply.Busy _,
                    PgReply.Unrecovered _,
                    PgReply.OutOfSpace _,
                    PgReply.Damaged _,
                    PgReply.Refused _ ->
                    inFlight.put(
                            pg,
                            context.shard()
                                    .schedule(
                                            context.settings().busyRetry().toNanos(),
                                            () -> resend(pg)));
        }
    }

    private void resend(PgId pg) {
        if (!isOver) {
            send(pg);
        }
    }
}
