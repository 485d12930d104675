package io.ashlar.chunkstore.rocks.legacy;

import io.ashlar.common.data.Crc32c;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Takes RocksDB's log files apart, and makes others of the records. */
public final class LogRecords {
    private static final int BLOCK_BYTES = 32 * 1024;
    private static final int HEADER_BYTES = 7;
    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int MIDDLE = 3;
    private static final int LAST = 4;

    private LogRecords() {}

    public static List<byte[]> read(byte[] file) {
        ByteBuffer log = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        List<byte[]> records = new ArrayList<>();
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        int at = 0;
        while (at + HEADER_BYTES <= file.length) {
            int left = BLOCK_BYTES - at % BLOCK_BYTES;
            if (left < HEADER_BYTES) {
                at += left;
                continue;
            }
            int length = log.getShort(at + 4) & 0xffff;
            int type = file[at + 6];
            if (type == 0) {
                break;
            }
            record.write(file, at + HEADER_BYTES, length);
            if (type == FULL || type == LAST) {
                records.add(record.toByteArray());
                record.reset();
            }
            at += HEADER_BYTES + length;
        }
        return records;
    }

    public static byte[] write(List<byte[]> records) {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        for (byte[] record : records) {
            int done = 0;
            do {
                int left = BLOCK_BYTES - log.size() % BLOCK_BYTES;
                if (left < HEADER_BYTES) {
                    log.writeBytes(new byte[left]);
                    left = BLOCK_BYTES;
                }
                int length = Math.min(left - HEADER_BYTES, record.length - done);
                boolean isLast = done + length == record.length;
                int type = done == 0 ? (isLast ? FULL : FIRST) : (isLast ? LAST : MIDDLE);
                ByteBuffer fragment =
                        ByteBuffer.allocate(HEADER_BYTES + length).order(ByteOrder.LITTLE_ENDIAN);
                fragment.putShort(4, (short) length).put(6, (byte) type);
                fragment.put(HEADER_BYTES, record, done, length);
                int crc = Crc32c.of(fragment.slice(6, 1 + length));
                fragment.putInt(0, Integer.rotateRight(crc, 15) + 0xa282ead8);
                log.writeBytes(fragment.array());
                done += length;
            } while (done < record.length);
        }
        return log.toByteArray();
    }
}
