package io.ashlar.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BootTimeClock;
import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A device's throughput and latency (ADR 0002): writes and reads of 4 KiB and 256 KiB, random and
 * sequential, against a whole device with its threads, log entries, checksums and fsyncs.
 *
 * <p>Arguments: an empty directory on the disk to measure, MiB of data, seconds per cell, requests
 * in flight.
 */
public final class DeviceBenchmark {
    private final Clock clock = new BootTimeClock();
    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final Path directory;
    private final int dataBlocks;
    private final long cellNanos;
    private final int depth;
    private final DeviceLoad.Groups groups = new DeviceLoad.Groups();

    private DeviceBenchmark(Path directory, int dataMebibytes, int cellSeconds, int depth) {
        this.directory = directory;
        this.dataBlocks = dataMebibytes * 256;
        this.cellNanos = cellSeconds * 1_000_000_000L;
        this.depth = depth;
    }

    public static void main(String[] arguments) throws Exception {
        var benchmark =
                new DeviceBenchmark(
                        Path.of(arguments[0]),
                        Integer.parseInt(arguments[1]),
                        Integer.parseInt(arguments[2]),
                        Integer.parseInt(arguments[3]));
        System.out.printf(
                "%-18s %9s %9s %10s %8s %10s %10s%n",
                "cell", "ops/s", "MB/s", "CPU us/op", "mean us", "disk/data", "stored");
        benchmark.run();
    }

    private void run() throws Exception {
        for (int requestBlocks : new int[] {1, 64}) {
            Path path = directory.resolve("requests-of-" + requestBlocks);
            DeviceConfig config =
                    DeviceConfig.of(path, new UUID(1, 1), new NodeId(1), clock)
                            .withNativeDirectory(directory.resolve("native"));
            RocksChunkDevice.format(config, RandomSource.system());
            try (ChunkDevice device = RocksChunkDevice.open(config, _ -> false)) {
                // The first pass fills the device; random writes then replace what is there.
                cell("write seq", device, path, requestBlocks, true, true);
                fill(device);
                cell("write random", device, path, requestBlocks, true, false);
                cell("read seq", device, path, requestBlocks, false, true);
                cell("read random", device, path, requestBlocks, false, false);
                if (requestBlocks > 1) {
                    cell("read of larger", device, path, 1, false, false);
                }
            }
            QueueBenchmark.deleteTree(path);
        }
    }

    private void fill(ChunkDevice device) throws InterruptedException {
        DeviceLoad load = load(device, 64, true, true);
        load.run(dataBlocks / 64, Long.MAX_VALUE);
    }

    private DeviceLoad load(
            ChunkDevice device, int requestBlocks, boolean isWrite, boolean isSequential) {
        var kind = new DeviceLoad.Kind(1, dataBlocks, requestBlocks, isWrite, isSequential, depth);
        return new DeviceLoad(device, groups, clock, kind);
    }

    private void cell(
            String name,
            ChunkDevice device,
            Path path,
            int requestBlocks,
            boolean isWrite,
            boolean isSequential)
            throws Exception {
        DeviceLoad load = load(device, requestBlocks, isWrite, isSequential);
        load.run(isWrite ? 100 : 2000, Long.MAX_VALUE); // warm-up
        DiskBytes disk = new DiskBytes(directory);
        long written = disk.written();
        long cpu = system.getProcessCpuTime();
        long start = clock.nanos();
        long operations = load.run(Long.MAX_VALUE, start + cellNanos);
        double seconds = (clock.nanos() - start) / 1e9;
        double cpuMicros = (system.getProcessCpuTime() - cpu) / 1e3 / operations;
        double bytes = (double) operations * requestBlocks * Sizes.BLOCK_BYTES;
        System.out.printf(
                "%-18s %9.0f %9.1f %10.1f %8.0f %10s %10s%n",
                name + " " + requestBlocks * 4 + "K",
                operations / seconds,
                bytes / seconds / 1e6,
                cpuMicros,
                depth * seconds * 1e6 / operations,
                isWrite
                        ? String.format(Locale.ROOT, "%.2f", (disk.written() - written) / bytes)
                        : "-",
                String.format(Locale.ROOT, "%.2f", treeBytes(path) / (dataBlocks * 4096.0)));
    }

    private static long treeBytes(Path path) throws IOException {
        long bytes = 0;
        try (Stream<Path> paths = Files.walk(path)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                bytes += Files.exists(file) ? Files.size(file) : 0;
            }
        }
        return bytes;
    }
}
