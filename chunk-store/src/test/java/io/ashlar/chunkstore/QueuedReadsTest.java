package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.append;
import static io.ashlar.chunkstore.TestDevice.await;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests that wait for a device together. */
class QueuedReadsTest {
    private static final int BLOCKS = 60;

    @TempDir Path temporary;

    /** Who asked for a part of what was read together gets that part, and writes go on beside. */
    @ParameterizedTest
    @EnumSource(value = QueuePolicy.class, names = "AUTO", mode = EnumSource.Mode.EXCLUDE)
    void everyReaderGetsItsOwnBlocks(QueuePolicy policy) {
        DeviceConfig config = TestDevice.config(temporary.resolve("device")).withQueue(policy);
        RocksChunkDevice.format(config, RandomSource.system());
        try (TestDevice device = new TestDevice(config)) {
            Blocks written = blocks(BLOCKS, 1);
            device.write(append(1, range(0, BLOCKS), written));
            CountDownLatch held = new CountDownLatch(1);
            for (int i = 0; i < config.readerThreads(); i++) {
                // One at a time, or one thread would take them all as a batch.
                CountDownLatch taken = new CountDownLatch(1);
                device.device.chunks(
                        PG,
                        Optional.empty(),
                        1,
                        Runnable::run,
                        _ -> {
                            taken.countDown();
                            awaitQuietly(held);
                        });
                awaitQuietly(taken);
            }
            List<CompletableFuture<ReadResult>> results = new ArrayList<>();
            for (int block = 0; block < BLOCKS; block++) {
                CompletableFuture<ReadResult> result = new CompletableFuture<>();
                device.device.read(PG, range(block, 1), Runnable::run, result::complete);
                results.add(result);
            }
            CompletableFuture<WriteResult> write = new CompletableFuture<>();
            device.device.write(
                    List.of(append(2, range(BLOCKS, 1), blocks(1, 2))),
                    Runnable::run,
                    write::complete);
            assertThat(await(write)).isEqualTo(WriteResult.DURABLE);
            held.countDown();
            for (int block = 0; block < BLOCKS; block++) {
                Blocks found = ((ReadResult.Ok) await(results.get(block))).blocks();
                assertThat(found.data()).isEqualTo(written.part(block, 1).data());
                assertThat(found.checksums()).containsExactly(written.checksums()[block]);
            }
            assertThat(device.device.reads().merges()).isGreaterThan(BLOCKS / 2);
        }
    }

    /** The write thread sleeps until the loop has finished its turn, however long that takes. */
    @Test
    void writesOfOneLoopTurnShareACommit() {
        Path directory = temporary.resolve("device");
        DeviceConfig config =
                TestDevice.config(directory)
                        .withQueue(QueuePolicy.NONE)
                        .withTickNanos(TimeUnit.HOURS.toNanos(1));
        RocksChunkDevice.format(config, RandomSource.system());
        try (TestDevice device = new TestDevice(config);
                ThreadShard loop = new ThreadShard()) {
            awaitSleep("write-" + directory.getFileName());
            CountDownLatch written = new CountDownLatch(BLOCKS);
            loop.execute(() -> {
                for (int block = 0; block < BLOCKS; block++) {
                    device.device.write(
                            List.of(append(block + 1, range(block, 1), blocks(1, block))),
                            loop,
                            _ -> written.countDown());
                    Thread.yield();
                }
            });
            awaitQuietly(written);
            assertThat(device.device.writes().submissions()).isOne();
        }
    }

    private static void awaitSleep(String name) {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            while (thread.getName().equals(name) && thread.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
