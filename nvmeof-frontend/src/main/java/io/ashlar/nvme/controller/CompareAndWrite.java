package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.Opcodes;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeInfo;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One fused Compare and Write of one logical block, NVM command set section 2.1.3. Each command
 * receives its block and returns its credit at once, so neither holds memory that the other waits
 * for. If one fails, so does the other. Owned by the queue's shard.
 */
final class CompareAndWrite {
    private final Command compare;
    private final @Nullable VolumeInfo volume;
    private @Nullable Command write;
    private @Nullable Payload expected;
    private @Nullable Payload replacement;

    private CompareAndWrite(Command compare) {
        this.compare = compare;
        this.volume = compare.controller().namespaces().find(compare.entry().namespaceId());
    }

    static CompareAndWrite start(Command first) {
        CompareAndWrite operation = new CompareAndWrite(first);
        operation.receive(first, Opcodes.COMPARE, data -> operation.expected = data);
        return operation;
    }

    void onSecondMissing() {
        compare.fail(Status.ABORTED_MISSING_FUSED);
    }

    void onSecond(Command second) {
        if (compare.isOver()) {
            second.fail(Status.ABORTED_FAILED_FUSED);
            return;
        }
        write = second;
        // After a path error the write may have taken effect, so it is not reported as aborted.
        compare.onFailure(status ->
                second.fail(Status.isPathRelated(status) ? status : Status.ABORTED_FAILED_FUSED));
        second.onFailure(_ -> compare.fail(Status.ABORTED_FAILED_FUSED));
        SubmissionEntry one = compare.entry();
        SubmissionEntry other = second.entry();
        if (one.namespaceId() != other.namespaceId()
                || one.firstBlock() != other.firstBlock()
                || one.blocks() != other.blocks()) {
            second.fail(Status.INVALID_FIELD);
        } else {
            receive(second, Opcodes.WRITE, data -> replacement = data);
        }
    }

    private void receive(Command command, int opcode, Consumer<Payload> keep) {
        SubmissionEntry entry = command.entry();
        VolumeInfo target = volume;
        if (entry.opcode() != opcode) {
            command.fail(Status.INVALID_FIELD);
        } else if (target == null) {
            command.fail(Status.INVALID_NAMESPACE);
        } else if (entry.blocks() > 1) {
            command.fail(Status.ATOMIC_WRITE_UNIT_EXCEEDED);
        } else if (IoCommands.validateRange(command, target, entry.firstBlock(), 1, true)) {
            command.receive(
                    target.logicalBlockBytes(),
                    () -> {
                        // Returning credit may run the other command, so the data is kept after.
                        keep.accept(command.detachReceived());
                        submitIfComplete(target);
                    });
        }
    }

    private void submitIfComplete(VolumeInfo target) {
        Command second = write;
        if (second == null || expected == null || replacement == null || compare.isOver()) {
            return;
        }
        long offset = compare.entry().firstBlock() * target.logicalBlockBytes();
        compare.submit(
                new IoRequest.CompareAndWrite(target.id(), offset, expected, replacement),
                result -> onResult(second, result));
    }

    private void onResult(Command second, IoResult result) {
        if (result instanceof IoResult.Miscompared) {
            compare.fail(Status.COMPARE_FAILURE);
        } else {
            second.queue().fused().onSucceeded(second, compare.answeredNumber());
            compare.succeed();
            second.succeed();
        }
    }
}
