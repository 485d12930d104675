package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/**
 * SMART / Health Information log page, base specification section 5.16.1.3. The counters are those
 * of one controller, since its host connected.
 *
 * @param mediaErrors reads for which no replica was intact
 * @param hasTemperatureWarning whether the temperature has reached a threshold that the host set
 */
public record HealthLog(
        long bytesRead,
        long bytesWritten,
        long reads,
        long writes,
        long mediaErrors,
        boolean hasTemperatureWarning) {
    /** In kelvins. The field is mandatory, and a controller has no sensor: always 20 degrees C. */
    public static final int TEMPERATURE = 293;

    public static final int TEMPERATURE_WARNING = 343;
    static final int TEMPERATURE_CRITICAL = 358;

    private static final int BYTES = 512;
    private static final long DATA_UNIT_BYTES = 1000 * 512;

    public Payload encode() {
        return new Structure(BYTES)
                .u8(0, hasTemperatureWarning ? 1 << 1 : 0)
                .u16(1, TEMPERATURE)
                .u8(3, 100) // available spare
                .u64(32, Math.ceilDiv(bytesRead, DATA_UNIT_BYTES))
                .u64(48, Math.ceilDiv(bytesWritten, DATA_UNIT_BYTES))
                .u64(64, reads)
                .u64(80, writes)
                .u64(160, mediaErrors)
                .done();
    }
}
