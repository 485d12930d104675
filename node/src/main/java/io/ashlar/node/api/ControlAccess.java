package io.ashlar.node.api;

import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The control state for threads that may wait, which those of the administration are. */
final class ControlAccess {
    private static final int TIMEOUT_SECONDS = 30;

    /** How long a look at the cluster waits for a leader, since it shows something without one. */
    private static final int LOOK_SECONDS = 1;

    private static final ScopedValue<Boolean> WITHOUT_BARRIERS = ScopedValue.newInstance();

    private final MetadataClient client;

    ControlAccess(MetadataClient client) {
        this.client = client;
    }

    /** Runs a read for which {@link #current} gives the view as it is, even without a leader. */
    static <T> T withoutBarriers(Supplier<T> read) {
        return ScopedValue.where(WITHOUT_BARRIERS, true).call(read::get);
    }

    /** The view as it is, perhaps behind the cluster. */
    ControlState newest() {
        ControlState real = client.state();
        return ChangeRequest.current().map(change -> change.seen(real)).orElse(real);
    }

    boolean isInTouch() {
        return client.isInTouch();
    }

    boolean isLeader() {
        return client.isLeader();
    }

    /** A view that holds everything that was answered before this call. */
    ControlState current() {
        if (WITHOUT_BARRIERS.isBound()) {
            return newest();
        }
        var done = new CompletableFuture<Long>();
        client.readBarrier(Runnable::run, done::complete);
        if (await(done, -1L) < 0) {
            throw outOfTouch();
        }
        return newest();
    }

    /**
     * The same, if a leader answers soon; without one, the view as it is. For what has to answer in
     * any case. A node that has just started may be far behind, and shows what was whole long ago.
     */
    ControlState newestKnown() {
        var done = new CompletableFuture<Long>();
        client.readBarrier(Runnable::run, done::complete);
        await(done.completeOnTimeout(-1L, LOOK_SECONDS, TimeUnit.SECONDS), -1L);
        return newest();
    }

    /**
     * Submits a command and gives its value, or says why it was not applied. What is submitted for
     * a request that changes something says so.
     */
    Outcome.Applied submit(Command command) {
        Optional<ChangeRequest> change = ChangeRequest.current();
        change.ifPresent(request -> request.authorize(client.state(), command));
        if (change.isPresent() && change.get().isTrial()) {
            return applied(change.get().tryOut(client.state(), command));
        }
        change.ifPresent(ChangeRequest::checkTime);
        Outcome.Applied applied = submitPlain(change.map(c -> c.with(command)).orElse(command));
        change.ifPresent(ChangeRequest::onStep);
        return applied;
    }

    /** The same, whatever the thread does. */
    Outcome.Applied submitPlain(Command command) {
        var done = new CompletableFuture<Outcome>();
        client.submit(command, Runnable::run, done::complete);
        return applied(outcome(done));
    }

    /**
     * Has another part of the node submit what this request asks for, and gives its value, or says
     * why it was not applied.
     *
     * @param start begins it: given what makes the command one of this request, and whom to tell
     */
    Outcome.Applied submitted(BiConsumer<UnaryOperator<Command>, Consumer<Outcome>> start) {
        Optional<ChangeRequest> change = ChangeRequest.current();
        change.ifPresent(ChangeRequest::checkTime);
        var done = new CompletableFuture<Outcome>();
        start.accept(c -> change.map(asked -> asked.with(c)).orElse(c), done::complete);
        Outcome.Applied applied = applied(outcome(done));
        change.ifPresent(ChangeRequest::onStep);
        return applied;
    }

    /** The same, whatever the thread does. */
    Outcome.Applied submittedPlain(Consumer<Consumer<Outcome>> start) {
        var done = new CompletableFuture<Outcome>();
        start.accept(done::complete);
        return applied(outcome(done));
    }

    /** What is still under way when nobody waits any longer may be done yet. */
    private static Outcome outcome(CompletableFuture<Outcome> future) {
        Outcome outcome = await(future, new Outcome.Unknown("it is still under way"));
        if (outcome instanceof Outcome.Unknown) {
            ChangeRequest.current().ifPresent(ChangeRequest::onUnknownOutcome);
        }
        return outcome;
    }

    private static Outcome.Applied applied(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.Rejected rejected -> throw ApiException.of(rejected);
            case Outcome.Unknown unknown ->
                    throw ApiException.unknownOutcome(
                            "the change may or may not have been made: " + unknown.message(),
                            "check before you retry; 'ashlar status' lists the nodes that are"
                                    + " down");
        };
    }

    /** Returns {@code otherwise} after a timeout or an interrupt. */
    private static <T> T await(CompletableFuture<T> future, T otherwise) {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return otherwise;
        } catch (TimeoutException e) {
            return otherwise;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private static ApiException outOfTouch() {
        return ApiException.outOfTouch(
                "this node has no contact with a leader",
                "start the nodes that are down ('ashlar status' names them), or ask another node");
    }
}
