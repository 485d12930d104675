package io.ashlar.chunkstore.rocks.legacy;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.io.PendingWrite;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a RocksDB WAL with a torn tail from a corrupt one, before it is replayed. RocksDB
 * cannot: it takes a corrupt length in the last 32 KiB for the end and silently drops the rest, and
 * it reports a multi-page append whose first page was lost as corruption.
 *
 * <p>This is possible because log files are not reused, and every record says whether all earlier
 * ones were fsynced when it was written. If they were, only the last record can be torn: no record
 * starts after it, and its missing part is zeros or beyond the end of the file. Unsynced records
 * end at their first gap; anything after it is deleted, so that RocksDB does not replay it.
 *
 * <p>A log consists of 32 KiB blocks of record fragments, little-endian: masked CRC-32C of the rest
 * 4, length 2, type 1, data. A record's data starts with its sequence number 8 and operation count
 * 4; each operation uses one sequence number. A note follows: type 1, length 1, magic 4, the
 * device's tag 8, and the first unsynced sequence number before it, or -1, 8. The tag distinguishes
 * a record from host data that happens to be a log. Older logs have a note only after unsynced
 * records, and without a tag.
 */
public final class WalCheck {
    private static final Logger LOG = LoggerFactory.getLogger(WalCheck.class);

    /** Numbers have six or more digits, so names do not sort numerically. */
    private static final Pattern LOG_NAME = Pattern.compile("([0-9]{1,18})\\.log");

    private static final int BLOCK_BYTES = 32 * 1024;
    private static final int HEADER_BYTES = 7;
    private static final int SECTOR_BYTES = 512;
    private static final byte PADDING = 0;
    private static final byte FULL = 1;
    private static final byte FIRST = 2;
    private static final byte LAST = 4;
    private static final int CRC_MASK_DELTA = 0xa282ead8;

    private static final byte NOTE = 3;
    private static final int NOTE_MAGIC = 0x41534844;
    private static final int NOTE_BYTES = 4 + 2 * Long.BYTES;
    private static final int UNTAGGED_MAGIC = 0x41534843;
    private static final int UNTAGGED_BYTES = 4 + Long.BYTES;
    private static final int COUNT_AT = Long.BYTES;
    private static final int NOTE_AT = COUNT_AT + 4;
    private static final int NUMBERS_AT = NOTE_AT + 2 + 4;
    private static final int HEAD_BYTES = NOTE_AT + 2 + NOTE_BYTES;

    /** All earlier records were fsynced. */
    private static final long NONE = -1;

    /** Far more operations than one batch can have. */
    private static final long SEQUENCE_STEP_MAX = 1L << 32;

    /** The read size; a multiple of the block size. */
    private static final int WINDOW_BYTES = 32 * BLOCK_BYTES;

    /** An upper bound on a record's size: a group commit of the largest batch, with its framing. */
    private static final int RECORD_BYTES_MAX =
            PendingWrite.BATCH_BYTES_MAX + PendingWrite.BATCH_BYTES_MAX / 4;

    /** The most unsynced data that the writers of these logs allowed. */
    private static final int CACHED_BYTES_MAX = 16 << 20;

    /** An upper bound on the bytes after the first possibly torn record. */
    private static final int TAIL_BYTES_MAX = RECORD_BYTES_MAX + 2 * CACHED_BYTES_MAX;

    private final Path file;
    private final FileChannel channel;
    private final long tag;
    private final long size;

    /** The current window of the file, from {@code windowStart}, which is block-aligned. */
    private ByteBuffer log = ByteBuffer.allocate(WINDOW_BYTES).limit(0);

    private long windowStart;
    private long lastSequence = NONE;

    /** The head of the first record, as far as it has been read. */
    private final ByteBuffer first = newHead();

    private final ByteBuffer later = newHead();

    /** The head of the newest record: one of the two buffers above. */
    private ByteBuffer newest = first;

    private boolean isWhole = true;

    /** The sequence number of the file's first record, if nothing is missing before it. */
    private final long expected;

    private WalCheck(Path file, FileChannel channel, long tag, long expected) throws IOException {
        this.tag = tag;
        this.expected = expected;
        this.file = file;
        this.channel = channel;
        this.size = channel.size();
    }

    /**
     * Checks and replays the logs of a database, and flushes it so that they are no longer used.
     */
    public static void replay(DeviceConfig config, Path database, long tag)
            throws RocksDBException, IOException {
        try (RocksStore store =
                new RocksStore(config, database, false, Optional.of(recoveryMode(database, tag)))) {
            store.flush();
        }
    }

    /**
     * Chooses the recovery mode for the logs in a database directory.
     *
     * @param tag the device's tag
     * @throws WireFormatException if a log is corrupt in a way that a crash cannot cause
     */
    private static WALRecoveryMode recoveryMode(Path directory, long tag) throws IOException {
        List<Path> files;
        try (Stream<Path> paths = Files.list(directory)) {
            files =
                    paths.filter(path -> LOG_NAME.matcher(path.getFileName().toString()).matches())
                            .sorted(Comparator.comparingLong(WalCheck::number))
                            .toList();
        }
        boolean isTorn = false;
        boolean isLost = false;
        long next = NONE;
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                WalCheck check = new WalCheck(file, channel, tag, next);
                boolean isTornBefore = isTorn;
                isTorn |= check.isTornAtTheEnd();
                if (check.lastSequence < 0) {
                    continue;
                }
                // A power loss during startup leaves a log that continues after a torn one.
                boolean isGap = next == NONE ? isTornBefore : next != check.first.getLong(0);
                if (isGap && check.cachedFrom(check.first) != NONE) {
                    drop(files.subList(files.indexOf(file), files.size()));
                    break;
                }
                isLost |= isGap && isTornBefore;
                next = check.nextSequence();
            }
        }
        // Fsynced writes after a torn log must not be dropped; the other mode fails instead.
        return isTorn && !isLost
                ? WALRecoveryMode.PointInTimeRecovery
                : WALRecoveryMode.TolerateCorruptedTailRecords;
    }

    private static long number(Path log) {
        return Long.parseLong(log.getFileName().toString().replace(".log", ""));
    }

    /** Deletes logs newest first, so that an interruption leaves no further gap. */
    private static void drop(List<Path> files) throws IOException {
        for (Path file : files.reversed()) {
            LOG.warn("{} follows a gap left by a power loss; deleting it", file);
            Files.delete(file);
        }
    }

    private static boolean isNoted(ByteBuffer head, int magic, int bytes) {
        return head.position() >= NOTE_AT + 2 + bytes
                && head.get(NOTE_AT) == NOTE
                && head.get(NOTE_AT + 1) == bytes
                && head.getInt(NOTE_AT + 2) == magic;
    }

    private boolean isTagged(ByteBuffer head) {
        return isNoted(head, NOTE_MAGIC, NOTE_BYTES) && head.getLong(NUMBERS_AT) == tag;
    }

    /** Returns the first sequence number before the record that was not fsynced, or NONE. */
    private long cachedFrom(ByteBuffer head) {
        if (isTagged(head)) {
            return head.getLong(NUMBERS_AT + Long.BYTES);
        }
        return isNoted(head, UNTAGGED_MAGIC, UNTAGGED_BYTES) ? head.getLong(NUMBERS_AT) : NONE;
    }

    /** Returns the first missing sequence number at the end of the log. */
    private long nextSequence() {
        if (lastSequence < 0) {
            return expected;
        }
        return isWhole ? lastSequence + newest.getInt(COUNT_AT) : lastSequence;
    }

    private static ByteBuffer newHead() {
        return ByteBuffer.allocate(HEAD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    private boolean isTornAtTheEnd() throws IOException {
        while (windowStart + log.limit() < size) {
            load(windowStart + log.limit(), log);
            int at = 0;
            while (at < log.limit()) {
                int left = BLOCK_BYTES - at % BLOCK_BYTES;
                if (left < HEADER_BYTES) {
                    at += left;
                } else if (isFragment(at)) {
                    note(at);
                    at += HEADER_BYTES + length(at);
                } else {
                    return isTornFrom(windowStart + at);
                }
            }
        }
        return false;
    }

    private void load(long from, ByteBuffer into) throws IOException {
        into.clear().order(ByteOrder.LITTLE_ENDIAN);
        while (into.hasRemaining() && channel.read(into, from + into.position()) >= 0) {
            // A read may be short.
        }
        into.flip();
        if (from + into.limit() < size && into.limit() < into.capacity()) {
            throw new IOException(file + " became shorter while it was read");
        }
        windowStart = from;
        log = into;
    }

    private int length(int at) {
        return log.getShort(at + 4) & 0xFFFF;
    }

    private boolean isFragment(int at) {
        int left = Math.min(log.limit() - at, BLOCK_BYTES - at % BLOCK_BYTES);
        if (left < HEADER_BYTES || length(at) > left - HEADER_BYTES) {
            return false;
        }
        if (log.get(at + 6) == PADDING) {
            return false;
        }
        int crc = Crc32c.of(log.slice(at + 6, 1 + length(at)));
        return log.getInt(at) == Integer.rotateRight(crc, 15) + CRC_MASK_DELTA;
    }

    private boolean beginsRecord(int at) {
        byte type = log.get(at + 6);
        return (type == FULL || type == FIRST) && length(at) >= Long.BYTES;
    }

    private void note(int at) {
        byte type = log.get(at + 6);
        if (type == FULL || type == FIRST) {
            newest = newest == first && first.position() == 0 ? first : later.clear();
        }
        isWhole = type == FULL || type == LAST;
        addTo(newest, at);
        if (newest.position() >= Long.BYTES) {
            lastSequence = newest.getLong(0);
        }
    }

    /** Appends a fragment's bytes to its record's head. */
    private void addTo(ByteBuffer begin, int at) {
        int bytes = Math.min(length(at), begin.remaining());
        begin.put(begin.position(), log, at + HEADER_BYTES, bytes);
        begin.position(begin.position() + bytes);
    }

    /** Whether the log has a torn tail here, as opposed to preallocated zeros. */
    private boolean isTornFrom(long position) throws IOException {
        long block = position - position % BLOCK_BYTES;
        load(block, ByteBuffer.allocate((int) Math.min(size - block, TAIL_BYTES_MAX)));
        int bad = (int) (position - block);
        if (isZero(bad, log.limit()) && block + log.limit() == size) {
            // RocksDB treats zeros as the end, except in the middle of a record.
            return !isWhole;
        }
        int end = log.limit();
        for (int at = bad + 1; at + HEADER_BYTES <= log.limit(); at++) {
            if (isLaterRecord(at)) {
                if (!isCachedSince(at, nextSequence())) {
                    throw damaged(position, ", and what follows it is not");
                }
                end = Math.min(end, at);
            }
        }
        if (block + log.limit() < size) {
            throw damaged(position, ", and no record is as long as what follows");
        }
        int rest = log.limit() - bad - HEADER_BYTES;
        boolean endsInside = end == log.limit() && (rest < 0 || rest < length(bad));
        if (!endsInside && !hasZeroSector(bad, end)) {
            throw damaged(position, "");
        }
        return true;
    }

    /** Whether a record of this device starts here that is newer than the last complete one. */
    private boolean isLaterRecord(int at) {
        if (log.get(at + 6) < FULL || log.get(at + 6) > LAST || !beginsRecord(at)) {
            return false;
        }
        if (log.limit() - at < HEADER_BYTES + Long.BYTES) {
            return false;
        }
        long step = log.getLong(at + HEADER_BYTES) - lastSequence;
        return step > 0
                && (lastSequence < 0 || step < SEQUENCE_STEP_MAX)
                && isFragment(at)
                && (isUntagged() || isTagged(head(at)));
    }

    /** Whether an older version wrote the file. */
    private boolean isUntagged() {
        return first.position() > 0 && !isTagged(first);
    }

    /** Returns the head of the record that starts here. */
    private ByteBuffer head(int at) {
        ByteBuffer begin = newHead();
        addTo(begin, at);
        int next = at + HEADER_BYTES + length(at);
        if (begin.hasRemaining() && next + HEADER_BYTES <= log.limit() && isFragment(next)) {
            addTo(begin, next);
        }
        return begin;
    }

    /**
     * Whether the record that starts here was written while the given sequence number was not
     * fsynced.
     */
    private boolean isCachedSince(int at, long missing) {
        long from = cachedFrom(head(at));
        return from != NONE && (missing == NONE || from <= missing);
    }

    private boolean hasZeroSector(int bad, int end) {
        int from = bad - bad % SECTOR_BYTES;
        for (int at = from; at < end; at += SECTOR_BYTES) {
            if (isZero(Math.max(at, bad), Math.min(at + SECTOR_BYTES, end))) {
                return true;
            }
        }
        return false;
    }

    private boolean isZero(int from, int to) {
        for (int at = from; at < to; at++) {
            if (log.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    private WireFormatException damaged(long at, String more) {
        return new WireFormatException(
                "the log " + file + " is damaged at byte " + at + " of " + size + more);
    }
}
