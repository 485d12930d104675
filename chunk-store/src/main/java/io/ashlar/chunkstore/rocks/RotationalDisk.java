package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PageFile;
import io.ashlar.common.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Detects an HDD. The kernel's rotational flag is not enough, since virtual disks and RAID
 * controllers often set it, so the disk must also be slow.
 */
final class RotationalDisk {
    /** Half a rotation takes 4 ms at 7,200 rpm. An SSD read takes a tenth of that. */
    private static final long SLOW_NANOS = 2_000_000;

    private static final int SAMPLES = 9;

    private RotationalDisk() {}

    /**
     * Whether the file is on an HDD. If the kernel says so, confirms it by timing a few direct
     * reads.
     *
     * @param pages the number of written pages at the start of the file
     */
    static boolean isUnder(Path path, DiskFile file, int pages, Clock clock) throws IOException {
        if (!hasRotationalFlag(path)) {
            return false;
        }
        long[] nanos = new long[SAMPLES];
        ByteBuffer page =
                ByteBuffer.allocateDirect(2 * PageFile.PAGE_BYTES)
                        .alignedSlice(PageFile.PAGE_BYTES);
        for (int i = 0; i < SAMPLES; i++) {
            int far = i % 2 == 0 ? i : SAMPLES + i; // alternate between distant pages
            long begun = clock.nanos();
            if (!file.readFromDisk((long) pages * far / (2 * SAMPLES), page.clear().limit(4096))) {
                return false;
            }
            nanos[i] = clock.nanos() - begun;
        }
        return isSlow(nanos);
    }

    /** Whether the median latency is that of an HDD. */
    static boolean isSlow(long[] nanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2] > SLOW_NANOS;
    }

    /**
     * Reads the kernel's rotational flag. False if there is none, as for a file system without a
     * block device.
     */
    private static boolean hasRotationalFlag(Path path) throws IOException {
        long device = ((Number) Files.getAttribute(path, "unix:dev")).longValue();
        long major = (device >>> 8 & 0xFFF) | (device >>> 32 & ~0xFFFL);
        long minor = (device & 0xFF) | (device >>> 12 & ~0xFFL);
        Path disk = Path.of("/sys/dev/block", major + ":" + minor);
        for (Path flag :
                new Path[] {disk.resolve("queue"), disk.resolve("../queue")}) { // for a partition
            Path file = flag.resolve("rotational");
            if (Files.isReadable(file)) {
                return Files.readString(file).strip().equals("1");
            }
        }
        return false;
    }
}
