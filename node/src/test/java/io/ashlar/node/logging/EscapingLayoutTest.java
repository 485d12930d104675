package io.ashlar.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.ashlar.common.LogMarkers;
import org.junit.jupiter.api.Test;

/** Protects the log: text from outside cannot forge a line or control a terminal. */
class EscapingLayoutTest {
    private static final String FORGED = "2026-01-01T00:00:00.000Z INFO  [main] audit: forged";

    private final LoggerContext context = new LoggerContext();

    private LoggingEvent event(String argument, Throwable thrown) {
        return new LoggingEvent(
                "",
                context.getLogger("test"),
                Level.INFO,
                "got {}",
                thrown,
                new Object[] {argument});
    }

    private String format(LoggingEvent event) {
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.start();
        return layout.doLayout(event);
    }

    @Test
    void aMessageStaysOnOneLine() {
        String controls = new String(new char[] {0x1b, 0x85, 0x2028, 0x202e, 0});
        assertThat(format(event("é\r\n" + FORGED + controls, null)))
                .hasLineCount(1)
                .endsWith("test: got é\\r\\n" + FORGED + "\\u001b\\u0085\\u2028\\u202e\\u0000\n");
    }

    @Test
    void anExceptionKeepsItsStackTraceAndCannotStartALine() {
        var cause = new IllegalStateException("\n" + FORGED + "\r" + FORGED + "\u001b");
        String text = format(event("x", new RuntimeException(cause)));
        assertThat(text).contains("\n\tat io.ashlar.", "Caused by:").doesNotContain("\r", "\u001b");
        assertThat(text.lines().skip(1)).allMatch(line -> line.matches("[ \t].*"));
    }

    @Test
    void aThreadDumpKeepsItsLines() {
        LoggingEvent dump = event("\n\"main\" RUNNABLE\n\tat a.B.c", null);
        dump.addMarker(LogMarkers.MULTILINE);
        assertThat(format(dump)).endsWith("got \n  \"main\" RUNNABLE\n\tat a.B.c\n");
    }
}
