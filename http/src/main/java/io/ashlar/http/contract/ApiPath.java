package io.ashlar.http.contract;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Request paths. They are decoded, except that a slash or a percent sign within a segment stays
 * escaped: host names may contain both.
 */
public final class ApiPath {
    private ApiPath() {}

    /**
     * @param raw as the client sent it
     * @param decoded the same, fully decoded
     */
    public static String of(String raw, String decoded) {
        String upper = raw.toUpperCase(Locale.ROOT);
        if (!upper.contains("%2F") && !upper.contains("%25")) {
            return decoded;
        }
        return Arrays.stream(raw.split("/", -1))
                .map(segment ->
                        segment.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"))
                .map(segment -> URLDecoder.decode(segment, StandardCharsets.UTF_8))
                .map(segment -> segment.replace("%", "%25").replace("/", "%2F"))
                .collect(Collectors.joining("/"));
    }

    static String unescaped(String segment) {
        return segment.replace("%2F", "/").replace("%25", "%");
    }

    /** The values of a pattern's parameters, or null if the segments do not match it. */
    public static @Nullable Map<String, String> match(List<String> pattern, List<String> segments) {
        if (!matches(pattern, segments)) {
            return null;
        }
        Map<String, String> parameters = new LinkedHashMap<>();
        for (int i = 0; i < pattern.size(); i++) {
            String expected = pattern.get(i);
            if (expected.startsWith("{")) {
                parameters.put(
                        expected.substring(1, expected.length() - 1), unescaped(segments.get(i)));
            }
        }
        return parameters;
    }

    public static boolean matches(List<String> pattern, List<String> segments) {
        if (pattern.size() != segments.size()) {
            return false;
        }
        for (int i = pattern.size() - 1; i >= 0; i--) { // routes differ most at their ends
            if (!pattern.get(i).startsWith("{") && !pattern.get(i).equals(segments.get(i))) {
                return false;
            }
        }
        return true;
    }
}
