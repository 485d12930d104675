package io.ashlar.benchmarks.peers;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The work of all of a store's processes per host request. Counts vary less between runs than times
 * do. An event that the store or the machine cannot count is absent.
 */
record Counts(SortedMap<Event, Double> perRequest) {
    /** What is counted, in the order of the table's columns. */
    enum Event {
        SYSTEM_CALLS("system calls", ""),
        CONTEXT_SWITCHES("context switches", ""),
        FRAMES("frames", "ashlar_peer_frames_total "),
        COMMITS("commits", "ashlar_device_queue_submissions_total\\{.*kind=\"write\".*} "),
        KEYS("RocksDB keys", "ashlar_device_index_keys_total\\{.*} "),
        ALLOCATED_BYTES("allocated bytes", "ashlar_heap_taken_bytes_total ");

        private final String text;
        private final String series;

        /**
         * @param series matches the start of a node's metrics for it; empty if the kernel counts it
         */
        Event(String text, String series) {
            this.text = text;
            this.series = series;
        }

        String text() {
            return text;
        }
    }

    /** Sums the events in nodes' metrics, which are in Prometheus' text format. */
    static Map<Event, Double> totals(String metrics) {
        Map<Event, Double> totals = new TreeMap<>();
        for (String line : metrics.lines().toList()) {
            int value = line.lastIndexOf(' ') + 1;
            for (Event event : Event.values()) {
                if (value > 0 && line.substring(0, value).matches(event.series)) {
                    totals.merge(event, Double.parseDouble(line.substring(value)), Double::sum);
                }
            }
        }
        return totals;
    }

    /** Divides the growth of each total by the number of requests; absent ones began at 0. */
    static Counts between(Map<Event, Double> before, Map<Event, Double> after, long requests) {
        SortedMap<Event, Double> each = new TreeMap<>();
        after.forEach((event, total) ->
                each.put(event, (total - before.getOrDefault(event, 0.0)) / requests));
        return new Counts(each);
    }
}
