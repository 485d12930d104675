package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The bytes written to and read from the disk under a directory, by any process. Per-process
 * accounting would overcount, because it charges a whole folio for one dirty page.
 */
public record DiskBytes(long written, long read) {
    /** Of a directory that is not on a disk with I/O statistics. */
    public static final DiskBytes UNKNOWN = new DiskBytes(-1, -1);

    /** Columns of a block device's {@code stat} file. */
    private static final int SECTORS_READ = 2;

    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR_BYTES = 512;

    public static DiskBytes of(Path directory) {
        try {
            long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
            long major = device >>> 8 & 0xFFF;
            long minor = (device & 0xFF) | (device >>> 12 & 0xFFF00);
            Path statistics = Path.of("/sys/dev/block", major + ":" + minor, "stat");
            if (!Files.exists(statistics)) {
                return UNKNOWN;
            }
            String[] fields = Files.readString(statistics).strip().split("\\s+");
            return new DiskBytes(
                    Long.parseLong(fields[SECTORS_WRITTEN]) * SECTOR_BYTES,
                    Long.parseLong(fields[SECTORS_READ]) * SECTOR_BYTES);
        } catch (IOException e) {
            throw new BenchmarkException(directory + " has no device: " + e.getMessage());
        }
    }

    public DiskBytes since(DiskBytes earlier) {
        return equals(UNKNOWN)
                ? UNKNOWN
                : new DiskBytes(written - earlier.written, read - earlier.read);
    }
}
