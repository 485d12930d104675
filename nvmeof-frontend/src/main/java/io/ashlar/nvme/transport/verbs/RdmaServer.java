package io.ashlar.nvme.transport.verbs;

import io.ashlar.common.LogMarkers;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.rdma.BufferPool;
import io.ashlar.nvme.rdma.Handshake;
import io.ashlar.nvme.rdma.QueueLayout;
import io.ashlar.nvme.rdma.RdmaConnection;
import io.ashlar.nvme.rdma.Region;
import io.ashlar.volume.transport.ConnectionSlots;
import io.ashlar.volume.transport.EventLoopShard;
import io.ashlar.volume.transport.TransportLoops;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The RDMA portals of a target, and their connections. A thread of its own handles the connection
 * manager's events and owns all state here; established connections run on the shared event loops.
 *
 * <p>Registered memory is outside the heap. The portals' pools take a quarter of the size of the
 * node's memory budget, and the queues of connected hosts up to four times that size.
 */
public final class RdmaServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RdmaServer.class);
    private static final long REOPEN_SECONDS = 2;
    private static final long CLOSE_SECONDS = 2;

    private record Listener(
            InetSocketAddress address, RdmaDevice device, BufferPool pool, NativeObjects objects) {}

    private record Accepted(Listener listener, VerbsQueuePair pair) {}

    private final Verbs verbs;
    private final TargetContext target;
    private final TransportLoops loops;
    private final ConnectionSlots slots;
    private final long poolBytes;
    private final NativeObjects objects;
    private final ConnectionManager manager;
    private final ReadWatch watch;
    private final EventLoop thread;

    /** By the connection manager's id, as are the connections. */
    private final Map<Long, Listener> listeners = new HashMap<>();

    private final Map<Long, Accepted> connections = new HashMap<>();

    /** Listeners that accept nothing more, and are destroyed after their last connection. */
    private final List<Listener> draining = new ArrayList<>();

    private long queueBytesLeft;
    private int acceptedCount;
    private boolean isClosing;

    private RdmaServer(
            TransportLoops loops, int portals, TargetContext target, ConnectionSlots slots)
            throws IOException {
        this.verbs = Verbs.load();
        this.target = target;
        this.loops = loops;
        this.slots = slots;
        this.poolBytes = target.budget().bytesMax() / 4 / portals;
        this.queueBytesLeft = 4 * target.budget().bytesMax();
        this.objects = new NativeObjects(verbs);
        this.manager = new ConnectionManager(verbs, objects);
        this.watch = new ReadWatch(manager.descriptor(), this::onEvent);
        this.thread =
                new MultiThreadIoEventLoopGroup(
                                1,
                                new DefaultThreadFactory("nvme-rdma", true),
                                EpollIoHandler.newFactory())
                        .next();
    }

    /** Why this machine cannot serve RDMA, with the remedy; empty if it can. */
    public static Optional<String> problem() {
        if (!Epoll.isAvailable()) {
            return Optional.of(
                    "NVMe over RDMA needs Netty's epoll library, which did not load; use NVMe/TCP");
        }
        try {
            Verbs verbs = Verbs.load();
            try (NativeObjects trial = new NativeObjects(verbs)) {
                var _ = new ConnectionManager(verbs, trial);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot serve NVMe over RDMA: " + e.getMessage());
        }
    }

    /**
     * Listens on all addresses.
     *
     * @param slots limits all NVMe connections of the node
     * @throws IllegalStateException if that fails; the message has the remedy
     */
    public static RdmaServer start(
            TransportLoops loops,
            List<InetSocketAddress> addresses,
            TargetContext target,
            ConnectionSlots slots) {
        problem()
                .ifPresent(problem -> {
                    throw new IllegalStateException(problem);
                });
        RdmaServer server;
        try {
            server = new RdmaServer(loops, addresses.size(), target, slots);
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        Throwable failure =
                server.thread
                        .submit(() -> {
                            for (InetSocketAddress address : addresses) {
                                server.listen(address);
                            }
                            server.watch.start(server.thread);
                            server.thread.scheduleWithFixedDelay(
                                    server::followAddresses,
                                    REOPEN_SECONDS,
                                    REOPEN_SECONDS,
                                    TimeUnit.SECONDS);
                            return server;
                        })
                        .awaitUninterruptibly()
                        .cause();
        if (failure != null) {
            server.close();
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        return server;
    }

    private void listen(InetSocketAddress address) throws IOException {
        String name = NetUtil.toSocketAddressString(address);
        NativeObjects owner = new NativeObjects(verbs);
        try {
            if (address.isUnresolved()) {
                throw new IOException("the name does not resolve; give an IP address");
            }
            long id = manager.listen(address, owner);
            RdmaDevice device = RdmaDevice.open(verbs, ConnectionManager.context(id), owner);
            listeners.put(
                    id,
                    new Listener(
                            address,
                            device,
                            new BufferPool(device.register(poolBytes, owner)),
                            owner));
            LOG.info("serving NVMe over RDMA at {}", name);
        } catch (IOException e) {
            owner.close();
            throw new IOException(
                    "cannot serve NVMe over RDMA at " + name + ": " + e.getMessage(), e);
        }
    }

    private void onEvent() {
        ConnectionManager.Event event = manager.nextEvent();
        if (event == null || event.type() == ConnectionManager.ESTABLISHED) {
            return;
        }
        if (event.type() == ConnectionManager.CONNECT_REQUEST) {
            onRequest(event);
            return;
        }
        // Every other event ends its id: a disconnect, an error, a removed device or a bond's
        // failover.
        String reason = verbs.text("rdma_event_str", event.type());
        Accepted connection = connections.get(event.id());
        if (connection != null) {
            connection.pair.abort(reason);
        } else {
            restartListener(event.id(), reason);
        }
    }

    /**
     * A bond reports its failover before the address has moved to the other device, so the listener
     * that is opened then may be on the old one.
     */
    private void followAddresses() {
        Map.copyOf(listeners)
                .forEach((id, listener) -> {
                    long context = manager.contextOf(listener.address.getAddress());
                    if (context != 0 && context != listener.device.context()) {
                        restartListener(id, "its address has moved to another device");
                    }
                });
    }

    private void restartListener(long id, String reason) {
        Listener listener = listeners.remove(id);
        if (listener != null) {
            LOG.warn(
                    "RDMA portal {} is closed until its device is usable: {}",
                    listener.address,
                    reason);
            drain(listener, reason);
            destroyDrained();
        }
    }

    private void onRequest(ConnectionManager.Event request) {
        NativeObjects owner = new NativeObjects(verbs);
        InetAddress peer = ConnectionManager.peer(owner.own(request.id(), "rdma_destroy_id"));
        Handshake answer =
                Handshake.answer(
                        request.privateData().toByteArray(), request.readDepth(), target.limits());
        if (answer instanceof Handshake.Accept accept) {
            try {
                reserve(peer, accept.layout().registeredBytes(), owner);
                accept(request, peer, accept, owner);
            } catch (IOException e) {
                answer = Handshake.Reject.noResources(String.valueOf(e.getMessage()));
            }
        }
        if (answer instanceof Handshake.Reject reject) {
            LOG.warn(
                    LogMarkers.CONNECTION_REFUSED,
                    "NVMe/RDMA connection from {} refused: {}",
                    peer,
                    reject.reason());
            manager.reject(request.id(), reject.encode());
            owner.close();
        }
    }

    private void reserve(InetAddress peer, long bytes, NativeObjects owner) throws IOException {
        if (bytes > queueBytesLeft) {
            throw new IOException(
                    connections.size()
                            + " queues use all registered memory; connect with a lower --nr-io-queues, or give the node a larger heap");
        }
        if (!slots.enter(peer)) {
            throw new IOException(slots.size() + " connections are open");
        }
        queueBytesLeft -= bytes;
        owner.onClose(() -> {
            queueBytesLeft += bytes;
            slots.leave(peer);
        });
    }

    private void accept(
            ConnectionManager.Event request,
            InetAddress peer,
            Handshake.Accept answer,
            NativeObjects owner)
            throws IOException {
        long id = request.id();
        Listener listener = listeners.get(request.listener());
        if (listener == null || listener.device.context() != ConnectionManager.context(id)) {
            throw new IOException("the portal is closed on this device");
        }
        RdmaDevice device = listener.device;
        QueueLayout layout = answer.layout();
        EventLoop loop = loops.group().next();
        Region memory = device.register(layout.registeredBytes(), owner);
        int vector = Math.floorMod(acceptedCount++, device.completionVectors());
        var pair =
                new VerbsQueuePair(
                        device,
                        id,
                        layout,
                        vector,
                        loop,
                        owner,
                        done -> new EventLoopShard(thread).execute(() -> destroy(id, owner, done)));
        var connection =
                new RdmaConnection(
                        target,
                        peer.getHostAddress() + " over RDMA",
                        pair,
                        layout,
                        memory,
                        listener.pool,
                        new EventLoopShard(loop),
                        loop.ticker()::nanoTime);
        manager.accept(id, answer.encode(), Math.min(request.readDepth(), device.readDepthMax()));
        connections.put(id, new Accepted(listener, pair));
        pair.start(connection);
    }

    private void destroy(long id, NativeObjects owner, Runnable done) {
        connections.remove(id);
        verbs.call("rdma_disconnect", id);
        owner.close();
        done.run();
        destroyDrained();
    }

    private Stream<Accepted> connectionsOf(Listener listener) {
        return connections.values().stream().filter(each -> each.listener.equals(listener));
    }

    private void drain(Listener listener, String reason) {
        draining.add(listener);
        connectionsOf(listener).forEach(each -> each.pair.abort(reason));
    }

    private void destroyDrained() {
        for (Listener listener : List.copyOf(draining)) {
            if (connectionsOf(listener).findAny().isEmpty()) {
                draining.remove(listener);
                listener.objects.close();
                reopen(listener.address);
            }
        }
        if (isClosing && draining.isEmpty()) {
            watch.close();
            objects.close();
            thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    private void reopen(InetSocketAddress address) {
        if (isClosing) {
            return;
        }
        try {
            listen(address);
        } catch (IOException e) {
            LOG.debug("{}", e.getMessage());
            thread.schedule(() -> reopen(address), REOPEN_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Stops listening, ends all connections, and waits briefly for that. Any thread. */
    @Override
    public void close() {
        new EventLoopShard(thread)
                .execute(() -> {
                    if (!isClosing) {
                        isClosing = true;
                        listeners.values().forEach(each -> drain(each, "target shuts down"));
                        listeners.clear();
                        destroyDrained();
                    }
                });
        thread.terminationFuture().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
