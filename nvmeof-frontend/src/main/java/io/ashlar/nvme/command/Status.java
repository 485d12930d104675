package io.ashlar.nvme.command;

/**
 * Status of commands, base specification section 4.1 (status field): type in bits 8 to 10, code
 * below, and "do not retry" above.
 */
public final class Status {
    public static final int SUCCESS = 0;

    /** The same command would fail again. */
    public static final int DO_NOT_RETRY = 0x4000;

    public static final int INVALID_OPCODE = 0x001 | DO_NOT_RETRY;
    public static final int INVALID_FIELD = 0x002 | DO_NOT_RETRY;
    public static final int COMMAND_ID_CONFLICT = 0x003 | DO_NOT_RETRY;
    public static final int INTERNAL_ERROR = 0x006;
    public static final int ABORT_REQUESTED = 0x007;
    public static final int ABORTED_QUEUE_DELETED = 0x008;
    public static final int ABORTED_FAILED_FUSED = 0x009;
    public static final int ABORTED_MISSING_FUSED = 0x00A | DO_NOT_RETRY;
    public static final int INVALID_NAMESPACE = 0x00B | DO_NOT_RETRY;
    public static final int SEQUENCE_ERROR = 0x00C | DO_NOT_RETRY;
    public static final int DATA_LENGTH_INVALID = 0x00F | DO_NOT_RETRY;
    public static final int SGL_TYPE_INVALID = 0x011 | DO_NOT_RETRY;
    public static final int ATOMIC_WRITE_UNIT_EXCEEDED = 0x014 | DO_NOT_RETRY;
    public static final int SGL_OFFSET_INVALID = 0x016 | DO_NOT_RETRY;
    public static final int HOST_IDENTIFIER_INCONSISTENT_FORMAT = 0x018 | DO_NOT_RETRY;
    public static final int ABORTED_PREEMPTED = 0x01B;
    public static final int NAMESPACE_WRITE_PROTECTED = 0x020 | DO_NOT_RETRY;
    public static final int TRANSIENT_TRANSPORT_ERROR = 0x022;
    public static final int HOST_IDENTIFIER_NOT_INITIALIZED = 0x027 | DO_NOT_RETRY;
    public static final int LBA_OUT_OF_RANGE = 0x080 | DO_NOT_RETRY;
    public static final int CAPACITY_EXCEEDED = 0x081 | DO_NOT_RETRY;
    public static final int RESERVATION_CONFLICT = 0x083 | DO_NOT_RETRY;

    public static final int EVENT_LIMIT_EXCEEDED = 0x105 | DO_NOT_RETRY;
    public static final int INVALID_LOG_PAGE = 0x109 | DO_NOT_RETRY;
    public static final int FEATURE_NOT_SAVEABLE = 0x10D | DO_NOT_RETRY;
    public static final int FEATURE_NOT_CHANGEABLE = 0x10E | DO_NOT_RETRY;
    public static final int CONNECT_INCOMPATIBLE_FORMAT = 0x180 | DO_NOT_RETRY;
    public static final int CONNECT_CONTROLLER_BUSY = 0x181;
    public static final int CONNECT_INVALID_PARAMETERS = 0x182 | DO_NOT_RETRY;
    public static final int CONNECT_INVALID_HOST = 0x184 | DO_NOT_RETRY;
    public static final int INVALID_QUEUE_TYPE = 0x185 | DO_NOT_RETRY;
    public static final int AUTHENTICATION_REQUIRED = 0x191 | DO_NOT_RETRY;

    // of the NVM command set
    public static final int COMMAND_SIZE_LIMIT_EXCEEDED = 0x183 | DO_NOT_RETRY;
    public static final int OVERLAPPING_IO_RANGE = 0x187 | DO_NOT_RETRY;

    public static final int WRITE_FAULT = 0x280;
    public static final int UNRECOVERED_READ_ERROR = 0x281 | DO_NOT_RETRY;
    public static final int COMPARE_FAILURE = 0x285 | DO_NOT_RETRY;

    public static final int INTERNAL_PATH_ERROR = 0x300;
    public static final int ANA_INACCESSIBLE = 0x302;

    private Status() {}

    /** Whether the host is to retry, on this path or another. */
    public static boolean isPathRelated(int status) {
        return (status & 0x700) == INTERNAL_PATH_ERROR;
    }
}
