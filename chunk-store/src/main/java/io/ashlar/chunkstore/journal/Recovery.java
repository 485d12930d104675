package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of a journal after a shutdown or crash.
 *
 * <p>A power loss may drop any page that was not fsynced, while keeping later ones. The journal
 * therefore ends at the first record that is incomplete, or whose payloads do not match their
 * checksums. Only records after the last fsync can have missing payloads. Pages that a later record
 * freed are not verified, since they may have been reused once that record was durable. A corrupt
 * record that a later one or a {@link SyncMarker} shows to have been fsynced is not the end: the
 * disk has lost data, and opening fails.
 */
final class Recovery {
    private final PageFile file;
    private final Superblock superblock;
    private final byte[] markerPage;
    private final ByteBuffer page = ByteBuffer.allocateDirect(PageFile.PAGE_BYTES);

    /** The records that a power loss may have torn, in order. */
    private final ArrayDeque<Unsynced> unsynced = new ArrayDeque<>();

    private record Unsynced(Journal.Position position, int[] written, int[] freed) {}

    Recovery(PageFile file, Superblock superblock, byte[] markerPage) {
        this.markerPage = Arrays.copyOf(markerPage, PageFile.PAGE_BYTES);
        this.file = file;
        this.superblock = superblock;
    }

    /**
     * Returns the position of the next record.
     *
     * @throws WireFormatException if fsynced records are corrupt
     */
    Journal.Position end() throws IOException {
        Journal.Position at = begin();
        long fsynced = lastFsynced();
        for (JournalRecord next = read(at); next != null; next = read(at)) {
            fsynced = Math.max(fsynced, fsyncedBefore(next));
            unsynced.add(new Unsynced(at, next.written(), next.freed()));
            at = after(at, next);
            while (!unsynced.isEmpty() && unsynced.getFirst().position.sequence() <= fsynced) {
                unsynced.removeFirst();
            }
        }
        if (at.sequence() <= fsynced) {
            throw new WireFormatException(
                    "the journal is damaged in page "
                            + (Superblock.COUNT + at.page())
                            + ", where record "
                            + at.sequence()
                            + " was on stable storage");
        }
        for (Journal.Position bad = firstBad(); bad != null; bad = firstBad()) {
            at = bad;
            long given = bad.sequence();
            unsynced.removeIf(record -> record.position.sequence() >= given);
        }
        return at;
    }

    /**
     * The last record that counts as synced, given that this one exists. Pages of a dropped group
     * are punched or reused although no record lists them as freed, so payloads before a drop are
     * never verified. Earlier releases did not sync before a drop record; if power failed during
     * that one commit, a missing payload reads as corrupt instead of undoing later commits.
     */
    private static long fsyncedBefore(JournalRecord record) {
        return record.kind() == JournalRecord.DROP ? record.sequence() - 1 : record.fsynced();
    }

    private Journal.Position begin() {
        return new Journal.Position(superblock.page(), superblock.sequence());
    }

    /** Replays all records before the end into the index, in order. */
    void replay(Journal.Position end, Journal.Index index) throws IOException {
        Journal.Position at = begin();
        while (at.sequence() < end.sequence()) {
            JournalRecord next = read(at);
            if (next == null) {
                throw new IOException("record " + at.sequence() + " became unreadable");
            }
            index.apply(next);
            at = after(at, next);
        }
    }

    private Journal.Position after(Journal.Position at, JournalRecord record) {
        int next = record.kind() == JournalRecord.WRAP ? 0 : at.page() + record.pages();
        return new Journal.Position(
                next == superblock.ringPages() ? 0 : next, record.sequence() + 1);
    }

    /** Reads the record expected at a position, or returns null if it is missing or incomplete. */
    private @Nullable JournalRecord read(Journal.Position at) throws IOException {
        JournalRecord.Header header = header(at.page());
        if (header == null
                || header.sequence() != at.sequence()
                || !isOfItsRun(header)
                || header.pages() > superblock.ringPages() - at.page()) {
            return null;
        }
        ByteBuffer record = page;
        if (header.pages() > 1) {
            record = ByteBuffer.allocate(header.pages() * PageFile.PAGE_BYTES);
            file.read(Superblock.COUNT + at.page(), record);
        }
        return JournalRecord.decode(header, record.clear());
    }

    private JournalRecord.@Nullable Header header(int ringPage) throws IOException {
        file.read(Superblock.COUNT + ringPage, page.clear());
        return JournalRecord.header(page.clear(), superblock.tag(), superblock.ringPages());
    }

    private boolean isOfItsRun(JournalRecord.Header header) {
        return header.sequence() <= superblock.former() || header.run() == superblock.run();
    }

    /** The last record that the superblock, the marker or any page of the ring says was synced. */
    private long lastFsynced() throws IOException {
        long fsynced =
                Math.max(
                        superblock.former(),
                        fsyncedBy(
                                SyncMarker.decode(ByteBuffer.wrap(markerPage), superblock.tag())));
        for (int ringPage = 0; ringPage < superblock.ringPages(); ringPage++) {
            JournalRecord.Header header = header(ringPage);
            SyncMarker marker =
                    header == null
                            ? SyncMarker.decode(page, superblock.tag())
                            : new SyncMarker(header.run(), header.fsynced());
            fsynced = Math.max(fsynced, fsyncedBy(marker));
        }
        return fsynced;
    }

    /** Returns 0 for a marker of an earlier run. */
    private long fsyncedBy(@Nullable SyncMarker marker) {
        if (marker != null && marker.run() > superblock.run()) {
            throw new WireFormatException(
                    "the newer superblock is damaged: the journal has records of run "
                            + marker.run()
                            + ", and the intact superblock is of run "
                            + superblock.run());
        }
        return marker != null && marker.run() == superblock.run() ? marker.fsynced() : 0;
    }

    /** Returns the position of the first record with a missing live payload, or null. */
    private Journal.@Nullable Position firstBad() throws IOException {
        TreeMap<Integer, Written> live = new TreeMap<>(Integer::compareUnsigned);
        for (Unsynced record : unsynced) {
            for (int i = 0; i < record.written.length; ) {
                int first = record.written[i];
                int count = record.written[i + 1];
                for (int block = 0; block < count; block++) {
                    live.put(
                            first + block,
                            new Written(record.position, record.written[i + 2 + block]));
                }
                i += 2 + count;
            }
            for (int i = 0; i < record.freed.length; i += 2) {
                for (int block = 0; block < record.freed[i + 1]; block++) {
                    live.remove(record.freed[i] + block);
                }
            }
        }
        List<Journal.Position> bad = new ArrayList<>();
        for (var entry : live.entrySet()) {
            file.read(Integer.toUnsignedLong(entry.getKey()), page.clear());
            if (Crc32c.of(page.clear()) != entry.getValue().checksum) {
                bad.add(entry.getValue().position);
            }
        }
        return bad.stream()
                .min(java.util.Comparator.comparingLong(Journal.Position::sequence))
                .orElse(null);
    }

    private record Written(Journal.Position position, int checksum) {}
}
