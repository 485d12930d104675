package io.ashlar.volume.owner;

import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.DirtyChunks;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Fsyncs the placement groups of a volume's chunks, making the acknowledged writes of this owner
 * and earlier ones durable (docs/dev/protocol.md, "Durability"). Owned by the volume shard.
 */
final class GroupFsync {
    private final VolumeRecord record;
    private final DirtyChunks chunks;
    private final OwnerContext context;
    private final Runnable onFsynced;
    private final LongConsumer onFenced;
    private final SortedMap<PgId, Shard.Cancellable> inFlight = new TreeMap<>();
    private Pool pool;
    private int left;
    private boolean isOver;

    /**
     * @param onFsynced called on completion; never if a group has a higher access epoch
     * @param onFenced receives that epoch
     */
    GroupFsync(
            VolumeRecord record,
            Pool pool,
            DirtyChunks chunks,
            OwnerContext context,
            Runnable onFsynced,
            LongConsumer onFenced) {
        this.record = record;
        this.pool = pool;
        this.chunks = chunks;
        this.context = context;
        this.onFsynced = onFsynced;
        this.onFenced = onFenced;
    }

    /** Whether the volume acknowledges writes before they are fsynced. */
    static boolean isNeeded(VolumeRecord record) {
        return record.traits().durability() == Durability.REPLICATED;
    }

    void start() {
        pool = context.newest(pool);
        SortedSet<PgId> groups = chunks.groups(record, pool);
        left = groups.size();
        if (groups.isEmpty()) {
            finish();
        }
        for (PgId pg : groups) {
            if (!isOver) {
                send(pg);
            }
        }
    }

    /** Starts again after a split: a parent's reply in its new term does not cover its children. */
    private void finish() {
        if (context.newest(pool).pgCount() > pool.pgCount()) {
            start();
        } else {
            isOver = true;
            onFsynced.run();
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
                    finish();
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
