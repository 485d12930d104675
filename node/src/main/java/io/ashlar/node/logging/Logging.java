package io.ashlar.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/** Sets logback up from the node's configuration: a bounded set of files, and the console. */
public final class Logging {
    private static final String FILE_SIZE_MAX = "64MB";
    private static final int FILES_MAX = 5;

    private Logging() {}

    /**
     * Disables logging until the configuration is read. Logback's configuration file already does;
     * some libraries use the JDK's logging.
     */
    public static void silence() {
        java.util.logging.LogManager.getLogManager().reset();
    }

    /**
     * Applies the configuration.
     *
     * @throws OperatorException if the file cannot be written
     */
    public static void configure(NodeConfiguration configuration) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(configuration.log().level()));
        root.addAppender(
                new BackgroundAppender(context, started(context, new ConsoleAppender<>())));
        root.addAppender(new BackgroundAppender(context, file(context, configuration)));
        if (!root.isDebugEnabled()) {
            // Libraries are verbose at "info", and Ratis's gRPC transport warns several times a
            // second while a peer is down.
            for (String library :
                    new String[] {
                        "org.apache.ratis", "io.helidon", "io.netty", "software.amazon"
                    }) {
                context.getLogger(library).setLevel(Level.WARN);
            }
            context.getLogger("org.apache.ratis.grpc").setLevel(Level.ERROR);
            context.addTurboFilter(new RaftShutdownFilter());
        }
    }

    private static RollingFileAppender<ILoggingEvent> file(
            LoggerContext context, NodeConfiguration configuration) {
        Path path = configuration.log().file();
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setFile(path.toString());

        NumberedLogFiles window = new NumberedLogFiles(path, FILES_MAX);
        window.setContext(context);
        window.setParent(appender);
        window.start();

        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(FileSize.valueOf(FILE_SIZE_MAX));
        trigger.start();

        appender.setRollingPolicy(window);
        appender.setTriggeringPolicy(trigger);
        started(context, appender);
        if (!appender.isStarted()) {
            throw configuration.refusal(
                    "log.file", path + " cannot be written; check its disk and mode", null);
        }
        return appender;
    }

    private static <A extends OutputStreamAppender<ILoggingEvent>> A started(
            LoggerContext context, A appender) {
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    /** Flushes and stops logging. */
    public static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
}
