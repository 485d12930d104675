package io.ashlar.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.ashlar.benchmarks.tools.Devices;
import io.ashlar.benchmarks.tools.GroupLogs;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.time.Clock;
import io.ashlar.replication.transport.EventLoopShard;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The cost of small writes and of reads on an aged device, which one event loop drives as a node's
 * groups do (ADR 37).
 *
 * <p>Arguments: an empty directory on the disk to measure, and MiB of data.
 */
public final class CommitBenchmark {
    private static final int GROUPS = 64;
    private static final int CHUNK_BLOCKS = Sizes.CHUNK_BYTES_DEFAULT / Sizes.BLOCK_BYTES;
    private static final int LARGE_BLOCKS = 64;

    /** A prime, so that its multiples visit every slot once. */
    private static final long STRIDE = 1_000_003;

    private final Clock clock = new BootTimeClock();
    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final RandomSource random = RandomSource.seeded(42);
    private final GroupLogs logs = new GroupLogs(GROUPS);
    private final Path payloadFile;
    private final int dataBlocks;
    private final ChunkDevice device;
    private final Shard shard;

    private CommitBenchmark(Path payloadFile, int dataBlocks, ChunkDevice device, Shard shard) {
        this.payloadFile = payloadFile;
        this.dataBlocks = dataBlocks;
        this.device = device;
        this.shard = shard;
    }

    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]).resolve("device");
        int dataBlocks = Integer.parseInt(arguments[1]) * 256;
        DeviceConfig config = Devices.config(path);
        DefaultEventLoop loop = new DefaultEventLoop();
        Check.haltOnViolation();
        try (ChunkDevice device = Devices.create(config)) {
            Shard shard = new EventLoopShard(loop, EventLoopShard::haltOnBug);
            new CommitBenchmark(path.resolve("blocks"), dataBlocks, device, shard).run();
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
        Devices.delete(path);
    }

    private void run() throws IOException, InterruptedException {
        System.out.printf(
                "%-30s %9s %9s %9s %11s%n", "load", "ops/s", "CPU us", "switches", "per commit");
        int largeSlots = dataBlocks / LARGE_BLOCKS;
        new Load(true, LARGE_BLOCKS, 8, largeSlots).run();
        new Load(true, 1, 32, 3 * dataBlocks).run();
        new Load(true, 1, 1, 5_000).run();
        measure("write 4 KiB, 32", new Load(true, 1, 32, 100_000));
        measure("write 4 KiB, 1", new Load(true, 1, 1, 8_000));
        System.out.printf(
                "payload file per byte of data: %.2f%n",
                (double) Files.size(payloadFile) / dataBlocks / Sizes.BLOCK_BYTES);
        Devices.evict(payloadFile);
        new Load(false, 1, 32, dataBlocks).run();
        Devices.evict(payloadFile);
        measure("read 4 KiB, 32, not cached", new Load(false, 1, 32, dataBlocks));
        new Load(false, 1, 1, 30_000).run();
        measure("read 4 KiB, 1, cached", new Load(false, 1, 1, 30_000));
        for (int pass = 1; pass <= 4; pass++) {
            Devices.evict(payloadFile);
            measure("read 256 KiB, 8, pass " + pass, new Load(false, LARGE_BLOCKS, 8, largeSlots));
        }
    }

    private void measure(String name, Load load) throws IOException, InterruptedException {
        long commits = device.writes().submissions();
        long switches = contextSwitches();
        long cpu = system.getProcessCpuTime();
        long start = clock.nanos();
        load.run();
        double seconds = (clock.nanos() - start) / 1e9;
        double count = load.count;
        commits = device.writes().submissions() - commits;
        System.out.printf(
                "%-30s %9.0f %9.1f %9.2f %11.1f%n",
                name,
                count / seconds,
                (system.getProcessCpuTime() - cpu) / 1e3 / count,
                (contextSwitches() - switches) / count,
                load.isWrite ? count / commits : 0);
    }

    private static long contextSwitches() throws IOException {
        try (Stream<Path> tasks = Files.list(Path.of("/proc/self/task"))) {
            return tasks.mapToLong(CommitBenchmark::contextSwitches).sum();
        }
    }

    private static long contextSwitches(Path task) {
        try {
            return Files.readAllLines(task.resolve("status")).stream()
                    .filter(line -> line.contains("ctxt_switches"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException _) {
            return 0; // the thread has ended
        }
    }

    /** Small writes go to random blocks; other loads visit each slot once, in scattered order. */
    private final class Load {
        final boolean isWrite;
        final int count;
        private final int depth;
        private final Blocks contents;
        private final CountDownLatch left;
        private int submitted;

        Load(boolean isWrite, int blocks, int depth, int count) {
            this.isWrite = isWrite;
            this.depth = depth;
            this.count = count;
            this.left = new CountDownLatch(count);
            byte[] bytes = new byte[blocks * Sizes.BLOCK_BYTES];
            Arrays.fill(bytes, (byte) 1);
            this.contents = Blocks.checksummed(Payload.of(bytes));
        }

        void run() throws InterruptedException {
            for (int i = 0; i < depth; i++) {
                shard.execute(this::submit);
            }
            left.await();
        }

        private void submit() {
            if (submitted == count) {
                return;
            }
            int blocks = contents.count();
            int slots = dataBlocks / blocks;
            long slot = isWrite && blocks == 1 ? random.nextInt(slots) : submitted * STRIDE % slots;
            submitted++;
            long index = slot * blocks / CHUNK_BLOCKS;
            PgId pg = new PgId(1, (int) (index % GROUPS));
            ChunkId chunk = new ChunkId(new VolumeId(1), 1, index);
            BlockRange range = new BlockRange(chunk, (int) (slot * blocks % CHUNK_BLOCKS), blocks);
            if (isWrite) {
                device.write(
                        logs.append(pg, range, contents),
                        shard,
                        result -> end(result instanceof WriteResult.Durable));
            } else {
                device.read(pg, range, shard, result -> end(result instanceof ReadResult.Ok));
            }
        }

        private void end(boolean isSuccess) {
            Check.invariant(isSuccess, "a request failed: %s", device.failure());
            left.countDown();
            submit();
        }
    }
}
