package io.ashlar.nvme.controller;

import io.ashlar.common.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.nvme.pdu.C2hDataPdu;
import io.ashlar.nvme.pdu.CapsuleRespPdu;
import io.ashlar.nvme.pdu.ControllerPdu;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A submission queue with its completion queue, which are one connection. Owned by the connection's
 * shard.
 */
final class Queue {
    /** SQHD when flow control is disabled. */
    private static final int NO_HEAD = 0xFFFF;

    /** The volume service's handles for an I/O queue. */
    record Io(HostConnections connections, HostConnection host) {}

    private final Controller controller;
    private final QueueSlot slot;
    private final int entries;
    private final boolean hasFlowControl;
    private final boolean hasDataDigest;
    private final Effects effects;
    private final Credit credit;
    private final Backlog backlog;
    private final Consumer<String> drop;
    private final @Nullable Io io;
    private final IntObjectHashMap<Command> commands = new IntObjectHashMap<>();
    private final FusedCommands fused = new FusedCommands();
    private int head;
    private int transferTag;
    private boolean hasEnded;
    private boolean isFenced;
    private final List<Runnable> awaitingFence = new ArrayList<>(0);

    /**
     * @param entries commands that the host may have in it
     * @param drop ends its connection, with the reason
     * @param io null for the admin queue
     */
    Queue(
            Controller controller,
            QueueSlot slot,
            int entries,
            boolean hasFlowControl,
            boolean hasDataDigest,
            Effects effects,
            Credit credit,
            Consumer<String> drop,
            @Nullable Io io) {
        this.controller = controller;
        this.slot = slot;
        this.entries = entries;
        this.hasFlowControl = hasFlowControl;
        this.hasDataDigest = hasDataDigest;
        this.effects = effects;
        this.credit = credit;
        this.backlog = new Backlog(slot.shard());
        this.drop = drop;
        this.io = io;
        onEntry(); // its connect command
    }

    Controller controller() {
        return controller;
    }

    int id() {
        return slot.id();
    }

    QueueSlot slot() {
        return slot;
    }

    boolean isAdmin() {
        return slot.id() == 0;
    }

    boolean hasDataDigest() {
        return hasDataDigest;
    }

    Credit credit() {
        return credit;
    }

    Backlog backlog() {
        return backlog;
    }

    FusedCommands fused() {
        return fused;
    }

    HostConnection host() {
        return io().host;
    }

    private Io io() {
        return java.util.Objects.requireNonNull(io, "an I/O queue");
    }

    // ---- commands

    /** Called for each socket read, before its PDUs are handled. */
    void onRead(int bytes, boolean queueEmpty) {
        if (io != null) {
            io.host.received(bytes, queueEmpty);
        }
    }

    /** The stamp for a command whose first byte has just arrived. */
    long stamp() {
        return io == null ? 0 : io.host.stamp();
    }

    boolean isFull() {
        return commands.size() >= entries;
    }

    @Nullable Command command(int commandId) {
        return commands.get(commandId);
    }

    /** Starts a command whose header has arrived; null if its id is in use. */
    @Nullable Command begin(SubmissionEntry entry, long stamp) {
        onEntry();
        if (commands.containsKey(entry.commandId())) {
            return null;
        }
        Command command = new Command(this, entry, stamp);
        commands.put(entry.commandId(), command);
        return command;
    }

    private void onEntry() {
        head = (head + 1) % entries;
    }

    void forget(Command command) {
        commands.remove(command.entry().commandId());
    }

    /** Unique among the transfers that can be in flight. */
    int nextTransferTag() {
        transferTag = (transferTag + 1) & 0xFFFF;
        return transferTag;
    }

    // ---- completions

    void send(ControllerPdu pdu) {
        if (!hasEnded) {
            effects.send(pdu, Payload.EMPTY);
        }
    }

    void complete(SubmissionEntry entry, int status, long result) {
        send(
                new CapsuleRespPdu(
                        new CompletionEntry(
                                result,
                                hasFlowControl ? head : NO_HEAD,
                                entry.commandId(),
                                status)));
    }

    /** Sends data and a successful completion. */
    void completeWith(SubmissionEntry entry, Payload data) {
        if (data.length() == 0) {
            complete(entry, 0, 0);
        } else if (!hasEnded) {
            boolean isAll = !hasFlowControl;
            effects.send(new C2hDataPdu(entry.commandId(), data.length(), isAll), data);
            if (!isAll) {
                complete(entry, 0, 0);
            }
        }
    }

    // ---- termination

    /**
     * Aborts a command's I/O. A command that is still waiting for data continues.
     *
     * @param done receives whether the command was aborted, once that is certain
     */
    void abort(int commandId, Consumer<Boolean> done) {
        Command meant = commands.get(commandId);
        if (meant == null || !meant.isSubmitted()) {
            done.accept(false);
        } else {
            io().connections.abort(meant.submittedNumber(), () -> done.accept(meant.wasAborted()));
        }
    }

    /**
     * Disconnect, base specification section 6.4: completes when none of the queue's other commands
     * can take effect any more.
     */
    void disconnect(Command command) {
        for (Command other : new ArrayList<>(commands.values())) {
            if (other != command) {
                other.abandon();
            }
        }
        host().closed(() -> {
            controller.remove(slot); // first, since the host may reuse the id at once
            command.succeed();
            drop("queue is disconnected");
        });
    }

    /** Ends its connection. */
    void drop(String reason) {
        drop.accept(reason);
    }

    /**
     * Ends the queue, whose connection is closed or closing.
     *
     * @param done runs when none of its commands can take effect any more
     */
    void end(Runnable done) {
        if (isFenced) {
            done.run();
            return;
        }
        awaitingFence.add(done);
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        List.copyOf(commands.values()).forEach(Command::abandon);
        if (io == null) {
            onFenced();
        } else {
            io.host.closed(this::onFenced);
        }
    }

    private void onFenced() {
        isFenced = true;
        List<Runnable> all = List.copyOf(awaitingFence);
        awaitingFence.clear();
        all.forEach(Runnable::run);
    }
}
