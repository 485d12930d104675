package io.ashlar.replication;

import io.ashlar.common.Shard;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read that tries the secondary on the owner's node before the primary. It is cancelled on the
 * owner's shard; the secondary replies on the group's shard.
 */
public final class LocalRead implements Shard.Cancellable {
    private final PgRequest.Read read;
    private final BlockGroups primaries;
    private final Shard shard;
    private final Consumer<PgReply> done;
    private volatile boolean isCancelled;
    private volatile Shard.@Nullable Cancellable forwarded;

    /**
     * @param primaries the fallback if the secondary declines
     * @param shard runs {@code done}
     */
    public LocalRead(
            PgRequest.Read read, BlockGroups primaries, Shard shard, Consumer<PgReply> done) {
        this.read = read;
        this.primaries = primaries;
        this.shard = shard;
        this.done = done;
    }

    /** Handles the secondary's reply; empty if it declined. */
    public void onAnswer(Optional<PgReply> reply) {
        if (isCancelled) {
            return;
        }
        if (reply.isEmpty()) {
            Shard.Cancellable request = primaries.submit(read, shard, this::finish);
            forwarded = request;
            if (isCancelled) {
                request.cancel();
            }
        } else if (shard.isCurrent()) {
            finish(reply.get());
        } else {
            shard.execute(() -> finish(reply.get()));
        }
    }

    private void finish(PgReply reply) {
        if (!isCancelled) {
            done.accept(reply);
        }
    }

    @Override
    public void cancel() {
        isCancelled = true;
        Shard.Cancellable request = forwarded;
        if (request != null) {
            request.cancel();
        }
    }
}
