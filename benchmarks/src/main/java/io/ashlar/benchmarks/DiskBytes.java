package io.ashlar.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The bytes written to the disk under a directory, by any process. Per-process accounting would
 * overcount, because it charges a whole folio for one dirty page.
 */
final class DiskBytes {
    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR_BYTES = 512;

    private final Path statistics;

    DiskBytes(Path directory) throws IOException {
        long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
        long major = device >>> 8 & 0xFFF;
        long minor = (device & 0xFF) | (device >>> 12 & 0xFFF00);
        this.statistics = Path.of("/sys/dev/block", major + ":" + minor, "stat");
        if (!Files.isReadable(statistics)) {
            throw new IOException(directory + " is not on a disk with I/O statistics");
        }
    }

    long written() throws IOException {
        String[] fields = Files.readString(statistics).strip().split("\\s+");
        return Long.parseLong(fields[SECTORS_WRITTEN]) * SECTOR_BYTES;
    }
}
