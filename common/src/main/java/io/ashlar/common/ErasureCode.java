package io.ashlar.common;

import java.util.List;
import java.util.Optional;

/**
 * A Reed-Solomon code: any {@code data} of a stripe's {@code data + parity} fragments restore it.
 */
public record ErasureCode(int data, int parity) {
    /** The codes that a pool may have. */
    public static final List<ErasureCode> OFFERED =
            List.of(new ErasureCode(4, 2), new ErasureCode(2, 2), new ErasureCode(2, 1));

    private static final int WIDTH_MAX = 32;

    public ErasureCode {
        Check.argument(
                data > 0 && parity > 0 && data <= WIDTH_MAX - parity, "code %s+%s", data, parity);
    }

    /** Empty unless the text is an offered code, such as {@code 4+2}. */
    public static Optional<ErasureCode> parse(String text) {
        return OFFERED.stream().filter(code -> code.toString().equals(text)).findFirst();
    }

    /** The number of fragments of a stripe, and so of the failure domains that it needs. */
    public int width() {
        return data + parity;
    }

    @Override
    public String toString() {
        return data + "+" + parity;
    }
}
