package io.ashlar.nvme.controller;

import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.ConnectRequest;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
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
    /** The volume service's handles for an I/O queue. */
    record Io(HostConnections connections, HostConnection host) {}

    private final Controller controller;
    private final QueueSlot slot;
    private final int entries;
    private final boolean hasFlowControl;
    private final Transport transport;
    private final Credit credit;
    private final Backlog backlog;
    private final Consumer<String> drop;
    private final @Nullable Io io;
    private final IntObjectHashMap<Command> commands = new IntObjectHashMap<>();
    private final FusedCommands fused = new FusedCommands();
    private int head;
    private boolean hasEnded;
    private boolean isFenced;
    private final List<Runnable> awaitingFence = new ArrayList<>(0);

    /**
     * @param request its Connect
     * @param drop ends its connection, with the reason
     * @param io null for the admin queue
     */
    Queue(
            Controller controller,
            QueueSlot slot,
            ConnectRequest request,
            Transport transport,
            Credit credit,
            Consumer<String> drop,
            @Nullable Io io) {
        this.controller = controller;
        this.slot = slot;
        this.entries = request.queueEntries();
        this.hasFlowControl = request.hasFlowControl();
        this.transport = transport;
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
        return transport.hasDataDigest();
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

    /** Called for each read or poll, before its commands are handled. */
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

    // ---- completions

    void complete(SubmissionEntry entry, int status, long result) {
        send(entry, Payload.EMPTY, status, result);
    }

    /** Sends data and a successful completion. */
    void completeWith(SubmissionEntry entry, Payload data) {
        send(entry, data, Status.SUCCESS, 0);
    }

    private void send(SubmissionEntry entry, Payload data, int status, long result) {
        if (!hasEnded) {
            int reported = hasFlowControl ? head : CompletionEntry.NO_HEAD;
            transport.complete(
                    entry, data, new CompletionEntry(result, reported, entry.commandId(), status));
        }
    }

    void fetch(
            SubmissionEntry entry,
            byte[] buffer,
            @Nullable ArrivalSums sums,
            Transport.Fetched done) {
        if (!hasEnded) {
            transport.fetch(entry, buffer, sums, done);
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
