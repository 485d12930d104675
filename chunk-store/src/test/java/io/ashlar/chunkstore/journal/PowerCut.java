package io.ashlar.chunkstore.journal;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Takes from a copy of a device's file what a power cut may take: any page that was not forced. */
public final class PowerCut {
    private PowerCut() {}

    /** Tells how many pages it took. */
    public static int tear(Path blocks, RandomSource random) throws IOException {
        try (DiskFile file = DiskFile.open(blocks)) {
            ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
            file.read(0, page);
            long tag = page.getLong(8);
            Superblock superblock = Superblock.read(file, tag).orElseThrow();
            List<Long> unforced = new ArrayList<>();
            int at = superblock.page();
            for (long sequence = superblock.sequence(); ; sequence++) {
                file.read(Superblock.COUNT + (long) at, page.clear());
                JournalRecord.Header header =
                        JournalRecord.header(page.clear(), tag, superblock.ringPages());
                if (header == null || header.sequence() != sequence) {
                    break;
                }
                ByteBuffer whole = ByteBuffer.allocate(header.pages() * PageFile.PAGE_BYTES);
                file.read(Superblock.COUNT + (long) at, whole);
                JournalRecord record = JournalRecord.decode(header, whole.clear());
                if (record == null) {
                    break;
                }
                if (header.fsynced() == sequence - 1) {
                    unforced.clear(); // all before it is safe
                }
                for (int i = 0; i < header.pages(); i++) {
                    unforced.add(Superblock.COUNT + (long) at + i);
                }
                for (int i = 0; i < record.written().length; i += 2 + record.written()[i + 1]) {
                    for (int block = 0; block < record.written()[i + 1]; block++) {
                        unforced.add(Integer.toUnsignedLong(record.written()[i] + block));
                    }
                }
                at = header.kind() == JournalRecord.WRAP ? 0 : at + header.pages();
                at = at == superblock.ringPages() ? 0 : at;
            }
            // The cut comes before the last fsync returns, so there is no sync marker yet.
            file.write(Superblock.COUNT + (long) at, ByteBuffer.allocate(PageFile.PAGE_BYTES));
            int taken = 0;
            int ofHundred = 1 + random.nextInt(100);
            for (long each : unforced) {
                if (random.nextInt(100) < ofHundred) {
                    file.write(each, ByteBuffer.allocate(PageFile.PAGE_BYTES));
                    taken++;
                }
            }
            file.fsync();
            return taken;
        }
    }
}
