package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.Status;

/**
 * The properties of a controller, base specification section 3.1.3: a host uses them to enable it
 * and to shut it down. Owned by the controller's shard.
 */
final class Registers {
    private static final int CAP = 0x00;
    private static final int VS = 0x08;
    private static final int CC = 0x14;
    private static final int CSTS = 0x1C;
    private static final int CRTO = 0x68;

    /** CAP: queues are contiguous; the NVM command set; ready with all of its media. */
    private static final long CAPABILITIES = 1L << 16 | 1L << 37 | 1L << 59;

    /** How long enabling and disabling may take, in units of 500 ms. */
    private static final int TIMEOUT = 60;

    private static final int ENABLE = 1;

    /** CC: command set, memory page size and arbitration; only 0 is supported for each. */
    private static final int CHOICES = 0x0000_3FF0;

    private static final int SHUTDOWN = 0x0000_C000;

    private static final int READY = 1;
    private static final int SHUTDOWN_OCCURS = 1 << 2;
    private static final int SHUTDOWN_COMPLETE = 2 << 2;

    private final Controller controller;
    private final int queueEntriesMax;
    private int configuration;
    private int status;

    /** Counts enables, resets and shutdowns. Only the latest may report that it is complete. */
    private long transitions;

    Registers(Controller controller, int queueEntriesMax) {
        this.controller = controller;
        this.queueEntriesMax = queueEntriesMax;
    }

    boolean isEnabled() {
        return (status & READY) != 0;
    }

    /** Whether the host has requested a shutdown, as it does before it deletes the controller. */
    boolean isShutDown() {
        return (configuration & SHUTDOWN) != 0;
    }

    /** Property Get, section 6.5. */
    void get(Command command, int offset, boolean isLong) {
        if (isLong != (offset == CAP)) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        switch (offset) {
            case CAP ->
                    command.succeed(CAPABILITIES | (long) TIMEOUT << 24 | (queueEntriesMax - 1));
            case VS -> command.succeed(IdentifyController.VERSION);
            case CC -> command.succeed(Integer.toUnsignedLong(configuration));
            case CSTS -> command.succeed(status);
            case CRTO -> command.succeed(TIMEOUT);
            default -> command.fail(Status.INVALID_FIELD);
        }
    }

    /** Property Set, section 6.6. */
    void set(Command command, int offset, boolean isLong, int value) {
        boolean isEnabling = (value & ENABLE) != 0;
        if (offset != CC || isLong || (isEnabling && (value & CHOICES) != 0)) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        boolean wasEnabled = (configuration & ENABLE) != 0;
        boolean isShuttingDown = (value & SHUTDOWN) != 0 && (configuration & SHUTDOWN) == 0;
        configuration = value;
        if (wasEnabled && !isEnabling) {
            controller.events().reset();
            controller.features().reset();
            controller.reservationNotices().reset();
        }
        if (isShuttingDown) {
            int ready = isEnabling ? status & READY : 0;
            endQueues("controller is shut down", SHUTDOWN_OCCURS, ready | SHUTDOWN_COMPLETE);
        } else if (isEnabling && !wasEnabled) {
            transitions++;
            status = READY;
        } else if (!isEnabling && wasEnabled) {
            endQueues("controller is reset", 0, 0);
        }
        command.succeed();
    }

    /** The controller stays ready until earlier commands can no longer take effect. */
    private void endQueues(String reason, int shutdownStatus, int finalStatus) {
        long transition = ++transitions;
        status = (status & READY) | shutdownStatus;
        controller.endIoQueues(
                reason,
                () -> {
                    if (transition == transitions) {
                        status = finalStatus;
                    }
                });
    }
}
