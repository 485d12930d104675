package io.ashlar.nvme.rdma;

import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.SubmissionEntry;
import java.util.List;

/**
 * The sizes of one queue pair, and the division of its registered memory: a transfer buffer, a
 * receive buffer for each entry, and a response for each entry.
 *
 * @param entries commands that the host may have outstanding
 * @param inCapsuleBytes the most data in a command capsule
 */
public record QueueLayout(int entries, int inCapsuleBytes) {
    /** READs and WRITEs in flight, which also limits a stalled host's share of the pool. */
    static final int TRANSFERS_MAX = 32;

    public int sendRequestsMax() {
        return TRANSFERS_MAX + entries;
    }

    public int completionsMax() {
        return sendRequestsMax() + entries;
    }

    public long registeredBytes() {
        return BufferPool.BUFFER_BYTES + (long) entries * (capsuleBytes() + CompletionEntry.BYTES);
    }

    private int capsuleBytes() {
        return SubmissionEntry.BYTES + inCapsuleBytes;
    }

    Region transferBuffer(Region memory) {
        return memory.slice(0, BufferPool.BUFFER_BYTES);
    }

    List<Region> capsules(Region memory) {
        return memory.slice(BufferPool.BUFFER_BYTES, (long) entries * capsuleBytes())
                .split(capsuleBytes());
    }

    List<Region> responses(Region memory) {
        long bytes = (long) entries * CompletionEntry.BYTES;
        return memory.slice(registeredBytes() - bytes, bytes).split(CompletionEntry.BYTES);
    }
}
