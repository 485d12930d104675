package io.ashlar.common;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes as people write them: {@code 1GiB}, {@code 1.5T}, {@code 512 MiB}, {@code 4096}. */
public final class ByteSize {
    private static final Pattern FORM =
            Pattern.compile(
                    "([0-9]{1,19})(\\.[0-9]{1,9})?\\s*(B|[KMGTP]i?B?|)", Pattern.CASE_INSENSITIVE);
    private static final String UNITS = "KMGTP";
    private static final BigDecimal BLOCK = BigDecimal.valueOf(Sizes.BLOCK_BYTES);

    private ByteSize() {}

    /**
     * Bytes of a text such as {@code 1GiB}. Units are powers of 1024; {@code G}, {@code Gi} and
     * {@code GiB} are the same. {@code GB} is refused, because it is ambiguous. Fractions are
     * rounded up to whole blocks.
     *
     * @throws IllegalArgumentException with a message that says what is wrong
     */
    public static long parse(String text) {
        Matcher matcher = FORM.matcher(text.trim());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a size; write for example 512MiB or 1GiB");
        }
        String unit = matcher.group(3).toUpperCase(Locale.ROOT);
        if (unit.length() == 2 && unit.endsWith("B")) {
            String letter = unit.substring(0, 1);
            throw new IllegalArgumentException(
                    "'" + text + "': write " + letter + "iB, units are powers of 1024");
        }
        int shift =
                unit.isEmpty() || unit.equals("B") ? 0 : 10 * (UNITS.indexOf(unit.charAt(0)) + 1);
        String part = matcher.group(2);
        if (part != null && shift == 0) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a whole number of bytes; add a unit, as in 1.5GiB");
        }
        BigDecimal number = new BigDecimal(matcher.group(1) + (part == null ? "" : part));
        BigDecimal bytes = number.multiply(BigDecimal.valueOf(1L << shift));
        try {
            return part == null
                    ? bytes.longValueExact()
                    : Math.multiplyExact(
                            bytes.divide(BLOCK, 0, RoundingMode.CEILING).longValueExact(),
                            BLOCK.longValueExact());
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is too large");
        }
    }

    /** The shortest exact form, or one decimal where there is none. */
    public static String format(long bytes) {
        int unit = 0;
        long whole = bytes;
        while (unit < UNITS.length() && whole >= 1024 && whole % 1024 == 0) {
            whole /= 1024;
            unit++;
        }
        if ((unit > 0 && whole < 10_240) || bytes < 1024) {
            return unit == 0 ? bytes + " B" : whole + " " + UNITS.charAt(unit - 1) + "iB";
        }
        double value = bytes;
        unit = 0;
        while (value >= 1024 && unit < UNITS.length()) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %ciB", value, UNITS.charAt(unit - 1));
    }
}
