package io.ashlar.benchmarks;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.benchmarks.TransportEnd.Message;
import io.ashlar.replication.transport.Ucx;
import io.netty.util.ResourceLeakDetector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Round trips between two processes: a message with a payload, and an answer without one. */
@Command(
        name = "transport",
        mixinStandardHelpOptions = true,
        description = "Compare UCX over shared memory with loopback TCP, between two processes.")
public final class TransportBenchmark implements Callable<Integer> {
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int WARM_UP_ROUNDS = 2;
    private static final String READY = "ready";
    private static final List<Load> LOADS =
            List.of(new Load(4, 1), new Load(256, 1), new Load(4, 32), new Load(256, 8));

    private record Load(int kibibytes, int depth) {}

    private record Round(double medianMicros, double p99Micros, double rate, double cpuMicros) {}

    @Option(names = "--rounds", description = "Rounds of 1 s per row; default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(names = "--answer", hidden = true, description = "Be the second process.")
    private boolean answers;

    public static void main(String[] arguments) {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // as in a node
        System.exit(new CommandLine(new TransportBenchmark()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1) {
            System.err.println("--rounds: give 1 or more");
            return 2;
        }
        int node = answers ? 2 : 1;
        try (TransportEnd ucx = new TransportEnd(node, true);
                TransportEnd tcp = new TransportEnd(node, false)) {
            if (answers) {
                answer(List.of(tcp, ucx));
            } else {
                measure(List.of(tcp, ucx));
            }
            return 0;
        } catch (Ucx.Unavailable e) {
            System.err.println(e.reason());
            return 2;
        }
    }

    private static void answer(List<TransportEnd> ends) throws IOException, InterruptedException {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        byte[] nothing = {};
        for (TransportEnd end : ends) {
            end.onMessage(message -> end.send(new Message(message.sentNanos(), nothing)));
            System.out.println(end.addresses());
            end.connect(in.readLine());
        }
        System.out.println(READY);
        in.readLine();
        System.out.println(ends.stream().allMatch(TransportEnd::isAsIntended) ? READY : "fallback");
    }

    private void measure(List<TransportEnd> ends) throws IOException, InterruptedException {
        Process other = startOther();
        try (var in = other.inputReader(StandardCharsets.UTF_8);
                var out = other.outputWriter(StandardCharsets.UTF_8)) {
            for (TransportEnd end : ends) {
                out.append(end.addresses()).append('\n').flush();
                end.connect(in.readLine());
            }
            require(READY.equals(in.readLine()), "the second process did not connect");
            for (Load load : LOADS) {
                run(ends, load, WARM_UP_ROUNDS, other);
            }
            System.out.println(
                    "| message, queue depth | transport | median, us | p99, us | per second |"
                            + " CPU per message, us |\n| --- | --- | ---: | ---: | ---: | ---: |");
            for (Load load : LOADS) {
                List<List<Round>> results = run(ends, load, rounds, other);
                print(load, "TCP", results.getFirst());
                print(load, "UCX", results.getLast());
            }
            require(ends.stream().allMatch(TransportEnd::isAsIntended), "UCX fell back to TCP");
            out.append('\n').flush();
            require(READY.equals(in.readLine()), "UCX fell back to TCP in the second process");
            other.waitFor(10, TimeUnit.SECONDS);
        } finally {
            other.destroy();
        }
    }

    private static Process startOther() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(TransportBenchmark.class.getName(), "--answer"));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** The transports take turns, so that a change of the machine's speed affects both. */
    private static List<List<Round>> run(
            List<TransportEnd> ends, Load load, int count, Process other)
            throws InterruptedException {
        List<List<Round>> results = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < count * ends.size(); i++) {
            results.get(i % ends.size()).add(round(ends.get(i % ends.size()), load, other));
        }
        return results;
    }

    private static Round round(TransportEnd end, Load load, Process other)
            throws InterruptedException {
        byte[] payload = new byte[load.kibibytes * 1024];
        Latencies latencies = new Latencies();
        CountDownLatch done = new CountDownLatch(load.depth);
        long cpuBefore = cpuNanos(other);
        long start = System.nanoTime();
        end.onMessage(answer -> {
            long now = System.nanoTime();
            latencies.add(now - answer.sentNanos());
            if (now - start < ROUND_NANOS) {
                end.send(new Message(now, payload));
            } else {
                done.countDown();
            }
        });
        for (int i = 0; i < load.depth; i++) {
            end.send(new Message(System.nanoTime(), payload));
        }
        require(done.await(30, TimeUnit.SECONDS), "an answer is missing");
        double seconds = (System.nanoTime() - start) / 1e9;
        double cpuMicros = (cpuNanos(other) - cpuBefore) / 1e3;
        return new Round(
                latencies.micros(0.5),
                latencies.micros(0.99),
                latencies.count() / seconds,
                cpuMicros / latencies.count());
    }

    /** User and system time of both processes. */
    private static long cpuNanos(Process other) {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos()
                + other.info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static void print(Load load, String transport, List<Round> results) {
        System.out.printf(
                Locale.ROOT,
                "| %d KiB, %d | %s | %.1f | %.0f | %,.0f | %.1f |%n",
                load.kibibytes,
                load.depth,
                transport,
                median(results, Round::medianMicros),
                median(results, Round::p99Micros),
                median(results, Round::rate),
                median(results, Round::cpuMicros));
    }

    private static double median(List<Round> results, ToDoubleFunction<Round> figure) {
        return results.stream().mapToDouble(figure).sorted().toArray()[results.size() / 2];
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
