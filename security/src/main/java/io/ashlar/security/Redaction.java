package io.ashlar.security;

import java.util.regex.Pattern;

/**
 * Removes what looks like a token or a key from text that leaves a node. Nodes never log a secret
 * as such, but a user can paste one where a name belongs.
 */
public final class Redaction {
    private static final Pattern SECRET =
            Pattern.compile(
                    "ashlar_[A-Za-z0-9_-]{43}(?![A-Za-z0-9_-])(?<!_total|_bytes|_seconds)"
                            + "|ashlar-join-1\\.[A-Za-z0-9._=-]++"
                            + "|(?:DHHC-1|NVMeTLSkey-1)(?::|%3[Aa])[A-Za-z0-9+/=:%]{16,}+"
                            + "|-----BEGIN [A-Z ]*PRIVATE KEY-----[A-Za-z0-9+/=\\s\\\\]*+");

    private Redaction() {}

    public static String apply(String text) {
        return SECRET.matcher(text).replaceAll("[redacted]");
    }
}
