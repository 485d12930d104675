package io.ashlar.iscsi.login;

import java.nio.charset.StandardCharsets;

/**
 * Validates initiator names, RFC 7143 section 4.2.7.1. Names reach logs, inter-node messages and
 * the control state, so overlong names and invisible or control characters are rejected.
 */
public final class InitiatorNames {
    /** Longest name, in bytes of UTF-8. */
    private static final int BYTES_MAX = 223;

    /** The decoder's replacement for invalid UTF-8. */
    private static final int REPLACEMENT = 0xFFFD;

    private InitiatorNames() {}

    public static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= BYTES_MAX
                && name.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && name.codePoints().allMatch(InitiatorNames::isPartOfName);
    }

    private static boolean isPartOfName(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            default -> c != ',' && c != REPLACEMENT;
        };
    }
}
