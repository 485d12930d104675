package io.ashlar.node.history;

import io.ashlar.control.history.Sums;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The payload of a frame: the sums of several series. Each series is the difference to the previous
 * key, the number of its values, and the values. All are unsigned LEB128 numbers, so an idle volume
 * takes three bytes.
 */
final class FrameCodec {
    private static final int BITS = 7;
    private static final int MORE = 0x80;

    private FrameCodec() {}

    static byte[] encode(SortedMap<Long, Sums> series) {
        var out = new ByteArrayOutputStream();
        long previous = 0;
        for (Map.Entry<Long, Sums> each : series.entrySet()) {
            write(out, each.getKey() - previous);
            write(out, each.getValue().values().size());
            each.getValue().values().forEach(value -> write(out, value));
            previous = each.getKey();
        }
        return out.toByteArray();
    }

    /** The series whose keys are in the range, which includes both ends. */
    static SortedMap<Long, Sums> decode(ByteBuffer in, long keyMin, long keyMax) {
        SortedMap<Long, Sums> series = new TreeMap<>();
        long key = 0;
        while (in.hasRemaining()) {
            key += read(in);
            if (key > keyMax) {
                break;
            }
            long count = read(in);
            if (key < keyMin) {
                for (long i = 0; i < count; i++) {
                    read(in);
                }
            } else {
                List<Long> values = new ArrayList<>();
                while (values.size() < count) {
                    values.add(read(in));
                }
                series.put(key, new Sums(values));
            }
        }
        return series;
    }

    private static void write(ByteArrayOutputStream out, long value) {
        long rest = value;
        while (rest >>> BITS != 0) {
            out.write((int) rest | MORE);
            rest >>>= BITS;
        }
        out.write((int) rest);
    }

    private static long read(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += BITS) {
            byte next = in.get();
            value |= (long) (next & (MORE - 1)) << shift;
            if ((next & MORE) == 0) {
                return value;
            }
        }
    }
}
