package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.queue.Request;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What waits for a reader thread.
 *
 * @param range blocks of one layer, if it asks for their contents and nothing else
 * @param bytes that its answer takes
 * @param isBatched whether its task only queues page reads, so that others can be queued beside it
 * @param task reads, and answers the caller whatever happens
 * @param answer tells the caller what was read together with others; only with a {@code range}
 */
record PendingRead(
        @Nullable VolumeId volume,
        @Nullable PgId group,
        @Nullable BlockRange range,
        int bytes,
        boolean isBatched,
        Task task,
        Answer answer)
        implements Request {
    interface Task {
        void run(ChunkReader.Scratch scratch);
    }

    /** Where a result goes. */
    record Answer(Executor executor, Consumer<ReadResult> done) {
        static final Answer NONE = new Answer(Runnable::run, _ -> {});

        Consumer<ReadResult> through(ChunkReader.Scratch scratch) {
            return result -> scratch.callbacks.add(executor, () -> done.accept(result));
        }
    }

    /** One that goes alone. */
    static PendingRead alone(@Nullable VolumeId volume, int bytes, Task task) {
        return new PendingRead(volume, null, null, bytes, false, task, Answer.NONE);
    }

    /** One that is batched with others, but not merged with adjacent ones. */
    static PendingRead batched(VolumeId volume, int bytes, Task task) {
        return new PendingRead(volume, null, null, bytes, true, task, Answer.NONE);
    }
}
