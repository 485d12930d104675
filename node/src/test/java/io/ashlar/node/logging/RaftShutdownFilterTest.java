package io.ashlar.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

class RaftShutdownFilterTest {
    @Test
    void onlyARequestToAClosingServerIsNotLogged() {
        LoggerContext context = new LoggerContext();
        context.addTurboFilter(new RaftShutdownFilter());
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(events);
        Logger ratis = context.getLogger("org.apache.ratis.server.RaftServer$Division");

        ratis.error("{}: Failed appendEntries* {}", "node2", "HEARTBEAT", notReady("CLOSING"));
        ratis.error("Failed requestVote", notReady("CLOSED"));
        ratis.error("{}: broken", "node2", notReady("EXCEPTION"));
        ratis.error("{}: disk error", "node2", new IOException("current state is CLOSING"));
        ratis.error("no exception");
        context.getLogger("io.ashlar.node.Node").error("own error", notReady("CLOSING"));

        assertThat(events.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("node2: broken", "node2: disk error", "no exception", "own error");
    }

    private static ServerNotReadyException notReady(String state) {
        return new ServerNotReadyException(
                "node2@group-1 is not in [STARTING, RUNNING]: current state is " + state);
    }
}
