package io.ashlar.nvme.transport.verbs;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.ashlar.common.Check;
import io.ashlar.nvme.rdma.QueueLayout;
import io.ashlar.nvme.rdma.QueuePair;
import io.ashlar.nvme.rdma.RdmaConnection;
import io.ashlar.nvme.rdma.Region;
import io.ashlar.volume.transport.EventLoopShard;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue pair of libibverbs, whose completion channel wakes an event loop. It is created and
 * destroyed on the connection manager's thread, since those calls can block. In between it is
 * confined to its loop.
 */
final class VerbsQueuePair implements QueuePair {
    private static final Logger LOG = LoggerFactory.getLogger(VerbsQueuePair.class);

    // struct ibv_context: the verbs of the data path are inline functions that call these pointers
    private static final int OPS_POLL_CQ = 96;
    private static final int OPS_REQ_NOTIFY_CQ = 104;
    private static final int OPS_POST_SEND = 208;
    private static final int OPS_POST_RECV = 216;

    private static final int CHANNEL_FD = 8;

    // struct ibv_qp_init_attr
    private static final int ATTRIBUTES_BYTES = 64;
    private static final int SEND_CQ = 8;
    private static final int RECV_CQ = 16;
    private static final int MAX_SEND_WR = 32;
    private static final int MAX_RECV_WR = 36;
    private static final int MAX_SEND_SGE = 40;
    private static final int MAX_RECV_SGE = 44;
    private static final int QP_TYPE = 52;
    private static final int IBV_QPT_RC = 2;

    // struct ibv_send_wr, which begins like ibv_recv_wr
    private static final int REQUEST_BYTES = 128;
    private static final int SG_LIST = 16;
    private static final int NUM_SGE = 24;
    private static final int OPCODE = 28;
    private static final int SEND_FLAGS = 32;
    private static final int INVALIDATE_RKEY = 36;
    private static final int REMOTE_ADDR = 40;
    private static final int RKEY = 48;
    private static final int IBV_SEND_SIGNALED = 2;
    private static final int IBV_WR_RDMA_WRITE = 0;
    private static final int IBV_WR_SEND = 2;
    private static final int IBV_WR_RDMA_READ = 4;
    private static final int IBV_WR_SEND_WITH_INV = 9;

    // struct ibv_sge
    private static final int SGE_BYTES = 16;
    private static final int SGE_LENGTH = 8;
    private static final int SGE_LKEY = 12;

    // struct ibv_wc
    private static final long COMPLETION_BYTES = 48;
    private static final int STATUS = 8;
    private static final int BYTE_LEN = 20;

    // values of wr_id
    private static final long RECEIVE = 1;
    private static final long SEND = 2;
    private static final long INVALIDATING_SEND = 3;

    private final RdmaDevice device;
    private final EventLoop loop;
    private final Consumer<Runnable> destroyer;
    private final long channel;
    private final long completionQueue;
    private final long pair;
    private final MemorySegment pollCq;
    private final MemorySegment requestNotify;
    private final MemorySegment postSend;
    private final MemorySegment postRecv;
    private final MemorySegment getEvent;
    private final MemorySegment acknowledgeEvents;
    private final MemorySegment request;
    private final MemorySegment element;
    private final MemorySegment results;

    /** Receives output parameters that are not needed. */
    private final long ignored;

    private final ReadWatch watch;
    private @Nullable RdmaConnection connection;
    private @Nullable Future<?> ticks;
    private @Nullable String failure;
    private boolean isDestroyed;

    /**
     * @param id the connection manager's id of the requested connection
     * @param vector the device's interrupt for its completions
     * @param destroyer closes {@code owner} on the connection manager's thread, and then runs a
     *     task
     */
    VerbsQueuePair(
            RdmaDevice device,
            long id,
            QueueLayout layout,
            int vector,
            EventLoop loop,
            NativeObjects owner,
            Consumer<Runnable> destroyer)
            throws IOException {
        Verbs verbs = device.verbs();
        long context = device.context();
        this.device = device;
        this.loop = loop;
        this.destroyer = destroyer;
        pollCq = MemorySegment.ofAddress(Verbs.pointerAt(context + OPS_POLL_CQ));
        requestNotify = MemorySegment.ofAddress(Verbs.pointerAt(context + OPS_REQ_NOTIFY_CQ));
        postSend = MemorySegment.ofAddress(Verbs.pointerAt(context + OPS_POST_SEND));
        postRecv = MemorySegment.ofAddress(Verbs.pointerAt(context + OPS_POST_RECV));
        getEvent = verbs.function("ibv_get_cq_event");
        acknowledgeEvents = verbs.function("ibv_ack_cq_events");
        results = owner.allocate(layout.completionsMax() * COMPLETION_BYTES);
        ignored = owner.allocate(2 * Long.BYTES).address();
        element = owner.allocate(SGE_BYTES);
        request = owner.allocate(REQUEST_BYTES);
        request.set(JAVA_LONG, SG_LIST, element.address());
        request.set(JAVA_INT, NUM_SGE, 1);
        request.set(JAVA_INT, SEND_FLAGS, IBV_SEND_SIGNALED);

        channel =
                owner.own(
                        verbs.create("ibv_create_comp_channel", context),
                        "ibv_destroy_comp_channel");
        int descriptor = Verbs.intAt(channel + CHANNEL_FD);
        verbs.setNonBlocking(descriptor);
        completionQueue =
                owner.own(
                        verbs.create(
                                "ibv_create_cq",
                                context,
                                layout.completionsMax(),
                                0,
                                channel,
                                vector),
                        "ibv_destroy_cq");
        verbs.check(
                "rdma_create_qp", id, device.domain(), attributes(layout, completionQueue, owner));
        pair = ConnectionManager.queuePair(owner.own(id, "rdma_destroy_qp"));
        watch = new ReadWatch(descriptor, () -> guarded(this::onNotified));
    }

    private static long attributes(QueueLayout layout, long completionQueue, NativeObjects owner) {
        MemorySegment attributes = owner.allocate(ATTRIBUTES_BYTES);
        attributes.set(JAVA_LONG, SEND_CQ, completionQueue);
        attributes.set(JAVA_LONG, RECV_CQ, completionQueue);
        // One spare: a provider may report a completion before it has freed the request's entry.
        attributes.set(JAVA_INT, MAX_SEND_WR, layout.sendRequestsMax() + 1);
        attributes.set(JAVA_INT, MAX_RECV_WR, layout.entries() + 1);
        attributes.set(JAVA_INT, MAX_SEND_SGE, 1);
        attributes.set(JAVA_INT, MAX_RECV_SGE, 1);
        attributes.set(JAVA_INT, QP_TYPE, IBV_QPT_RC);
        return attributes.address();
    }

    /** Hands the accepted connection over to the loop. */
    void start(RdmaConnection accepted) {
        loop.execute(() -> {
            connection = accepted;
            ticks =
                    loop.scheduleWithFixedDelay(
                            () -> guarded(RdmaConnection::onTick), 1, 1, TimeUnit.SECONDS);
            try {
                watch.start(loop);
            } catch (IOException e) {
                failure = e.getMessage();
            }
            guarded(this::onNotified);
        });
    }

    /** Ends a started connection. Any thread. */
    void abort(String reason) {
        new EventLoopShard(loop).execute(() -> guarded(open -> open.onFailed(reason)));
    }

    /** A bug ends this connection, and not the loop's others. */
    private void guarded(Consumer<RdmaConnection> task) {
        RdmaConnection open = connection;
        if (open == null || isDestroyed) {
            return;
        }
        try {
            task.accept(open);
        } catch (RuntimeException e) {
            LOG.error("bug in the handling of an RDMA connection", e);
            open.onFailed("internal error");
        }
    }

    /** Requests the next event before it polls, so that no completion is missed. */
    private void onNotified(RdmaConnection open) {
        if (Verbs.direct(getEvent, channel, ignored, ignored + Long.BYTES) == 0) {
            Verbs.direct(acknowledgeEvents, completionQueue, 1, 0);
        }
        check("ibv_req_notify_cq", Verbs.direct(requestNotify, completionQueue, 0, 0));
        open.readNow();
    }

    /**
     * One call empties the queue: {@code results} has room for every request that can be posted.
     */
    @Override
    public void poll(QueuePair.Completions completions) {
        int count =
                Verbs.direct(
                        pollCq,
                        completionQueue,
                        results.byteSize() / COMPLETION_BYTES,
                        results.address());
        if (count < 0 || failure != null) {
            completions.onFailed(failure != null ? failure : "ibv_poll_cq failed");
            return;
        }
        completions.onPolled();
        for (int i = 0; i < count && !isDestroyed; i++) {
            long at = i * COMPLETION_BYTES;
            int status = results.get(JAVA_INT, at + STATUS);
            if (status != 0) {
                if (results.get(JAVA_LONG, at) == INVALIDATING_SEND) {
                    device.invalidation().onFailed(status);
                }
                completions.onFailed("RDMA: " + device.verbs().text("ibv_wc_status_str", status));
            } else if (results.get(JAVA_LONG, at) == RECEIVE) {
                completions.onReceived(results.get(JAVA_INT, at + BYTE_LEN));
            } else {
                completions.onSent();
            }
        }
    }

    @Override
    public void postReceive(Region target) {
        post(postRecv, RECEIVE, target, (int) target.memory().byteSize());
    }

    @Override
    public void postRead(Region target, int bytes, long remoteAddress, int remoteKey) {
        send(IBV_WR_RDMA_READ, target, bytes, remoteAddress, remoteKey);
    }

    @Override
    public void postWrite(Region source, int bytes, long remoteAddress, int remoteKey) {
        send(IBV_WR_RDMA_WRITE, source, bytes, remoteAddress, remoteKey);
    }

    @Override
    public void postSend(Region source) {
        send(IBV_WR_SEND, source, (int) source.memory().byteSize(), 0, 0);
    }

    @Override
    public void postSendWithInvalidate(Region source, int remoteKey) {
        send(
                device.invalidation().isUsed() ? IBV_WR_SEND_WITH_INV : IBV_WR_SEND,
                source,
                (int) source.memory().byteSize(),
                0,
                remoteKey);
    }

    private void send(int opcode, Region local, int bytes, long remoteAddress, int remoteKey) {
        request.set(JAVA_INT, OPCODE, opcode);
        request.set(JAVA_INT, INVALIDATE_RKEY, opcode == IBV_WR_SEND_WITH_INV ? remoteKey : 0);
        request.set(JAVA_LONG, REMOTE_ADDR, remoteAddress);
        request.set(JAVA_INT, RKEY, remoteKey);
        post(postSend, opcode == IBV_WR_SEND_WITH_INV ? INVALIDATING_SEND : SEND, local, bytes);
    }

    /** Posts nothing after a failure, so that no response follows data that was not sent. */
    private void post(MemorySegment verb, long kind, Region local, int bytes) {
        Check.invariant(!isDestroyed, "work request for a destroyed queue pair");
        if (failure == null) {
            request.set(JAVA_LONG, 0, kind);
            element.set(JAVA_LONG, 0, local.memory().address());
            element.set(JAVA_INT, SGE_LENGTH, bytes);
            element.set(JAVA_INT, SGE_LKEY, local.key());
            int status = Verbs.direct(verb, pair, request.address(), ignored);
            if (status != 0 && kind == INVALIDATING_SEND) {
                device.invalidation().onRefused();
            }
            check("posting a work request", status);
        }
    }

    private void check(String what, int status) {
        if (status != 0) {
            failure = what + " failed: " + device.verbs().text("strerror", Math.abs(status));
            abort(failure);
        }
    }

    @Override
    public void destroy(Runnable done) {
        isDestroyed = true;
        watch.close();
        if (ticks != null) {
            ticks.cancel(false);
        }
        destroyer.accept(done);
    }
}
