package io.ashlar.node.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.PrintableText;
import java.util.List;
import org.slf4j.Marker;

/**
 * Formats log events so that no text from outside can forge a line or control a terminal. Control
 * characters are escaped, and the further lines of a stack trace or a thread dump are indented.
 */
final class EscapingLayout extends PatternLayout {
    /** Times are UTC. {@link #doLayout} adds stack traces. */
    private static final String PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level [%thread] %logger{0}: %msg%nopex";

    EscapingLayout() {
        setPattern(PATTERN);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String text = super.doLayout(event);
        List<Marker> markers = event.getMarkerList();
        StringBuilder out = new StringBuilder();
        if (markers != null && markers.contains(LogMarkers.MULTILINE)) {
            appendLines(out, text);
        } else {
            out.append(PrintableText.escape(text)).append('\n');
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            appendLines(out, ThrowableProxyUtil.asString(thrown));
        }
        return out.toString();
    }

    private static void appendLines(StringBuilder out, String text) {
        for (String line : text.split("\n")) {
            if (!out.isEmpty() && !line.startsWith("\t")) {
                out.append("  ");
            }
            out.append(PrintableText.escape(line)).append('\n');
        }
    }
}
