package io.ashlar.common;

import java.util.HexFormat;

/** Makes text from outside safe for one line of a log or a terminal. */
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
