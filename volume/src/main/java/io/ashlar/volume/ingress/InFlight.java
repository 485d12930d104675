package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.ingress.context.IngressContext;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Enforces the limits on one ingress's in-flight data and commands (docs/dev/protocol.md, "Bounded
 * memory"). Commands whose data does not fit wait, and a volume's associations take turns. Owned by
 * its loop.
 */
final class InFlight {
    /** Other loops release the node's and the hosts' bytes without notifying this one. */
    private static final long POLL_NANOS = 5_000_000;

    /** The waiting commands of one volume, with the association whose turn is next in front. */
    private static final class Line {
        final SequencedMap<Long, ArrayDeque<PendingCommand>> byAssociation = new LinkedHashMap<>();

        /** When the line was formed, or last started a command. */
        long movedNanos;

        Line(long nanos) {
            this.movedNanos = nanos;
        }
    }

    private final IngressContext context;
    private final NodeLoad node;
    private final Consumer<PendingCommand> start;
    private final Consumer<PendingCommand> expire;
    private final Map<VolumeId, Long> bytesByVolume = new HashMap<>();
    private final Map<VolumeId, Line> lines = new TreeMap<>();
    private boolean isPollScheduled;
    private boolean isResumeScheduled;

    /**
     * @param start receives a command that has waited and may now proceed
     * @param expire receives a command that has waited too long
     */
    InFlight(
            IngressContext context,
            NodeLoad node,
            Consumer<PendingCommand> start,
            Consumer<PendingCommand> expire) {
        this.context = context;
        this.node = node;
        this.start = start;
        this.expire = expire;
    }

    /** Accounts for a command until {@link #remove}. Returns false if there are too many. */
    boolean tryAdd() {
        return node.tryAddCommand();
    }

    /** Accounts for an added command's data. Returns false if the command waits. */
    boolean reserve(PendingCommand command) {
        if (dataBytes(command) == 0
                || (!lines.containsKey(command.volume())
                        && fitsVolume(command)
                        && tryTake(command))) {
            return true;
        }
        lines.computeIfAbsent(command.volume(), _ -> new Line(context.clock().nanos()))
                .byAssociation
                .computeIfAbsent(command.association().number, _ -> new ArrayDeque<>())
                .add(command);
        schedulePoll();
        return false;
    }

    void remove(PendingCommand command) {
        node.removeCommand();
        if (command.bytes == 0) {
            return;
        }
        node.remove(command.association().id.host(), command.bytes);
        bytesByVolume.computeIfPresent(
                command.volume(), (_, sum) -> sum == command.bytes ? null : sum - command.bytes);
        if (!lines.isEmpty() && !isResumeScheduled) {
            isResumeScheduled = true;
            context.shard()
                    .execute(() -> {
                        isResumeScheduled = false;
                        resume();
                    });
        }
    }

    private static long dataBytes(PendingCommand command) {
        return switch (command.request) {
            case IoRequest.Zero _, IoRequest.Settle _ -> 0;
            case IoRequest.CompareAndWrite compare -> 2 * compare.bytes();
            default -> command.request.bytes();
        };
    }

    private boolean fitsVolume(PendingCommand command) {
        return bytesByVolume.getOrDefault(command.volume(), 0L) + dataBytes(command)
                <= context.settings().volumeBytesMax();
    }

    private boolean tryTake(PendingCommand command) {
        long bytes = dataBytes(command);
        if (!node.tryAdd(command.association().id.host(), bytes)) {
            return false;
        }
        command.bytes = bytes;
        bytesByVolume.merge(command.volume(), bytes, Long::sum);
        return true;
    }

    private void schedulePoll() {
        if (!isPollScheduled && !lines.isEmpty()) {
            isPollScheduled = true;
            context.shard()
                    .schedule(
                            POLL_NANOS,
                            () -> {
                                isPollScheduled = false;
                                resume();
                                schedulePoll();
                            });
        }
    }

    private void resume() {
        for (Line line : List.copyOf(lines.values())) {
            resume(line);
        }
        lines.values().removeIf(line -> line.byAssociation.isEmpty());
    }

    /**
     * Stops at a command that exceeds the volume's limit, so that smaller ones cannot starve it.
     * Skips an association that is at its host's limit.
     */
    private void resume(Line line) {
        var turns = line.byAssociation;
        long now = context.clock().nanos();
        int skipped = 0;
        while (skipped < turns.size()) {
            var turn = turns.firstEntry();
            ArrayDeque<PendingCommand> waiting = turn.getValue();
            PendingCommand command = waiting.getFirst();
            if (command.isEnding) {
                waiting.removeFirst(); // the abort or close completes it
            } else if (isExpired(command, line, now)) {
                expire.accept(waiting.removeFirst());
            } else if (!fitsVolume(command)) {
                return;
            } else if (tryTake(command)) {
                skipped = 0;
                line.movedNanos = now;
                start.accept(waiting.removeFirst());
            } else {
                skipped++;
            }
            if (waiting.isEmpty()) {
                turns.remove(turn.getKey());
            } else {
                turns.putLast(turn.getKey(), waiting);
            }
        }
    }

    /**
     * The owner would refuse an old write. An old read is retried, so it waits while others run.
     */
    private boolean isExpired(PendingCommand command, Line line, long now) {
        long since =
                command.request instanceof IoRequest.Read ? line.movedNanos : command.receivedNanos;
        return now - since > context.settings().ageMax().toNanos();
    }
}
