package io.ashlar.node;

import io.ashlar.common.Check;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.files.NativeLibraries;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.FileNames;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.logging.Logging;
import io.ashlar.node.services.CarrierWatchdog;
import io.ashlar.node.startup.NativeHeap;
import io.ashlar.node.startup.NodeProcess;
import io.ashlar.node.startup.Umask;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon's entry point. It runs until SIGTERM or SIGINT, then shuts down gracefully.
 *
 * <p>Exit codes: 0 and 143 after a graceful shutdown, {@value OperatorException#EXIT_START} if it
 * could not start or continue, {@value OperatorException#EXIT_CONFIGURATION} for an invalid
 * configuration, 70 if it halted to avoid corrupting data.
 */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        Locale.setDefault(Locale.ROOT); // also affects files and names that libraries write
        Logging.silence();
        Umask.restrictToOwner();
        NativeHeap.limitFreeMemory();
        Check.haltOnViolation();
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, error) -> LOG.error("uncaught exception on {}", thread.getName(), error));
        var reason = new CompletableFuture<OperatorException>();
        NodeProcess node;
        try {
            NodeConfiguration configuration = ConfigurationFile.read(file(arguments));
            Logging.configure(configuration);
            CarrierWatchdog.start();
            NativeLibraries.prepare(
                    List.of(NativeLibraries.directoryIn(configuration.metadataDirectory())));
            node = NodeProcess.start(configuration, reason::complete);
        } catch (OperatorException e) {
            exit(e);
            return;
        } catch (RuntimeException | Error e) {
            LOG.error("the node cannot start", e);
            System.err.println("ashlar-node: the node cannot start, because of a bug: " + e);
            Logging.stop();
            Runtime.getRuntime().halt(OperatorException.EXIT_START);
            return;
        }
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    node.close();
                                    Logging.stop();
                                },
                                "shutdown"));
        ServiceManager.notifyReady();
        exit(reason.join());
    }

    private static Path file(String[] arguments) {
        if (arguments.length != 2 || !arguments[0].equals("--config")) {
            throw OperatorException.configuration(
                    "the command line is not understood; use: --config FILE");
        }
        try {
            Path file = FileNames.parse(arguments[1]);
            if (!file.isAbsolute()) {
                FileNames.parse(System.getProperty("user.dir"));
            }
            return file.toAbsolutePath().normalize();
        } catch (IllegalArgumentException e) {
            throw OperatorException.configuration(String.valueOf(e.getMessage()));
        }
    }

    /** Prints one line to standard error and the log, and exits. */
    private static void exit(OperatorException e) {
        LOG.debug("the node exits", e);
        LOG.error(LogMarkers.LAST_MESSAGE, "{}", e.getMessage());
        System.err.println("ashlar-node: " + e.getMessage());
        System.exit(e.exitCode());
    }
}
