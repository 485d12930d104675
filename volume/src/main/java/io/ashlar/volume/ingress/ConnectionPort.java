package io.ashlar.volume.ingress;

import io.ashlar.common.Payload;
import io.ashlar.common.PieceSums;
import io.ashlar.common.Shard;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.owner.FenceRules.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One host connection on its association's shard: knows how old its bytes can be, and pings the
 * host.
 */
final class ConnectionPort implements HostConnection {
    private static final int[] NO_CHECKSUMS = {};

    private final Ingresses ingresses;
    private final IngressContext context;
    private final AssociationPort association;
    private final Shard shard;
    private final ConnectionProof proof;
    private final ReceiveMarks marks;
    private final RefusedWrites refused = new RefusedWrites();

    /** For each ingress. */
    private final List<ConnectionState> states = new ArrayList<>();

    private List<Runnable> waiters = new ArrayList<>();
    private boolean isPinging;
    private boolean isClosed;

    ConnectionPort(
            Ingresses ingresses, AssociationPort association, long number, ConnectionProof proof) {
        this.ingresses = ingresses;
        this.context = ingresses.context();
        this.association = association;
        this.shard = association.shard();
        this.proof = proof;
        // The host sends its first command after the answer to its login, so after this moment.
        RoundTrip login = RoundTrip.startingNow(context);
        this.marks = new ReceiveMarks(context.settings().receiveBufferBytes(), login.arrival());
        for (Ingress ingress : ingresses.all()) {
            states.add(new ConnectionState(association.state(ingress), number, this, login));
        }
    }

    /** As this ingress knows the connection. */
    ConnectionState state(Ingress ingress) {
        return states.get(ingress.context().share().number());
    }

    @Override
    public void received(int bytes, boolean queueEmpty) {
        assert shard.isCurrent();
        marks.onReceived(bytes, queueEmpty, context.tickets().arrivals());
    }

    @Override
    public long stamp() {
        assert shard.isCurrent();
        return context.rules().has(Rule.TICK_EMPTY) ? marks.stamp() : context.tickets().arrivals();
    }

    @Override
    public long nanos() {
        return context.clock().nanos();
    }

    @Override
    public void awaited(VolumeId volume, long sinceNanos) {
        context.counters().stages.add(volume, false, Span.HOST_DATA, nanos() - sinceNanos);
    }

    @Override
    public long submit(IoRequest asked, long stamp, Consumer<IoResult> done) {
        assert shard.isCurrent();
        IoRequest request = asked;
        int[] checksums = NO_CHECKSUMS;
        Comparisons.Comparison comparison = null;
        long number = association.nextCommand();
        if (request instanceof IoRequest.Write write) {
            Payload data = write.data();
            checksums = PartPlan.knownChecksums(write.offset(), data);
            // What goes on in this process need not be summed again.
            var known = new PieceSums(data.offset(), data.length(), write.offset(), checksums);
            request =
                    new IoRequest.Write(
                            write.volume(),
                            write.offset(),
                            data.with(known),
                            write.forceUnitAccess());
        } else if (request instanceof IoRequest.OrWrite or) {
            checksums = PartPlan.knownChecksums(or.offset(), or.data());
        } else if (request instanceof IoRequest.CompareAndWrite compare) {
            Payload compared = compare.compared();
            Payload data = compare.data();
            checksums =
                    new int[] {
                        compared.knownCrc32c(0, compared.length()),
                        data.knownCrc32c(0, data.length())
                    };
            comparison = association.comparisons().comparison(compare, number);
        }
        Ingress ingress = ingresses.of(request.volume());
        PendingCommand command =
                new PendingCommand(
                        state(ingress),
                        number,
                        association.filledIn(request),
                        checksums,
                        comparison,
                        stamp,
                        answersPings(),
                        nanos(),
                        done);
        RoundTrip retry =
                command.writeRange == null
                        ? null
                        : refused.takeRetry(command.writeRange, checksums);
        if (retry != null) {
            onRoundTrip(retry);
        }
        association.onSubmitted(command);
        if (isClosed || association.isClosed()) {
            shard.execute(() -> command.answer(new IoResult.Failed(IoError.ABORTED)));
        } else {
            ingress.context().shard().execute(() -> ingress.submit(command));
        }
        return command.number;
    }

    private boolean answersPings() {
        return switch (proof) {
            case ConnectionProof.Pings _ -> true;
            case ConnectionProof.OutOfBand outOfBand ->
                    context.rules().has(Rule.ROUND_TRIP) && outOfBand.canPing().getAsBoolean();
        };
    }

    @Override
    public void delivered(long command) {
        assert shard.isCurrent();
        IoRequest.Settle settle = association.comparisons().onDelivered(command);
        if (settle != null) {
            association.settle(settle);
        }
    }

    @Override
    public void closed() {
        assert shard.isCurrent();
        if (!isClosed) {
            close(() -> {});
        }
    }

    @Override
    public void closed(Runnable done) {
        assert shard.isCurrent();
        // answers may be lost with it, and their commands come again by another one
        association.comparisons().onAborted();
        close(done);
    }

    private void close(Runnable decided) {
        end();
        association.onConnectionClosed(this);
        association.ofAll(
                (ingress, _, done) -> ingress.closeConnection(state(ingress), done), decided);
    }

    /** Takes nothing more. */
    void end() {
        isClosed = true;
        runWaiters(waiters);
    }

    /** A moment between two reads. */
    void onPause() {
        marks.onPause(context.tickets().arrivals());
    }

    /**
     * Returns a command to the host, for a retry. First lets what arrives from now on use the
     * tickets that are here now, as far as that can be proven.
     */
    void refuse(PendingCommand command) {
        assert shard.isCurrent();
        Runnable answer = () -> command.answer(new IoResult.Failed(IoError.FENCED));
        switch (proof) {
            case ConnectionProof.Pings _ -> ping(answer);
            case ConnectionProof.OutOfBand outOfBand -> {
                if (!isClosed) {
                    onPause();
                    outOfBand.look().run();
                }
                // After the look: what that has read was sent before the refusal.
                if (command.writeRange != null && !command.answersPings) {
                    refused.add(
                            command.writeRange, command.checksums, RoundTrip.startingNow(context));
                }
                answer.run();
            }
        }
    }

    /** Pings the host. Then runs {@code then}, also if the host does not answer for too long. */
    void ping(Runnable then) {
        assert shard.isCurrent();
        if (isClosed) {
            then.run();
            return;
        }
        waiters.add(then);
        if (!isPinging) {
            sendPing();
        }
    }

    private void sendPing() {
        isPinging = true;
        List<Runnable> asking = waiters;
        waiters = new ArrayList<>();
        // Noted before the ping leaves: whoever answers was alive after this.
        RoundTrip sent = RoundTrip.startingNow(context);
        Shard.Cancellable timeout =
                shard.schedule(
                        context.settings().pingAnswerMax().toNanos(), () -> onPingOver(asking));
        proof.ping()
                .accept(() -> {
                    timeout.cancel();
                    if (proof instanceof ConnectionProof.Pings) {
                        marks.onAnswered(sent.arrival());
                    }
                    onRoundTrip(sent);
                    onPingOver(asking);
                });
    }

    private void onRoundTrip(RoundTrip trip) {
        if (!isClosed) {
            for (Ingress ingress : ingresses.all()) {
                ingress.context().shard().execute(() -> ingress.onProven(state(ingress), trip));
            }
        }
    }

    /** Answered, or given up; an answer may still come, and then counts. */
    private void onPingOver(List<Runnable> asking) {
        if (asking.isEmpty()) {
            return; // was over before
        }
        isPinging = false;
        runWaiters(asking);
        if (!waiters.isEmpty() && !isPinging && !isClosed) {
            sendPing();
        }
    }

    private static void runWaiters(List<Runnable> waiters) {
        List<Runnable> now = List.copyOf(waiters);
        waiters.clear();
        now.forEach(Runnable::run);
    }
}
