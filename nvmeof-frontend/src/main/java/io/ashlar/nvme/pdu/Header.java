package io.ashlar.nvme.pdu;

/**
 * The common header of all PDUs, section 3.6.2.1: type, flags, length of the header, offset of the
 * data, length of the whole. Numbers are little-endian.
 */
public final class Header {
    /** Length of the common header, in bytes. */
    public static final int BYTES = 8;

    public static final int TYPE = 0;
    static final int FLAGS = 1;
    static final int HLEN = 2;
    static final int PDO = 3;
    static final int PLEN = 4;

    /** A header digest follows the header. */
    static final int HDGST = 0x01;

    /** A data digest follows the data. */
    static final int DDGST = 0x02;

    /** The last PDU with data of a command or of a request for it. */
    static final int LAST = 0x04;

    /** The command has succeeded, and no response capsule follows. */
    static final int SUCCESS = 0x08;

    private Header() {}
}
