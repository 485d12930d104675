package io.ashlar.cli.image;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One file of an image, and the ranges of it that its tables use. Not thread-safe. */
final class ImageFile implements Closeable {
    private static final int PIECE_BYTES = 1 << 20;

    /** Receives the entries of a table, without sign extension. */
    interface Entries {
        void accept(long index, long entry) throws IOException;
    }

    record Range(long start, long end) {}

    private final Path path;
    private final FileChannel channel;
    private final long bytes;

    /** The ends of the used ranges, by their starts. Adjacent ranges are merged. */
    private final NavigableMap<Long, Long> used = new TreeMap<>();

    private ByteOrder order = ByteOrder.LITTLE_ENDIAN;

    ImageFile(Path path) throws IOException {
        this.path = path;
        channel = FileChannel.open(path);
        bytes = channel.size();
    }

    Path path() {
        return path;
    }

    long bytes() {
        return bytes;
    }

    /** Numbers are little-endian until this is called. */
    void setBigEndian() {
        order = ByteOrder.BIG_ENDIAN;
    }

    /** Throws unless the file has this range. */
    void require(long offset, long length) throws DamagedImageException {
        if (offset < 0 || length < 0 || offset > bytes - length) {
            throw damaged("it has " + bytes + " bytes, and the image needs data beyond them");
        }
    }

    /** Throws unless the file has this range, and it has no other use. */
    void use(long offset, long length) throws DamagedImageException {
        require(offset, length);
        if (length == 0) {
            return;
        }
        long end = offset + length;
        Map.Entry<Long, Long> before = used.lowerEntry(end);
        if (before != null && before.getValue() > offset) {
            throw damaged("two parts of the image overlap at byte " + offset);
        }
        Long after = used.remove(end);
        used.put(
                before != null && before.getValue() == offset ? before.getKey() : offset,
                after == null ? end : after);
    }

    /** Uses as much of a block as lies within the disk; a writer may leave out the rest. */
    void useBlock(long offset, long index, long blockBytes, long diskBytes)
            throws DamagedImageException {
        use(offset, bytesOfBlock(index, blockBytes, diskBytes));
    }

    static long bytesOfBlock(long index, long blockBytes, long diskBytes) {
        return Math.clamp(diskBytes - index * blockBytes, 0, blockBytes);
    }

    /**
     * Uses a table, and reads it.
     *
     * @param entryBytes 4 or 8
     */
    void useTable(long offset, long count, int entryBytes, Entries entries) throws IOException {
        use(offset, count * entryBytes);
        for (long index = 0; index < count; ) {
            int length = (int) Math.min(PIECE_BYTES, (count - index) * entryBytes);
            ByteBuffer piece = read(offset + index * entryBytes, length);
            while (piece.hasRemaining()) {
                entries.accept(
                        index++,
                        entryBytes == Long.BYTES
                                ? piece.getLong()
                                : Integer.toUnsignedLong(piece.getInt()));
            }
        }
    }

    ByteBuffer read(long offset, int length) throws IOException {
        require(offset, length);
        ByteBuffer data = ByteBuffer.allocate(length).order(order);
        while (data.hasRemaining()) {
            if (channel.read(data, offset + data.position()) < 0) {
                throw damaged("it has become shorter");
            }
        }
        return data.flip();
    }

    long unsignedInt(long offset) throws IOException {
        return Integer.toUnsignedLong(read(offset, Integer.BYTES).getInt());
    }

    long longAt(long offset) throws IOException {
        return read(offset, Long.BYTES).getLong();
    }

    /** The ranges from an offset on that are not used. */
    List<Range> unused(long from) {
        List<Range> unused = new ArrayList<>();
        long start = from;
        for (Map.Entry<Long, Long> range : used.entrySet()) {
            if (range.getKey() > start) {
                unused.add(new Range(start, range.getKey()));
            }
            start = Math.max(start, range.getValue());
        }
        if (start < bytes) {
            unused.add(new Range(start, bytes));
        }
        return unused;
    }

    /** Throws if an unused range from an offset on has room for a block, and is not all zeros. */
    void checkNoLostBlock(long from, long blockBytes) throws IOException {
        checkNoLostBlock(from, blockBytes, 0);
    }

    /**
     * @param discarded how many blocks may have stayed in the file without a reference
     */
    void checkNoLostBlock(long from, long blockBytes, long discarded) throws IOException {
        long unreferenced = 0;
        for (Range range : unused(from)) {
            if (range.end() - range.start() >= blockBytes && !isZero(range)) {
                // The blocks adjoin the start or the end of the range.
                long slack = (range.end() - range.start()) % blockBytes;
                long blocks = blocksWithData(range.start(), range.end(), blockBytes);
                if (slack > 0) {
                    blocks =
                            Math.min(
                                    blocks,
                                    blocksWithData(range.start() + slack, range.end(), blockBytes));
                }
                unreferenced += Math.max(1, blocks);
                if (unreferenced > discarded) {
                    throw lostBlock(range.start());
                }
            }
        }
    }

    private long blocksWithData(long start, long end, long blockBytes) throws IOException {
        long count = 0;
        for (long at = start; at <= end - blockBytes; at += blockBytes) {
            if (!isZero(new Range(at, at + blockBytes))) {
                count++;
            }
        }
        return count;
    }

    private boolean isZero(Range range) throws IOException {
        for (long at = range.start(); at < range.end(); at += PIECE_BYTES) {
            int length = (int) Math.min(PIECE_BYTES, range.end() - at);
            if (read(at, length).mismatch(ByteBuffer.allocate(length)) >= 0) {
                return false;
            }
        }
        return true;
    }

    DamagedImageException lostBlock(long offset) {
        return damaged("no table refers to its data at byte " + offset);
    }

    DamagedImageException damaged(String reason) {
        return new DamagedImageException(path, reason);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
