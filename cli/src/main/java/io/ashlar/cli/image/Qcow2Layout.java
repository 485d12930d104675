package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The L1 and L2 tables of a qcow2 image (QEMU, docs/interop/qcow2). Overlaps and lost clusters are
 * left to {@code qemu-img check}, which has the reference counts, but accepts a file that ends
 * within its last cluster.
 */
final class Qcow2Layout {
    private static final int VERSION = 4;
    private static final int CLUSTER_BITS = 20;
    private static final int L1_SIZE = 36;
    private static final int L1_TABLE_OFFSET = 40;
    private static final int INCOMPATIBLE_FEATURES = 72;
    private static final long COMPRESSION_TYPE = 1 << 3;
    private static final long EXTENDED_L2 = 1 << 4;

    private static final long OFFSET_MASK = 0x00FF_FFFF_FFFF_FE00L;
    private static final int COMPRESSED_BIT = 62;
    private static final long READS_AS_ZEROS = 1;
    private static final int SUBCLUSTERS = 32;

    private final ImageFile file;
    private final long diskBytes;
    private final int clusterBits;
    private final int clusterBytes;
    private final boolean isExtended;

    private Qcow2Layout(ImageFile file, long diskBytes) throws IOException {
        this.file = file;
        this.diskBytes = diskBytes;
        clusterBits = (int) file.unsignedInt(CLUSTER_BITS);
        clusterBytes = 1 << clusterBits;
        isExtended = hasFeature(EXTENDED_L2);
    }

    static void check(ImageFile file, long diskBytes) throws IOException {
        file.setBigEndian();
        Qcow2Layout layout = new Qcow2Layout(file, diskBytes);
        file.useTable(
                file.longAt(L1_TABLE_OFFSET),
                file.unsignedInt(L1_SIZE),
                Long.BYTES,
                (index, entry) -> {
                    if ((entry & OFFSET_MASK) != 0) {
                        layout.checkTable(index, entry & OFFSET_MASK);
                    }
                });
    }

    private void checkTable(long number, long offset) throws IOException {
        ByteBuffer table = file.read(offset, clusterBytes);
        int entries = clusterBytes / (isExtended ? 2 * Long.BYTES : Long.BYTES);
        for (long cluster = number * entries; table.hasRemaining(); cluster++) {
            long entry = table.getLong();
            long stored = isExtended ? allocatedBytes(table.getLong()) : clusterBytes;
            if (((entry >>> COMPRESSED_BIT) & 1) != 0) {
                checkCompressed(entry);
            } else if ((entry & OFFSET_MASK) != 0 && (entry & READS_AS_ZEROS) == 0 && stored > 0) {
                file.require(
                        entry & OFFSET_MASK,
                        Math.min(stored, ImageFile.bytesOfBlock(cluster, clusterBytes, diskBytes)));
            }
        }
    }

    /** Up to the end of the last allocated subcluster. */
    private long allocatedBytes(long bitmap) {
        return (long) (SUBCLUSTERS - Integer.numberOfLeadingZeros((int) bitmap))
                * (clusterBytes / SUBCLUSTERS);
    }

    /** The entry has the offset of the data, and above it the number of further sectors. */
    private void checkCompressed(long entry) throws IOException {
        int countBits = clusterBits - Byte.SIZE;
        int offsetBits = COMPRESSED_BIT - countBits;
        long offset = entry & ((1L << offsetBits) - 1);
        long sectors = 1 + ((entry >>> offsetBits) & ((1L << countBits) - 1));
        long end = offset - offset % Sizes.SECTOR_BYTES + sectors * Sizes.SECTOR_BYTES;
        // The file may end with the data, within its last sector.
        file.require(Math.max(offset, end - Sizes.SECTOR_BYTES), 1);
        if (end > file.bytes()) {
            // QEMU would pad the data with zeros, which can decompress to wrong contents.
            ByteBuffer data = file.read(offset, (int) (file.bytes() - offset));
            if (!(isZstd()
                    ? CompressedData.isWholeZstd(data)
                    : CompressedData.isWholeDeflate(data, clusterBytes))) {
                throw file.damaged("its last compressed cluster is incomplete");
            }
        }
    }

    /** Zstandard is the only other compression type than the default. */
    private boolean isZstd() throws IOException {
        return hasFeature(COMPRESSION_TYPE);
    }

    private boolean hasFeature(long bit) throws IOException {
        return file.unsignedInt(VERSION) > 2 && (file.longAt(INCOMPATIBLE_FEATURES) & bit) != 0;
    }
}
