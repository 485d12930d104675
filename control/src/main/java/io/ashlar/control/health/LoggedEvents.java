package io.ashlar.control.health;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.PrintableText;
import io.ashlar.common.time.Clock;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.security.Redaction;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Marker;

/**
 * A log appender that turns errors, and events with one of the {@link LogMarkers}, into conditions.
 * A condition clears an hour after its last event. Thread-safe.
 */
public final class LoggedEvents extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final Duration SHOWN = Duration.ofHours(1);

    private static final int MESSAGE_CHARACTERS_MAX = 300;

    private static final Map<Marker, HealthCode> CODES =
            Map.of(
                    LogMarkers.READ_FAILED, HealthCode.READS_FAILED,
                    LogMarkers.CORRUPTED_IN_TRANSIT, HealthCode.CORRUPTED_IN_TRANSIT,
                    LogMarkers.CONNECTION_REFUSED, HealthCode.CONNECTIONS_REFUSED);

    /** Events with less than {@link #SHOWN} between them, and the last one. */
    private record Series(long count, long lastNanos, String lastMessage) {}

    private final NodeId node;
    private final Clock clock;
    private final Map<HealthCode, Series> recent = new EnumMap<>(HealthCode.class);

    public LoggedEvents(NodeId node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    @Override
    protected void append(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        if (markers != null && markers.contains(LogMarkers.MULTILINE)) {
            return; // the details of an error that was logged before
        }
        HealthCode code = markers == null ? null : CODES.get(markers.getFirst());
        if (code != null) {
            count(code, event.getFormattedMessage());
        } else if (event.getLevel() == Level.ERROR
                && event.getLoggerName().startsWith("io.ashlar.")) {
            count(HealthCode.ERRORS_LOGGED, event.getFormattedMessage());
        }
    }

    private synchronized void count(HealthCode code, String message) {
        dropExpired();
        Series before = recent.get(code);
        recent.put(code, new Series(before == null ? 1 : before.count + 1, clock.nanos(), message));
    }

    private void dropExpired() {
        long now = clock.nanos();
        recent.values().removeIf(series -> now - series.lastNanos >= SHOWN.toNanos());
    }

    public synchronized List<Condition> conditions() {
        dropExpired();
        return recent.entrySet().stream()
                .map(entry -> condition(entry.getKey(), entry.getValue()))
                .toList();
    }

    private Condition condition(HealthCode code, Series series) {
        String line =
                PrintableText.escape(
                        Redaction.apply(series.lastMessage.lines().findFirst().orElse("")));
        return code.about(
                Subjects.node(node.value()),
                "node %s logged %s %s%s %s min ago: %s"
                        .formatted(
                                node.value(),
                                series.count,
                                noun(code),
                                series.count == 1 ? "," : "s, the last",
                                Duration.ofNanos(clock.nanos() - series.lastNanos).toMinutes(),
                                line.substring(0, Math.min(line.length(), MESSAGE_CHARACTERS_MAX))),
                remedy(code));
    }

    private static String noun(HealthCode code) {
        return switch (code) {
            case READS_FAILED -> "read error";
            case CORRUPTED_IN_TRANSIT -> "checksum error";
            case CONNECTIONS_REFUSED -> "connection error";
            default -> "error";
        };
    }

    private static String remedy(HealthCode code) {
        return switch (code) {
            case READS_FAILED ->
                    "find the blocks with a deep scrub, and restore them from a backup";
            case CORRUPTED_IN_TRANSIT -> "test the memory and network cards of the nodes and hosts";
            case CONNECTIONS_REFUSED ->
                    "look for a client that opens too many connections, and check the node's limit"
                            + " on open files";
            default -> "read the node's log";
        };
    }
}
