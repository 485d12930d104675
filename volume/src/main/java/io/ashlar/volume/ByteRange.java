package io.ashlar.volume;

/** A byte range of a volume. Offset and length are multiples of its logical block size. */
public record ByteRange(long offset, long bytes) {
    public long end() {
        return offset + bytes;
    }

    public boolean overlaps(ByteRange other) {
        return offset < other.end() && other.offset < end();
    }
}
