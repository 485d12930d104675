package io.ashlar.common;

import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;

/** Makes text from outside safe and short enough for one line of a log or a terminal. */
public final class PrintableText {
    private PrintableText() {}

    /**
     * Replaces line breaks, control characters other than the tab, and format characters such as
     * bidirectional overrides with Java's escape sequences.
     */
    public static String escape(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (char c : text.toCharArray()) {
            if (c == '\n') {
                out.append("\\n");
            } else if (c == '\r') {
                out.append("\\r");
            } else if (c == '\t' || isPrintable(c)) {
                out.append(c);
            } else {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        return out.toString();
    }

    /** Lists the first names, and counts the others: {@code a, b and 3 more}. */
    public static String some(Collection<String> names, int namedMax) {
        return names.stream().limit(namedMax).collect(Collectors.joining(", "))
                + (names.size() > namedMax ? " and " + (names.size() - namedMax) + " more" : "");
    }

    private static boolean isPrintable(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            default -> true;
        };
    }
}
