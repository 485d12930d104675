package io.ashlar.csi.node;

import io.ashlar.common.Sizes;
import io.ashlar.csi.model.FileSystemType;
import io.ashlar.csi.rpc.CsiException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a device may be formatted (ADR 42). A read error is a failure, and never a sign
 * of a blank device.
 *
 * <p>Before mkfs runs, the device gets markers in several blocks, of which mkfs overwrites only
 * some. They are erased before the first mount. So a device with a marker and without a complete
 * superblock holds only the remains of an interrupted mkfs, whichever node ran it.
 */
record FormatGuard(Path device) {
    private static final int MIB = 1 << 20;
    private static final int BLOCK_BYTES = Sizes.BLOCK_BYTES;

    /**
     * Markers end at each power of two from 1 MiB to this, so expanding a volume does not move
     * them.
     */
    private static final long MARKER_END_MAX = 1L << 30;

    private static final int EXT4_MAGIC_OFFSET = 1080;
    private static final short EXT4_MAGIC_BIG_ENDIAN = 0x53EF;
    private static final int XFS_MAGIC = 0x58465342;
    private static final int XFS_IN_PROGRESS_OFFSET = 126;

    /** Creates a file system, without discarding the device's blocks. */
    interface Mkfs {
        void run() throws IOException;
    }

    /**
     * The device's file system, if it is complete. Both kinds of mkfs finish the superblock last.
     */
    Optional<FileSystemType> fileSystem() throws IOException {
        try (FileChannel channel = FileChannel.open(device)) {
            ByteBuffer first = read(channel, 0, BLOCK_BYTES);
            if (first.getInt(0) == XFS_MAGIC) {
                return first.get(XFS_IN_PROGRESS_OFFSET) == 0
                        ? Optional.of(FileSystemType.XFS)
                        : Optional.empty();
            }
            return first.getShort(EXT4_MAGIC_OFFSET) == EXT4_MAGIC_BIG_ENDIAN
                    ? Optional.of(FileSystemType.EXT4)
                    : Optional.empty();
        }
    }

    /**
     * Formats the device if it has no file system, and fails if it may hold other data.
     *
     * @param isRecordedBlank whether the volume has never been written, as far as the cluster and
     *     this node know
     */
    void ensureFormatted(boolean isRecordedBlank, Mkfs mkfs) throws IOException {
        if (fileSystem().isEmpty()) {
            // The interrupted mkfs may still be running, so its blocks get no new markers.
            if (!isInterruptedFormat()) {
                if (!isRecordedBlank || !readsAsZeros()) {
                    throw CsiException.failedPrecondition(
                            "%s has no ext4 or XFS file system, but may hold data, so it is not formatted; repair it, restore a snapshot, or use volumeMode: Block",
                            device);
                }
                write(markerOffsets(), FormatGuard::marker);
            }
            mkfs.run();
        }
        write(markedOffsets(), _ -> ByteBuffer.allocate(BLOCK_BYTES));
    }

    private boolean isInterruptedFormat() throws IOException {
        try (FileChannel channel = FileChannel.open(device)) {
            ByteBuffer first = read(channel, 0, BLOCK_BYTES);
            return (isZero(first) || first.getInt(0) == XFS_MAGIC) && !markedOffsets().isEmpty();
        }
    }

    /** Signatures of file systems, partition tables and volume managers are near the two ends. */
    private boolean readsAsZeros() throws IOException {
        try (FileChannel channel = FileChannel.open(device)) {
            int bytes = (int) Math.min(MIB, channel.size());
            return isZero(read(channel, 0, bytes))
                    && isZero(read(channel, channel.size() - bytes, bytes));
        }
    }

    private List<Long> markerOffsets() throws IOException {
        try (FileChannel channel = FileChannel.open(device)) {
            long last = Math.min(channel.size(), MARKER_END_MAX);
            return Stream.iterate((long) MIB, end -> end <= last, end -> 2 * end)
                    .map(end -> end - BLOCK_BYTES)
                    .toList();
        }
    }

    private List<Long> markedOffsets() throws IOException {
        List<Long> marked = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(device)) {
            for (long offset : markerOffsets()) {
                if (read(channel, offset, BLOCK_BYTES).equals(marker(offset))) {
                    marked.add(offset);
                }
            }
        }
        return marked;
    }

    /** It names its own offset, so that a copy inside a file is no marker. */
    private static ByteBuffer marker(long offset) {
        String text = "ashlar-csi format in progress, version 1, offset " + offset;
        return ByteBuffer.allocate(BLOCK_BYTES).put(0, text.getBytes(StandardCharsets.US_ASCII));
    }

    private void write(List<Long> offsets, Function<Long, ByteBuffer> contents) throws IOException {
        if (offsets.isEmpty()) {
            return;
        }
        try (FileChannel channel = FileChannel.open(device, StandardOpenOption.WRITE)) {
            // A killed mkfs may have left its superblock in the page cache.
            channel.force(true);
            for (long offset : offsets) {
                ByteBuffer block = contents.apply(offset);
                while (block.hasRemaining()) {
                    channel.write(block, offset + block.position());
                }
            }
            channel.force(true);
        }
    }

    private ByteBuffer read(FileChannel channel, long offset, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, offset + buffer.position()) < 0) {
                throw new EOFException(device + " ends before byte " + (offset + bytes));
            }
        }
        return buffer.flip();
    }

    private static boolean isZero(ByteBuffer buffer) {
        return Arrays.equals(buffer.array(), new byte[buffer.capacity()]);
    }
}
