package io.ashlar.systemtests.nvme;

import java.io.IOException;

/** A command that was completed with an error status. */
public final class NvmeError extends IOException {
    private static final int PATH_RELATED = 3;
    private static final int COMMAND_INTERRUPTED = 0x021;

    private final int status;

    NvmeError(int status) {
        super("status 0x" + Integer.toHexString(status));
        this.status = status;
    }

    /** The status code type and the status code. */
    public int status() {
        return status;
    }

    boolean isRetryable() {
        return status >> 8 == PATH_RELATED || status == COMMAND_INTERRUPTED;
    }
}
