package io.ashlar.common;

import java.text.Normalizer;
import java.util.Locale;

/** Names of hosts as they are kept and compared. */
public final class InitiatorName {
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
}
