package io.ashlar.systemtests.nvme;

import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * One path of a host to a node: an admin queue and one I/O queue, for namespaces with blocks of 512
 * bytes. It sends keep-alives and asks for asynchronous events only if told to.
 */
public final class NvmeController implements AutoCloseable {
    /** The status after which a multipath host retries a command. */
    public static final int PATH_ERROR = 0x300;

    private static final int BLOCK_BYTES = 512;
    private static final int FUSE_OFFSET = 9;
    private static final int IDENTIFY = 0x06;
    private static final int SET_FEATURES = 0x09;
    private static final int EVENT_REQUEST = 0x0C;
    private static final int KEEP_ALIVE = 0x18;
    private static final int EVENT_CONFIGURATION = 0x0B;
    private static final int ANA_CHANGE_NOTICES = 1 << 11;
    private static final int FABRICS = 0x7F;
    private static final int ANY_CONTROLLER = 0xFFFF;
    private static final int ENABLE = 0x0046_0001;
    private static final int SHUTDOWN = 0x4000;
    private static final byte[] NONE = {};

    private final NvmeQueue admin;
    private final NvmeQueue io;
    private final Duration keepAlive;
    private int triesMax = 20;

    public NvmeController(InetSocketAddress port, String subsystem, String host)
            throws IOException {
        this(port, subsystem, host, Duration.ofSeconds(30));
    }

    /**
     * @param timeout for each answer; after it the controller must be closed
     */
    public NvmeController(InetSocketAddress port, String subsystem, String host, Duration timeout)
            throws IOException {
        this(port, subsystem, host, timeout, Duration.ZERO);
    }

    /**
     * @param keepAlive if positive, the timeout of the admin queue and of connecting; {@link
     *     #startAdminTraffic} must follow
     */
    NvmeController(
            InetSocketAddress port,
            String subsystem,
            String host,
            Duration timeout,
            Duration keepAlive)
            throws IOException {
        this.keepAlive = keepAlive;
        Duration adminTimeout = keepAlive.isPositive() ? keepAlive : timeout;
        admin = new NvmeQueue(port, adminTimeout);
        NvmeQueue opened = null;
        try {
            int id = (int) connect(admin, 0, ANY_CONTROLLER, subsystem, host) & 0xFFFF;
            ByteBuffer enable = NvmeQueue.entry(FABRICS, 0x00).putInt(44, 0x14).putInt(48, ENABLE);
            succeeded(admin.execute(enable, NONE, 0));
            opened = new NvmeQueue(port, adminTimeout);
            connect(opened, 1, id, subsystem, host);
            opened.setTimeout(timeout);
        } catch (IOException e) {
            admin.close();
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
        io = opened;
    }

    /**
     * Starts the keep-alives, if any.
     *
     * @param requestsEvents whether to keep an event request outstanding, as Linux does, so that
     *     the node can ping this host
     */
    void startAdminTraffic(boolean requestsEvents) throws IOException {
        if (requestsEvents) {
            ByteBuffer configure = NvmeQueue.entry(SET_FEATURES, 0);
            configure.putInt(40, EVENT_CONFIGURATION).putInt(44, ANA_CHANGE_NOTICES);
            succeeded(admin.execute(configure, NONE, 0));
            submitAdmin(EVENT_REQUEST);
        }
        if (keepAlive.isPositive()) {
            Thread.ofVirtual().start(this::sendKeepAlives);
        }
        if (requestsEvents || keepAlive.isPositive()) {
            admin.setTimeout(
                    keepAlive.isPositive()
                            ? keepAlive.plus(MultipathOptions.PING_INTERVAL)
                            : Duration.ZERO);
            Thread.ofVirtual().start(this::readAdminCompletions);
        }
    }

    /**
     * Announces the end of this controller, as {@code nvme disconnect} does. Otherwise it counts as
     * lost.
     */
    public void shutDown() throws IOException {
        ByteBuffer set =
                NvmeQueue.entry(FABRICS, 0x00).putInt(44, 0x14).putInt(48, ENABLE | SHUTDOWN);
        succeeded(admin.execute(set, NONE, 0));
    }

    private void submitAdmin(int opcode) throws IOException {
        admin.send(admin.capsule(NvmeQueue.entry(opcode, 0), NONE, 0));
    }

    private void sendKeepAlives() {
        try {
            while (true) {
                submitAdmin(KEEP_ALIVE);
                Thread.sleep(MultipathOptions.PING_INTERVAL);
            }
        } catch (IOException | InterruptedException e) {
            // The controller has ended, which its next I/O command reports.
        }
    }

    private void readAdminCompletions() {
        // Without keep-alives, only the I/O queue's own timeout or error ends a command.
        try (NvmeQueue ending = keepAlive.isPositive() ? io : null) {
            while (true) {
                if (succeeded(admin.completion()).result() != 0) { // only events have a result
                    submitAdmin(EVENT_REQUEST);
                }
            }
        } catch (IOException e) {
            // The controller has ended, which its next I/O command reports.
        }
    }

    private long connect(
            NvmeQueue queue, int queueId, int controller, String subsystem, String host)
            throws IOException {
        ByteBuffer entry = NvmeQueue.entry(FABRICS, 0x01);
        entry.putShort(42, (short) queueId).putShort(44, (short) 31);
        entry.putInt(48, queueId == 0 ? (int) keepAlive.toMillis() : 0);
        ByteBuffer data = NvmeQueue.buffer(1024).putLong(0, 1).putShort(16, (short) controller);
        data.put(256, subsystem.getBytes(StandardCharsets.UTF_8));
        data.put(512, host.getBytes(StandardCharsets.UTF_8));
        return succeeded(queue.execute(entry, data.array(), 0)).result();
    }

    private static NvmeQueue.Completion succeeded(NvmeQueue.Completion completion)
            throws IOException {
        if (completion.status() != 0) {
            throw new NvmeError(completion.status());
        }
        return completion;
    }

    private static ByteBuffer transfer(int opcode, int namespace, long block, int bytes) {
        return NvmeQueue.entry(opcode, namespace)
                .putLong(40, block)
                .putInt(48, bytes / BLOCK_BYTES - 1);
    }

    private NvmeQueue.Completion retrying(ByteBuffer entry, byte[] out, int inBytes)
            throws IOException {
        NvmeQueue.Completion completion = io.execute(entry, out, inBytes);
        for (int tries = 1; completion.status() == PATH_ERROR && tries < triesMax; tries++) {
            completion = io.execute(entry, out, inBytes);
        }
        return succeeded(completion);
    }

    /** Limits how often a read or write is sent if it ends with path errors. */
    public void limitTries(int tries) {
        triesMax = tries;
    }

    /** Writes up to 8 KiB; retries after path errors. */
    public void write(int namespace, long block, byte[] data) throws IOException {
        retrying(transfer(0x01, namespace, block, data.length), data, 0);
    }

    /** Retries after path errors. */
    public byte[] read(int namespace, long block, int bytes) throws IOException {
        return retrying(transfer(0x02, namespace, block, bytes), NONE, bytes).data();
    }

    /**
     * Writes with data outside the capsule, once.
     *
     * @param sentBytes after which it stops sending
     * @return whether the write has succeeded
     */
    boolean tryWrite(int namespace, byte[] data, int sentBytes) throws IOException {
        NvmeQueue.Completion completion =
                io.transfer(transfer(0x01, namespace, 0, data.length), data, sentBytes);
        return completion != null && completion.status() == 0;
    }

    /** NAWUPF of Identify Namespace, in bytes. */
    int atomicBytes(int namespace) throws IOException {
        byte[] data =
                succeeded(admin.execute(NvmeQueue.entry(IDENTIFY, namespace), NONE, 4096)).data();
        return (Short.toUnsignedInt(NvmeQueue.buffer(data.length).put(data).getShort(36)) + 1)
                * BLOCK_BYTES;
    }

    /** Sends a fused Compare and Write of the first block, and returns the statuses of both. */
    List<Integer> compareAndWrite(int namespace, byte[] expected, byte[] data) throws IOException {
        byte[] compare = io.capsule(transfer(0x05, namespace, 0, BLOCK_BYTES), expected, 0);
        byte[] write = io.capsule(transfer(0x01, namespace, 0, BLOCK_BYTES), data, 0);
        compare[FUSE_OFFSET] |= 1;
        write[FUSE_OFFSET] |= 2;
        io.send(compare);
        io.send(write);
        return List.of(io.completion().status(), io.completion().status());
    }

    /** Sends a read without waiting for it; at most 32 may be outstanding. */
    public void submitRead(int namespace, long block, int bytes) throws IOException {
        io.send(io.capsule(transfer(0x02, namespace, block, bytes), NONE, bytes));
    }

    /** Returns the data of the submitted read that completes next. */
    public byte[] nextRead() throws IOException {
        return succeeded(io.completion()).data();
    }

    /** A write of which the network still holds the end. */
    public interface DelayedWrite {
        /** Delivers the rest; returns the command's status. */
        int deliver() throws IOException;
    }

    /** Sends only the first {@code sentBytes} of a write's PDU. */
    public DelayedWrite delayWrite(int namespace, long block, byte[] data, int sentBytes)
            throws IOException {
        byte[] pdu = io.capsule(transfer(0x01, namespace, block, data.length), data, 0);
        io.send(Arrays.copyOf(pdu, sentBytes));
        return () -> {
            io.send(Arrays.copyOfRange(pdu, sentBytes, pdu.length));
            return io.completion().status();
        };
    }

    @Override
    public void close() throws IOException {
        try (NvmeQueue first = io;
                NvmeQueue second = admin) {
            // closes both
        }
    }
}
