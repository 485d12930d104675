package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.csi.rpc.CsiException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The QoS parameters of a class. Their ranges are checked here, so that a wrong value leaves no
 * volume behind.
 *
 * @param values by parameter; 0 removes a limit, and an absent one is unchanged
 */
record QosChange(Map<String, Long> values) {
    private static final String IOPS = "iops";
    private static final String BANDWIDTH = "bandwidth";
    private static final String BURST = "burstSeconds";
    static final List<String> KEYS = List.of(IOPS, BANDWIDTH, BURST);

    /** Ignores parameters that are not about QoS. */
    static QosChange in(Map<String, String> parameters) {
        Map<String, Long> values = new HashMap<>();
        parameters.forEach((key, text) -> {
            switch (key) {
                case IOPS -> values.put(key, parse(key, text, Long::parseLong, "10", "1000000000"));
                case BANDWIDTH ->
                        values.put(key, parse(key, text, ByteSize::parse, "1MiB", "1TiB"));
                case BURST -> values.put(key, parse(key, text, Long::parseLong, "1", "3600"));
                default -> {}
            }
        });
        return new QosChange(values);
    }

    private static long parse(
            String key, String text, Function<String, Long> parser, String min, String max) {
        long value;
        try {
            value = parser.apply(text);
        } catch (IllegalArgumentException e) {
            value = -1;
        }
        if (value != 0 && (value < parser.apply(min) || value > parser.apply(max))) {
            throw CsiException.invalid(
                    "%s is '%s'; use %s to %s, or 0 for none", key, text, min, max);
        }
        return value;
    }

    /**
     * @param current null if there are no limits
     */
    Schemas.Qos applyTo(Schemas.@Nullable Qos current) {
        var base = current == null ? new Schemas.Qos(null, null, null) : current;
        return new Schemas.Qos(
                value(IOPS, base.iops()),
                value(BANDWIDTH, base.bytesPerSecond()),
                value(BURST, base.burstSeconds()));
    }

    private @Nullable Long value(String key, @Nullable Long current) {
        Long value = values.containsKey(key) ? values.get(key) : current;
        return value == null || value == 0 ? null : value;
    }
}
