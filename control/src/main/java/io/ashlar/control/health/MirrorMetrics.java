package io.ashlar.control.health;

import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;
import java.util.function.ToLongFunction;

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
        samples(text, book, mirror -> mirror.exposureMillis(nowMillis) / 1000);
        text.gauge("ashlar_mirror_rpo_seconds", "the lag that should not be exceeded");
        samples(text, book, mirror -> mirror.settings().rpoSeconds());
        text.gauge("ashlar_mirror_source", "1 if this cluster serves the volumes to hosts");
        samples(text, book, mirror -> mirror.role() == Mirror.Role.SOURCE ? 1 : 0);
        text.gauge(
                "ashlar_mirror_verified_timestamp_seconds",
                "when the last verification passed; 0 without one");
        samples(text, book, mirror -> mirror.verification().passedMillis() / 1000);
        text.counter("ashlar_mirror_received_bytes_total", "compressed data from the peer");
        samples(text, book, Mirror::receivedBytes);
        return text.toString();
    }

    private static void samples(
            PrometheusText text, MirrorBook book, ToLongFunction<Mirror> value) {
        book.all()
                .forEach((name, mirror) -> text.sample(value.applyAsLong(mirror), "mirror", name));
    }
}
