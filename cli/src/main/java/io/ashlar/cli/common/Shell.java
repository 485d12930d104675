package io.ashlar.cli.common;

/** Formats commands that the user runs in a POSIX shell. */
public final class Shell {
    private Shell() {}

    /** Quotes a word if the shell would split or expand it. */
    public static String quote(String word) {
        return word.matches("[A-Za-z0-9_./:@%+=,-]+")
                ? word
                : "'" + word.replace("'", "'\\''") + "'";
    }
}
