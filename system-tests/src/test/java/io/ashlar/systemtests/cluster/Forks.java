package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Separates the test classes that run at the same time, each in its own JVM and network namespace.
 * A class with {@link Isolated} runs alone. JUnit finds this extension as a service.
 */
public final class Forks implements BeforeAllCallback {
    private static final String FORK = System.getProperty("ashlar.fork", "");
    private static final Path TARGET =
            Path.of(System.getProperty("ashlar.target", "target")).toAbsolutePath();

    /** A path for a fixture that several classes use, which no other running class has. */
    public static Path path(String name) {
        return TARGET.resolve(FORK.isEmpty() ? name : name + "-" + FORK);
    }

    /** Waits for a lock among the forks, which lasts until the result is closed. */
    public static FileChannel lock(String name, boolean isShared) throws IOException {
        FileChannel file =
                FileChannel.open(
                        Files.createDirectories(TARGET).resolve(name + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        try (var _ = Phases.begin("waiting for the lock " + name)) {
            file.lock(0, Long.MAX_VALUE, isShared);
        }
        return file;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Class<?> test = context.getRequiredTestClass();
        if (!FORK.isEmpty() && test.getEnclosingClass() == null) {
            // The engine's store is closed last, after the fixtures.
            context.getRoot()
                    .getStore(ExtensionContext.Namespace.create(Forks.class))
                    .put(test, lock("machine", !test.isAnnotationPresent(Isolated.class)));
        }
    }
}
