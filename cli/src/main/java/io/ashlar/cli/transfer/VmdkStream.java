package io.ashlar.cli.transfer;

import io.ashlar.cli.image.VmdkDescriptor;
import io.ashlar.cli.image.VmdkHeader;
import io.ashlar.common.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Reads a stream-optimized VMDK without seeking (VMware Virtual Disk Format 5.0, "Stream-Optimized
 * Compressed Sparse Extents"). Numbers are little-endian, and positions count sectors.
 *
 * <p>A header and a text descriptor are followed by markers, each at a sector boundary. A marker
 * introduces a compressed grain, a grain table, the grain directory or the footer. VMware and
 * VirtualBox put the tables after the grains; QEMU puts them before, without markers.
 */
final class VmdkStream implements DiskReader {
    private static final int SECTOR = Sizes.SECTOR_BYTES;

    private static final int END_OF_STREAM = 0;
    private static final int TABLE = 1;
    private static final int DIRECTORY = 2;
    private static final int FOOTER = 3;

    private static final int TABLE_ENTRIES = 512;
    private static final long CAPACITY_SECTORS_MAX = 1L << 51;

    private final InputStream in;
    private final String name;
    private final ByteBuffer sector = ByteBuffer.allocate(SECTOR).order(ByteOrder.LITTLE_ENDIAN);
    private final GrainTables tables =
            new GrainTables(TABLE_ENTRIES / GrainTables.ENTRIES_PER_SECTOR);
    private final long capacitySectors;
    private final long grainSectors;
    private final long tableCount;
    private final long directorySectors;
    private final byte[] compressed;
    private final byte[] grain;
    private final Inflater inflater;

    /** The position of {@link #sector} in the file. */
    private long position = -1;

    private long nextGrain;
    private boolean hasDirectory;

    /**
     * Reads up to the first marker.
     *
     * @param in begins with bytes for which {@link #matches} holds
     * @param name for messages
     */
    VmdkStream(InputStream in, String name) throws IOException {
        this.in = in;
        this.name = name;
        readSector();
        VmdkHeader header = Objects.requireNonNull(VmdkHeader.of(sector.array()));
        capacitySectors = header.capacity();
        grainSectors = header.grainSectors();
        if (capacitySectors <= 0
                || capacitySectors > CAPACITY_SECTORS_MAX
                || Long.bitCount(grainSectors) != 1
                || grainSectors < Sizes.BLOCK_BYTES / SECTOR
                || grainSectors > Sizes.PAYLOAD_BYTES_MAX / SECTOR
                || header.tableEntries() != TABLE_ENTRIES) {
            throw OvaException.needsUnpacking(name + " has an unusual or damaged VMDK header");
        }
        tableCount = Math.ceilDiv(capacitySectors, grainSectors * TABLE_ENTRIES);
        directorySectors = Math.ceilDiv(tableCount, GrainTables.ENTRIES_PER_SECTOR);
        // One spare byte reveals a grain that is too long.
        grain = new byte[(int) grainSectors * SECTOR + 1];
        compressed = new byte[2 * grain.length + SECTOR];
        readOverhead(header);
        inflater = new Inflater();
    }

    /** Whether an image with these first bytes is a stream-optimized VMDK. */
    static boolean matches(byte[] start) {
        VmdkHeader header = VmdkHeader.of(start);
        return header != null && header.isStream();
    }

    private void readOverhead(VmdkHeader header) throws IOException {
        long descriptorStart = header.descriptor();
        long descriptorEnd = descriptorStart + header.descriptorSectors();
        long directory = header.directory();
        long end = Math.max(header.overhead(), descriptorEnd);
        StringBuilder descriptor = new StringBuilder();
        while (position + 1 < end) {
            readSector();
            if (position >= descriptorStart && position < descriptorEnd) {
                descriptor.append(new String(sector.array(), StandardCharsets.ISO_8859_1));
            } else if (directory > 0
                    && position >= directory
                    && position - directory < directorySectors) {
                tables.addDirectorySector(position - directory, sector, tableCount);
                hasDirectory = true;
            } else {
                tables.addTableSector(position, sector);
            }
        }
        if (new VmdkDescriptor(descriptor.toString()).hasParent()) {
            throw OvaDisks.delta(name);
        }
    }

    @Override
    public long bytes() {
        return capacitySectors * SECTOR;
    }

    @Override
    public void copyTo(Sink sink) throws IOException {
        while (tryReadSector()) {
            if (sector.getInt(VmdkHeader.MARKER_SIZE) != 0) {
                readGrain(sink);
            } else {
                readMetadata();
            }
        }
        if (!hasDirectory || !tables.isConsistent()) {
            throw damaged("its grain tables are missing or do not match its data");
        }
    }

    private void readMetadata() throws IOException {
        long sectors = sector.getLong(VmdkHeader.MARKER_VALUE);
        switch (sector.getInt(VmdkHeader.MARKER_BODY)) {
            case END_OF_STREAM -> {
                // Padding looks the same, so only the end of the file ends the stream.
            }
            case TABLE -> {
                for (int i = 0; i < TABLE_ENTRIES / GrainTables.ENTRIES_PER_SECTOR; i++) {
                    readSector();
                    tables.addTableSector(position, sector);
                }
            }
            case DIRECTORY -> {
                for (long i = 0; i < Math.max(sectors, directorySectors); i++) {
                    readSector();
                    tables.addDirectorySector(i, sector, tableCount);
                }
                hasDirectory = true;
            }
            case FOOTER -> readSector();
            default -> throw damaged("sector " + position + " is not a marker");
        }
    }

    private void readGrain(Sink sink) throws IOException {
        long start = sector.getLong(VmdkHeader.MARKER_VALUE);
        int size = sector.getInt(VmdkHeader.MARKER_SIZE);
        if (start < 0
                || start >= capacitySectors
                || start % grainSectors != 0
                || size < 0
                || size > 2 * grain.length) {
            throw damaged("sector " + position + " is not a marker");
        }
        if (start / grainSectors < nextGrain) {
            throw OvaException.needsUnpacking(name + " has grains that are out of order");
        }
        nextGrain = start / grainSectors + 1;
        tables.addGrain(start / grainSectors, position);
        sector.get(VmdkHeader.MARKER_BODY, compressed, 0, SECTOR - VmdkHeader.MARKER_BODY);
        for (int filled = SECTOR - VmdkHeader.MARKER_BODY; filled < size; filled += SECTOR) {
            readSector();
            sector.get(0, compressed, filled, SECTOR);
        }
        // The last grain may be stored whole, or only up to the end of the disk.
        int length = (int) Math.min(grainSectors, capacitySectors - start) * SECTOR;
        if (inflate(size) < length) {
            throw damaged("the grain at byte " + start * SECTOR + " does not decompress");
        }
        sink.write(start * SECTOR, grain, length);
    }

    /** The grain's length; -1 if it is too long, or fails zlib's checksum. */
    private int inflate(int size) {
        inflater.reset();
        inflater.setInput(compressed, 0, size);
        try {
            int length = inflater.inflate(grain);
            return inflater.finished() && length < grain.length ? length : -1;
        } catch (DataFormatException e) {
            return -1;
        }
    }

    private void readSector() throws IOException {
        if (!tryReadSector()) {
            throw damaged("it is truncated");
        }
    }

    /** Pads a partial last sector with zeros; the other checks find what is missing. */
    private boolean tryReadSector() throws IOException {
        int count = in.readNBytes(sector.array(), 0, SECTOR);
        Arrays.fill(sector.array(), count, SECTOR, (byte) 0);
        position++;
        return count > 0;
    }

    private OvaException damaged(String reason) {
        return OvaException.damaged(name + " is damaged: " + reason);
    }

    @Override
    public void close() {
        inflater.end();
    }
}
