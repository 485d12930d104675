package io.ashlar.control.checks;

import java.util.regex.Pattern;

/**
 * The subjects of health conditions: {@code cluster}, or a kind and a name, such as {@code node/2}.
 */
public final class Subjects {
    public static final String CLUSTER = "cluster";

    private static final Pattern VALID =
            Pattern.compile(
                    "cluster|(node|link|device|pool|volume|schedule|policy|repository|mirror|job|change|channel)/[!-~]{1,100}");

    private Subjects() {}

    public static String node(int id) {
        return "node/" + id;
    }

    static String pool(String name) {
        return "pool/" + name;
    }

    static String volume(String name) {
        return "volume/" + name;
    }

    public static boolean isValid(String subject) {
        return VALID.matcher(subject).matches();
    }
}
