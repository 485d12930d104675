package io.ashlar.iscsi.login;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keys of text requests in the full feature phase, other than SendTargets. Per RFC 7143 section 13,
 * two of the supported keys are valid there, and the rest only during login.
 */
public final class FullFeatureKeys {
    public static final String SEGMENT_LENGTH = "MaxRecvDataSegmentLength";
    private static final String ALIAS = "InitiatorAlias";

    private static final Set<String> OF_LOGINS =
            Set.of(
                    "AuthMethod",
                    "HeaderDigest",
                    "DataDigest",
                    "InitiatorName",
                    "TargetName",
                    "SessionType");

    private FullFeatureKeys() {}

    /** Returns the answer to a key that has no effect here, or null if it needs none. */
    public static @Nullable String answer(String key) {
        if (key.equals(ALIAS)) {
            return null;
        }
        return OF_LOGINS.contains(key) || Negotiation.isOfLeadingLogin(key)
                ? Negotiation.REJECT
                : Negotiation.NOT_UNDERSTOOD;
    }

    /** Parses a {@link #SEGMENT_LENGTH} value, in bytes. Returns -1 if it is invalid. */
    public static int segmentLength(String value) {
        return Negotiation.number(value, Negotiation.LENGTH_MIN, Negotiation.LENGTH_MAX);
    }
}
