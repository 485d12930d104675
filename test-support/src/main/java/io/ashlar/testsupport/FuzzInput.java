package io.ashlar.testsupport;

import java.util.Arrays;

/** A fuzzer's input, read sequentially; reads past its end return zeros. */
public final class FuzzInput {
    private final byte[] bytes;
    private int at;

    public FuzzInput(byte[] bytes) {
        this.bytes = bytes;
    }

    public int remaining() {
        return bytes.length - at;
    }

    public int u8() {
        return at < bytes.length ? bytes[at++] & 0xFF : 0;
    }

    public int u16() {
        return u8() << 8 | u8();
    }

    /** Reads this many bytes. */
    public byte[] take(int count) {
        int there = Math.min(count, remaining());
        byte[] taken = Arrays.copyOf(Arrays.copyOfRange(bytes, at, at + there), count);
        at += there;
        return taken;
    }

    /** Reads up to the next separator or the end, and skips the separator. */
    public byte[] until(int separator) {
        int end = at;
        while (end < bytes.length && (bytes[end] & 0xFF) != separator) {
            end++;
        }
        byte[] taken = Arrays.copyOfRange(bytes, at, end);
        at = Math.min(end + 1, bytes.length);
        return taken;
    }
}
