package io.ashlar.node.startup;

import ch.qos.logback.classic.Logger;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.files.PrivateDirectory;
import io.ashlar.common.preflight.Finding;
import io.ashlar.common.time.Clock;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.health.LoggedEvents;
import io.ashlar.node.configuration.NodeConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Collects the health conditions that the parts of this node report. Thread-safe. */
final class LocalHealth implements AutoCloseable {
    /** Set by {@code ashlar dev}, whose clusters may be on any disk. */
    private static final boolean IS_DEVELOPMENT = Boolean.getBoolean("ashlar.development");

    private static final Duration STORAGE_INTERVAL = Duration.ofSeconds(10);

    /** A scan that gave up on a hung disk would leave a thread behind each time. */
    private static final Duration STORAGE_TIMEOUT = Duration.ofDays(365);

    private final List<Supplier<List<Condition>>> sources = new CopyOnWriteArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final LoggedEvents events;

    /**
     * @param findings those of the start
     */
    LocalHealth(
            NodeConfiguration configuration,
            List<Finding> findings,
            DescriptorBudget descriptors,
            Clock clock) {
        events = new LoggedEvents(configuration.node(), clock);
        events.setContext(root.getLoggerContext());
        events.start();
        root.addAppender(events);

        LocalChecks checks = new LocalChecks(configuration.node());
        Path metadata = configuration.metadataDirectory();
        List<Path> directories =
                Stream.concat(Stream.of(metadata), configuration.dataDirectories().stream())
                        .toList();
        var exposed =
                new DiskScan<Path>(
                        List.of(),
                        () -> directories.stream().filter(PrivateDirectory::isExposed).toList(),
                        Duration.ZERO,
                        clock);
        add(events::conditions);
        add(() -> checks.directoryModes(exposed.find()));
        if (!IS_DEVELOPMENT) {
            var storage =
                    new DiskScan<>(
                            findings,
                            () -> Preflight.examine(configuration, false, STORAGE_TIMEOUT),
                            STORAGE_INTERVAL,
                            clock);
            add(() -> checks.durability(storage.find()));
        }
        add(() -> checks.exposure(NodeSecurity.isExposed(configuration)));
        add(() -> checks.metadataDisk(metadata, metadata.toFile().getUsableSpace()));
        add(() -> checks.openFiles(descriptors.isLimited(), descriptors.iscsiConnections()));
    }

    /** The source is called for each health request, and must not block. */
    void add(Supplier<List<Condition>> source) {
        sources.add(source);
    }

    List<Condition> conditions() {
        return sources.stream().flatMap(source -> source.get().stream()).toList();
    }

    @Override
    public void close() {
        root.detachAppender(events);
        events.stop();
    }
}
