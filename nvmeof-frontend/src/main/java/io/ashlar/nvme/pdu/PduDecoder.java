package io.ashlar.nvme.pdu;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.DataArea;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Cuts a byte stream into PDUs, section 3.6.2.1: header, header digest, padding, data, data digest.
 * It holds at most one header; data goes straight from the socket's buffer to where the {@link
 * Receiver} wants it. Each input buffer is consumed completely, so a PDU's first byte is always
 * reported during the read that delivered it. Owned by the connection's shard.
 */
public final class PduDecoder {
    private static final int DIGEST_BYTES = 4;
    private static final int HEADER_BYTES_MAX = IcReqPdu.BYTES;

    /** Receives the stream's events, in order. */
    public interface Receiver {
        /** The first byte of a PDU has arrived; the header may be incomplete. */
        void onFirstByte();

        /**
         * The header is complete and intact. The receiver may choose the data's destination with
         * {@link DataArea#use} or discard it with {@link DataArea#skip}; otherwise a new array is
         * allocated.
         */
        void onHeader(HostPdu pdu, DataArea area);

        /**
         * The PDU is complete.
         *
         * @param dataIntact false if the data digest was wrong
         */
        void onPdu(HostPdu pdu, DataArea area, boolean dataIntact);

        /**
         * The stream is invalid; nothing more will be decoded.
         *
         * @param information as in {@link C2hTermReqPdu}
         */
        void onBroken(FatalError status, int information, String reason);
    }

    private enum Part {
        COMMON,
        HEADER,
        HEADER_DIGEST,
        PADDING,
        DATA,
        DATA_DIGEST,
        BROKEN
    }

    private final Receiver receiver;
    private final int capsuleBytesMax;
    private final int transferBytesMax;
    private final ByteBuf header = Unpooled.buffer(HEADER_BYTES_MAX, HEADER_BYTES_MAX);
    private final byte[] small = new byte[DIGEST_BYTES];
    private final DataArea area = new DataArea();
    private boolean headerDigest;
    private boolean dataDigest;
    private Part part = Part.COMMON;

    /** Bytes of the current part received so far. */
    private int filled;

    private int headerBytes;
    private int paddingBytes;
    private boolean hasDataDigest;
    private HostPdu pdu = new H2cTermReqPdu(0, 0);

    /**
     * @param capsuleBytesMax most data in a command capsule, in bytes
     * @param transferBytesMax most data of one {@link H2cDataPdu}, in bytes
     */
    public PduDecoder(Receiver receiver, int capsuleBytesMax, int transferBytesMax) {
        this.receiver = receiver;
        this.capsuleBytesMax = capsuleBytesMax;
        this.transferBytesMax = transferBytesMax;
    }

    /** Sets the digests from the next PDU on. */
    public void configure(boolean withHeaderDigest, boolean withDataDigest) {
        headerDigest = withHeaderDigest;
        dataDigest = withDataDigest;
    }

    /** A copy of the current header, as far as it has arrived. */
    public byte[] headerBytes() {
        byte[] copy = new byte[Math.max(headerBytes, Header.BYTES)];
        header.getBytes(0, copy);
        return copy;
    }

    /** Nothing more is decoded. */
    public void stop() {
        part = Part.BROKEN;
    }

    /** Consumes all bytes of {@code in}; the caller releases it. */
    public void decode(ByteBuf in) {
        while (in.isReadable() && part != Part.BROKEN) {
            switch (part) {
                case COMMON -> onCommonBytes(in);
                case HEADER -> {
                    if (fill(in, header.array(), Header.BYTES, headerBytes - Header.BYTES)) {
                        afterHeader();
                    }
                }
                case HEADER_DIGEST -> {
                    if (fill(in, small, 0, DIGEST_BYTES)) {
                        checkHeaderDigest();
                    }
                }
                case PADDING -> {
                    if (skip(in, paddingBytes)) {
                        part = Part.DATA;
                    }
                }
                case DATA -> {
                    if (area.isSkipped()
                            ? skip(in, area.length())
                            : fill(in, area.array(), area.offset(), area.length())) {
                        afterData();
                    }
                }
                case DATA_DIGEST -> {
                    if (fill(in, small, 0, DIGEST_BYTES)) {
                        // the digest of discarded data is ignored
                        complete(area.isSkipped() || area.checksum() == digest());
                    }
                }
                case BROKEN -> in.skipBytes(in.readableBytes());
            }
        }
        if (part == Part.BROKEN) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void onCommonBytes(ByteBuf in) {
        if (filled == 0) {
            receiver.onFirstByte();
        }
        if (!fill(in, header.array(), 0, Header.BYTES)) {
            return;
        }
        header.setIndex(0, HEADER_BYTES_MAX);
        int type = header.getUnsignedByte(Header.TYPE);
        headerBytes = HostPdu.headerBytes(type);
        if (headerBytes == 0) {
            broken(Header.TYPE, "hosts send no PDU of type " + type);
        } else {
            part = Part.HEADER;
        }
    }

    private void broken(int field, String reason) {
        broken(FatalError.INVALID_HEADER_FIELD, field, reason);
    }

    private void broken(FatalError status, int information, String reason) {
        part = Part.BROKEN;
        receiver.onBroken(status, information, reason);
    }

    /** Terminate requests and the first PDU have no digests, whatever was agreed on. */
    private boolean hasDigests() {
        int type = header.getUnsignedByte(Header.TYPE);
        return type == CapsuleCmdPdu.TYPE || type == H2cDataPdu.TYPE;
    }

    private void afterHeader() {
        if (headerDigest && hasDigests()) {
            part = Part.HEADER_DIGEST;
        } else {
            headerComplete();
        }
    }

    private void checkHeaderDigest() {
        if (Crc32c.of(header.array(), 0, headerBytes) == digest()) {
            headerComplete();
        } else {
            broken(FatalError.HEADER_DIGEST_ERROR, digest(), "header digest is wrong");
        }
    }

    private int digest() {
        return (small[0] & 0xFF)
                | (small[1] & 0xFF) << 8
                | (small[2] & 0xFF) << 16
                | (small[3] & 0xFF) << 24;
    }

    /** Validates the lengths before any memory is allocated. */
    private void headerComplete() {
        int flags = header.getUnsignedByte(Header.FLAGS);
        int hlen = header.getUnsignedByte(Header.HLEN);
        long plen = header.getUnsignedIntLE(Header.PLEN);
        boolean hasHeaderDigest = headerDigest && hasDigests();
        if (hlen != headerBytes) {
            broken(Header.HLEN, "header length " + hlen + ", it is " + headerBytes);
            return;
        }
        if (hasHeaderDigest != ((flags & Header.HDGST) != 0) && hasDigests()) {
            broken(Header.FLAGS, "header digest is not as agreed");
            return;
        }
        int begin = headerBytes + (hasHeaderDigest ? DIGEST_BYTES : 0);
        if (plen < begin) {
            broken(Header.PLEN, "length " + plen + " is less than the header's");
            return;
        }
        hasDataDigest = dataDigest && hasDigests() && plen > begin;
        long dataBytes = 0;
        paddingBytes = 0;
        if (plen > begin) {
            if (hasDataDigest != ((flags & Header.DDGST) != 0) && hasDigests()) {
                broken(Header.FLAGS, "data digest is not as agreed");
                return;
            }
            int pdo = hasDigests() ? header.getUnsignedByte(Header.PDO) : begin;
            dataBytes = plen - pdo - (hasDataDigest ? DIGEST_BYTES : 0);
            if (pdo < begin || pdo % 4 != 0 || dataBytes <= 0) {
                broken(Header.PDO, "data offset " + pdo + " in " + plen + " bytes");
                return;
            }
            paddingBytes = pdo - begin;
        }
        int bytesMax = dataBytesMax();
        if (dataBytes > bytesMax) {
            broken(
                    FatalError.DATA_LIMIT_EXCEEDED,
                    0,
                    dataBytes + " bytes of data, limit " + bytesMax);
            return;
        }
        area.reset((int) dataBytes);
        pdu = HostPdu.decode(header);
        receiver.onHeader(pdu, area);
        if (part == Part.BROKEN) {
            return;
        }
        if (dataBytes == 0) {
            complete(true);
            return;
        }
        if (area.array().length == 0 && !area.isSkipped()) {
            area.use(new byte[(int) dataBytes], 0);
        }
        part = paddingBytes > 0 ? Part.PADDING : Part.DATA;
    }

    private int dataBytesMax() {
        return switch (header.getUnsignedByte(Header.TYPE)) {
            case CapsuleCmdPdu.TYPE -> capsuleBytesMax;
            case H2cDataPdu.TYPE -> transferBytesMax;
            case H2cTermReqPdu.TYPE -> C2hTermReqPdu.DATA_BYTES_MAX;
            default -> 0;
        };
    }

    private void afterData() {
        if (hasDataDigest) {
            part = Part.DATA_DIGEST;
        } else {
            complete(true);
        }
    }

    private void complete(boolean dataIntact) {
        part = Part.COMMON;
        receiver.onPdu(pdu, area, dataIntact);
    }

    /** Whether the part, {@code bytes} long, is complete. */
    private boolean fill(ByteBuf in, byte[] target, int offset, int bytes) {
        int now = Math.min(in.readableBytes(), bytes - filled);
        in.readBytes(target, offset + filled, now);
        return isFilled(now, bytes);
    }

    private boolean skip(ByteBuf in, int bytes) {
        int now = Math.min(in.readableBytes(), bytes - filled);
        in.skipBytes(now);
        return isFilled(now, bytes);
    }

    private boolean isFilled(int now, int bytes) {
        filled += now;
        if (filled < bytes) {
            return false;
        }
        filled = 0;
        return true;
    }
}
