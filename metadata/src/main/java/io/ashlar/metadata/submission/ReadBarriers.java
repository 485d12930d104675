package io.ashlar.metadata.submission;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches this node's read barriers into shared read index requests. When a pool is deleted, all
 * its groups need a barrier at the same moment on every node, and a slow leader would never catch
 * up if each sent and retried its own request.
 *
 * <p>A request serves all callers that were waiting when it was sent. While it is unanswered,
 * another is sent periodically, because a dead leader answers none and its successor all.
 *
 * <p>Thread-safe; no callback runs while the lock is held.
 */
public final class ReadBarriers implements AutoCloseable {
    /** Timeout of a barrier. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** After this time a request counts as late, and another one is sent. */
    static final long RETRY_MILLIS = 100;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /** Maximum requests in flight; further callers wait until one is answered or late. */
    private static final int REQUESTS_MAX = 2;

    private static final class Request {
        /** Serves the callers up to this number. */
        final long covers;

        boolean isCountedOn = true;

        Request(long covers) {
            this.covers = covers;
        }
    }

    private final Function<Duration, CompletableFuture<Void>> engine;
    private final LongSupplier viewIndex;
    private final Submissions.Timer timer;
    private final Object lock = new Object();

    /** The waiting callers, in arrival order. */
    private final TreeMap<Long, Consumer<Long>> waiting = new TreeMap<>();

    private long newest;
    private @Nullable Request last;
    private int countedOn;
    private boolean isClosed;

    /**
     * @param engine requests a read index, with a timeout
     * @param viewIndex the index that this node has applied
     */
    public ReadBarriers(
            Function<Duration, CompletableFuture<Void>> engine,
            LongSupplier viewIndex,
            Submissions.Timer timer) {
        this.engine = engine;
        this.viewIndex = viewIndex;
        this.timer = timer;
    }

    /**
     * @param done gets the view's index once it has reached a read index taken after this call; or
     *     -1 if there is none in time
     */
    public void ask(Executor executor, Consumer<Long> done) {
        Consumer<Long> told = Callbacks.on(executor, done);
        long number;
        Request request = null;
        boolean isOver;
        synchronized (lock) {
            number = ++newest;
            isOver = isClosed;
            if (!isOver) {
                waiting.put(number, told);
                request = countedOn < REQUESTS_MAX ? next() : null;
            }
        }
        if (isOver) {
            told.accept(-1L);
            return;
        }
        timer.later(TIMEOUT.toMillis(), () -> timeOut(number));
        if (request != null) {
            send(request);
        }
    }

    /** Call with the lock held. The leader's read index will be newer than every current caller. */
    private Request next() {
        Request request = new Request(newest);
        last = request;
        countedOn++;
        return request;
    }

    private void send(Request request) {
        engine.apply(REQUEST_TIMEOUT)
                .whenComplete((_, error) -> {
                    if (error == null) {
                        answer(request.covers);
                        end(request);
                    }
                });
        timer.later(RETRY_MILLIS, () -> end(request));
    }

    /**
     * Callers get the view's index, because the engine's own entries advance the read index but not
     * the state.
     */
    private void answer(long covers) {
        long index = viewIndex.getAsLong();
        List<Consumer<Long>> answered;
        synchronized (lock) {
            var covered = waiting.headMap(covers, true);
            answered = new ArrayList<>(covered.values());
            covered.clear();
        }
        answered.forEach(told -> told.accept(index));
    }

    /**
     * A request was answered or is late. Sends another if a caller is not covered by a pending one.
     */
    private void end(Request request) {
        Request following;
        synchronized (lock) {
            if (!request.isCountedOn) {
                return;
            }
            request.isCountedOn = false;
            countedOn--;
            boolean isCovered =
                    waiting.isEmpty()
                            || (last != null
                                    && last.isCountedOn
                                    && waiting.lastKey() <= last.covers);
            following = isCovered ? null : next();
        }
        if (following != null) {
            send(following);
        }
    }

    private void timeOut(long number) {
        Consumer<Long> told;
        synchronized (lock) {
            told = waiting.remove(number);
        }
        if (told != null) {
            told.accept(-1L);
        }
    }

    /** Fails all current and future barriers. */
    @Override
    public void close() {
        List<Consumer<Long>> left;
        synchronized (lock) {
            isClosed = true;
            left = new ArrayList<>(waiting.values());
            waiting.clear();
        }
        left.forEach(told -> told.accept(-1L));
    }
}
