package io.ashlar.nvme.rdma;

import io.ashlar.common.Shard;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.ConnectRequest;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.nvme.controller.QueueConnection;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.controller.Transport;
import io.ashlar.volume.memory.HostOutput;
import io.ashlar.volume.transport.UnsentOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One NVMe/RDMA connection: translates between a {@link QueuePair} and its {@link QueueConnection}.
 * A capsule is stamped by the poll that returns it, and keeps that stamp while it waits
 * (docs/dev/protocol.md, "Completion queues"). Owned by one shard.
 */
public final class RdmaConnection implements Transport, QueuePair.Completions {
    /** How long a closing connection waits for its last responses to be acknowledged. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Capsule(Region buffer, int bytes, long stamp) {}

    private final QueuePair pair;
    private final int entries;
    private final Shard shard;
    private final QueueConnection queue;
    private final SendQueue sends;
    private final UnsentOutput unsent;

    /** The posted receive buffers, oldest first. */
    private final ArrayDeque<Region> receives = new ArrayDeque<>();

    private final ArrayDeque<Capsule> undelivered = new ArrayDeque<>();
    private final ByteBuf header = Unpooled.wrappedBuffer(new byte[SubmissionEntry.BYTES]);
    private final DataArea area = new DataArea();
    private long capsules;
    private int unsentBytes;
    private boolean isPolling;
    private boolean isPaused;
    private boolean isClosing;
    private boolean isDestroyed;

    /**
     * Posts the receives, so the connection can be accepted afterwards. Any thread.
     *
     * @param memory as large as the layout requires
     * @param nanos a monotonic clock
     */
    public RdmaConnection(
            TargetContext target,
            String peer,
            QueuePair pair,
            QueueLayout layout,
            Region memory,
            BufferPool pool,
            Shard shard,
            LongSupplier nanos) {
        this.pair = pair;
        this.entries = layout.entries();
        this.shard = shard;
        this.sends = new SendQueue(pair, layout, memory, pool);
        this.unsent = new UnsentOutput(nanos);
        this.queue = new QueueConnection(target, peer, false, shard, this);
        queue.onInitialized();
        layout.capsules(memory).forEach(this::postReceive);
    }

    private void postReceive(Region buffer) {
        receives.add(buffer);
        pair.postReceive(buffer);
    }

    /** A second has passed. */
    public void onTick() {
        queue.onTick();
    }

    // ---- from the host

    /** Also polls while delivery is paused, since transfers must complete. */
    @Override
    public void readNow() {
        if (isPolling || isDestroyed) {
            return;
        }
        isPolling = true;
        try {
            pair.poll(this);
            while (!isClosing && !isPaused && unsent.isWritable() && !undelivered.isEmpty()) {
                deliver(undelivered.remove());
            }
        } finally {
            isPolling = false;
        }
        if (isClosing && sends.isEmpty()) {
            destroy();
        }
    }

    @Override
    public void onPolled() {
        // No byte count: the size of a socket's receive buffer bounds nothing here.
        queue.onReceived(0, true);
    }

    @Override
    public void onReceived(int bytes) {
        Region buffer = receives.remove();
        if (bytes < SubmissionEntry.BYTES) {
            queue.drop("capsule of " + bytes + " bytes");
        } else if (++capsules - sends.responses() > entries) {
            queue.drop("more commands than the queue has entries");
        } else {
            undelivered.add(new Capsule(buffer, bytes, queue.stampOfLastRead()));
        }
    }

    private void deliver(Capsule capsule) {
        capsule.buffer.copyTo(0, header.array(), 0, SubmissionEntry.BYTES);
        SubmissionEntry entry = SubmissionEntry.decode(header, 0);
        int bytes = capsule.bytes - SubmissionEntry.BYTES;
        if (!queue.hasQueue()
                && entry.isKeyed()
                && entry.sglLength() == ConnectRequest.DATA_BYTES) {
            postReceive(capsule.buffer);
            fetchConnect(entry);
            return;
        }
        area.reset(bytes);
        if (!queue.hasQueue()) {
            area.use(new byte[bytes], 0);
        }
        if (begin(entry, capsule.stamp)) {
            if (!area.isSkipped()) {
                capsule.buffer.copyTo(SubmissionEntry.BYTES, area.array(), area.offset(), bytes);
            }
            postReceive(capsule.buffer); // before the response lets the host send the next one
            queue.onCapsule(entry, area, true);
        }
    }

    /** Reads the data of a Connect, and then delivers it as if it had been in the capsule. */
    private void fetchConnect(SubmissionEntry entry) {
        byte[] data = new byte[ConnectRequest.DATA_BYTES];
        sends.fetch(
                entry,
                data,
                () -> {
                    area.reset(data.length);
                    area.use(data, 0);
                    if (!isClosing && begin(entry, 0)) {
                        queue.onCapsule(entry, area, true);
                    }
                });
    }

    private boolean begin(SubmissionEntry entry, long stamp) {
        String violation = queue.onHeader(entry, stamp, area);
        if (violation != null) {
            queue.drop(violation);
        }
        return !isClosing;
    }

    @Override
    public void onSent() {
        sends.onCompleted();
    }

    /** Also called when the host has disconnected, or the target shuts down. */
    @Override
    public void onFailed(String reason) {
        queue.drop(reason);
        destroy();
    }

    // ---- from the queue

    @Override
    public boolean hasDataDigest() {
        return false;
    }

    @Override
    public void fetch(
            SubmissionEntry entry,
            byte[] buffer,
            @Nullable ArrivalSums sums,
            Transport.Fetched done) {
        if (buffer.length == 0) {
            shard.execute(() -> done.onFetched(true));
        } else if (!isClosing) {
            sends.fetch(entry, buffer, () -> done.onFetched(true));
        }
    }

    @Override
    public void complete(SubmissionEntry entry, Payload data, CompletionEntry completion) {
        if (data.length() > 0 && !entry.isKeyed()) {
            complete(
                    entry,
                    Payload.EMPTY,
                    new CompletionEntry(
                            0, completion.head(), entry.commandId(), Status.SGL_TYPE_INVALID));
        } else if (!isClosing) {
            int bytes = data.length() + CompletionEntry.BYTES;
            long addedNanos = unsent.add(bytes);
            unsentBytes += bytes;
            sends.respond(
                    entry,
                    data,
                    completion,
                    () -> {
                        unsent.onSent(addedNanos);
                        releaseOutput(bytes);
                    });
        }
    }

    private void releaseOutput(int bytes) {
        unsentBytes -= bytes;
        unsent.remove(bytes);
        queue.onWritable();
    }

    @Override
    public HostOutput output() {
        return unsent;
    }

    @Override
    public void pauseReading(boolean pauses) {
        isPaused = pauses;
        if (!pauses && !undelivered.isEmpty()) {
            shard.execute(this::readNow);
        }
    }

    @Override
    public void close() {
        isClosing = true;
        sends.cancelTransfers();
        if (sends.isEmpty()) {
            destroy();
        } else {
            shard.schedule(LINGER_NANOS, this::destroy);
        }
    }

    private void destroy() {
        if (!isDestroyed) {
            isDestroyed = true;
            sends.destroy();
            releaseOutput(unsentBytes);
        }
    }
}
