package io.ashlar.control.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Writes metrics in Prometheus' text format, for series that come and go between scrapes. */
final class PrometheusText {
    private final StringBuilder text = new StringBuilder();
    private String name = "";

    /** Begins a metric; its samples follow. */
    void gauge(String newName, String help) {
        begin(newName, help, "gauge");
    }

    void counter(String newName, String help) {
        begin(newName, help, "counter");
    }

    /** A sample for each entry, with the entry's key as its label. */
    <T> void samples(String label, Map<?, T> entries, ToLongFunction<T> value) {
        entries.forEach((key, entry) -> sample(value.applyAsLong(entry), label, key));
    }

    private void begin(String newName, String help, String type) {
        name = newName;
        text.append("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type));
    }

    /**
     * @param labels names and values, alternating
     */
    void sample(long value, Object... labels) {
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < labels.length; i += 2) {
            pairs.add(labels[i] + "=\"" + escape(labels[i + 1].toString()) + "\"");
        }
        text.append(name);
        if (!pairs.isEmpty()) {
            text.append('{').append(String.join(",", pairs)).append('}');
        }
        text.append(' ').append(value).append('\n');
    }

    private static String escape(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
