package io.ashlar.cli.text;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lines of a label and a value, with the values aligned. A line whose value is null is left out.
 */
public final class Fields {
    private final StringBuilder text = new StringBuilder();
    private final int labelWidth;

    /**
     * @param labelWidth including the space before the value
     */
    public Fields(int labelWidth) {
        this.labelWidth = labelWidth;
    }

    public Fields add(String label, @Nullable Object value) {
        if (value != null) {
            text.append(label).repeat(" ", labelWidth - label.length()).append(value).append('\n');
        }
        return this;
    }

    /** The line is left out if the first argument is null. */
    public Fields format(String label, String format, @Nullable Object first, Object... more) {
        return first == null
                ? this
                : add(
                        label,
                        String.format(
                                Locale.ROOT,
                                format,
                                Stream.concat(Stream.of(first), Stream.of(more)).toArray()));
    }

    /** Adds complete lines. */
    public Fields append(String lines) {
        text.append(lines);
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
