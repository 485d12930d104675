package io.ashlar.nvme.controller;

import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.memory.ConnectionCredit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One command in progress: receives its data from the host (in the capsule, or through the {@link
 * Transport}), runs its I/O, and ends with data and status. Owned by the queue's shard.
 *
 * <pre>
 *   arrived ─► (transfer) ─► (I/O)* ─► over
 *      └──────────┴─ abandoned ┴────────▲
 * </pre>
 */
final class Command implements ConnectionCredit.Holder {
    private static final long NOT_SUBMITTED = -1;
    private static final byte[] NONE = {};

    private final Queue queue;
    private final SubmissionEntry entry;
    private final long stamp;
    private byte[] buffer = NONE;
    private @Nullable ArrivalSums sums;
    private boolean isInCapsule;

    private boolean isTransferring;

    /** The status of an error in the data; 0 if there is none. */
    private int dataStatus;

    private @Nullable Runnable afterData;

    /** The completion, deferred until the host has sent the requested data. */
    private @Nullable Runnable ending;

    private @Nullable IntConsumer onFailure;

    /** How often its host had been preempted when it arrived. */
    private final long preemptions;

    private int credit;
    private long submitted = NOT_SUBMITTED;
    private long answered = NOT_SUBMITTED;
    private boolean isRunning;
    private boolean over;
    private int endStatus = Status.SUCCESS;

    Command(Queue queue, SubmissionEntry entry, long stamp) {
        this.queue = queue;
        this.entry = entry;
        this.stamp = stamp;
        this.preemptions = queue.controller().reservationNotices().preemptions();
    }

    SubmissionEntry entry() {
        return entry;
    }

    Queue queue() {
        return queue;
    }

    Controller controller() {
        return queue.controller();
    }

    @Override
    public boolean isOver() {
        return over;
    }

    // ---- data from the host

    /** Handles the command's header; {@code area} is its in-capsule data. */
    void onHeader(DataArea area) {
        int bytes = area.length();
        if (bytes == 0) {
            return;
        }
        isInCapsule = true;
        if (entry.sglType() != SubmissionEntry.SGL_IN_CAPSULE || entry.sglAddress() != 0) {
            dataStatus = Status.SGL_OFFSET_INVALID;
        } else if (entry.sglLength() != bytes) {
            dataStatus = Status.DATA_LENGTH_INVALID;
        } else {
            queue.credit().takeAnyway(this, bytes);
            useBuffer(bytes);
            area.use(buffer, 0, sums);
            return;
        }
        area.skip();
    }

    private void useBuffer(int bytes) {
        buffer = new byte[bytes];
        sums = queue.hasDataDigest() ? new ArrivalSums(bytes) : null;
    }

    /** The capsule is complete. */
    void onCapsule(boolean intact) {
        if (!intact) {
            dataStatus = Status.TRANSIENT_TRANSPORT_ERROR;
        }
    }

    /** Receives this many bytes from the host, and then runs {@code next}. */
    void receive(int bytes, Runnable next) {
        receive(bytes, bytes, next);
    }

    /** As above, for a host that may offer more data than is needed. */
    void receive(int bytesMin, int bytesMax, Runnable next) {
        long offered = entry.sglLength();
        if (dataStatus != 0) {
            fail(dataStatus);
        } else if (offered < bytesMin || offered > bytesMax) {
            fail(Status.DATA_LENGTH_INVALID);
        } else if (isInCapsule) {
            next.run();
        } else if (!controller().target().transport().canTransfer(entry)) {
            fail(Status.SGL_TYPE_INVALID);
        } else {
            queue.credit().take(this, (int) offered, () -> request((int) offered, next));
        }
    }

    private void request(int bytes, Runnable next) {
        useBuffer(bytes);
        isTransferring = true;
        afterData = next;
        queue.fetch(entry, buffer, sums, this::onFetched);
    }

    private void onFetched(boolean intact) {
        if (!intact) {
            dataStatus = Status.TRANSIENT_TRANSPORT_ERROR;
        }
        isTransferring = false;
        Runnable end = ending;
        Runnable next = afterData;
        afterData = null;
        if (end != null) {
            ending = null;
            end(end);
        } else if (dataStatus != 0) {
            fail(dataStatus);
        } else if (next != null) {
            next.run();
        }
    }

    Payload received() {
        return Payload.of(buffer, sums);
    }

    /**
     * Takes a small amount of received data, and returns its credit. A command that waits for more
     * credit, or for another command, must hold none.
     */
    Payload detachReceived() {
        Payload data = received();
        releaseCredit();
        return data;
    }

    @Override
    public void credited(int bytes) {
        credit += bytes;
    }

    /** Waits for memory for the response data. */
    void reserve(int bytes, Runnable next) {
        queue.credit().take(this, bytes, next);
    }

    // ---- I/O

    /** Whether it has I/O in flight at the volume. */
    boolean isSubmitted() {
        return submitted != NOT_SUBMITTED;
    }

    long submittedNumber() {
        return submitted;
    }

    /** The volume's number of the I/O that was answered last. */
    long answeredNumber() {
        return answered;
    }

    /** Whether it completed with the status Command Abort Requested. */
    boolean wasAborted() {
        return endStatus == Status.ABORT_REQUESTED;
    }

    /** Submits an I/O; {@code done} runs on success, and an error fails the command. */
    void submit(IoRequest request, Consumer<IoResult> done) {
        setRunning(true);
        Backlog backlog = queue.backlog();
        if (backlog.hasLine(request.volume())) {
            backlog.append(
                    request.volume(), attempt(request, done, backlog.nextOrder(), backlog.now()));
        } else {
            send(request, done, backlog.nextOrder(), backlog.now());
        }
    }

    private Backlog.Attempt attempt(
            IoRequest request, Consumer<IoResult> done, long order, long since) {
        return new Backlog.Attempt(
                this,
                order,
                since,
                () -> send(request, done, order, since),
                () -> fail(ErrorMapping.status(IoError.OVERLOADED)));
    }

    private void send(IoRequest request, Consumer<IoResult> done, long order, long since) {
        if (controller().reservationNotices().isPreempted(request, preemptions)) {
            fail(Status.ABORTED_PREEMPTED);
            return;
        }
        submitted =
                queue.host()
                        .submit(
                                request,
                                stamp,
                                result -> {
                                    answered = submitted;
                                    submitted = NOT_SUBMITTED;
                                    if (over) {
                                        return;
                                    }
                                    if (result instanceof IoResult.Failed(var error)
                                            && error == IoError.OVERLOADED) {
                                        queue.backlog()
                                                .onOverloaded(
                                                        request.volume(),
                                                        attempt(request, done, order, since));
                                    } else {
                                        onResult(request, result, done);
                                    }
                                });
    }

    private void onResult(IoRequest request, IoResult result, Consumer<IoResult> done) {
        setRunning(false);
        controller().counters().count(request, result);
        if (result instanceof IoResult.Failed(var error)) {
            fail(ErrorMapping.status(error));
        } else {
            done.accept(result);
        }
        queue.backlog().onCompleted(request.volume());
    }

    private void setRunning(boolean runs) {
        if (runs != isRunning) {
            isRunning = runs;
            if (runs) {
                queue.credit().onStarted();
            } else {
                queue.credit().onFinished();
            }
        }
    }

    // ---- completion

    void succeed() {
        succeed(0);
    }

    void succeed(long result) {
        end(() -> queue.complete(entry, Status.SUCCESS, result));
    }

    /** Truncates the data to the host's buffer. */
    void succeedWith(Payload data) {
        int bytes = (int) Math.min(data.length(), entry.sglLength());
        end(() -> queue.completeWith(entry, data.slice(0, bytes)));
    }

    /** The listener gets the status if the command fails, after the host was sent it. */
    void onFailure(IntConsumer listener) {
        onFailure = listener;
    }

    void fail(int status) {
        fail(status, 0);
    }

    void fail(int status, long result) {
        end(() -> {
            endStatus = status;
            queue.complete(entry, status, result);
            if (onFailure != null) {
                onFailure.accept(status);
            }
        });
    }

    private void end(Runnable how) {
        if (over) {
            return;
        }
        if (isTransferring) {
            // the host still sends the requested data, and does not reuse the id until then
            afterData = null;
            ending = how;
            return;
        }
        stop();
        how.run();
        releaseCredit(); // after the response is charged, so that its memory is always counted
    }

    /** Stops the command without a status, and without waiting for its I/O in flight. */
    void abandon() {
        if (!over) {
            stop();
            releaseCredit();
        }
    }

    private void stop() {
        over = true;
        afterData = null;
        ending = null;
        queue.forget(this);
        setRunning(false);
    }

    private void releaseCredit() {
        int bytes = credit;
        credit = 0;
        queue.credit().release(bytes);
    }
}
