package io.ashlar.iscsi.pdu;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Splits a byte stream into PDUs, RFC 7143 section 11.1: header, additional headers, header digest,
 * data, padding, data digest. It buffers at most one header; data is copied from the socket's
 * buffer directly to the {@link Receiver}'s destination. All input is consumed immediately, so that
 * a PDU's start is always reported during the read that delivered it. Owned by the connection's
 * shard.
 */
public final class PduDecoder {
    /** A digest, section 13.1, in bytes. */
    static final int DIGEST_BYTES = 4;

    /** Receives the stream's events, in order. */
    public interface Receiver {
        /** The first byte of a PDU has arrived. The header may be incomplete. */
        void onFirstByte();

        /**
         * The header is complete and intact. The receiver may choose the data's destination with
         * {@link DataArea#use}, or discard it with {@link DataArea#skip}; otherwise a new array is
         * allocated.
         */
        void onHeader(InitiatorPdu pdu, DataArea area);

        /**
         * The PDU is complete.
         *
         * @param dataIntact false if the data digest was wrong
         */
        void onPdu(InitiatorPdu pdu, DataArea area, boolean dataIntact);

        /** The stream is corrupt, and nothing more will be decoded. */
        void onBroken(String reason);
    }

    private static final byte[] NONE = new byte[0];

    private enum Part {
        HEADER,
        ADDITIONAL,
        HEADER_DIGEST,
        DATA,
        PADDING,
        DATA_DIGEST,
        BROKEN
    }

    private final Receiver receiver;
    private final ByteBuf header = Unpooled.buffer(Bhs.BYTES, Bhs.BYTES);
    private final byte[] small = new byte[DIGEST_BYTES];
    private final DataArea area = new DataArea();
    private byte[] additional = NONE;
    private int dataBytesMax;
    private boolean headerDigest;
    private boolean dataDigest;

    /** The expected value of the next digest. */
    private int digest;

    private Part part = Part.HEADER;

    /** Bytes received of the current part. */
    private int filled;

    private InitiatorPdu pdu = new UnknownPdu(0, 0);

    /**
     * @param dataBytesMax longest data segment that is accepted, in bytes
     */
    public PduDecoder(Receiver receiver, int dataBytesMax) {
        this.receiver = receiver;
        this.dataBytesMax = dataBytesMax;
    }

    /** Sets the parameters for the following PDUs. */
    public void configure(boolean withHeaderDigest, boolean withDataDigest, int bytesMax) {
        headerDigest = withHeaderDigest;
        dataDigest = withDataDigest;
        dataBytesMax = bytesMax;
    }

    /** Returns a copy of the current PDU's header, for a Reject. */
    public byte[] headerBytes() {
        return header.array().clone();
    }

    /** Stops decoding. */
    public void stop() {
        part = Part.BROKEN;
    }

    /** Consumes all bytes of {@code in}, without retaining it. */
    public void decode(ByteBuf in) {
        while (in.isReadable() && part != Part.BROKEN) {
            switch (part) {
                case HEADER -> onHeaderBytes(in);
                case ADDITIONAL -> {
                    if (fill(in, additional, 0, additional.length)) {
                        afterAdditional();
                    }
                }
                case HEADER_DIGEST -> {
                    if (fill(in, small, 0, DIGEST_BYTES)) {
                        checkHeaderDigest();
                    }
                }
                case DATA -> {
                    if (area.isSkipped()
                            ? skip(in, area.length())
                            : fill(in, area.array(), area.offset(), area.length())) {
                        afterData();
                    }
                }
                case PADDING -> {
                    if (fill(in, small, 0, Bhs.padded(area.length()) - area.length())) {
                        afterPadding();
                    }
                }
                case DATA_DIGEST -> {
                    if (fill(in, small, 0, DIGEST_BYTES)) {
                        complete(digestMatches());
                    }
                }
                case BROKEN -> in.skipBytes(in.readableBytes());
            }
        }
        if (part == Part.BROKEN) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void onHeaderBytes(ByteBuf in) {
        if (filled == 0) {
            receiver.onFirstByte();
        }
        if (!fill(in, header.array(), 0, Bhs.BYTES)) {
            return;
        }
        header.setIndex(0, Bhs.BYTES);
        int additionalBytes = 4 * header.getUnsignedByte(Bhs.TOTAL_AHS_LENGTH);
        int dataBytes = header.getUnsignedMedium(Bhs.DATA_SEGMENT_LENGTH);
        if (!headerDigest && dataBytes > dataBytesMax) {
            tooLong(dataBytes);
            return;
        }
        area.reset(dataBytes);
        additional = additionalBytes == 0 ? NONE : new byte[additionalBytes];
        if (additionalBytes > 0) {
            part = Part.ADDITIONAL;
        } else {
            afterAdditional();
        }
    }

    private void tooLong(int dataBytes) {
        broken("data segment of " + dataBytes + " bytes, limit " + dataBytesMax);
    }

    private void broken(String reason) {
        part = Part.BROKEN;
        receiver.onBroken(reason);
    }

    private void afterAdditional() {
        if (headerDigest) {
            part = Part.HEADER_DIGEST;
        } else {
            headerComplete();
        }
    }

    private void checkHeaderDigest() {
        int basic = Crc32c.of(header.array(), 0, Bhs.BYTES);
        digest = and(basic, additional, additional.length);
        if (!digestMatches()) {
            // not even the length can be trusted, so the next header cannot be found (7.7)
            broken("header digest is wrong");
        } else if (area.length() > dataBytesMax) {
            tooLong(area.length());
        } else {
            headerComplete();
        }
    }

    private void headerComplete() {
        try {
            pdu = InitiatorPdu.decode(header, additional);
        } catch (WireFormatException e) {
            broken(String.valueOf(e.getMessage()));
            return;
        }
        receiver.onHeader(pdu, area);
        if (part == Part.BROKEN) {
            return;
        }
        if (area.length() == 0) {
            complete(true);
            return;
        }
        if (area.array().length == 0 && !area.isSkipped()) {
            area.use(new byte[area.length()], 0);
        }
        part = Part.DATA;
    }

    private void afterData() {
        if (dataDigest && !area.isSkipped()) {
            digest = area.checksum();
        }
        if (Bhs.padded(area.length()) > area.length()) {
            part = Part.PADDING;
        } else if (dataDigest) {
            part = Part.DATA_DIGEST;
        } else {
            complete(true);
        }
    }

    private void afterPadding() {
        if (dataDigest) {
            digest = and(digest, small, Bhs.padded(area.length()) - area.length());
            part = Part.DATA_DIGEST;
        } else {
            complete(true);
        }
    }

    private static int and(int before, byte[] next, int bytes) {
        return bytes == 0 ? before : Crc32c.combine(before, Crc32c.of(next, 0, bytes), bytes);
    }

    /**
     * Digests are sent with their lowest byte first, as the examples of RFC 7143 appendix A show.
     */
    private boolean digestMatches() {
        return (byte) digest == small[0]
                && (byte) (digest >>> 8) == small[1]
                && (byte) (digest >>> 16) == small[2]
                && (byte) (digest >>> 24) == small[3];
    }

    private void complete(boolean dataIntact) {
        part = Part.HEADER;
        receiver.onPdu(pdu, area, dataIntact);
    }

    /** Whether the part, {@code bytes} long, is complete. */
    private boolean fill(ByteBuf in, byte[] target, int offset, int bytes) {
        int now = Math.min(in.readableBytes(), bytes - filled);
        in.readBytes(target, offset + filled, now);
        return isFilled(now, bytes);
    }

    /** Like {@link #fill}, for discarded data, whose checksum is still computed. */
    private boolean skip(ByteBuf in, int bytes) {
        int now = Math.min(in.readableBytes(), bytes - filled);
        if (dataDigest) {
            int sum = Crc32c.of(in.nioBuffer(in.readerIndex(), now));
            digest = filled == 0 ? sum : Crc32c.combine(digest, sum, now);
        }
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
