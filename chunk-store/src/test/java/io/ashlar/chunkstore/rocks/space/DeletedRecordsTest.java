package io.ashlar.chunkstore.rocks.space;

import static io.ashlar.chunkstore.TestDevice.NEXT_PG;
import static io.ashlar.chunkstore.TestDevice.PG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.SmallDisk;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.TestDevice;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deleted change record gives its space back, without further writes. */
class DeletedRecordsTest {
    private static final int PAGE_RANGES = 1_000;
    private static final int PAGES = 200;
    private static final long MIB = 1 << 20;
    private static final long TICK_NANOS = Duration.ofMillis(20).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterItsDeletionOrThatOfItsGroup(boolean dropsGroup) {
        try (TestDevice device = withRecord(directory, TICK_NANOS, PAGES)) {
            device.write(new StoreOp.NoteChanges(NEXT_PG, page(0), false));

            device.write(dropsGroup ? new StoreOp.DropGroup(PG) : new StoreOp.ForgetChanges(PG));

            await(() -> tableBytes(directory) < MIB);
            assertThat(changes(device, NEXT_PG)).isEqualTo(page(0));
        }
    }

    @Test
    void afterARestart() {
        try (TestDevice device = withRecord(directory, Duration.ofHours(1).toNanos(), PAGES)) {
            device.write(
                    new StoreOp.ForgetChanges(PG), new StoreOp.NoteChanges(PG, page(0), false));
        }

        try (var device = new TestDevice(TestDevice.config(directory).withTickNanos(TICK_NANOS))) {
            await(() -> tableBytes(directory) < MIB);
            assertThat(changes(device, PG)).isEqualTo(page(0));
        }
    }

    /** RocksDB would wait for as much free space as the record takes. */
    @Test
    @Tag("needs.root")
    void onADiskThatHasLessSpaceThanTheRecord() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 160);
                TestDevice device = withRecord(disk.device(), TICK_NANOS, 3 * PAGES)) {
            disk.fill();
            await(() -> !device.device.space().writable());

            assertThat(device.write(new StoreOp.ForgetChanges(PG))).isEqualTo(WriteResult.DURABLE);

            await(() -> tableBytes(disk.device()) < MIB);
        }
    }

    private static TestDevice withRecord(Path directory, long tickNanos, int pages) {
        DeviceConfig config = TestDevice.config(directory).withTickNanos(tickNanos);
        RocksChunkDevice.format(config, RandomSource.system());
        var device = new TestDevice(config);
        device.write(new StoreOp.Committed(PG, 1));
        for (int number = 0; number < pages; number++) {
            device.writeCached(new StoreOp.NoteChanges(PG, page(number), false));
        }
        assertThat(tableBytes(directory)).isGreaterThan(2 * MIB);
        return device;
    }

    private static List<ChangedRange> page(int number) {
        return IntStream.range(0, PAGE_RANGES)
                .mapToObj(i -> new ChangedRange(new BlockRange(TestDevice.chunk(i), number, 1), 1))
                .toList();
    }

    private static List<ChangedRange> changes(TestDevice device, PgId pg) {
        var page = new CompletableFuture<List<ChangedRange>>();
        device.device.changes(pg, Optional.empty(), 2 * PAGE_RANGES, Runnable::run, page::complete);
        return page.join();
    }

    private static long tableBytes(Path directory) {
        File[] tables =
                directory.resolve("db").toFile().listFiles((_, name) -> name.endsWith(".sst"));
        return Arrays.stream(Objects.requireNonNull(tables)).mapToLong(File::length).sum();
    }

    private static void await(BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += TICK_NANOS) {
            assertThat(waited).as("nanoseconds waited").isLessThan(TIMEOUT.toNanos());
            LockSupport.parkNanos(TICK_NANOS);
        }
    }
}
