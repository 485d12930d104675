package io.ashlar.cli.text;

import io.ashlar.common.ByteSize;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The forms in which values appear in tables and sentences. */
public final class Words {
    private Words() {}

    /** A dash if it is unknown. */
    public static String size(@Nullable Long bytes) {
        if (bytes == null) {
            return "-";
        }
        return bytes < 0 ? "-" + ByteSize.format(-bytes) : ByteSize.format(bytes);
    }

    public static String decimal(double value, int places) {
        return String.format(Locale.ROOT, "%." + places + "f", value);
    }

    public static String join(String separator, Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }

    /** Describes each item, with commas between. */
    public static <T> String list(Collection<T> items, Function<T, String> description) {
        return items.stream().map(description).collect(Collectors.joining(", "));
    }

    /** Such as "node 1" or "nodes 1, 2". */
    public static String nodes(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ") + join(", ", ids);
    }
}
