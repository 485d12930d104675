package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A store whose commits are numbered, so that a test can see which of them a start replays. */
final class NumberedStore {
    static final long TAG = 0x1234_5678_9ABCL;
    static final int JOURNAL_PAGES = 64;
    static final int FIRST_PAGE = Superblock.COUNT + JOURNAL_PAGES;

    final PayloadStore store;

    /** The numbers of the commits that were replayed when this store was opened. */
    final List<Integer> replayed = new ArrayList<>();

    /** Opens the store. Pages count as free unless the page map is usable. */
    NumberedStore(PageFile disk, PageFile mapDisk) throws IOException {
        store =
                PayloadStore.open(
                        disk,
                        mapDisk,
                        new byte[0],
                        TAG,
                        _ -> true,
                        batch -> replayed.add(ByteBuffer.wrap(batch).getInt()));
        store.onMarked(new byte[0]);
    }

    static NumberedStore create(PageFile disk, PageFile mapDisk) throws IOException {
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        return new NumberedStore(disk, mapDisk);
    }

    static byte[] batch(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Commits so many blocks without an fsync and returns the page of the first. */
    int writeCached(int number, int blocks) throws IOException {
        byte[] data = ByteBuffer.allocate(PageFile.PAGE_BYTES).putInt(number).array();
        int checksum = Crc32c.of(data, 0, data.length);
        store.begin();
        if (!store.ensure(blocks)) {
            throw new IOException("no space for " + blocks + " blocks");
        }
        int first = store.write(data, 0, checksum);
        for (int block = 1; block < blocks; block++) {
            store.write(data, 0, checksum);
        }
        store.commit(batch(number));
        return first;
    }

    /** Like {@link #writeCached}, followed by an fsync. */
    int write(int number, int blocks) throws IOException {
        int first = writeCached(number, blocks);
        store.fsync();
        return first;
    }

    /** Commits a group drop and syncs it. The caller frees the group's pages afterwards. */
    void drop(int number) throws IOException {
        store.begin();
        store.commitDrop(batch(number));
        store.fsync();
    }
}
