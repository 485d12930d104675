package io.ashlar.nvme.rdma;

import io.ashlar.nvme.controller.ControllerLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** The answer to the private data of a connection request, by the RDMA transport specification. */
public sealed interface Handshake {
    /** The private data of the answer. */
    byte[] encode();

    /** The request is valid. */
    record Accept(QueueLayout layout) implements Handshake {
        @Override
        public byte[] encode() {
            return privateData(32, layout.entries());
        }
    }

    /**
     * @param status STS
     * @param reason for the log
     */
    record Reject(int status, String reason) implements Handshake {
        private static final int INVALID_LENGTH = 1;
        private static final int INVALID_FORMAT = 2;
        private static final int INVALID_SEND_QUEUE_SIZE = 4;
        private static final int INVALID_RECEIVE_QUEUE_SIZE = 5;
        private static final int NO_RESOURCES = 6;
        private static final int INVALID_READ_DEPTH = 7;

        public static Reject noResources(String reason) {
            return new Reject(NO_RESOURCES, reason);
        }

        @Override
        public byte[] encode() {
            return privateData(4, status);
        }
    }

    /**
     * @param request RECFMT, QID, HRQSIZE and the zero-based HSQSIZE, of two bytes each
     * @param readDepth how many RDMA READs the host accepts at a time
     */
    static Handshake answer(byte[] request, int readDepth, ControllerLimits limits) {
        if (request.length < 4 * Short.BYTES) {
            return new Reject(Reject.INVALID_LENGTH, request.length + " bytes of private data");
        }
        ByteBuf in = Unpooled.wrappedBuffer(request);
        int format = in.readUnsignedShortLE();
        in.skipBytes(Short.BYTES);
        int hostReceives = in.readUnsignedShortLE();
        int entries = in.readUnsignedShortLE() + 1;
        if (format != 0) {
            return new Reject(Reject.INVALID_FORMAT, "private data of format " + format);
        }
        if (entries > limits.queueEntriesMax()) {
            return new Reject(
                    Reject.INVALID_SEND_QUEUE_SIZE,
                    "queue of " + entries + " entries; the limit is " + limits.queueEntriesMax());
        }
        if (hostReceives == 0) {
            return new Reject(Reject.INVALID_RECEIVE_QUEUE_SIZE, "the host has no receive queue");
        }
        if (readDepth == 0) {
            return new Reject(Reject.INVALID_READ_DEPTH, "the host accepts no RDMA READ");
        }
        // An admin queue has no in-capsule data by the specification, but SPDK sends some.
        return new Accept(new QueueLayout(entries, limits.capsuleBytesMax()));
    }

    /** Format 0, and one field. */
    private static byte[] privateData(int bytes, int field) {
        byte[] data = new byte[bytes];
        Unpooled.wrappedBuffer(data).setShortLE(Short.BYTES, field);
        return data;
    }
}
