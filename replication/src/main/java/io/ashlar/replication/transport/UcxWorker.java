package io.ashlar.replication.transport;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.openucx.jucx.UcxCallback;
import org.openucx.jucx.UcxException;
import org.openucx.jucx.ucp.UcpAmData;
import org.openucx.jucx.ucp.UcpConstants;
import org.openucx.jucx.ucp.UcpContext;
import org.openucx.jucx.ucp.UcpEndpoint;
import org.openucx.jucx.ucp.UcpEndpointParams;
import org.openucx.jucx.ucp.UcpMemMapParams;
import org.openucx.jucx.ucp.UcpMemory;
import org.openucx.jucx.ucp.UcpRequest;
import org.openucx.jucx.ucp.UcpRequestParams;
import org.openucx.jucx.ucp.UcpWorker;
import org.openucx.jucx.ucp.UcpWorkerParams;
import org.openucx.jucx.ucs.UcsConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A UCX worker with one endpoint, served by an event loop. Messages are sent from a pool of
 * registered slots, and received in UCX's own registered buffers. The loop waits for the worker's
 * event descriptor together with its sockets.
 *
 * <p>Each link has a worker of its own: all senders to a worker share one queue in shared memory,
 * and a sender that is killed in mid-write blocks that queue permanently.
 */
final class UcxWorker implements EpollIoHandle {
    private static final Logger LOG = LoggerFactory.getLogger(UcxWorker.class);
    private static final int MESSAGE_ID = 1;

    /** Maximum UCX progress calls per event loop iteration, for fairness. */
    private static final int PROGRESS_CALLS_MAX = 4;

    /**
     * After this many iterations in which UCX is busy but makes no progress, a timer polls it
     * instead.
     */
    private static final int BUSY_TURNS_MAX = 64;

    private static final long BUSY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int CLOSE_PROGRESS_CALLS_MAX = 1000;

    /** Called by the loop, and never after {@link #close}. */
    interface Listener {
        /** The message is valid until this returns. */
        void onMessage(ByteBuffer message);

        /** Messages may have arrived, or slots become free. */
        void onProgress();

        /** Called at most once, in a separate task. */
        void onFailure(String reason);
    }

    /** A worker's address, opaque to all but UCX. */
    static final class Address extends SocketAddress {
        private final byte[] bytes;

        Address(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    /** A part of the registered pool. It is free again when UCX has sent it. */
    private final class Slot extends UcxCallback {
        private final long address;
        private final ByteBuffer buffer;

        Slot(MemorySegment memory) {
            this.address = memory.address();
            this.buffer = memory.asByteBuffer();
        }

        @Override
        public void onSuccess(UcpRequest request) {
            free.addFirst(this); // the most recent one is still in the CPU's cache
        }

        @Override
        public void onError(int status, String message) {
            fail("UCX cannot send: " + message);
        }
    }

    private final EventLoopShard shard;
    private final Listener listener;
    private final Consumer<UcxWorker> onDestroyed;
    private final Arena arena = Arena.ofConfined();
    private final ArrayDeque<Slot> free = new ArrayDeque<>();
    private final UcpRequestParams sendParameters = new UcpRequestParams();
    private final Runnable armTask = this::arm;
    private @Nullable UcpWorker worker;
    private @Nullable UcpMemory pool;
    private @Nullable UcpEndpoint endpoint;
    private @Nullable FileDescriptor events;
    private @Nullable IoRegistration registration;
    private @Nullable Throwable bug;
    private byte[] address = {};
    private long handle;
    private long turns;
    private int busyTurns;
    private boolean isArmPending;
    private boolean isInsideUcx;
    private boolean failed;
    private boolean closed;

    UcxWorker(EventLoopShard shard, Listener listener, Consumer<UcxWorker> onDestroyed) {
        this.shard = shard;
        this.listener = listener;
        this.onDestroyed = onDestroyed;
    }

    /**
     * Creates the worker and its pool.
     *
     * @throws UcxException if that fails; close this then
     */
    void open(UcpContext context, int slots, int slotBytes) {
        MemorySegment memory = arena.allocate((long) slots * slotBytes, 4096);
        pool =
                context.memoryMap(
                        new UcpMemMapParams()
                                .setAddress(memory.address())
                                .setLength(memory.byteSize()));
        sendParameters.setMemoryHandle(pool);
        for (long i = 0; i < slots; i++) {
            free.add(new Slot(memory.asSlice(i * slotBytes, slotBytes)));
        }
        UcpWorker created = context.newWorker(new UcpWorkerParams());
        worker = created;
        handle = created.getNativeId();
        created.setAmRecvHandler(
                MESSAGE_ID, (_, _, data, _) -> receive(data), UcpConstants.UCP_AM_FLAG_WHOLE_MSG);
        ByteBuffer packed = created.getAddress();
        address = new byte[packed.remaining()];
        packed.get(address);
        events = new FileDescriptor(UcxLibrary.eventDescriptor(handle));
        ((IoEventLoop) shard.eventLoop())
                .register(this)
                .addListener(done -> {
                    if (done.getNow() instanceof IoRegistration registered) {
                        onRegistered(registered);
                    } else {
                        fail("the event loop cannot wait for UCX: " + done.cause());
                    }
                });
    }

    private void onRegistered(IoRegistration registered) {
        registration = registered;
        if (closed) {
            registered.cancel();
        } else {
            registered.submit(EpollIoOps.EPOLLIN);
            armLater();
        }
    }

    byte[] address() {
        return address;
    }

    EventLoopShard shard() {
        return shard;
    }

    /** Returns how many times the loop has served this worker. */
    long turns() {
        return turns;
    }

    void connect(Address peer) {
        if (failed || closed) {
            return;
        }
        try {
            ByteBuffer packed = ByteBuffer.allocateDirect(peer.bytes.length).put(0, peer.bytes);
            endpoint =
                    Objects.requireNonNull(worker)
                            .newEndpoint(
                                    new UcpEndpointParams()
                                            .setUcpAddress(packed)
                                            .setPeerErrorHandlingMode()
                                            .setErrorHandler((_, _, message) ->
                                                    fail("UCX reports: " + message)));
            armLater();
        } catch (UcxException e) {
            fail("UCX cannot connect: " + e.getMessage());
        }
    }

    boolean hasFreeSlot() {
        return !free.isEmpty() && !failed && !closed;
    }

    /** The empty buffer that {@link #sendSlot} sends, up to its position. */
    ByteBuffer freeSlot() {
        return free.getFirst().buffer.clear();
    }

    void sendSlot() {
        Slot slot = free.removeFirst();
        try {
            UcpRequest request =
                    Objects.requireNonNull(endpoint)
                            .sendAmNonBlocking(
                                    MESSAGE_ID,
                                    0,
                                    0,
                                    slot.address,
                                    slot.buffer.position(),
                                    UcpConstants.UCP_AM_SEND_FLAG_EAGER,
                                    slot,
                                    sendParameters);
            if (!request.isCompleted()) {
                armLater();
            }
        } catch (UcxException e) {
            fail("UCX cannot send: " + e.getMessage());
        }
    }

    @Override
    public FileDescriptor fd() {
        return Objects.requireNonNull(events);
    }

    @Override
    public void handle(IoRegistration ready, IoEvent event) {
        shard.runNow(this::onEvent);
    }

    /** Arming takes system calls, so the tasks that the messages have led to go first. */
    private void onEvent() {
        progress();
        armLater();
    }

    private void armLater() {
        if (!isArmPending && !closed) {
            isArmPending = true;
            shard.execute(armTask);
        }
    }

    /** Asks UCX to signal the next event. It refuses while it has work to do. */
    private void arm() {
        isArmPending = false;
        progress();
        if (failed || closed) {
            return;
        }
        int status = UcxLibrary.arm(handle);
        if (status == UcsConstants.STATUS.UCS_OK) {
            busyTurns = 0;
        } else if (status != UcsConstants.STATUS.UCS_ERR_BUSY) {
            fail("UCX cannot wait for events: status " + status);
        } else if (!isArmPending) {
            // Scheduled, not executed: the loop polls its sockets before it runs a timer.
            isArmPending = true;
            shard.schedule(++busyTurns > BUSY_TURNS_MAX ? BUSY_DELAY_NANOS : 0, armTask);
        }
    }

    private void progress() {
        if (failed || closed) {
            return;
        }
        turns++;
        isInsideUcx = true;
        try {
            UcpWorker running = Objects.requireNonNull(worker);
            for (int i = 0; i < PROGRESS_CALLS_MAX && running.progress() != 0; i++) {
                busyTurns = 0;
            }
        } catch (Exception e) {
            fail("UCX reports: " + e.getMessage());
        } finally {
            isInsideUcx = false;
        }
        if (closed) {
            destroy();
        }
        if (bug != null) {
            throw new IllegalStateException("while a message from UCX was delivered", bug);
        }
        if (!failed && !closed) {
            listener.onProgress();
        }
    }

    private int receive(UcpAmData data) {
        try {
            if (!data.isDataValid()) {
                fail("the peer sends by rendezvous");
            } else if (!failed && !closed) {
                listener.onMessage(UcxLibrary.view(data.getDataAddress(), data.getLength()));
            }
        } catch (Throwable thrown) { // it must not unwind through UCX
            bug = thrown;
            fail(thrown.toString());
        }
        return UcsConstants.STATUS.UCS_OK;
    }

    /** Stops sending and receiving, and notifies the listener. */
    void fail(String reason) {
        if (!failed && !closed) {
            failed = true;
            shard.execute(() -> {
                if (!closed) {
                    listener.onFailure(reason);
                }
            });
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (!isInsideUcx) {
                destroy();
            }
        }
    }

    private void destroy() {
        if (registration != null) {
            registration.cancel(); // the descriptor is UCX's, which closes it
        }
        if (worker != null) {
            closeEndpoint(worker);
            worker.close();
        }
        if (pool != null) {
            pool.deregister();
        }
        arena.close();
        onDestroyed.accept(this);
    }

    /** Cancels the pending sends, without waiting for the peer. */
    private void closeEndpoint(UcpWorker running) {
        if (endpoint == null) {
            return;
        }
        try {
            UcpRequest closing = endpoint.closeNonBlockingForce();
            for (int i = 0; i < CLOSE_PROGRESS_CALLS_MAX && !closing.isCompleted(); i++) {
                running.progress();
            }
        } catch (Exception e) {
            LOG.debug("a UCX endpoint closes with its worker: {}", e.toString());
        }
    }
}
