package io.ashlar.volume.ingress;

import io.ashlar.common.Shard;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.PieceSums;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.ingress.order.ReceiveMarks;
import io.ashlar.volume.rules.FenceRules.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The side of a host connection that runs on the front end's shard. It bounds the age of received
 * bytes, and pings the host.
 */
final class ConnectionPort implements HostConnection {
    private static final int[] NO_CHECKSUMS = {};

    private final Ingresses ingresses;
    private final IngressContext context;
    private final ShardConnections home;
    private final AssociationPort association;
    private final Shard shard;
    private final ConnectionProof proof;
    private final ReceiveMarks marks;
    private final RefusedWrites refused = new RefusedWrites();

    /** One per ingress. */
    private final List<ConnectionState> states = new ArrayList<>();

    private List<Runnable> waiters = new ArrayList<>();
    private boolean isPinging;
    private boolean isClosed;

    /** Applies to the write that is submitted next. */
    private long hostDataNanos;

    ConnectionPort(Ingresses ingresses, ShardConnections home, long number, ConnectionProof proof) {
        this.ingresses = ingresses;
        this.context = ingresses.context();
        this.home = home;
        this.association = home.association;
        this.shard = home.shard;
        this.proof = proof;
        // The host sends its first command after the login response, and so after this moment.
        RoundTrip login = RoundTrip.startingNow(context);
        this.marks = new ReceiveMarks(context.settings().receiveBufferBytes(), login.arrival());
        for (Ingress ingress : ingresses.all()) {
            states.add(new ConnectionState(association.state(ingress), number, this, login));
        }
    }

    Shard shard() {
        return shard;
    }

    void onAnswered(PendingCommand command, IoResult result) {
        home.onAnswered(command, result);
    }

    /** Returns the connection's state in the given ingress. */
    ConnectionState state(Ingress ingress) {
        return states.get(ingress.context().share().number());
    }

    @Override
    public void received(int bytes, boolean queueEmpty) {
        assert shard.isCurrent();
        if (bytes > 0) {
            association.onHeard();
        }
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
        hostDataNanos = nanos() - sinceNanos;
        context.counters().stages.add(volume, false, Span.HOST_DATA, hostDataNanos);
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
            // Attach the checksums, so that this process does not compute them again.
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
        command.hostDataNanos = hostDataNanos;
        hostDataNanos = 0;
        RoundTrip retry =
                command.writeRange == null
                        ? null
                        : refused.takeRetry(command.writeRange, checksums);
        if (retry != null) {
            onRoundTrip(retry);
        }
        home.onSubmitted(command);
        if (isClosed || association.isClosed()) {
            shard.execute(() -> command.answer(new IoResult.Failed(IoError.ABORTED)));
        } else {
            ingress.context().shard().execute(() -> ingress.submit(command));
        }
        return command.number;
    }

    /** Whether its protocol obliges every host to answer. Any thread. */
    boolean answersAllPings() {
        return proof instanceof ConnectionProof.Pings;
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
        // responses may be lost with the connection, and their commands retried on another
        association.comparisons().onAborted();
        close(done);
    }

    private void close(Runnable decided) {
        end();
        association.onConnectionClosed(this);
        association.onAllIngresses(
                (ingress, _, done) -> ingress.closeConnection(state(ingress), done),
                shard,
                decided);
    }

    /** Stops accepting commands. */
    void end() {
        isClosed = true;
        runWaiters(waiters);
    }

    /** Samples the tickets between two socket reads. */
    void onPause() {
        marks.onPause(context.tickets().arrivals());
    }

    /**
     * Returns a command to the host for a retry. First refreshes the connection's stamp as far as
     * can be proven, so that the retry can use the current tickets.
     */
    void refuse(PendingCommand command) {
        assert shard.isCurrent();
        Runnable answer = () -> command.answer(new IoResult.Failed(IoError.FENCED));
        switch (proof) {
            case ConnectionProof.Pings _ -> ping(answer);
            case ConnectionProof.OutOfBand outOfBand -> {
                if (!isClosed) {
                    onPause();
                    outOfBand.readNow().run();
                }
                // After the socket read: any bytes that it found were sent before the rejection.
                if (command.writeRange != null && !command.answersPings) {
                    refused.add(
                            command.writeRange, command.checksums, RoundTrip.startingNow(context));
                }
                answer.run();
            }
        }
    }

    /** Pings the host, and runs {@code then} on the reply or on a timeout. */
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
        // Taken before the ping is sent: a reply proves that the host had the connection after this
        // moment.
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

    /** Called on the reply or the timeout. A late reply still counts. */
    private void onPingOver(List<Runnable> asking) {
        if (asking.isEmpty()) {
            return; // already timed out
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
