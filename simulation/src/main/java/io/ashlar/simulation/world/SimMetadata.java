package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.metadata.failover.TimerChoice;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One process's {@link MetadataClient}: a view that follows the log at its own pace. */
public final class SimMetadata implements MetadataClient {
    private static final long RETRY_NANOS = 50 * SimWorld.MILLI;
    private static final long BARRIER_PATIENCE_NANOS = 3 * SimWorld.SECOND;

    private static final class Watch {
        final Executor executor;
        final Consumer<ControlState> listener;
        boolean ended;

        Watch(Executor executor, Consumer<ControlState> listener) {
            this.executor = executor;
            this.listener = listener;
        }
    }

    /** An action that waits until the view reaches a position. */
    private record Waiter(int position, Runnable action) {}

    private final SimControlLog log;
    private final SimProcess process;
    private final SimRandom random;
    private final TimerChoice timerChoice;
    private final List<Watch> watches = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private int position;
    private ControlState state;
    private Predicate<ControlState> guard = _ -> true;
    private Runnable onRefused = () -> {};
    private boolean isStranded;
    private boolean following;
    private long frozenUntilNanos;
    private long inTouchUntilNanos;

    SimMetadata(SimControlLog log, SimProcess process, int position) {
        this.log = log;
        this.process = process;
        this.random = log.random().split();
        this.timerChoice = new TimerChoice(process.clock());
        this.position = position;
        this.state = log.stateAt(position);
    }

    int position() {
        return position;
    }

    /** Stops the view from advancing for this long, while the process keeps running. */
    public void freeze(long nanos) {
        process.world().trace("log: view of %s freezes for %d ms", process, nanos / 1_000_000);
        frozenUntilNanos = process.world().nowNanos() + nanos;
    }

    /**
     * Sets a check of each later state. The view stops permanently at the first state that fails
     * it.
     */
    public void guard(Predicate<ControlState> check, Runnable onFailure) {
        onRefused = onFailure;
        guard = check;
    }

    /** Stops the view permanently, since the log has another history. */
    void strand() {
        isStranded = true;
    }

    boolean isStranded() {
        return isStranded;
    }

    /** Schedules an update if the view is behind the log. */
    void follow() {
        if (!following && position < log.newestPosition() && process.isAlive()) {
            following = true;
            long lag = random.skewed(20 * SimWorld.MICRO, log.settings().viewLagNanosMax());
            process.after(lag, this::step);
        }
    }

    private void step() {
        following = false;
        long now = process.world().nowNanos();
        if (isStranded || now < frozenUntilNanos || !log.isInTouch(process.id().node())) {
            following = true;
            process.after(RETRY_NANOS, this::step);
            return;
        }
        int missing = log.newestPosition() - position;
        if (missing > 0) {
            position += random.chance(0.5) ? 1 : 1 + random.nextInt(missing);
            log.onCaughtUp(process.id().node());
            if (!guard.test(log.stateAt(position))) {
                strand();
                onRefused.run();
                return;
            }
            state = log.stateAt(position);
            process.world().trace("log: view of %s at %d", process, state.index());
            for (Watch watch : watches) {
                tell(watch, state);
            }
            for (Waiter waiter : List.copyOf(waiters)) {
                if (waiter.position <= position) {
                    waiters.remove(waiter);
                    waiter.action.run();
                }
            }
        }
        follow();
    }

    private static void tell(Watch watch, ControlState state) {
        watch.executor.execute(() -> {
            if (!watch.ended) {
                watch.listener.accept(state);
            }
        });
    }

    @Override
    public TimerChoice timerChoice() {
        return timerChoice;
    }

    @Override
    public ControlState state() {
        return state;
    }

    @Override
    public Runnable watch(Executor executor, Consumer<ControlState> listener) {
        Watch watch = new Watch(executor, listener);
        watches.add(watch);
        tell(watch, state());
        return () -> {
            watch.ended = true;
            watches.remove(watch);
        };
    }

    private void whenAt(int wanted, Runnable action) {
        if (wanted <= position && !isStranded) {
            action.run();
        } else {
            waiters.add(new Waiter(wanted, action));
        }
    }

    @Override
    public void submit(Command command, Executor executor, Consumer<Outcome> done) {
        boolean[] answered = new boolean[1];
        Consumer<Outcome> answer =
                outcome -> {
                    if (!answered[0]) {
                        answered[0] = true;
                        executor.execute(() -> done.accept(outcome));
                    }
                };
        Consumer<Integer> applied =
                at -> process.after(0, () -> whenAt(at, () -> answer.accept(log.outcomeAt(at))));
        process.emit(() -> log.propose(process, command, applied));
        process.after(
                SimControlLog.PROPOSER_PATIENCE_NANOS,
                () -> answer.accept(new Outcome.Unknown("no answer in time")));
    }

    @Override
    public void readBarrier(Executor executor, Consumer<Long> done) {
        barrier(executor, done, process.world().nowNanos() + BARRIER_PATIENCE_NANOS);
    }

    private void barrier(Executor executor, Consumer<Long> done, long untilNanos) {
        process.after(
                random.skewed(50 * SimWorld.MICRO, 5 * SimWorld.MILLI),
                () -> {
                    int wanted = log.readPosition(process.id().node());
                    if (wanted >= 0) {
                        whenAt(
                                wanted,
                                () ->
                                        executor.execute(
                                                () -> done.accept(log.stateAt(wanted).index())));
                    } else if (process.world().nowNanos() > untilNanos) {
                        executor.execute(() -> done.accept(-1L));
                    } else {
                        process.after(RETRY_NANOS, () -> barrier(executor, done, untilNanos));
                    }
                });
    }

    @Override
    public boolean isInTouch() {
        long now = process.world().nowNanos();
        if (log.isInTouch(process.id().node())) {
            inTouchUntilNanos = now + log.contactNanos();
            return true;
        }
        return now < inTouchUntilNanos;
    }

    @Override
    public LeaderContact leaderContact() {
        return log.contactOf(process.id().node());
    }

    @Override
    public boolean isLeader() {
        return process.id().node().equals(log.leader());
    }

    @Override
    public boolean isFollowing(NodeId node) {
        return !isLeader() || log.isFollowing(node);
    }

    @Override
    public List<NodeId> voters() {
        return log.voters();
    }
}
