package io.ashlar.common.crypt;

/** Identifies a cluster key. It is derived from the key, so different keys have different ids. */
public record KeyId(long value) {
    /** 16 hexadecimal digits, as in key files. */
    @Override
    public String toString() {
        return String.format(java.util.Locale.ROOT, "%016x", value);
    }
}
