package io.ashlar.common.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A minimal NVMe/TCP host for load generation: one controller with one I/O queue, and no
 * authentication or keep-alive. Not thread-safe.
 */
public final class NvmeInitiator extends Initiator {
    private static final byte[] NO_DATA = {};

    private static final int WRITE = 0x01;
    private static final int READ = 0x02;
    private static final int FABRICS = 0x7F;
    private static final int PROPERTY_SET = 0x00;
    private static final int CONNECT = 0x01;

    private static final int CONNECT_BYTES = 1024;
    private static final int ANY_CONTROLLER = 0xFFFF;
    private static final int QUEUE_ENTRIES = 64;
    private static final int CONFIGURATION = 0x14;

    /** CC.EN, with the sizes of queue entries. */
    private static final int ENABLED = 0x0046_0001;

    private static final int PATH_ERRORS = 3;
    private static final int COMMAND_INTERRUPTED = 0x21;

    private final NvmeQueue admin;
    private final NvmeQueue io;
    private final int namespace;
    private final int blockBytes;

    private NvmeInitiator(NvmeQueue admin, NvmeQueue io, int namespace, int blockBytes) {
        this.admin = admin;
        this.io = io;
        this.namespace = namespace;
        this.blockBytes = blockBytes;
    }

    /**
     * Creates and enables a controller.
     *
     * @param name this host's NQN
     * @param blockBytes a logical block of the volume
     */
    public static NvmeInitiator connect(
            InetSocketAddress portal, String name, String subsystem, int namespace, int blockBytes)
            throws IOException {
        NvmeQueue admin = new NvmeQueue(portal);
        NvmeQueue io = null;
        try {
            int controller = connect(admin, 0, name, subsystem, ANY_CONTROLLER);
            ByteBuffer enable = NvmeQueue.entry(FABRICS).put(4, (byte) PROPERTY_SET);
            execute(admin, enable.putInt(44, CONFIGURATION).putInt(48, ENABLED), NO_DATA);
            io = new NvmeQueue(portal);
            connect(io, 1, name, subsystem, controller);
            return new NvmeInitiator(admin, io, namespace, blockBytes);
        } catch (IOException e) {
            admin.close();
            if (io != null) {
                io.close();
            }
            throw e;
        }
    }

    /** Returns the controller's id. */
    private static int connect(
            NvmeQueue queue, int id, String name, String subsystem, int controller)
            throws IOException {
        ByteBuffer data = NvmeQueue.buffer(CONNECT_BYTES);
        data.putLong(0, ProcessHandle.current().pid()).putShort(16, (short) controller);
        data.put(256, subsystem.getBytes(StandardCharsets.UTF_8));
        data.put(512, name.getBytes(StandardCharsets.UTF_8));
        ByteBuffer entry = NvmeQueue.entry(FABRICS).put(4, (byte) CONNECT);
        entry.putShort(42, (short) id).putShort(44, (short) (QUEUE_ENTRIES - 1));
        return execute(queue, entry, data.array()) & 0xFFFF;
    }

    /** Runs a command to its end, and returns the first word of its completion. */
    private static int execute(NvmeQueue queue, ByteBuffer entry, byte[] data) throws IOException {
        queue.submit(entry, 0, data, data.length);
        queue.flush();
        ByteBuffer response = queue.receive();
        if (response.get(0) != NvmeQueue.RESPONSE) {
            throw unexpected(response);
        }
        if (status(response) != 0) {
            throw failure(status(response));
        }
        return response.getInt(8);
    }

    private static int status(ByteBuffer response) {
        return response.getShort(22) >> 1 & 0x7FF;
    }

    private static IOException failure(int status) {
        return new IOException(
                String.format(Locale.ROOT, "a command ended with NVMe status %03xh", status));
    }

    private static IOException unexpected(ByteBuffer pdu) {
        return new IOException(
                String.format(Locale.ROOT, "the target sent PDU type %02xh", pdu.get(0)));
    }

    @Override
    boolean maySend() {
        return true; // no workload is as deep as the queue
    }

    @Override
    void command(int tag, Task task) throws IOException {
        ByteBuffer entry = NvmeQueue.entry(task.isWrite() ? WRITE : READ).putInt(4, namespace);
        entry.putLong(40, task.offset() / blockBytes).putInt(48, task.bytes() / blockBytes - 1);
        io.submit(entry, tag, task.isWrite() ? payload : NO_DATA, task.bytes());
    }

    @Override
    void flush() throws IOException {
        io.flush();
    }

    /** With flow control, which Connect leaves on, every command ends with a response. */
    @Override
    int answer(Task[] tasks) throws IOException {
        ByteBuffer pdu = io.receive();
        switch (pdu.get(0)) {
            case NvmeQueue.R2T -> io.transfer(pdu, payload);
            case NvmeQueue.C2H_DATA -> {}
            case NvmeQueue.RESPONSE -> {
                int tag = pdu.getShort(20);
                int status = status(pdu);
                if (status == 0) {
                    return tag;
                }
                boolean isTransient = status >> 8 == PATH_ERRORS || status == COMMAND_INTERRUPTED;
                if (!isTransient || !tasks[tag].mayRepeat()) {
                    throw failure(status);
                }
                command(tag, tasks[tag]);
            }
            default -> throw unexpected(pdu);
        }
        return NONE;
    }

    @Override
    public void close() throws IOException {
        try (admin) {
            io.close();
        }
    }
}
