package io.ashlar.nvme.controller;

import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.volume.memory.HostOutput;
import org.jspecify.annotations.Nullable;

/** What a queue needs from its connection. Called on the connection's shard. */
public interface Transport {
    /** Receives the outcome of {@link #fetch}. */
    @FunctionalInterface
    interface Fetched {
        void onFetched(boolean isIntact);
    }

    /** Whether incoming data has a digest, from whose verification its checksums follow. */
    boolean hasDataDigest();

    /**
     * Fills the buffer with a command's data from the host.
     *
     * @param sums to be updated; present exactly if there is a data digest
     * @param done called later, unless the connection closes first
     */
    void fetch(SubmissionEntry entry, byte[] buffer, @Nullable ArrivalSums sums, Fetched done);

    /** Sends a command's data, which is empty unless it succeeded, and then its completion. */
    void complete(SubmissionEntry entry, Payload data, CompletionEntry completion);

    HostOutput output();

    /** Stops or resumes the delivery of commands. Some may still follow a stop. */
    void pauseReading(boolean isPaused);

    /** Checks for input now, and calls {@link QueueConnection#onReceived} even if there is none. */
    void readNow();

    /** Delivers nothing more, and closes the connection once its completions are sent. */
    void close();
}
