package io.ashlar.chunkstore.queue;

import io.ashlar.common.queue.Request;
import io.ashlar.common.queue.WaitingRequests;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A disk's I/O scheduler. It never blocks, takes the time as a parameter, and is not thread-safe.
 *
 * <p>Volumes are served round-robin ({@link WaitingRequests}). Writes that are taken together form
 * one commit. A placement group's writes stay in order, and others may be reordered: a commit is
 * fsynced with all earlier ones, and is atomic for readers. Reads are not ordered among themselves
 * or against writes; a caller that must see a write waits for its completion.
 *
 * <p>The disk is <em>shared</em> while several volumes write and one of them writes little at a
 * time. Commits are then bounded by the {@link CommitLimit}, and the writes of volumes with short
 * queues get a separate commit between two large ones.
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

    /** The largest small write, and the most that a volume with a short queue has in it. */
    private static final long SMALL_BYTES_MAX = 64 << 10;

    private static final long SHARED_NANOS = 1_000_000_000L;

    /** The maximum size of a merged read. */
    private static final long READ_BYTES_MAX = 256 << 10;

    private final boolean isReadsFirst;
    private final long readHeldNanosMax;
    private final long writeHeldNanosMax;
    private final WaitingRequests<R> reads = new WaitingRequests<>(false);
    private final WaitingRequests<W> writes = new WaitingRequests<>(true);

    private final CommitLimit limit = new CommitLimit();

    private @Nullable Object lastVolume;
    private boolean wasLastSmall;
    private boolean isShared;

    /** When a write last showed that the disk is shared. */
    private long sharedNanos;

    /** The running commit, or else the last one. */
    private long commitBytes;

    private long commitNanos;
    private boolean isCommitOfLightVolumes;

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
        Object volume = write.volume();
        if (volume != null) {
            boolean isSmall = write.bytes() <= SMALL_BYTES_MAX;
            if (lastVolume != null && (isSmall || wasLastSmall) && !volume.equals(lastVolume)) {
                isShared = true;
                sharedNanos = nowNanos;
            }
            lastVolume = volume;
            wasLastSmall = isSmall;
        }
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
        takeCommit(into, nowNanos);
        return 0;
    }

    private void takeCommit(List<W> into, long nowNanos) {
        isShared &= nowNanos - sharedNanos < SHARED_NANOS;
        long bytesMax = isShared ? limit.bytes() : CommitLimit.BYTES_MAX;
        long queued = writes.bytes();
        if (isShared && queued > bytesMax && !isCommitOfLightVolumes) {
            writes.takeOfLightVolumes(
                    into, SMALL_BYTES_MAX, COMMIT_WRITES_MAX, CommitLimit.BYTES_MAX);
        }
        isCommitOfLightVolumes = !into.isEmpty();
        if (into.isEmpty()) {
            writes.take(into, COMMIT_WRITES_MAX, bytesMax);
        }
        commitBytes = queued - writes.bytes();
        commitNanos = nowNanos;
    }

    /** Whether small writes are waiting for large commits, which should then not overlap. */
    public boolean isShared() {
        return isShared;
    }

    /**
     * Completes the writes from {@link #takeWrites}.
     *
     * @param wasFsynced whether their time includes an fsync
     */
    public void onWritten(long nowNanos, boolean wasFsynced) {
        if (wasFsynced) {
            limit.onCommit(commitBytes, nowNanos - commitNanos, nowNanos);
        }
        isWritesTurn = false;
        writesHeldSince = nowNanos;
    }

    public long readBytesWaiting() {
        return reads.bytes();
    }

    public long writeBytesWaiting() {
        return writes.bytes();
    }

    /** The reads that are queued or in flight. Held writes can proceed when there are none. */
    public int readCount() {
        return reading + reads.count();
    }
}
