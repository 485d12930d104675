package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Measures where a test class spends its time, for {@code bin/test times}: in which programs, and
 * waiting for what. Only the test's own thread counts, and only the outermost phase. JUnit finds
 * this extension as a service.
 */
public final class Phases implements BeforeAllCallback, AfterAllCallback {
    /** Ends a phase. */
    interface End extends AutoCloseable {
        @Override
        void close();
    }

    private static final Set<String> VERBS_OF_NODES =
            Set.of("stop", "start-node", "stop-node", "kill-node", "add-node", "load");
    private static final double TICKS_PER_SECOND = 100;

    private static final Map<String, Double> SECONDS = new TreeMap<>();

    /** The test's thread, while it is in no phase. */
    private static volatile Thread unmeasured;

    private long begunNanos;
    private double busyBefore;

    static End begin(String name) {
        Thread thread = Thread.currentThread();
        if (thread != unmeasured) {
            return () -> {};
        }
        unmeasured = null;
        long begun = System.nanoTime();
        return () -> {
            SECONDS.merge(name, secondsSince(begun), Double::sum);
            unmeasured = thread;
        };
    }

    /** The phase of running a command. */
    static String of(List<String> command) {
        for (int i = 0; i < command.size(); i++) {
            List<String> rest = command.subList(i + 1, command.size());
            if (command.get(i).endsWith("bin/ashlar")) {
                return rest.size() < 2 || !rest.getFirst().equals("dev")
                        ? "the ashlar command"
                        : "ashlar dev "
                                + (VERBS_OF_NODES.contains(rest.get(1)) ? rest.get(1) : "(start)");
            }
            if (command.getFirst().equals("ansible-playbook") && command.get(i).endsWith(".yml")) {
                return "ansible-playbook " + Path.of(command.get(i)).getFileName();
            }
        }
        return command.getFirst().replaceFirst(".*/([^/]+/[^/]+)", "$1");
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        SECONDS.clear();
        begunNanos = System.nanoTime();
        busyBefore = busySeconds();
        unmeasured = Thread.currentThread();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        String name = context.getRequiredTestClass().getName();
        String target = System.getProperty("ashlar.target");
        if (target == null || !name.endsWith("IT")) {
            return;
        }
        double measured = SECONDS.values().stream().mapToDouble(Double::doubleValue).sum();
        SECONDS.put("the tests' own I/O and pauses", secondsSince(begunNanos) - measured);
        SECONDS.put("cpu", busySeconds() - busyBefore);
        Files.writeString(
                Files.createDirectories(Path.of(target, "failsafe-reports"))
                        .resolve(name + ".phases"),
                SECONDS.entrySet().stream()
                        .map(each ->
                                String.format(
                                        Locale.ROOT,
                                        "%.1f %s%n",
                                        each.getValue(),
                                        each.getKey().replace('\n', ' ')))
                        .collect(Collectors.joining()));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /** The machine's CPU time per core: user, nice, system, irq and softirq of proc_stat(5). */
    private static double busySeconds() throws IOException {
        String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +");
        return IntStream.of(1, 2, 3, 6, 7).mapToLong(field -> Long.parseLong(ticks[field])).sum()
                / TICKS_PER_SECOND
                / Runtime.getRuntime().availableProcessors();
    }
}
