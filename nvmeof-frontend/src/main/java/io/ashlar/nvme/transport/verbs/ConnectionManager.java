package io.ashlar.nvme.transport.verbs;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** An event channel of librdmacm, and the calls on its ids. Confined to one thread. */
final class ConnectionManager {
    static final int CONNECT_REQUEST = 4;
    static final int ESTABLISHED = 9;

    private static final int RDMA_PS_TCP = 0x106;
    private static final int BACKLOG = 1024;

    // struct rdma_cm_id
    private static final int ID_QP = 24;
    private static final int ID_DST_ADDR = 160;

    // struct rdma_cm_event
    private static final int EVENT_LISTEN_ID = 8;
    private static final int EVENT_TYPE = 16;
    private static final int EVENT_PARAMETERS = 24;

    // struct rdma_conn_param
    private static final int PARAMETERS_BYTES = 24;
    private static final int PRIVATE_DATA_LEN = 8;
    private static final int INITIATOR_DEPTH = 10;
    private static final int FLOW_CONTROL = 11;
    private static final int RNR_RETRY_COUNT = 13;
    private static final byte RETRY_FOREVER = 7;

    // struct sockaddr_in and sockaddr_in6
    private static final int SOCKADDR_BYTES = 28;
    private static final short AF_INET = 2;
    private static final short AF_INET6 = 10;
    private static final int SIN_PORT = 2;
    private static final int SIN_ADDR = 4;
    private static final int SIN6_ADDR = 8;
    private static final int SIN6_SCOPE_ID = 24;

    /** The last three components are those of a connection request. */
    record Event(int type, long id, long listener, Payload privateData, int readDepth) {}

    private final Verbs verbs;
    private final long channel;
    private final MemorySegment result;

    ConnectionManager(Verbs verbs, NativeObjects owner) throws IOException {
        this.verbs = verbs;
        this.result = owner.allocate(Long.BYTES);
        try {
            this.channel =
                    owner.own(
                            verbs.create("rdma_create_event_channel"),
                            "rdma_destroy_event_channel");
        } catch (IOException e) {
            throw new IOException(
                    "no RDMA device is usable ("
                            + e.getMessage()
                            + "); check 'rdma link', the kernel module rdma_ucm and the package ibverbs-providers",
                    e);
        }
        verbs.setNonBlocking(descriptor());
    }

    int descriptor() {
        return Verbs.intAt(channel);
    }

    /** Returns the listening id. */
    long listen(InetSocketAddress address, NativeObjects owner) throws IOException {
        try {
            long id = bind(address, owner);
            if (context(id) == 0) {
                throw new IOException("the address belongs to no single RDMA device");
            }
            verbs.check("rdma_listen", id, BACKLOG);
            return id;
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; use a free port, and the address of an interface that 'rdma link' lists",
                    e);
        }
    }

    /** The {@code ibv_context} of the device that has a local address now; 0 if none has. */
    long contextOf(InetAddress address) {
        try (NativeObjects trial = new NativeObjects(verbs)) {
            return context(bind(new InetSocketAddress(address, 0), trial));
        } catch (IOException e) {
            return 0;
        }
    }

    private long bind(InetSocketAddress address, NativeObjects owner) throws IOException {
        verbs.check("rdma_create_id", channel, result.address(), 0, RDMA_PS_TCP);
        long id = owner.own(result.get(JAVA_LONG, 0), "rdma_destroy_id");
        verbs.check("rdma_bind_addr", id, encode(address, owner.allocate(SOCKADDR_BYTES)));
        return id;
    }

    private static long encode(InetSocketAddress address, MemorySegment out) {
        byte[] bytes = address.getAddress().getAddress();
        out.set(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), SIN_PORT, (short) address.getPort());
        if (address.getAddress() instanceof Inet6Address scoped) {
            out.set(JAVA_SHORT, 0, AF_INET6);
            out.set(JAVA_INT, SIN6_SCOPE_ID, scoped.getScopeId());
            MemorySegment.copy(bytes, 0, out, JAVA_BYTE, SIN6_ADDR, bytes.length);
        } else {
            out.set(JAVA_SHORT, 0, AF_INET);
            MemorySegment.copy(bytes, 0, out, JAVA_BYTE, SIN_ADDR, bytes.length);
        }
        return out.address();
    }

    /** Copies and acknowledges the next event, so that its id can be destroyed. Null if none. */
    @Nullable Event nextEvent() {
        if (verbs.call("rdma_get_cm_event", channel, result.address()) != 0) {
            return null;
        }
        long event = result.get(JAVA_LONG, 0);
        long parameters = event + EVENT_PARAMETERS;
        long data = Verbs.pointerAt(parameters);
        Event copy =
                new Event(
                        Verbs.intAt(event + EVENT_TYPE),
                        Verbs.pointerAt(event),
                        Verbs.pointerAt(event + EVENT_LISTEN_ID),
                        data == 0
                                ? Payload.EMPTY
                                : Payload.of(
                                        Verbs.bytesAt(
                                                data, Verbs.byteAt(parameters + PRIVATE_DATA_LEN))),
                        Verbs.byteAt(parameters + INITIATOR_DEPTH));
        verbs.call("rdma_ack_cm_event", event);
        return copy;
    }

    void accept(long id, byte[] privateData, int readDepth) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment parameters = arena.allocate(PARAMETERS_BYTES, Long.BYTES);
            parameters.set(JAVA_LONG, 0, arena.allocateFrom(JAVA_BYTE, privateData).address());
            parameters.set(JAVA_BYTE, PRIVATE_DATA_LEN, (byte) privateData.length);
            parameters.set(JAVA_BYTE, INITIATOR_DEPTH, (byte) readDepth);
            parameters.set(JAVA_BYTE, FLOW_CONTROL, (byte) 1);
            parameters.set(JAVA_BYTE, RNR_RETRY_COUNT, RETRY_FOREVER);
            verbs.check("rdma_accept", id, parameters.address());
        }
    }

    void reject(long id, byte[] privateData) {
        try (Arena arena = Arena.ofConfined()) {
            verbs.call(
                    "rdma_reject",
                    id,
                    arena.allocateFrom(JAVA_BYTE, privateData).address(),
                    privateData.length);
        }
    }

    /** The {@code ibv_context} of an id's device. */
    static long context(long id) {
        return Verbs.pointerAt(id);
    }

    static long queuePair(long id) {
        return Verbs.pointerAt(id + ID_QP);
    }

    static InetAddress peer(long id) {
        long address = id + ID_DST_ADDR;
        try {
            return InetAddress.getByAddress(
                    (short) Verbs.intAt(address) == AF_INET6
                            ? Verbs.bytesAt(address + SIN6_ADDR, 16)
                            : Verbs.bytesAt(address + SIN_ADDR, 4));
        } catch (UnknownHostException e) {
            throw new AssertionError("both lengths are valid", e);
        }
    }
}
