package io.ashlar.replication.group.device;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.Shard;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a group's writes to the source and the target of a move, and completes them in order. A
 * write succeeds once both devices have it. If only the target refuses it, it waits for the end of
 * the move, and gets the result of the device that keeps the replica. Confined to the group's
 * shard.
 */
final class Mirror {
    interface Listener {
        /** Called for each mirrored write, before it is submitted. */
        void onWrite(List<StoreOp> ops);

        /** Called when a device has refused a write, so that the two may differ. */
        void onRefused(ChunkDevice device);
    }

    private static final class Write {
        final List<StoreOp> ops;
        final Consumer<WriteResult> done;
        @Nullable WriteResult ofSource;
        @Nullable WriteResult ofTarget;

        Write(List<StoreOp> ops, Consumer<WriteResult> done) {
            this.ops = ops;
            this.done = done;
        }
    }

    private enum Keeper {
        UNDECIDED,
        SOURCE,
        TARGET
    }

    private final ChunkDevice source;
    private final ChunkDevice target;
    private final Shard shard;
    private final boolean awaitsTarget;
    private final Listener listener;
    private final ArrayDeque<Write> incomplete = new ArrayDeque<>();
    private Keeper keeper = Keeper.UNDECIDED;
    private int inFlight;
    private long completed;

    /**
     * @param awaitsTarget false only in the simulation's mutant
     */
    Mirror(
            ChunkDevice source,
            ChunkDevice target,
            Shard shard,
            boolean awaitsTarget,
            Listener listener) {
        this.source = source;
        this.target = target;
        this.shard = shard;
        this.awaitsTarget = awaitsTarget;
        this.listener = listener;
    }

    /** After the end, writes go to the remaining device only, but keep their order. */
    void write(List<StoreOp> ops, boolean cached, Consumer<WriteResult> done) {
        Write write = new Write(ops, done);
        incomplete.addLast(write);
        if (keeper == Keeper.UNDECIDED) {
            listener.onWrite(ops);
        }
        if (keeper != Keeper.TARGET) {
            submit(source, ops, cached, result -> write.ofSource = result);
        }
        if (keeper != Keeper.SOURCE) {
            submit(target, ops, cached, result -> write.ofTarget = result);
        }
    }

    /** Writes to the target alone, in order with the mirrored writes. */
    void writeToTarget(List<StoreOp> ops, Runnable stored) {
        submit(
                target,
                ops,
                false,
                result -> {
                    if (result instanceof WriteResult.Durable) {
                        stored.run();
                    }
                });
    }

    private void submit(
            ChunkDevice device, List<StoreOp> ops, boolean cached, Consumer<WriteResult> note) {
        inFlight++;
        Consumer<WriteResult> onResult =
                result -> {
                    inFlight--;
                    note.accept(result);
                    if (keeper == Keeper.UNDECIDED && !(result instanceof WriteResult.Durable)) {
                        listener.onRefused(device);
                    }
                    complete();
                };
        if (cached) {
            device.writeCached(ops, shard, onResult);
        } else {
            device.write(ops, shard, onResult);
        }
    }

    private void complete() {
        while (!incomplete.isEmpty()) {
            WriteResult result = resultOf(incomplete.getFirst());
            if (result == null) {
                return;
            }
            completed++;
            incomplete.removeFirst().done.accept(result);
        }
    }

    private @Nullable WriteResult resultOf(Write write) {
        return switch (keeper) {
            case SOURCE -> write.ofSource;
            case TARGET -> write.ofTarget;
            case UNDECIDED -> waitsForTarget(write) ? null : write.ofSource;
        };
    }

    private boolean waitsForTarget(Write write) {
        return awaitsTarget
                && write.ofSource instanceof WriteResult.Durable
                && !(write.ofTarget instanceof WriteResult.Durable);
    }

    /** The number of the write that the target holds up, or -1 if there is none. */
    long delayedWrite() {
        return !incomplete.isEmpty() && waitsForTarget(incomplete.getFirst()) ? completed : -1;
    }

    /** Passes the ops of each incomplete write. */
    void forEachIncomplete(Consumer<List<StoreOp>> action) {
        incomplete.forEach(write -> action.accept(write.ops));
    }

    /** Stops mirroring. Writes that this releases complete in a later task. */
    void end(boolean isMoved) {
        keeper = isMoved ? Keeper.TARGET : Keeper.SOURCE;
        shard.execute(this::complete);
    }

    /** Whether further writes may bypass the mirror. */
    boolean isOver() {
        return keeper != Keeper.UNDECIDED && incomplete.isEmpty();
    }

    /** Whether it is over, and neither device has a write of it in flight. */
    boolean isDrained() {
        return isOver() && inFlight == 0;
    }
}
