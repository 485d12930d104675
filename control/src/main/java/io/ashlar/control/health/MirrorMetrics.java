package io.ashlar.control.health;

import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;

/** The state of mirrors, in Prometheus' text format. */
public final class MirrorMetrics {
    private MirrorMetrics() {}

    public static String of(MirrorBook book, long nowMillis) {
        if (book.all().isEmpty()) {
            return "";
        }
        var text = new PrometheusText();
        text.gauge(
                "ashlar_mirror_lag_seconds",
                "age of the newest point on both clusters, or the time without one");
        text.samples("mirror", book.all(), mirror -> mirror.exposureMillis(nowMillis) / 1000);
        text.gauge("ashlar_mirror_rpo_seconds", "the lag that should not be exceeded");
        text.samples("mirror", book.all(), mirror -> mirror.settings().rpoSeconds());
        text.gauge("ashlar_mirror_source", "1 if this cluster serves the volumes to hosts");
        text.samples("mirror", book.all(), mirror -> mirror.role() == Mirror.Role.SOURCE ? 1 : 0);
        text.gauge(
                "ashlar_mirror_verified_timestamp_seconds",
                "when the last verification passed; 0 without one");
        text.samples("mirror", book.all(), mirror -> mirror.verification().passedMillis() / 1000);
        text.counter("ashlar_mirror_received_bytes_total", "compressed data from the peer");
        text.samples("mirror", book.all(), Mirror::receivedBytes);
        return text.toString();
    }
}
