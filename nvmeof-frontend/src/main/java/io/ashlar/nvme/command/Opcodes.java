package io.ashlar.nvme.command;

/** Opcodes of commands: of the admin queue, of I/O queues, and of Fabrics on both. */
public final class Opcodes {
    // base specification section 5
    public static final int GET_LOG_PAGE = 0x02;
    public static final int IDENTIFY = 0x06;
    public static final int ABORT = 0x08;
    public static final int SET_FEATURES = 0x09;
    public static final int GET_FEATURES = 0x0A;
    public static final int ASYNCHRONOUS_EVENT_REQUEST = 0x0C;
    public static final int KEEP_ALIVE = 0x18;

    // NVM command set specification section 3, and the base specification's flush
    public static final int FLUSH = 0x00;
    public static final int WRITE = 0x01;
    public static final int READ = 0x02;
    public static final int COMPARE = 0x05;
    public static final int WRITE_ZEROES = 0x08;
    public static final int DATASET_MANAGEMENT = 0x09;
    public static final int VERIFY = 0x0C;
    public static final int COPY = 0x19;

    // base specification section 7
    public static final int RESERVATION_REGISTER = 0x0D;
    public static final int RESERVATION_REPORT = 0x0E;
    public static final int RESERVATION_ACQUIRE = 0x11;
    public static final int RESERVATION_RELEASE = 0x15;

    /** All Fabrics commands share this opcode and differ by type, base specification section 6. */
    public static final int FABRICS = 0x7F;

    public static final int PROPERTY_SET = 0x00;
    public static final int CONNECT = 0x01;
    public static final int PROPERTY_GET = 0x04;
    public static final int AUTHENTICATION_SEND = 0x05;
    public static final int AUTHENTICATION_RECEIVE = 0x06;
    public static final int DISCONNECT = 0x08;

    private Opcodes() {}

    /** Whether I/O queues support a command, other than one of Fabrics. */
    public static boolean isOfIo(int opcode) {
        return switch (opcode) {
            case FLUSH, READ, COMPARE, VERIFY -> true;
            case RESERVATION_REGISTER,
                    RESERVATION_REPORT,
                    RESERVATION_ACQUIRE,
                    RESERVATION_RELEASE ->
                    true;
            default -> changesContents(opcode);
        };
    }

    static boolean changesContents(int opcode) {
        return opcode == WRITE
                || opcode == WRITE_ZEROES
                || opcode == DATASET_MANAGEMENT
                || opcode == COPY;
    }
}
