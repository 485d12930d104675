package io.ashlar.control.health;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.statistics.IoKind;
import io.ashlar.volume.statistics.IoSample;
import io.ashlar.volume.statistics.LatencyBuckets;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/**
 * Per-volume I/O metrics from this process's time as owner, in Prometheus' text format. They are
 * generated for each scrape instead of registered, because volumes are created, renamed and
 * deleted.
 */
public final class VolumeMetrics {
    /** Bounds of the histogram are powers of two, in microseconds: from 64 us to 16.8 s. */
    private static final int FIRST_BOUND = 6;

    private static final int LAST_BOUND = 24;

    private VolumeMetrics() {}

    /** Has only the given volumes, whatever the samples contain. */
    public static String of(
            SortedMap<VolumeId, VolumeRecord> volumes, SortedMap<VolumeId, IoSample> samples) {
        StringBuilder seconds = new StringBuilder();
        StringBuilder bytes = new StringBuilder();
        StringBuilder depth = new StringBuilder();
        samples.forEach((id, sample) -> {
            VolumeRecord volume = volumes.get(id);
            if (volume == null || volume.isTrashed()) {
                return; // deleted; its name may have been reused
            }
            String label = "volume=\"" + volume.name() + "\"";
            line(depth, "ashlar_volume_queue_depth", label, sample.queueDepth());
            for (IoKind kind : IoKind.values()) {
                IoSample.Done done = sample.of(kind);
                String labels = label + ",kind=\"" + kind.name().toLowerCase(Locale.ROOT) + "\"";
                if (done.operations() > 0) {
                    histogram(seconds, labels, done);
                    line(bytes, "ashlar_volume_bytes_total", labels, done.bytes());
                }
            }
        });
        return head(
                        "ashlar_volume_operation_seconds",
                        "histogram",
                        "commands, by time at the owner")
                + seconds
                + head("ashlar_volume_bytes_total", "counter", "data of these commands")
                + bytes
                + head("ashlar_volume_queue_depth", "gauge", "parts of commands at the owner now")
                + depth;
    }

    private static String head(String name, String type, String description) {
        return "# HELP " + name + " " + description + "\n# TYPE " + name + " " + type + "\n";
    }

    private static void histogram(StringBuilder text, String labels, IoSample.Done done) {
        String name = "ashlar_volume_operation_seconds";
        for (int power = FIRST_BOUND; power <= LAST_BOUND; power++) {
            long boundNanos = 1_000L << power;
            long below = 0;
            for (Map.Entry<Integer, Long> bucket :
                    done.buckets().headMap(LatencyBuckets.of(boundNanos)).entrySet()) {
                below += bucket.getValue();
            }
            line(text, name + "_bucket", labels + ",le=\"" + seconds(boundNanos) + "\"", below);
        }
        line(text, name + "_bucket", labels + ",le=\"+Inf\"", done.operations());
        text.append(name).append("_sum{").append(labels).append("} ");
        text.append(seconds(done.nanos())).append('\n');
        line(text, name + "_count", labels, done.operations());
    }

    private static String seconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
    }

    private static void line(StringBuilder text, String name, String labels, long value) {
        text.append(name).append('{').append(labels).append("} ").append(value).append('\n');
    }
}
