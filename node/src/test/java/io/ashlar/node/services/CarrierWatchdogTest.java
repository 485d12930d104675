package io.ashlar.node.services;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Runs in a new JVM, since a process has one scheduler for virtual threads. */
final class CarrierWatchdogTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"2, 64", "32, 1000"})
    void endsADeadlockInClassLoadingWithTemporaryCarriers(int carriers, int loaders)
            throws Exception {
        assertThat(run(carriers, Deadlock.class, loaders, true))
                .contains("finished", "started temporary carriers");
    }

    /** Fails on a Java version that no longer needs the watchdog. */
    @Test
    void theDeadlockPersistsWithoutTheWatchdog() throws Exception {
        assertThat(run(2, Deadlock.class, 64, false)).contains("deadlocked");
    }

    @Test
    void startsNoCarriersUnderCpuOverload() throws Exception {
        assertThat(run(1, Overload.class, 64, true)).contains("running: 1.");
    }

    private String run(int carriers, Class<?> main, int threads, boolean isWatched)
            throws Exception {
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:ActiveProcessorCount=" + carriers,
                                "-cp",
                                System.getProperty("java.class.path"),
                                main.getName(),
                                Integer.toString(threads),
                                Boolean.toString(isWatched))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** Prints how many virtual threads that never yield have got a carrier. */
    static final class Overload {
        private Overload() {}

        public static void main(String[] arguments) throws InterruptedException {
            CarrierWatchdog.start();
            AtomicInteger running = new AtomicInteger();
            for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
                Thread.startVirtualThread(() -> {
                    running.incrementAndGet();
                    while (true) {
                        Thread.onSpinWait();
                    }
                });
            }
            Thread.sleep(Duration.ofSeconds(4));
            System.out.println("running: " + running + ".");
        }
    }

    /** Pins all carriers in a class loader whose lock an unmounted virtual thread holds. */
    static final class Deadlock extends ClassLoader {
        private final Semaphore locked = new Semaphore(0);
        private final Semaphore resume = new Semaphore(0);

        public static void main(String[] arguments) throws Exception {
            int carriers = Runtime.getRuntime().availableProcessors();
            boolean isWatched = Boolean.parseBoolean(arguments[1]);
            CompletableFuture<String> warning = firstWarning();
            if (isWatched) {
                CarrierWatchdog.start();
            }
            Deadlock loader = new Deadlock();
            Thread holder = Thread.startVirtualThread(loader::holdLock);
            loader.locked.acquire();
            while (holder.getState() != Thread.State.WAITING) {
                Thread.sleep(10);
            }
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
                threads.add(Thread.startVirtualThread(loader::load));
            }
            while (threads.stream().filter(t -> t.getState() == Thread.State.BLOCKED).count()
                    < carriers) {
                Thread.sleep(10);
            }
            loader.resume.release();
            for (Thread thread : threads) {
                if (!thread.join(Duration.ofSeconds(isWatched ? 60 : 3))) {
                    System.out.println("deadlocked");
                    return;
                }
            }
            while (Thread.getAllStackTraces().keySet().stream()
                    .anyMatch(t -> t.getName().equals("temporary-carrier"))) {
                Thread.sleep(10);
            }
            System.out.println("finished");
            System.out.println(warning.get(30, TimeUnit.SECONDS));
        }

        private static CompletableFuture<String> firstWarning() {
            CompletableFuture<String> warning = new CompletableFuture<>();
            AppenderBase<ILoggingEvent> appender =
                    new AppenderBase<>() {
                        @Override
                        protected void append(ILoggingEvent event) {
                            warning.complete(event.getFormattedMessage());
                        }
                    };
            appender.start();
            Logger logger = (Logger) LoggerFactory.getLogger(CarrierWatchdog.class);
            logger.setLevel(Level.WARN);
            logger.addAppender(appender);
            return warning;
        }

        private synchronized void holdLock() {
            locked.release();
            resume.acquireUninterruptibly();
        }

        private void load() {
            try {
                Class.forName("java.util.BitSet", false, this);
            } catch (ClassNotFoundException e) {
                throw new AssertionError(e);
            }
        }
    }
}
