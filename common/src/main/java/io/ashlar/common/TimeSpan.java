package io.ashlar.common;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses durations: {@code 90s}, {@code 10min}, {@code 1 hour}, {@code 1h30m}, {@code 1.5h}. */
public final class TimeSpan {
    private static final Pattern PART =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)\\s*([a-z]+)\\s*");
    private static final Pattern TIME_OF_DAY = Pattern.compile("([01]?[0-9]|2[0-3]):([0-5][0-9])");
    private static final Map<String, Long> SECONDS =
            Map.of("s", 1L, "min", 60L, "h", 3_600L, "d", 86_400L, "w", 604_800L);

    private TimeSpan() {}

    /** Whether it is a number and a capital M, which other programs read as months. */
    public static boolean isAmbiguous(String text) {
        return text.strip().matches("[0-9.]+\\s*M");
    }

    /** The duration in seconds; empty if it is invalid or not a whole number of seconds. */
    public static Optional<Long> seconds(String text) {
        String rest = text.strip().toLowerCase(Locale.ROOT);
        if (rest.equals("0")) {
            return Optional.of(0L); // needs no unit
        }
        Matcher part = PART.matcher(rest);
        BigDecimal sum = BigDecimal.ZERO;
        long before = Long.MAX_VALUE;
        int end = 0;
        while (end < rest.length()) {
            Long unit = part.find(end) && part.start() == end ? unit(part.group(2)) : null;
            if (unit == null || unit >= before) {
                return Optional.empty();
            }
            sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            before = unit;
            end = part.end();
        }
        boolean isWhole = sum.stripTrailingZeros().scale() <= 0;
        return end == 0 || !isWhole || isAmbiguous(text)
                ? Optional.empty()
                : Optional.of(sum.longValue());
    }

    /** Seconds since midnight of a time such as {@code 02:00}; empty if it is invalid. */
    public static Optional<Long> secondsOfDay(String text) {
        Matcher time = TIME_OF_DAY.matcher(text.strip());
        return time.matches()
                ? Optional.of(
                        Long.parseLong(time.group(1)) * 3_600 + Long.parseLong(time.group(2)) * 60)
                : Optional.empty();
    }

    private static @Nullable Long unit(String word) {
        return switch (word) {
            case "s", "sec", "secs", "second", "seconds" -> SECONDS.get("s");
            case "m", "min", "mins", "minute", "minutes" -> SECONDS.get("min");
            case "h", "hr", "hrs", "hour", "hours" -> SECONDS.get("h");
            case "d", "day", "days" -> SECONDS.get("d");
            case "w", "week", "weeks" -> SECONDS.get("w");
            default -> null;
        };
    }

    /** The inverse of {@link #seconds}, in the largest unit that divides it. */
    public static String format(long seconds) {
        for (String unit : List.of("d", "h", "min")) {
            long length = Objects.requireNonNull(SECONDS.get(unit));
            if (seconds > 0 && seconds % length == 0) {
                return seconds / length + unit;
            }
        }
        return seconds + "s";
    }
}
