package io.ashlar.volume.ingress;

import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.ingress.order.RecentWrites;
import io.ashlar.volume.ingress.order.WriteRange;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.statistics.VolumeCounters.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Orders the writes of a host that has several associations with this node (docs/dev/protocol.md,
 * "Paths through one node"). Owners distinguish paths only by node, so the node orders them: a
 * write is forwarded when no overlapping write of another association is in flight, and the host
 * has completed a round trip on its connection since the last such write. Writes that do not
 * overlap pass at once. Owned by the volume shard.
 */
final class WriteGate {
    /** A host with at least one association here. */
    private static final class Host {
        final List<AssociationState> associations = new ArrayList<>(2);
        final RecentWrites recent = new RecentWrites();
    }

    /** A write that is not forwarded yet. */
    private static final class HeldWrite {
        final PendingCommand command;
        final WriteRange range;
        boolean isPinging;

        HeldWrite(PendingCommand command, WriteRange range) {
            this.command = command;
            this.range = range;
        }
    }

    private record HeldAbort(AssociationState association, WriteRange range, Runnable then) {}

    private final IngressContext context;
    private final Consumer<PendingCommand> forward;
    private final Consumer<PendingCommand> refuse;
    private final Map<String, Host> hosts = new HashMap<>();

    /** In arrival order. Bounded by {@link InFlight}, which counts them. */
    private final List<HeldWrite> held = new ArrayList<>();

    private final List<HeldAbort> aborts = new ArrayList<>();
    private boolean isReviewScheduled;

    /**
     * @param forward sends a command to its volume's owner
     * @param refuse returns a command to its host, for a retry
     */
    WriteGate(
            IngressContext context,
            Consumer<PendingCommand> forward,
            Consumer<PendingCommand> refuse) {
        this.context = context;
        this.forward = forward;
        this.refuse = refuse;
    }

    void onOpened(AssociationState association) {
        hosts.computeIfAbsent(association.id.host(), _ -> new Host()).associations.add(association);
    }

    /**
     * Called once the association has nothing in flight. Its recent writes still count for the
     * others.
     */
    void onClosed(AssociationState association) {
        Host host = hosts.get(association.id.host());
        if (host != null && host.associations.remove(association) && host.associations.isEmpty()) {
            hosts.remove(association.id.host());
        }
    }

    /** Forwards the command now or later, or refuses it. */
    void submit(PendingCommand command) {
        WriteRange range = command.writeRange;
        Host host = range == null ? null : host(command.association());
        if (range == null || host == null) {
            forward(command);
            return;
        }
        HeldWrite write = new HeldWrite(command, range);
        if (!decide(host, write)) {
            held.add(write);
        }
    }

    /**
     * The host aborts a write that it may have sent on another association before. Runs {@code
     * then} when no such copy is in flight, and a late one would be recognized.
     */
    void beforeAbort(AssociationState association, @Nullable WriteRange range, Runnable then) {
        Host host = host(association);
        if (range != null && host != null) {
            record(host, association, range);
            if (isInFlightElsewhere(host, association, range)) {
                aborts.add(new HeldAbort(association, range, then));
                return;
            }
        }
        then.run();
    }

    /**
     * Schedules a check of the held writes and aborts. Called on relevant events and periodically.
     */
    void review() {
        if (!isReviewScheduled && !(held.isEmpty() && aborts.isEmpty())) {
            isReviewScheduled = true;
            context.shard().execute(this::reviewNow);
        }
    }

    private void reviewNow() {
        isReviewScheduled = false;
        for (HeldAbort abort : List.copyOf(aborts)) {
            Host host = host(abort.association);
            if (host == null || !isInFlightElsewhere(host, abort.association, abort.range)) {
                aborts.remove(abort);
                abort.then.run();
            }
        }
        List<HeldWrite> earlier = List.copyOf(held);
        held.clear();
        for (HeldWrite write : earlier) {
            Host host = host(write.command.association());
            // A command that is being aborted is completed by the abort or close.
            if (host != null && !write.command.isEnding && !decide(host, write)) {
                held.add(write);
            }
        }
    }

    private @Nullable Host host(AssociationState association) {
        return context.rules().has(Rule.SAME_NODE_ORDER) ? hosts.get(association.id.host()) : null;
    }

    /** Forwards or refuses the write; false if it must wait behind what is held already. */
    private boolean decide(Host host, HeldWrite write) {
        PendingCommand command = write.command;
        AssociationState association = command.association();
        long proven = command.connection.proven.number();
        boolean isProven = !host.recent.isOverwritten(association.number, write.range, proven);
        if (isProven && !isInFlightElsewhere(host, association, write.range) && !mustYield(write)) {
            record(host, association, write.range);
            forward(command);
            return true;
        }
        boolean isTooOld = waitedNanos(write) > context.settings().ageMax().toNanos();
        if (isTooOld || !(isProven || command.answersPings)) {
            context.counters().refused(command.volume(), Refusal.UNPROVEN);
            refuse.accept(command);
            return true;
        }
        if (!isProven && !write.isPinging) {
            ping(write);
        }
        return false;
    }

    private void ping(HeldWrite write) {
        write.isPinging = true;
        Runnable over =
                () -> {
                    write.isPinging = false;
                    review();
                };
        ConnectionState connection = write.command.connection;
        connection
                .port
                .shard()
                .execute(() -> connection.port.ping(() -> context.shard().execute(over)));
    }

    /**
     * Records a write, unless the host has only one association: one that logs in later sends all
     * its commands later.
     */
    private void record(Host host, AssociationState association, WriteRange range) {
        if (host.associations.size() > 1) {
            host.recent.add(association.number, range, context.tickets().roundTrips());
        }
    }

    private void forward(PendingCommand command) {
        command.isForwarded = true;
        forward.accept(command);
    }

    private static boolean isInFlightElsewhere(Host host, AssociationState own, WriteRange range) {
        for (AssociationState other : host.associations) {
            if (other == own) {
                continue;
            }
            for (PendingCommand command : other.commands.values()) {
                if (command.isForwarded
                        && !command.isConcluded
                        && range.overlaps(command.writeRange)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether an earlier write on another association goes first. Otherwise a busy path that keeps
     * writing a block would starve the others. A path that answers no ping delays the rest once.
     */
    private boolean mustYield(HeldWrite write) {
        AssociationState own = write.command.association();
        for (HeldWrite earlier : held) {
            AssociationState other = earlier.command.association();
            if (other != own
                    && earlier.range.overlaps(write.range)
                    && other.id.host().equals(own.id.host())
                    && waitedNanos(earlier) < context.settings().pingAnswerMax().toNanos()) {
                return true;
            }
        }
        return false;
    }

    private long waitedNanos(HeldWrite write) {
        return context.clock().nanos() - write.command.receivedNanos;
    }
}
