package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.peers.stores.Lun;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Load;
import io.ashlar.benchmarks.tools.Programs;
import io.ashlar.benchmarks.tools.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.json.JsonMapper;

/**
 * Drives all stores with the same load generators ({@code src/main/c/load.h}), which use a few
 * microseconds of CPU per request; or with fio through qemu-nbd, to validate the iSCSI generator.
 */
public final class Initiator {
    /** Added to a workload's duration, for the login, the last requests, and fio's startup. */
    private static final Duration LIMIT_BESIDE = Duration.ofSeconds(60);

    private static final int FILL_SECONDS_MAX = 600;
    private static final int SPARSE_FILL_SECONDS_MAX = 3600;
    private static final String WAITING = "iscsi-load-wait";
    private static final int FILL_BYTES = 256 << 10;

    private final Workplace place;
    private final boolean isFio;
    private final Map<Lun.Protocol, Path> generators = new EnumMap<>(Lun.Protocol.class);

    /**
     * One run's results; times are in microseconds.
     *
     * @param repeated commands that were retried at the store's request
     * @param cpuSeconds of the initiator itself
     */
    public record Report(
            long operations,
            long bytes,
            double seconds,
            double p50,
            double p99,
            double p999,
            double max,
            long repeated,
            double cpuSeconds) {
        static final Report NONE = new Report(0, 0, 0, 0, 0, 0, 0, 0, 0);

        double perSecond() {
            return operations / seconds;
        }

        /**
         * Adds a run at the same time or at another. Each percentile is the higher of the two, and
         * so an upper bound.
         *
         * @param totalSeconds the duration of both
         */
        Report plus(Report other, double totalSeconds) {
            return new Report(
                    operations + other.operations,
                    bytes + other.bytes,
                    totalSeconds,
                    Math.max(p50, other.p50),
                    Math.max(p99, other.p99),
                    Math.max(p999, other.p999),
                    Math.max(max, other.max),
                    repeated + other.repeated,
                    cpuSeconds + other.cpuSeconds);
        }
    }

    public Initiator(Workplace place, boolean isFio) {
        this.place = place;
        this.isFio = isFio;
    }

    /** The generator for a LUN's protocol, with the arguments that name its target. */
    private List<Object> generator(Lun lun) {
        Path program =
                generators.computeIfAbsent(
                        lun.protocol(),
                        protocol -> Programs.compile(place, protocol.generator(), "load"));
        return List.of(program, lun.address(), lun.port(), lun.target());
    }

    /** Writes the whole volume sequentially with incompressible data. */
    Report fill(Lun lun) {
        return own(lun, new Load("fill", FILL_BYTES, 8), FILL_SECONDS_MAX);
    }

    /** Writes the first block of every 64 KiB, so that the index is full and the disk is not. */
    Report fillSparsely(Lun lun) {
        return own(lun, new Load("sparsefill", 4096, 128), SPARSE_FILL_SECONDS_MAX);
    }

    /** Ashlar puts a large read into the page cache at the latest when it is read four times. */
    void fillCache(Lun lun) {
        for (int pass = 0; pass < 4; pass++) {
            own(lun, new Load("readonce", FILL_BYTES, 8), FILL_SECONDS_MAX);
        }
    }

    /** Overwrites every 4 KiB block once, in random order. */
    public Report age(Lun lun) {
        return own(lun, new Load("age", 4096, 64), FILL_SECONDS_MAX);
    }

    Report run(Lun lun, Load load, int seconds) {
        return isFio && lun.protocol() == Lun.Protocol.ISCSI && !load.isReadOnce()
                ? fio(lun, load, seconds)
                : own(lun, load, seconds);
    }

    /**
     * Loads several volumes at the same time, each with a generator and a connection of its own.
     */
    Report runTogether(List<Lun> luns, Load load, int seconds) {
        luns.forEach(this::generator); // compiled by this thread
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<CompletableFuture<Report>> runs = new ArrayList<>();
            for (Lun lun : luns) {
                runs.add(CompletableFuture.supplyAsync(() -> own(lun, load, seconds), threads));
            }
            Report all = Report.NONE;
            for (CompletableFuture<Report> run : runs) {
                all = all.plus(run.join(), Math.max(all.seconds, run.join().seconds));
            }
            return all;
        } catch (CompletionException e) {
            throw e.getCause() instanceof BenchmarkException cause ? cause : e;
        }
    }

    /** Opens idle sessions until the benchmark ends or {@code seconds} have passed. */
    Process idle(Lun lun, int sessions, int seconds) {
        return place.startUntilReady(
                WAITING, LIMIT_BESIDE, generator(lun), "wait", sessions, seconds);
    }

    private Report own(Lun lun, Load load, int seconds) {
        return runUnder(List.of(), lun, load, seconds);
    }

    /** Runs our own generator as the argument of another program, which must print nothing. */
    Report runUnder(List<String> prefix, Lun lun, Load load, int seconds) {
        Duration limit = Duration.ofSeconds(seconds).plus(LIMIT_BESIDE);
        List<Object> work = List.of(load.pattern(), load.bytes(), load.depth(), seconds);
        String said = place.run(limit, prefix, generator(lun), lun.number(), work);
        return JsonMapper.shared().readValue(said, Report.class);
    }

    /** Runs fio at a fixed rate, with incompressible data. */
    Report steady(Lun lun, Load load, int perSecond, int seconds) {
        return fio(lun, load, seconds, "--rate_iops=" + perSecond, "--refill_buffers");
    }

    private Report fio(Lun lun, Load load, int seconds, String... options) {
        Path socket = socket();
        Process server =
                place.start(
                        "qemu-nbd",
                        "qemu-nbd",
                        "--format=raw",
                        "--cache=none",
                        "--persistent", // fio connects twice
                        "--socket=" + socket,
                        lun.url());
        Workplace.await(
                "qemu-nbd listens",
                LIMIT_BESIDE,
                () -> Files.exists(socket),
                () -> place.said("qemu-nbd"));
        List<String> target =
                new ArrayList<>(List.of("--ioengine=nbd", "--uri=nbd+unix:///?socket=" + socket));
        target.addAll(List.of(options));
        Report report = Fio.run(place, target, load, seconds);
        Workplace.end(server);
        return report;
    }

    /** Outside the work directory, because a Unix socket's path is limited to 107 bytes. */
    private Path socket() {
        try {
            Path directory = Files.createTempDirectory("nbd");
            Path socket = directory.resolve("s");
            place.atEnd(() -> {
                socket.toFile().delete();
                directory.toFile().delete();
            });
            return socket;
        } catch (IOException e) {
            throw new BenchmarkException("no temporary directory: " + e.getMessage());
        }
    }
}
