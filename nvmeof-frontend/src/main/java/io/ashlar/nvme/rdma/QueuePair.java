package io.ashlar.nvme.rdma;

/**
 * A reliable RDMA connection with its own completion queue. Receives complete in the order in which
 * they were posted, and so do all other work requests. No method calls back into the caller, except
 * {@link #poll}.
 */
public interface QueuePair {
    /** The results of a poll. */
    interface Completions {
        /** Precedes the poll's completions, also if there are none. */
        void onPolled();

        void onReceived(int bytes);

        /** A READ, WRITE or SEND has completed. */
        void onSent();

        /** A work request has failed, which ends the connection. */
        void onFailed(String reason);
    }

    void postReceive(Region target);

    void postRead(Region target, int bytes, long remoteAddress, int remoteKey);

    void postWrite(Region source, int bytes, long remoteAddress, int remoteKey);

    void postSend(Region source);

    /** Also invalidates a key of the host, if the device can. */
    void postSendWithInvalidate(Region source, int remoteKey);

    /** Empties the completion queue, and then reports what it held. */
    void poll(Completions completions);

    /**
     * Disconnects. No other call may follow, and a running poll reports nothing more.
     *
     * @param done runs on any thread, once the device no longer accesses posted memory
     */
    void destroy(Runnable done);
}
