package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.auth.DhChapTransaction;
import io.ashlar.nvme.command.ConnectRequest;
import io.ashlar.nvme.command.Opcodes;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authentication Send and Receive of one queue, base specification sections 6.1 and 6.2. A host may
 * authenticate again at any time, with the key that it has then, while its other commands continue.
 * A failure ends the connection. Owned by the queue's shard.
 */
final class Authentication {
    /** SECP, SPSP1 and SPSP0: the upper three bytes of CDW10. */
    private static final int NVME_AUTHENTICATION = 0xE9_01_01;

    private static final int MESSAGE_BYTES_MAX = 8192;

    private final TargetContext target;
    private final ConnectRequest request;
    private final Consumer<Runnable> admit;
    private @Nullable DhChapTransaction transaction;
    private boolean isRequired;
    private boolean isAdmitting;

    /**
     * @param isRequired whether the queue takes no other command before the host has authenticated
     * @param admit prepares the queue for other commands, and then runs its argument
     */
    Authentication(
            TargetContext target,
            ConnectRequest request,
            boolean isRequired,
            Consumer<Runnable> admit) {
        this.target = target;
        this.request = request;
        this.isRequired = isRequired;
        this.admit = admit;
    }

    /** Whether the host has yet to authenticate. */
    boolean isRequired() {
        return isRequired;
    }

    /**
     * Handles an authentication command, and rejects any other while authentication is required.
     * Returns whether it did either.
     */
    boolean take(Command command) {
        SubmissionEntry entry = command.entry();
        boolean isFabrics = entry.opcode() == Opcodes.FABRICS;
        if (isFabrics && entry.fabricsType() == Opcodes.AUTHENTICATION_SEND) {
            if (isValid(command)) {
                command.receive(entry.dword11(), () -> onMessage(command));
            }
        } else if (isFabrics && entry.fabricsType() == Opcodes.AUTHENTICATION_RECEIVE) {
            if (isValid(command)) {
                sendMessage(command);
            }
        } else if (isRequired) {
            command.fail(Status.AUTHENTICATION_REQUIRED);
        } else {
            return false;
        }
        return true;
    }

    /** Fails the command if it is invalid. */
    private static boolean isValid(Command command) {
        SubmissionEntry entry = command.entry();
        boolean isValid =
                entry.dword10() >>> 8 == NVME_AUTHENTICATION
                        && entry.dword11() >= DhChapTransaction.MESSAGE_BYTES_MIN
                        && entry.dword11() <= MESSAGE_BYTES_MAX;
        if (!isValid) {
            command.fail(Status.INVALID_FIELD);
        }
        return isValid;
    }

    private void onMessage(Command command) {
        byte[] message = command.received().toByteArray();
        if (transaction == null && !isAdmitting && DhChapTransaction.isNegotiate(message)) {
            transaction =
                    new DhChapTransaction(
                            target.volumes().nvmeKeys(request.host()),
                            request.host(),
                            request.subsystem(),
                            target.nonces());
        }
        DhChapTransaction current = transaction;
        if (current == null) {
            command.fail(Status.SEQUENCE_ERROR);
            return;
        }
        current.accept(message);
        conclude(current, command.queue(), command::succeed);
    }

    private void sendMessage(Command command) {
        DhChapTransaction current = transaction;
        if (current == null) {
            command.fail(Status.SEQUENCE_ERROR);
            return;
        }
        // Hosts expect their whole buffer to be filled.
        Payload message = Payload.of(Arrays.copyOf(current.next(), command.entry().dword11()));
        conclude(current, command.queue(), () -> command.succeedWith(message));
    }

    /** The last command of a transaction is answered when the queue is ready for others. */
    private void conclude(DhChapTransaction current, Queue queue, Runnable answer) {
        if (current.state() == DhChapTransaction.State.FAILED) {
            answer.run();
            queue.drop("authentication failed: " + current.problem());
            return;
        }
        if (current.state() != DhChapTransaction.State.SUCCEEDED) {
            answer.run();
            return;
        }
        transaction = null;
        if (!isRequired) {
            answer.run();
            return;
        }
        isAdmitting = true;
        admit.accept(() -> {
            isAdmitting = false;
            isRequired = false;
            answer.run();
        });
    }
}
