package io.ashlar.chunkstore;

/**
 * The statistics of one of a device's queues since it was opened. Requests that arrive while the
 * disk is busy are queued and submitted together.
 *
 * @param waiting the current queue length
 * @param requests the requests submitted to the disk
 * @param submissions the batches in which they were submitted
 * @param waitNanos their total queue time
 */
public record QueueActivity(int waiting, long requests, long submissions, long waitNanos) {
    public static final QueueActivity NONE = new QueueActivity(0, 0, 0, 0);

    /** Returns the number of requests that were merged with another. */
    public long merges() {
        return requests - submissions;
    }
}
