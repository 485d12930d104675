package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.Feature;
import io.ashlar.nvme.command.HealthLog;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import java.util.HexFormat;

/**
 * Get Features and Set Features of one controller, base specification sections 5.15 and 5.27. No
 * feature is saveable. Owned by the controller's shard.
 */
final class Features {
    private static final int HOST_IDENTIFIER_BYTES = 16;

    /** The arbitration burst; weights apply only to weighted round robin. */
    private static final int BURST = 0x07;

    private static final int POWER_STATE = 0x1F;
    private static final int TIME_LIMIT = 0xFFFF;
    private static final int DEALLOCATED_BLOCK_ERROR = 1 << 16;

    // TMPSEL and THSEL
    private static final int COMPOSITE = 0;
    private static final int ALL_SENSORS = 0x0F;
    private static final int OVER = 0;
    private static final int UNDER = 1;

    private final Controller controller;

    // Both are hints that the controller may ignore, so they are only stored.
    private int arbitrationBurst;
    private int disableNormalAtomicity;

    /** In kelvins, by THSEL. */
    private final int[] thresholds = new int[2];

    Features(Controller controller) {
        this.controller = controller;
        reset();
    }

    /** Restores the defaults. */
    void reset() {
        arbitrationBurst = 0;
        disableNormalAtomicity = 0;
        thresholds[OVER] = HealthLog.TEMPERATURE_WARNING;
        thresholds[UNDER] = 0;
    }

    Payload effectsLog() {
        return Feature.effectsLog(controller.isDiscovery());
    }

    boolean hasTemperatureWarning() {
        return HealthLog.TEMPERATURE >= thresholds[OVER]
                || HealthLog.TEMPERATURE <= thresholds[UNDER];
    }

    void get(Command command) {
        SubmissionEntry entry = command.entry();
        Feature feature = Feature.find(entry.dword10() & 0xFF, controller.isDiscovery());
        // Only current values can be selected, as ONCS says.
        if (feature == null || (entry.dword10() >>> 8 & 0x07) != 0) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        switch (feature) {
            case ARBITRATION -> command.succeed(arbitrationBurst);
            case POWER_MANAGEMENT, ERROR_RECOVERY -> command.succeed(0);
            case TEMPERATURE_THRESHOLD -> getThreshold(command, entry.dword11());
            case VOLATILE_WRITE_CACHE -> command.succeed(1);
            case NUMBER_OF_QUEUES -> command.succeed(queues(controller.queuesMax()));
            case WRITE_ATOMICITY -> command.succeed(disableNormalAtomicity);
            case ASYNCHRONOUS_EVENTS ->
                    command.succeed(Integer.toUnsignedLong(controller.events().configuration()));
            case KEEP_ALIVE_TIMER -> command.succeed(roundedUp(controller.keepAliveMillis()));
            case HOST_IDENTIFIER -> getHostIdentifier(command);
            case RESERVATION_NOTIFICATION_MASK, RESERVATION_PERSISTENCE ->
                    ReservationFeatures.get(command);
        }
    }

    void set(Command command) {
        SubmissionEntry entry = command.entry();
        Feature feature = Feature.find(entry.dword10() & 0xFF, controller.isDiscovery());
        if (feature == null) {
            command.fail(Status.INVALID_FIELD);
        } else if (entry.dword10() < 0) {
            command.fail(Status.FEATURE_NOT_SAVEABLE);
        } else {
            set(command, feature, entry.dword11());
        }
    }

    private void set(Command command, Feature feature, int value) {
        switch (feature) {
            case ARBITRATION -> {
                arbitrationBurst = value & BURST;
                command.succeed();
            }
            case POWER_MANAGEMENT ->
                    succeedIf(command, (value & POWER_STATE) == 0, Status.INVALID_FIELD);
            case TEMPERATURE_THRESHOLD -> setThreshold(command, value);
            case ERROR_RECOVERY -> {
                if ((value & DEALLOCATED_BLOCK_ERROR) != 0) {
                    command.fail(Status.INVALID_FIELD);
                } else {
                    succeedIf(command, (value & TIME_LIMIT) == 0, Status.FEATURE_NOT_CHANGEABLE);
                }
            }
            case VOLATILE_WRITE_CACHE ->
                    succeedIf(command, (value & 1) == 1, Status.FEATURE_NOT_CHANGEABLE);
            case NUMBER_OF_QUEUES -> setQueues(command, value & 0xFFFF, value >>> 16);
            case WRITE_ATOMICITY -> {
                disableNormalAtomicity = value & 1;
                command.succeed();
            }
            case ASYNCHRONOUS_EVENTS -> {
                controller.events().configure(value);
                command.succeed();
            }
            case KEEP_ALIVE_TIMER -> {
                controller.keepAlive(Integer.toUnsignedLong(value));
                command.succeed();
            }
            case HOST_IDENTIFIER -> command.fail(Status.SEQUENCE_ERROR); // Connect has set it
            case RESERVATION_NOTIFICATION_MASK, RESERVATION_PERSISTENCE ->
                    ReservationFeatures.set(command);
        }
    }

    private static void succeedIf(Command command, boolean isAccepted, int otherwise) {
        if (isAccepted) {
            command.succeed();
        } else {
            command.fail(otherwise);
        }
    }

    private static long roundedUp(long millis) {
        int unit = IdentifyController.KEEP_ALIVE_GRANULARITY_MILLIS;
        return Math.min(Math.ceilDiv(millis, unit) * unit, 0xFFFF_FFFFL);
    }

    private void getHostIdentifier(Command command) {
        SubmissionEntry entry = command.entry();
        if ((entry.dword11() & 1) == 0 || entry.sglLength() < HOST_IDENTIFIER_BYTES) {
            command.fail(Status.INVALID_FIELD); // it has 128 bits
        } else {
            command.succeedWith(Payload.of(HexFormat.of().parseHex(controller.hostId())));
        }
    }

    private void getThreshold(Command command, int selection) {
        int kind = selection >>> 20 & 0x03;
        if ((selection >>> 16 & 0x0F) != COMPOSITE || kind > UNDER) {
            command.fail(Status.INVALID_FIELD);
        } else {
            command.succeed(thresholds[kind]);
        }
    }

    private void setThreshold(Command command, int value) {
        int sensor = value >>> 16 & 0x0F;
        int kind = value >>> 20 & 0x03;
        if ((sensor != COMPOSITE && sensor != ALL_SENSORS) || kind > UNDER) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        boolean hadWarning = hasTemperatureWarning();
        thresholds[kind] = value & 0xFFFF;
        command.succeed();
        if (hasTemperatureWarning() && !hadWarning) {
            controller.events().raise(AsyncEvents.Kind.TEMPERATURE);
        }
    }

    /** Both numbers count from 0. */
    private void setQueues(Command command, int submission, int completion) {
        if (submission == 0xFFFF || completion == 0xFFFF) {
            command.fail(Status.INVALID_FIELD);
        } else if (controller.hasIoQueues()) {
            command.fail(Status.SEQUENCE_ERROR);
        } else {
            command.succeed(queues(controller.allowQueues(Math.min(submission, completion) + 1)));
        }
    }

    /** The same zero-based count for submission and completion queues. */
    private static long queues(int count) {
        return (count - 1) | (long) (count - 1) << 16;
    }
}
