package io.ashlar.chunkstore.queue;

import java.util.List;

/**
 * A disk's I/O scheduler. It never blocks, takes the time as a parameter, and is not thread-safe.
 *
 * <p>Volumes are served round-robin ({@link WaitingRequests}). Writes that are taken together form
 * one commit. A placement group's writes stay in order, and others may be reordered: a commit is
 * fsynced with all earlier ones, and is atomic for readers. Reads are not ordered among themselves
 * or against writes; a caller that must see a write waits for its completion.
 *
 * <p>With the deadline policy, reads have priority. Writes are held while there are reads, which
 * reduces seeks and enlarges commits. Once the write deadline passes, writes get the disk, and
 * reads are held until the commit completes or the read deadline passes.
 */
public final class RequestQueue<R extends Request, W extends Request> {
    /** Returned if nothing can be taken until another event occurs. */
    public static final long LATER = Long.MAX_VALUE;

    /** The limits of one commit. A larger batch is committed alone. */
    private static final int COMMIT_WRITES_MAX = 1024;

    private static final long COMMIT_BYTES_MAX = 4L << 20;

    /** The maximum size of a merged read. */
    private static final long READ_BYTES_MAX = 256 << 10;

    private final boolean isReadsFirst;
    private final long readHeldNanosMax;
    private final long writeHeldNanosMax;
    private final WaitingRequests<R> reads = new WaitingRequests<>(false);
    private final WaitingRequests<W> writes = new WaitingRequests<>(true);

    /** The number of reads in flight. */
    private int reading;

    /** Since when the queued writes have been waiting with no commit in progress. */
    private long writesHeldSince;

    /** Whether a commit has exclusive use of the disk, and since when. */
    private boolean isWritesTurn;

    private long writesTurnSince;

    private RequestQueue(boolean isReadsFirst, long readHeldNanosMax, long writeHeldNanosMax) {
        this.isReadsFirst = isReadsFirst;
        this.readHeldNanosMax = readHeldNanosMax;
        this.writeHeldNanosMax = writeHeldNanosMax;
    }

    /** Creates a scheduler that dispatches requests as soon as a thread is available. */
    public static <R extends Request, W extends Request> RequestQueue<R, W> fifo() {
        return new RequestQueue<>(false, 0, 0);
    }

    /**
     * Creates a scheduler that prioritizes reads.
     *
     * @param readHeldNanosMax the longest that reads wait for a commit
     * @param writeHeldNanosMax the longest that writes wait for reads
     */
    public static <R extends Request, W extends Request> RequestQueue<R, W> readsFirst(
            long readHeldNanosMax, long writeHeldNanosMax) {
        return new RequestQueue<>(true, readHeldNanosMax, writeHeldNanosMax);
    }

    public void addRead(R read) {
        reads.add(read);
    }

    public void addWrite(W write, long nowNanos) {
        if (writes.count() == 0) {
            writesHeldSince = nowNanos;
        }
        writes.add(write);
    }

    /**
     * Takes adjacent reads that form one disk read, in block order.
     *
     * @param into must be empty
     * @return 0 if it took any, else the nanoseconds until the next attempt
     */
    public long takeReads(List<R> into, long nowNanos) {
        if (reads.count() == 0) {
            return LATER;
        }
        long held = isWritesTurn ? readHeldNanosMax - (nowNanos - writesTurnSince) : 0;
        if (held > 0) {
            return held;
        }
        reads.take(into, 1, Long.MAX_VALUE);
        reads.takeNeighbours(into, READ_BYTES_MAX);
        reading++;
        return 0;
    }

    /** Completes the reads from {@link #takeReads}. */
    public void onRead() {
        reading--;
    }

    /** Like {@link #takeReads}, for the writes of one commit. One commit at a time. */
    public long takeWrites(List<W> into, long nowNanos) {
        if (writes.count() == 0) {
            return LATER;
        }
        if (isReadsFirst && (reading > 0 || reads.count() > 0)) {
            long held = writeHeldNanosMax - (nowNanos - writesHeldSince);
            if (held > 0) {
                return held;
            }
            isWritesTurn = true;
            writesTurnSince = nowNanos;
        }
        writes.take(into, COMMIT_WRITES_MAX, COMMIT_BYTES_MAX);
        return 0;
    }

    /** Completes the writes from {@link #takeWrites}. */
    public void onWritten(long nowNanos) {
        isWritesTurn = false;
        writesHeldSince = nowNanos;
    }

    public long readBytesWaiting() {
        return reads.bytes();
    }

    public long writeBytesWaiting() {
        return writes.bytes();
    }

    /** Whether no read is queued or in flight, so that held writes can proceed. */
    public boolean isIdleOfReads() {
        return reading == 0 && reads.count() == 0;
    }
}
