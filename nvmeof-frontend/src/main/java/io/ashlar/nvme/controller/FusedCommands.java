package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.Status;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the fused commands of one I/O queue, base specification section 3.4.2. Owned by the queue's
 * shard.
 */
final class FusedCommands {
    private static final int FIRST = 1;
    private static final int SECOND = 2;

    /** As many as the volume remembers; the compare marks of older ones expire by themselves. */
    private static final int UNCONFIRMED_MAX = 256;

    /** The volume's numbers of successful operations, by the command id of their Write. */
    private final SequencedMap<Integer, Long> unconfirmed = new LinkedHashMap<>(0);

    /** Its first command was the last one to arrive. */
    private @Nullable CompareAndWrite open;

    /**
     * Sees every command of the queue, in order.
     *
     * @return whether it is a fused command, which is then handled here
     */
    boolean take(Command command) {
        confirm(command);
        int fuse = command.entry().fuse();
        CompareAndWrite previous = open;
        open = null;
        if (previous != null && fuse == SECOND) {
            previous.onSecond(command);
            return true;
        }
        if (previous != null) {
            previous.onSecondMissing();
        }
        switch (fuse) {
            case 0 -> {}
            case FIRST -> open = CompareAndWrite.start(command);
            case SECOND -> command.fail(Status.ABORTED_MISSING_FUSED);
            default -> command.fail(Status.INVALID_FIELD);
        }
        return fuse != 0;
    }

    /** An operation has succeeded, and its Write is about to complete. */
    void onSucceeded(Command write, long number) {
        unconfirmed.put(write.entry().commandId(), number);
        if (unconfirmed.size() > UNCONFIRMED_MAX) {
            unconfirmed.pollFirstEntry();
        }
    }

    /** A host reuses a command id only after it has received the completion (ADR 9). */
    private void confirm(Command command) {
        Long number =
                unconfirmed.isEmpty() ? null : unconfirmed.remove(command.entry().commandId());
        if (number != null) {
            command.queue().host().delivered(number);
        }
    }
}
