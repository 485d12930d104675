package io.ashlar.replication.group.shared;

import io.ashlar.common.Shard;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What all groups of a process share for erasure coding.
 *
 * @param workers computes parity, off the event loops
 * @param turns limits the memory of each kind of work
 * @param decodes limits the memory of hosts' degraded reads, which fetch several times their size
 */
public record CodingServices(
        FragmentClient fragments, Executor workers, Turns<Work> turns, Turns<Work> decodes) {
    /** The kinds of work. None waits for another. */
    public enum Work {
        ENCODE,
        REPAIR,
        READ
    }

    private static final long BYTES_PER_TURN = 32 << 20;
    private static final long BYTES_PER_DECODE = 4 << 20;

    /**
     * @param budgetBytes the node's memory budget
     */
    public static CodingServices of(FragmentClient fragments, Executor workers, long budgetBytes) {
        return new CodingServices(
                fragments,
                workers,
                new Turns<>(Math.clamp(budgetBytes / BYTES_PER_TURN, 1, 16)),
                new Turns<>(Math.clamp(budgetBytes / BYTES_PER_DECODE, 4, 128)));
    }

    /** Runs a computation on a worker, and then its consumer on the shard. */
    public <T> void compute(Supplier<T> computation, Shard shard, Consumer<T> then) {
        workers.execute(() -> {
            try {
                T result = computation.get();
                shard.execute(() -> then.accept(result));
            } catch (RuntimeException | Error bug) {
                shard.execute(() -> {
                    throw bug;
                });
            }
        });
    }
}
