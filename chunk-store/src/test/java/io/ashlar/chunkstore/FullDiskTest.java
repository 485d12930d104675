package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.DeviceModel.CHUNK_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a file system that is really full a device refuses writes, and does all else. */
@Tag("needs.root")
class FullDiskTest {
    private static final PgId PLAIN = new PgId(ModelledDevice.PLAIN_POOL, 0);
    private static final PgId COMPRESSED = new PgId(ModelledDevice.COMPRESSED_POOL, 0);

    @TempDir Path directory;
    private SmallDisk disk;
    private ModelledDevice device;

    @BeforeEach
    void mount() throws IOException {
        disk = SmallDisk.mount(directory, 160);
        device = new ModelledDevice(disk.device(), Kernel.ALLOWS_ALL);
        device.allowUpgrade();
    }

    @AfterEach
    void unmount() throws IOException {
        if (device != null) {
            device.close();
        }
        if (disk != null) {
            disk.close();
        }
    }

    /** Free pages inside the payload file are no space for RocksDB, but they are for blocks. */
    @Test
    void compressibleDataFillsFreePagesAndNotTheIndexSpace() {
        int chunks = copyUntilRefused(PLAIN, 1000);
        for (int chunk = 0; chunk < chunks; chunk++) {
            BlockRange most = new BlockRange(TestDevice.chunk(chunk), 16, CHUNK_BLOCKS - 16);
            assertThat(device.write(device.trim(PLAIN, most), true)).isTrue();
        }
        awaitWritable();

        assertThat(copyUntilRefused(COMPRESSED, 1000)).isGreaterThan(chunks * 3 / 4);

        assertThat(disk.freeBytes()).isGreaterThan(DeviceConfig.RESERVE_BYTES_MIN / 8);
        device.verifyAll();
        device.close();
        device.open();
        device.verifyAll();
    }

    @Test
    void servesReadsAndDeletionsWhileAnotherFileFillsTheDisk() throws IOException {
        copyUntilRefused(PLAIN, 8);
        copyUntilRefused(COMPRESSED, 8);
        disk.fill();
        device.await("it is not writable", () -> !device.space().writable());
        assertThat(copyUntilRefused(PLAIN, 1)).isZero();
        StoreOp inFlight = device.append(PLAIN, chunk(9), device.blocks(CHUNK_BLOCKS, false));
        assertThat(device.write(inFlight, false)).isTrue();

        // More than the journal holds: the index is flushed into the reserve file's space.
        for (int i = 0; i < 1200; i++) {
            StoreOp trim = trimOneBlock(i);
            device.await("a trim is accepted", () -> device.write(trim, false));
        }
        device.verifyAll();

        disk.removeFiller();
        awaitWritable();
        assertThat(copyUntilRefused(COMPRESSED, 32)).isEqualTo(32);
        device.verifyAll();
    }

    /** The worst case: the other file also takes every byte that the device releases. */
    @Test
    void resumesAfterTheIndexCouldNotBeFlushed() throws IOException {
        copyUntilRefused(PLAIN, 8);
        device.close();
        Files.deleteIfExists(disk.device().resolve("reserve"));
        disk.fill();
        device.open();
        disk.fill();
        int trims = 0;
        while (device.write(trimOneBlock(trims), true)) {
            if (++trims % 16 == 0) {
                disk.fill();
            }
            assertThat(trims).as("trims until the journal is full").isLessThan(20_000);
        }
        assertThat(trims).isGreaterThan(500);
        device.verifyAll();
        assertThat(device.write(new StoreOp.DropGroup(COMPRESSED), false)).isTrue();

        disk.removeFiller();
        awaitWritable();
        assertThat(copyUntilRefused(COMPRESSED, 32)).isEqualTo(32);
        device.verifyAll();
    }

    /**
     * A large trim asks for a compaction, which has to wait until there is space for its output.
     */
    @Test
    void postponesCompactionsOnAFullDisk() throws IOException {
        for (int round = 0; round < 2; round++) { // two overlapping tables, empty memtables
            copyUntilRefused(COMPRESSED, 1);
            for (int i = 0; i < 600; i++) {
                assertThat(device.write(trimOneBlock(i), true)).isTrue();
            }
        }
        disk.fill();
        assertThat(device.write(device.trim(COMPRESSED, chunk(100)), false)).isTrue();
        for (int tick = 0; tick < 25; tick++) {
            disk.fill();
            LockSupport.parkNanos(ModelledDevice.TICK_NANOS);
        }
        disk.removeFiller();
        awaitWritable();
        device.verifyAll();
    }

    @Test
    void startsAgainAndAgainOnAFullDisk() throws IOException {
        copyUntilRefused(PLAIN, 8);
        copyUntilRefused(COMPRESSED, 8);
        for (int start = 0; start < 8; start++) {
            disk.fill();
            disk.kill();
            device.close();
            disk.remount();
            disk.fill();
            device.open();
            device.verifyAll();
            assertThat(device.space().writable()).isFalse();
            StoreOp reconciling =
                    device.append(PLAIN, chunk(0), device.blocks(CHUNK_BLOCKS, false));
            assertThat(device.write(reconciling, false)).isTrue();
            assertThat(device.write(trimOneBlock(start), false)).isTrue();
        }
        disk.removeFiller();
        awaitWritable();
        device.verifyAll();
    }

    /** Older versions made no reserve file and no checkpoint number. */
    @Test
    void startsOnAFullDiskWithoutAReserveFile() throws IOException {
        copyUntilRefused(PLAIN, 8);
        device.close();
        Files.deleteIfExists(disk.device().resolve("reserve"));
        Files.deleteIfExists(disk.device().resolve("flushed"));
        disk.fill();
        device.open();
        device.verifyAll();
    }

    private StoreOp trimOneBlock(int number) {
        return device.trim(
                PLAIN, new BlockRange(TestDevice.chunk(number % 8), number / 8 % CHUNK_BLOCKS, 1));
    }

    /** Returns how many chunks of compressible data were accepted. */
    private int copyUntilRefused(PgId pg, int chunksMax) {
        int chunks = 0;
        while (chunks < chunksMax
                && device.write(
                        new StoreOp.Copy(pg, chunk(chunks), device.blocks(CHUNK_BLOCKS, true)),
                        false)) {
            chunks++;
        }
        return chunks;
    }

    private static BlockRange chunk(int index) {
        return new BlockRange(TestDevice.chunk(index), 0, CHUNK_BLOCKS);
    }

    private void awaitWritable() {
        device.await("it is writable", () -> device.space().writable());
    }
}
