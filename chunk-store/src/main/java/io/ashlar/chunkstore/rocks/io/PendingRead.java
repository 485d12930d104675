package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.Request;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request queued for a reader thread.
 *
 * @param range set if it is a plain read of one layer, which may be merged
 * @param bytes the size of its result
 * @param isBatched whether its task only queues page reads, so that it can be batched with others
 * @param task performs the read, and always completes the request
 * @param answer the recipient; with a {@code range}, it completes a request that was merged
 */
public record PendingRead(
        @Nullable VolumeId volume,
        @Nullable PgId group,
        @Nullable BlockRange range,
        int bytes,
        boolean isBatched,
        Task task,
        Answer answer)
        implements Request {
    public interface Task {
        void run(ChunkReader.Scratch scratch);
    }

    /** The recipient of a result. */
    public record Answer(Executor executor, Consumer<ReadResult> done) {
        static final Answer NONE = new Answer(Runnable::run, _ -> {});

        public Consumer<ReadResult> through(ChunkReader.Scratch scratch) {
            return result -> scratch.callbacks.add(executor, () -> done.accept(result));
        }
    }

    /** Creates a request that runs alone. */
    public static PendingRead alone(@Nullable VolumeId volume, int bytes, Task task) {
        return new PendingRead(volume, null, null, bytes, false, task, Answer.NONE);
    }

    /** Creates a request that is batched with others, but not merged with adjacent ones. */
    public static PendingRead batched(VolumeId volume, int bytes, Task task, Answer answer) {
        return new PendingRead(volume, null, null, bytes, true, task, answer);
    }
}
