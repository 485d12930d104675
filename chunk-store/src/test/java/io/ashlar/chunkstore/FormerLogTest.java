package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.append;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.config;
import static io.ashlar.chunkstore.TestDevice.range;
import static io.ashlar.chunkstore.TestDevice.zeros;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.rocks.FormerDevice;
import io.ashlar.chunkstore.rocks.legacy.LogRecords;
import io.ashlar.common.RandomSource;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Devices of versions 1 and 2 had all in RocksDB, and its log. They open after any crash, and have
 * what was acknowledged.
 */
class FormerLogTest {
    @TempDir Path temporary;
    private Path directory;

    @BeforeEach
    void chooseDirectory() {
        directory = temporary.resolve("device");
    }

    private static DeviceConfig config(Path directory) {
        return TestDevice.config(directory);
    }

    private static Path newestWal(Path directory) throws IOException {
        return Images.files(directory, ".log").stream()
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * An image with forced writes, the last of which ends at the size that comes back, and cached
     * ones behind it.
     */
    private long imageWithCachedWrites(Path image, int forced, int cached) throws Exception {
        try (FormerDevice device = new FormerDevice(config(directory))) {
            for (long i = 1; i <= forced; i++) {
                device.write(NumberedWrites.write(i));
            }
            long size = Files.size(newestWal(directory));
            for (long i = forced + 1; i <= forced + cached; i++) {
                device.writeCached(NumberedWrites.write(i));
            }
            Images.copy(directory, image);
            return size;
        }
    }

    /** A power cut takes any pages of what was cached; what is left has no gap. */
    @Test
    void cachedWritesEndWithTheFirstThatIsMissing() throws Exception {
        Path image = temporary.resolve("image");
        long forcedBytes = imageWithCachedWrites(image, 10, 30);
        long pages = Files.size(newestWal(image)) / 4096;
        long last = 0;
        for (long page = forcedBytes / 4096 + 1; page < pages; page += 3) {
            Path copy = temporary.resolve("page" + page);
            Images.copy(image, copy);
            try (FileChannel wal = FileChannel.open(newestWal(copy), StandardOpenOption.WRITE)) {
                wal.write(ByteBuffer.allocate(4096), page * 4096);
            }
            for (int start = 0; start < 2; start++) {
                try (TestDevice crashed = new TestDevice(config(copy))) {
                    long found = NumberedWrites.verify(crashed);
                    assertThat(found).isGreaterThanOrEqualTo(Math.max(10, last)).isLessThan(40);
                    last = found;
                }
            }
        }
        assertThat(last).isGreaterThan(30);
    }

    /** What was forced is not taken for a torn tail because something cached follows. */
    @Test
    void refusesALogThatIsDamagedBeforeWhatWasCached() throws Exception {
        Path image = temporary.resolve("image");
        long forcedBytes = imageWithCachedWrites(image, 10, 10);
        for (long page = 0; page < forcedBytes / 4096; page += 2) {
            Path copy = temporary.resolve("rotten" + page);
            Images.copy(image, copy);
            try (FileChannel wal = FileChannel.open(newestWal(copy), StandardOpenOption.WRITE)) {
                wal.write(ByteBuffer.allocate(4096), page * 4096);
            }
            assertThatThrownBy(() -> new TestDevice(config(copy)).close())
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("damaged");
        }
    }

    /** A newer log file that reached the disk before the end of an older one counts for nothing. */
    @Test
    void aLogFileAfterAGapIsDropped() throws Exception {
        Path image = temporary.resolve("image");
        imageWithCachedWrites(image, 5, 15);
        Path wal = newestWal(image);
        List<byte[]> records = LogRecords.read(Files.readAllBytes(wal));
        assertThat(records).hasSizeGreaterThanOrEqualTo(20);
        String number = wal.getFileName().toString().replace(".log", "");
        Path next = wal.resolveSibling(String.format("%06d.log", Long.parseLong(number) + 1_000));
        int half = records.size() - 8;
        for (int missing = 0; missing < 3; missing++) {
            Path copy = temporary.resolve("gap" + missing);
            Images.copy(image, copy);
            Path older = newestWal(copy);
            Files.write(older, LogRecords.write(records.subList(0, half)));
            Files.write(
                    older.resolveSibling(next.getFileName()),
                    LogRecords.write(records.subList(half + missing, records.size())));
            for (int start = 0; start < 2; start++) {
                try (TestDevice crashed = new TestDevice(config(copy))) {
                    assertThat(NumberedWrites.verify(crashed)).isEqualTo(missing == 0 ? 20 : 12);
                }
            }
        }
    }

    /** RocksDB numbers its files with six digits until it needs seven. */
    @Test
    void logFilesAreTakenInTheOrderOfTheirNumbers() throws Exception {
        Path image = temporary.resolve("image");
        imageWithCachedWrites(image, 5, 15);
        Path wal = newestWal(image);
        List<byte[]> records = LogRecords.read(Files.readAllBytes(wal));
        int last = records.size() - 4;
        int middle = last - 4;
        Files.write(wal, LogRecords.write(records.subList(0, middle)));
        Files.write(
                wal.resolveSibling("999999.log"), LogRecords.write(records.subList(middle, last)));
        Files.write(
                wal.resolveSibling("1000000.log"),
                LogRecords.write(records.subList(last, records.size())));
        for (int start = 0; start < 2; start++) {
            try (TestDevice crashed = new TestDevice(config(image))) {
                assertThat(NumberedWrites.verify(crashed)).isEqualTo(20);
            }
        }
    }

    private Path imageWithWrites(int count) throws Exception {
        Path image = temporary.resolve("image");
        try (FormerDevice device = new FormerDevice(config(directory))) {
            for (long i = 1; i <= count; i++) {
                device.write(NumberedWrites.write(i));
            }
            Images.copy(directory, image);
        }
        return image;
    }

    /** A power cut in an append leaves part of it: the rest must come up by itself. */
    @Test
    @Tag("long")
    void toleratesALogThatEndsAnywhere() throws Exception {
        Path image = imageWithWrites(20);
        long size = Files.size(newestWal(image));
        RandomSource random = RandomSource.seeded(1);
        for (int i = 0; i < 40; i++) {
            long length = i < 12 ? size - 1 - i : random.nextInt((int) size);
            Path copy = temporary.resolve("torn" + i);
            Images.copy(image, copy);
            try (FileChannel wal = FileChannel.open(newestWal(copy), StandardOpenOption.WRITE)) {
                wal.truncate(length);
            }
            try (TestDevice device = new TestDevice(config(copy))) {
                assertThat(NumberedWrites.verify(device)).isLessThan(20);
            }
            try (TestDevice device = new TestDevice(config(copy))) {
                assertThat(NumberedWrites.verify(device)).isLessThan(20);
            }
        }
    }

    /** Space that was allocated for the log and not yet written reads as zeros. */
    @Test
    void toleratesZerosAfterTheLog() throws Exception {
        Path image = imageWithWrites(20);
        Path wal = newestWal(image);
        Files.write(wal, new byte[100_000], StandardOpenOption.APPEND);
        try (TestDevice device = new TestDevice(config(image))) {
            assertThat(NumberedWrites.verify(device)).isEqualTo(20);
        }
    }

    /** A rotten log must not silently lose what was fsynced after the damage, or at it. */
    @Test
    void refusesALogThatIsDamagedInTheMiddle() throws Exception {
        Path image = imageWithWrites(20);
        long size = Files.size(newestWal(image));
        for (long offset = 3; offset < size - 5000; offset += 997) {
            Path copy = temporary.resolve("rotten" + offset);
            Images.copy(image, copy);
            Images.flip(newestWal(copy), offset);
            assertThatThrownBy(() -> new TestDevice(config(copy)))
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("damaged");
        }
    }

    /** Each byte of a record's header matters: a damaged length must not pass for the end. */
    @Test
    void refusesADamagedRecordHeader() throws Exception {
        Path image = imageWithWrites(20);
        long size = Files.size(newestWal(image));
        long recordBytes = size / 20;
        for (int at = 0; at < recordBytes + 600; at += at < recordBytes - 40 ? 501 : 1) {
            // The last records, which lie in the last block of the log, without the very last.
            long offset = size - 2 * recordBytes - 600 + at;
            if (offset > size - recordBytes - 100) {
                break;
            }
            Path copy = temporary.resolve("header" + offset);
            Images.copy(image, copy);
            Images.flip(newestWal(copy), offset);
            assertThatThrownBy(() -> new TestDevice(config(copy)).close())
                    .as("byte %s of %s", offset, size)
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("damaged");
        }
    }

    /** After a power cut any pages of the last append may be missing, the first among them. */
    @Test
    void toleratesALastAppendWithMissingPages() throws Exception {
        Path image = temporary.resolve("image");
        long before = imageWithALargeAppend(image);
        long after = Files.size(newestWal(image));
        for (long page = before / 4096 + 1; page < after / 4096; page += 5) {
            Path copy = temporary.resolve("page" + page);
            Images.copy(image, copy);
            Images.clearPage(newestWal(copy), page);
            try (TestDevice crashed = new TestDevice(config(copy))) {
                assertThat(NumberedWrites.verify(crashed)).isEqualTo(20);
                assertThat(crashed.readOk(range(100, 64)).data()).isEqualTo(zeros(64).data());
                assertThat(crashed.write(NumberedWrites.write(21))).isEqualTo(WriteResult.DURABLE);
            }
            try (TestDevice again = new TestDevice(config(copy))) {
                assertThat(NumberedWrites.verify(again)).isEqualTo(21);
            }
        }
    }

    /** An image with 20 writes, which end at the size that comes back, and a large one. */
    private long imageWithALargeAppend(Path image) throws Exception {
        try (FormerDevice device = new FormerDevice(config(directory))) {
            for (long i = 1; i <= 20; i++) {
                device.write(NumberedWrites.write(i));
            }
            long size = Files.size(newestWal(directory));
            device.write(append(21, range(100, 64), blocks(64, 21)));
            Images.copy(directory, image);
            return size;
        }
    }

    /**
     * Power may go again before it is noted that a log was taken in: the next one is there then.
     */
    @Test
    void aTornLogMayBeFollowedByTheOneOfABrokenStart() throws Exception {
        Path image = temporary.resolve("image");
        long before = imageWithALargeAppend(image);
        for (long page = 1; page < 6; page++) {
            Path torn = temporary.resolve("torn" + page);
            Images.copy(image, torn);
            Images.clearPage(newestWal(torn), before / 4096 + page);
            Path started = temporary.resolve("started" + page);
            Images.copy(torn, started);
            try (TestDevice device = new TestDevice(config(started))) {
                Path next = newestWal(started);
                assertThat(next.getFileName()).isNotEqualTo(newestWal(torn).getFileName());
                Files.copy(next, torn.resolve("db").resolve(next.getFileName()));
            }
            for (int start = 0; start < 2; start++) {
                try (TestDevice again = new TestDevice(config(torn))) {
                    assertThat(NumberedWrites.verify(again)).isEqualTo(20);
                }
            }
        }
    }

    /** What is missing may also begin where a part of the record ends, and read as zeros. */
    @Test
    void toleratesALastAppendThatEndsBetweenItsParts() throws Exception {
        Path image = temporary.resolve("image");
        long before = imageWithALargeAppend(image);
        long size = Files.size(newestWal(image));
        long part = 32 * 1024;
        for (long end = before / part * part + part; end < size; end += part) {
            for (boolean isZeroed : new boolean[] {true, false}) {
                Path copy = temporary.resolve("part" + end + isZeroed);
                Images.copy(image, copy);
                try (FileChannel wal =
                        FileChannel.open(newestWal(copy), StandardOpenOption.WRITE)) {
                    wal.truncate(end);
                    if (isZeroed) {
                        wal.write(ByteBuffer.allocate((int) (size - end)), end);
                    }
                }
                for (int start = 0; start < 2; start++) {
                    try (TestDevice crashed = new TestDevice(config(copy))) {
                        assertThat(NumberedWrites.verify(crashed)).isEqualTo(20);
                    }
                }
            }
        }
    }

    /** A guest's database writes logs like ours; they are contents, wherever a power cut tears. */
    @Test
    void aGuestsOwnLogIsNotTakenForOurs() throws Exception {
        byte[] record = new byte[200];
        ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN).putLong(1_000_000).putInt(1);
        byte[] guest = new byte[64 * 4096];
        byte[] log = LogRecords.write(List.of(record, record));
        for (int block = 0; block < 64; block++) {
            System.arraycopy(log, 0, guest, block * 4096, log.length);
        }
        Path image = temporary.resolve("image");
        long before;
        try (FormerDevice device = new FormerDevice(config(directory))) {
            for (long i = 1; i <= 20; i++) {
                device.write(NumberedWrites.write(i));
            }
            before = Files.size(newestWal(directory));
            device.write(append(21, range(100, 64), Blocks.checksummed(Payload.of(guest))));
            Images.copy(directory, image);
        }
        try (FileChannel wal = FileChannel.open(newestWal(image), StandardOpenOption.WRITE)) {
            wal.write(ByteBuffer.allocate(4096), (before / 4096 + 2) * 4096);
        }
        try (TestDevice crashed = new TestDevice(config(image))) {
            assertThat(NumberedWrites.verify(crashed)).isEqualTo(20);
        }
    }

    /** Power may go while a device is brought to this version, before that is noted. */
    @Test
    void anUpgradeThatWasInterruptedBeginsAnew() throws Exception {
        Path image = imageWithWrites(20);
        Path identity = image.resolve("ashlar-device");
        byte[] former = Files.readAllBytes(identity);
        for (int start = 0; start < 2; start++) {
            try (TestDevice device = new TestDevice(config(image))) {
                assertThat(NumberedWrites.verify(device)).isEqualTo(20);
            }
            assertThat(Files.readAllBytes(identity)).isNotEqualTo(former);
            Files.write(identity, former);
        }
        try (TestDevice device = new TestDevice(config(image))) {
            assertThat(device.write(NumberedWrites.write(21))).isEqualTo(WriteResult.DURABLE);
        }
        try (TestDevice device = new TestDevice(config(image))) {
            assertThat(NumberedWrites.verify(device)).isEqualTo(21);
        }
    }
}
