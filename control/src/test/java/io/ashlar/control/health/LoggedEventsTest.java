package io.ashlar.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import org.junit.jupiter.api.Test;

class LoggedEventsTest {
    private final LoggedEvents events = new LoggedEvents(new NodeId(1), () -> 0);

    private static LoggingEvent error(String message) {
        var event = new LoggingEvent();
        event.setLevel(Level.ERROR);
        event.setLoggerName("io.ashlar.node");
        event.setMessage(message);
        return event;
    }

    /**
     * Protects the operator: the condition quotes the error, and not the heading of its details.
     */
    @Test
    void aThreadDumpIsNoErrorOfItsOwn() {
        events.append(error("stalled: raft"));
        LoggingEvent dump = error("thread dump:\nmain");
        dump.addMarker(LogMarkers.MULTILINE);
        events.append(dump);
        assertThat(events.conditions().getFirst().message())
                .isEqualTo("node 1 logged 1 error, 0 min ago: stalled: raft");

        events.append(error("again"));
        assertThat(events.conditions().getFirst().message())
                .isEqualTo("node 1 logged 2 errors, the last 0 min ago: again");
    }
}
