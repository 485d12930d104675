package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Seal;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.rocksdb.RocksDBException;

/**
 * Detects an index that has gone back in time. RocksDB takes a truncated MANIFEST for a torn write
 * and silently opens an older state, whose journal records may be gone.
 *
 * <p>So checkpoints are numbered. The number goes into RocksDB with the checkpoint's atomic flush,
 * and into the file {@code flushed} after that flush and before the journal is released. An index
 * with a lower number than the file has lost data.
 *
 * <p>The file has two slots of 4096 bytes, overwritten in place one after the other, so it needs no
 * free space and survives a torn write or damage to one slot. A slot starts with the same {@link
 * Seal}ed value as the RocksDB record: version 1, number 8, CRC-32C 4. Devices from before this
 * check have neither the file nor the record, and start at number 0.
 */
public final class FlushStamp {
    public static final String FILE = "flushed";

    private static final byte[] KEY = "flushed".getBytes(StandardCharsets.US_ASCII);
    private static final String WHAT = "checkpoint number";
    private static final int SLOTS = 2;
    private static final int SLOT_BYTES = 4096;
    private static final int VALUE_BYTES = 1 + Long.BYTES + Seal.CRC_BYTES;

    private final RocksStore store;
    private final Path path;
    private volatile long number;

    private FlushStamp(RocksStore store, Path path, long number) {
        this.store = store;
        this.path = path;
        this.number = number;
    }

    /**
     * Checks a freshly opened index against the file in the device's directory.
     *
     * @throws WireFormatException if the index is older than the file, or that cannot be ruled out
     */
    public static FlushStamp verify(Path directory, RocksStore store)
            throws RocksDBException, IOException {
        byte[] stored = store.db().get(store.defaultFamily(), store.readOptions(), KEY);
        long inIndex = stored == null ? 0 : decode(stored);
        Path path = directory.resolve(FILE);
        if (stored == null && !Files.exists(path)) {
            create(directory);
        }
        long inFile = read(path);
        if (inIndex < inFile) {
            throw new WireFormatException(
                    "the index ends at checkpoint "
                            + inIndex
                            + " but checkpoint "
                            + inFile
                            + " was completed: RocksDB's MANIFEST is truncated or out of date");
        }
        return new FlushStamp(store, path, inIndex);
    }

    private static void create(Path directory) throws IOException {
        Path part = directory.resolve(FILE + ".part");
        try (FileChannel out =
                FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            write(out, 0);
        }
        Files.move(part, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.fsyncDirectory(directory);
    }

    private static long read(Path path) throws IOException {
        byte[] slots = Arrays.copyOf(Files.readAllBytes(path), SLOTS * SLOT_BYTES);
        long highest = -1;
        for (int at = 0; at < slots.length; at += SLOT_BYTES) {
            try {
                highest =
                        Math.max(highest, decode(Arrays.copyOfRange(slots, at, at + VALUE_BYTES)));
            } catch (WireFormatException _) {
                // The other slot is enough.
            }
        }
        if (highest < 0) {
            throw new WireFormatException(path + " has no valid " + WHAT);
        }
        return highest;
    }

    /** Puts the next number into the memtables. Call just before a checkpoint's flush begins. */
    void beforeFlush() throws RocksDBException {
        long next = number + 1;
        Batch batch = new Batch();
        batch.put(store.defaultFamily(), KEY, encode(next));
        store.write(batch);
        number = next;
    }

    /** Records that the flush is complete. Call before the journal is released. */
    void afterFlush() throws IOException {
        try (FileChannel out = FileChannel.open(path, StandardOpenOption.WRITE)) {
            write(out, number);
        }
    }

    private static void write(FileChannel out, long number) throws IOException {
        for (int slot = 0; slot < SLOTS; slot++) {
            ByteBuffer page = ByteBuffer.wrap(Arrays.copyOf(encode(number), SLOT_BYTES));
            while (page.hasRemaining()) {
                out.write(page, (long) slot * SLOT_BYTES + page.position());
            }
            out.force(false);
        }
    }

    private static byte[] encode(long number) {
        return Seal.close(KEY, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static long decode(byte[] value) {
        return ByteBuffer.wrap(Seal.open(WHAT, KEY, value)).getLong();
    }
}
