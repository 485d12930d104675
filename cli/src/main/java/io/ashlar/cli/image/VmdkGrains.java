package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The grain directory and tables of one sparse extent of a VMDK. QEMU verifies the checksums of
 * compressed grains when it reads them.
 */
final class VmdkGrains {
    private static final int SECTOR = Sizes.SECTOR_BYTES;
    private static final long UNALLOCATED = 0;
    private static final long ZEROED = 1;

    /** The low bits of the first byte of zlib data (RFC 1950, section 2.2). */
    private static final int METHOD_MASK = 0x0F;

    private static final int DEFLATE = 8;

    private final ImageFile file;
    private final VmdkHeader header;
    private final long grainBytes;

    /** The grains that the guest has zeroed, whose data may stay in the file. */
    private long discarded;

    private VmdkGrains(ImageFile file, VmdkHeader header) {
        this.file = file;
        this.header = header;
        grainBytes = header.grainSectors() * SECTOR;
    }

    static void check(ImageFile file) throws IOException {
        VmdkHeader header = header(file, 0);
        if (header.directory() == VmdkHeader.DIRECTORY_AT_END) {
            // Only the end-of-stream marker follows the footer.
            header = header(file, file.bytes() - 2 * SECTOR);
        }
        new VmdkGrains(file, header).check();
    }

    private static VmdkHeader header(ImageFile file, long offset) throws IOException {
        VmdkHeader header = VmdkHeader.of(file.read(offset, SECTOR).array());
        if (header == null || header.grainSectors() <= 0 || header.tableEntries() <= 0) {
            throw file.damaged("it has no valid header at byte " + offset);
        }
        return header;
    }

    private void check() throws IOException {
        long overheadBytes = header.overhead() * SECTOR;
        file.require(0, overheadBytes);
        file.useTable(header.directory() * SECTOR, tables(), Integer.BYTES, this::useTable);
        if (header.isStream()) {
            checkNoLostMarker(overheadBytes);
        } else if (!header.hasZeroedGrains() || !hasIdenticalRedundantTables()) {
            file.checkNoLostBlock(overheadBytes, grainBytes, discarded);
        }
    }

    private long tables() {
        return Math.ceilDiv(header.capacity(), header.grainSectors() * header.tableEntries());
    }

    /**
     * A grain that is zeroed and written again leaves its old data behind without a trace in the
     * tables, so only their second copy can show that no entry is lost. Every table must exist,
     * because one run of zeros over both copies also clears a directory.
     */
    private boolean hasIdenticalRedundantTables() throws IOException {
        if (header.redundantDirectory() == 0) {
            return false;
        }
        int tableBytes = header.tableEntries() * Integer.BYTES;
        for (long at = 0; at < tables() * Integer.BYTES; at += Integer.BYTES) {
            long table = file.unsignedInt(header.directory() * SECTOR + at);
            long copy = file.unsignedInt(header.redundantDirectory() * SECTOR + at);
            if (table == UNALLOCATED
                    || copy == UNALLOCATED
                    || table == copy
                    || !file.read(table * SECTOR, tableBytes)
                            .equals(file.read(copy * SECTOR, tableBytes))) {
                return false;
            }
        }
        return true;
    }

    private void useTable(long number, long sector) throws IOException {
        if (sector != UNALLOCATED) {
            file.useTable(
                    sector * SECTOR,
                    header.tableEntries(),
                    Integer.BYTES,
                    (index, entry) -> useGrain(number * header.tableEntries() + index, entry));
        }
    }

    private void useGrain(long grain, long sector) throws IOException {
        if (sector == UNALLOCATED || sector == ZEROED) {
            discarded += sector == ZEROED ? 1 : 0;
            return;
        }
        long offset = sector * SECTOR;
        if (sector < header.overhead()
                || (header.isStream()
                        && file.longAt(offset + VmdkHeader.MARKER_VALUE)
                                != grain * header.grainSectors())) {
            throw file.damaged("grain " + grain + " is not where its table says");
        }
        if (header.isStream()) {
            long size = file.unsignedInt(offset + VmdkHeader.MARKER_SIZE);
            file.use(offset, VmdkHeader.MARKER_BODY + size);
        } else {
            file.useBlock(offset, grain, grainBytes, header.capacity() * SECTOR);
        }
    }

    /** Compressed grains have any size, and lie between other markers. */
    private void checkNoLostMarker(long from) throws IOException {
        for (ImageFile.Range range : file.unused(from)) {
            long first = Math.ceilDiv(range.start(), SECTOR) * SECTOR;
            for (long at = first; at + VmdkHeader.MARKER_BODY < range.end(); at += SECTOR) {
                if (isGrain(file.read(at, VmdkHeader.MARKER_BODY + 1))) {
                    throw file.lostBlock(at);
                }
            }
        }
    }

    private boolean isGrain(ByteBuffer marker) {
        long start = marker.getLong(VmdkHeader.MARKER_VALUE);
        return start >= 0
                && start < header.capacity()
                && start % header.grainSectors() == 0
                && marker.getInt(VmdkHeader.MARKER_SIZE) != 0
                && (marker.get(VmdkHeader.MARKER_BODY) & METHOD_MASK) == DEFLATE;
    }
}
