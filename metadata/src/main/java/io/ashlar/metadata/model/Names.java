package io.ashlar.metadata.model;

import java.nio.charset.StandardCharsets;

/** Validates names, and quotes user input in messages. */
public final class Names {
    public static final String NAME_RULE =
            "use 1 to 63 letters, digits, '-', '_' or '.', the first one a letter or digit";

    private static final int QUOTED_MAX = 64;

    private Names() {}

    /** Quotes user input for a message, truncated and without control characters. */
    public static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < Math.min(text.length(), QUOTED_MAX); i++) {
            char c = text.charAt(i);
            out.append(c > ' ' && c < 0x7F ? c : '?');
        }
        return out.append(text.length() > QUOTED_MAX ? "...\"" : "\"").toString();
    }

    /** Names of pools, volumes and failure domains. */
    public static boolean isName(String text) {
        if (text.isEmpty() || text.length() > Limits.NAME_MAX) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean letterOrDigit = isIn(c, 'a', 'z') || isIn(c, 'A', 'Z') || isIn(c, '0', '9');
            boolean inner = i > 0 && (c == '-' || c == '_' || c == '.');
            if (!letterOrDigit && !inner) {
                return false;
            }
        }
        return true;
    }

    /** Printable ASCII without spaces. */
    public static boolean isWord(String text, int lettersMax) {
        if (text.length() > lettersMax) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) >= 0x7F) {
                return false;
            }
        }
        return true;
    }

    /**
     * Without spaces and control characters. The API checks more; a rule of the state machine must
     * not depend on the JDK's Unicode tables.
     */
    public static boolean isHost(String text) {
        return !text.isEmpty()
                && text.getBytes(StandardCharsets.UTF_8).length <= Limits.HOST_MAX
                && text.chars().noneMatch(c -> c == ' ' || Character.isISOControl(c));
    }

    private static boolean isIn(char c, char first, char last) {
        return c >= first && c <= last;
    }
}
