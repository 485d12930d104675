package io.ashlar.common;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names of hosts. They reach logs, inter-node messages and the control state, so overlong names
 * and invisible or control characters are rejected.
 */
public final class InitiatorName {
    /** Longest name, in bytes of UTF-8. */
    private static final int BYTES_MAX = 223;

    /** The decoder's replacement for invalid UTF-8. */
    private static final int REPLACEMENT = 0xFFFD;

    /** Case-sensitive, so that a stored name, which is in lower case, never matches. */
    private static final Pattern SETTING =
            Pattern.compile("(?m)^[ \\t]*InitiatorName[ \\t]*=[ \\t]*(\\S*)[ \\t]*$");

    private static final String CSI_AUTHORITY = ".2026-11.io.ashlar:csi:";

    private InitiatorName() {}

    /**
     * The canonical form of a name, RFC 7143 section 4.2.7 and RFC 3722: lower case and NFKC. NQNs
     * are left unchanged.
     */
    public static String normalized(String name) {
        if (name.startsWith("nqn.")) {
            return name;
        }
        return Normalizer.normalize(name.toLowerCase(Locale.ROOT), Normalizer.Form.NFKC);
    }

    /**
     * The canonical form of what a user has entered: a name, or the line or the whole of
     * open-iscsi's {@code initiatorname.iscsi}.
     */
    public static String parse(String input) {
        String text = input.replace("\uFEFF", "").strip();
        Matcher setting = SETTING.matcher(text);
        return normalized(setting.find() ? setting.group(1) : text);
    }

    /**
     * The start of the names that a project's CSI driver gives its nodes.
     *
     * @param type {@code iqn} or {@code nqn}
     */
    public static String csiPrefix(String type, String project) {
        return normalized(type + CSI_AUTHORITY + project + ":");
    }

    /** Whether a name is reserved for the CSI driver of a project other than this one. */
    public static boolean isOfOtherCsiDriver(String name, String project) {
        return Stream.of("iqn", "nqn")
                .anyMatch(type ->
                        name.startsWith(type + CSI_AUTHORITY)
                                && !name.startsWith(csiPrefix(type, project)));
    }

    /** Whether an iSCSI initiator can log in with it. Real ones ignore most of RFC 7143's rules. */
    public static boolean isIscsiName(String name) {
        return isPrintable(name)
                && name.codePoints()
                        .noneMatch(c -> c == ',' || c == REPLACEMENT || Character.isSpaceChar(c));
    }

    /** Whether an NVMe host can connect with it. */
    public static boolean isNqn(String name) {
        return name.startsWith("nqn.") && isPrintable(name);
    }

    private static boolean isPrintable(String name) {
        return !name.isEmpty()
                && name.length() <= BYTES_MAX
                && name.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && name.codePoints().allMatch(InitiatorName::isPrintable);
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            default -> c != ' ';
        };
    }
}
