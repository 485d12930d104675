package io.ashlar.nvme.rdma;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.SubmissionEntry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Posts a connection's READs, WRITEs and SENDs in order, and copies their data through registered
 * buffers. The connection has one buffer of its own and borrows more while the pool has any, so it
 * never waits for another connection. Owned by the connection's shard.
 */
final class SendQueue {
    /** Either the fetch of a command's data, or its response with any data. */
    private static final class Operation {
        final SubmissionEntry entry;
        final Payload data;

        /** Null for a fetch. */
        final @Nullable CompletionEntry completion;

        final Runnable done;
        int postedBytes;

        Operation(
                SubmissionEntry entry,
                Payload data,
                @Nullable CompletionEntry completion,
                Runnable done) {
            this.entry = entry;
            this.data = data;
            this.completion = completion;
            this.done = done;
        }
    }

    /** A work request: a range of the operation's data, or its SEND if the range is empty. */
    private record Posted(Operation operation, Region buffer, int offset, int bytes) {}

    private final QueuePair pair;
    private final BufferPool pool;
    private final Region ownBuffer;
    private final ArrayDeque<Region> freeResponses;
    private final ArrayDeque<Operation> waiting = new ArrayDeque<>();
    private final ArrayDeque<Posted> posted = new ArrayDeque<>();
    private final ByteBuf encoded = Unpooled.wrappedBuffer(new byte[CompletionEntry.BYTES]);
    private boolean isOwnBufferFree = true;
    private int transfers;
    private long responses;

    SendQueue(QueuePair pair, QueueLayout layout, Region memory, BufferPool pool) {
        this.pair = pair;
        this.pool = pool;
        this.ownBuffer = layout.transferBuffer(memory);
        this.freeResponses = new ArrayDeque<>(layout.responses(memory));
    }

    /** Fills the target, which must not be empty, from the host's memory. */
    void fetch(SubmissionEntry entry, byte[] target, Runnable done) {
        waiting.add(new Operation(entry, Payload.of(target), null, done));
        post();
    }

    void respond(SubmissionEntry entry, Payload data, CompletionEntry completion, Runnable done) {
        waiting.add(new Operation(entry, data, completion, done));
        post();
    }

    /** How many responses were ever posted. The host cannot have seen more. */
    long responses() {
        return responses;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && posted.isEmpty();
    }

    private void post() {
        for (Operation next = waiting.peek(); next != null; next = waiting.peek()) {
            if (!postData(next)
                    || (next.completion != null && !postResponse(next, next.completion))) {
                return;
            }
            waiting.remove();
        }
    }

    /** Returns whether all of the data is posted. */
    private boolean postData(Operation operation) {
        Payload data = operation.data;
        while (operation.postedBytes < data.length()) {
            Region buffer = takeBuffer();
            if (buffer == null) {
                return false;
            }
            int offset = operation.postedBytes;
            int bytes = Math.min(BufferPool.BUFFER_BYTES, data.length() - offset);
            long address = operation.entry.sglAddress() + offset;
            operation.postedBytes += bytes;
            transfers++;
            posted.add(new Posted(operation, buffer, offset, bytes));
            if (operation.completion == null) {
                pair.postRead(buffer, bytes, address, operation.entry.sglKey());
            } else {
                buffer.copyFrom(data.array(), data.offset() + offset, bytes);
                pair.postWrite(buffer, bytes, address, operation.entry.sglKey());
            }
        }
        return true;
    }

    private @Nullable Region takeBuffer() {
        if (transfers == QueueLayout.TRANSFERS_MAX) {
            return null;
        }
        if (isOwnBufferFree) {
            isOwnBufferFree = false;
            return ownBuffer;
        }
        return pool.tryTake();
    }

    private boolean postResponse(Operation operation, CompletionEntry completion) {
        Region response = freeResponses.poll();
        if (response == null) {
            return false;
        }
        completion.encode(encoded, 0);
        response.copyFrom(encoded.array(), 0, CompletionEntry.BYTES);
        posted.add(new Posted(operation, response, 0, 0));
        responses++;
        if (operation.entry.sglType() == SubmissionEntry.SGL_KEYED_INVALIDATE) {
            pair.postSendWithInvalidate(response, operation.entry.sglKey());
        } else {
            pair.postSend(response);
        }
        return true;
    }

    /** The oldest work request has completed. */
    void onCompleted() {
        Posted oldest = posted.remove();
        Operation operation = oldest.operation;
        boolean isLast = oldest.bytes == 0;
        if (operation.completion == null) {
            oldest.buffer.copyTo(0, operation.data.array(), oldest.offset, oldest.bytes);
            isLast = oldest.offset + oldest.bytes == operation.data.length();
        }
        release(oldest);
        post();
        if (isLast) {
            operation.done.run();
        }
    }

    private void release(Posted request) {
        if (request.bytes == 0) {
            freeResponses.add(request.buffer);
            return;
        }
        transfers--;
        if (request.buffer.equals(ownBuffer)) {
            isOwnBufferFree = true;
        } else {
            pool.release(request.buffer);
        }
    }

    /** Drops the operations that would still access the host's memory, with their responses. */
    void cancelTransfers() {
        waiting.removeIf(operation -> operation.postedBytes < operation.data.length());
        post();
    }

    /**
     * Destroys the queue pair. Borrowed buffers return to the pool only afterwards: a READ that
     * completed late would overwrite another connection's data.
     */
    void destroy() {
        List<Region> borrowed =
                posted.stream()
                        .filter(request -> request.bytes > 0 && !request.buffer.equals(ownBuffer))
                        .map(Posted::buffer)
                        .toList();
        waiting.clear();
        posted.clear();
        pair.destroy(() -> borrowed.forEach(pool::release));
    }
}
