package io.ashlar.iscsi.login;

import static io.ashlar.iscsi.login.LoginFailure.initiatorError;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates the operational keys of one login, as RFC 7143 section 13 specifies them. The
 * initiator proposes and we answer; we declare only MaxRecvDataSegmentLength ourselves.
 *
 * <pre>
 * key                        answer
 * HeaderDigest, DataDigest   the first of the list that we know (CRC32C, None)
 * MaxConnections             the lesser, ours {@link #CONNECTIONS_MAX}; 1 to discover
 * InitialR2T                 theirs (OR, ours No)
 * ImmediateData              theirs (AND, ours Yes)
 * MaxBurstLength             the lesser
 * FirstBurstLength           the lesser, never above MaxBurstLength
 * DefaultTime2Wait           theirs (greater, ours 0)
 * DefaultTime2Retain         0 (lesser): tasks do not outlive a connection
 * MaxOutstandingR2T          the lesser
 * DataPDUInOrder             Yes (OR)
 * DataSequenceInOrder        Yes (OR)
 * ErrorRecoveryLevel         0 (lesser)
 * iSCSIProtocolLevel         the lesser, ours 2: RFC 7144; without the key 1: RFC 7143
 * TaskReporting              RFC3720
 * MaxRecvDataSegmentLength   declared by each side, no answer
 * IFMarker, OFMarker         No (obsolete, but initiators of RFC 3720 expect a boolean)
 * IFMarkInt, OFMarkInt       Reject (obsolete)
 * anything else              NotUnderstood
 * </pre>
 *
 * On an additional connection of a session, the session-wide keys are Irrelevant.
 */
final class Negotiation {
    static final String REJECT = "Reject";
    static final String NOT_UNDERSTOOD = "NotUnderstood";
    private static final String IRRELEVANT = "Irrelevant";
    private static final String YES = "Yes";
    private static final String NO = "No";
    private static final String NONE = "None";
    private static final String CRC32C = "CRC32C";

    /** RFC 7144. */
    private static final int PROTOCOL_LEVEL_MAX = 2;

    /** Connections of one session: hosts that use several have two or four network ports. */
    static final int CONNECTIONS_MAX = 4;

    /** Keys of the leading connection only ("LO" in section 13). */
    private static final Set<String> LEADING_ONLY =
            Set.of(
                    "MaxConnections",
                    "InitialR2T",
                    "ImmediateData",
                    "MaxBurstLength",
                    "FirstBurstLength",
                    "DefaultTime2Wait",
                    "DefaultTime2Retain",
                    "MaxOutstandingR2T",
                    "DataPDUInOrder",
                    "DataSequenceInOrder",
                    "ErrorRecoveryLevel",
                    "iSCSIProtocolLevel",
                    "TaskReporting");

    /** Bounds of the lengths of section 13, in bytes. */
    static final int LENGTH_MIN = 512;

    static final int LENGTH_MAX = 0xFF_FFFF;

    private final LoginLimits limits;
    private final Set<String> seen = new HashSet<>();
    private boolean headerDigest;
    private boolean dataDigest;
    private boolean initialR2t = true;
    private boolean immediateData = true;
    private int maxSendDataSegmentLength = 8192;
    private int maxBurstLength = 262_144;
    private int firstBurstLength = 65_536;
    private int maxOutstandingR2t = 1;
    private int defaultTime2Wait = 2;
    private int protocolLevel = 1;
    private int connectionsOffered = CONNECTIONS_MAX;
    private int maxConnections = 1;
    private boolean further;
    private boolean declared;

    Negotiation(LoginLimits limits) {
        this.limits = limits;
    }

    /**
     * Sets the kind of login, before its first key is negotiated.
     *
     * @param isFurther whether it adds a connection to an existing session
     */
    void begin(boolean isDiscovery, boolean isFurther) {
        connectionsOffered = isDiscovery ? 1 : CONNECTIONS_MAX;
        further = isFurther;
    }

    static boolean isOfLeadingLogin(String key) {
        return LEADING_ONLY.contains(key);
    }

    SessionParameters result() {
        return new SessionParameters(
                headerDigest,
                dataDigest,
                initialR2t,
                immediateData,
                maxSendDataSegmentLength,
                declared ? limits.maxReceiveDataSegmentLength() : 8192,
                maxBurstLength,
                Math.min(firstBurstLength, maxBurstLength),
                maxOutstandingR2t,
                defaultTime2Wait,
                0,
                maxConnections,
                protocolLevel);
    }

    /** Answers the offered keys, in order. */
    void answer(Map<String, String> offered, SequencedMap<String, String> answers)
            throws LoginFailure {
        // FirstBurstLength depends on MaxBurstLength, whichever comes first in the text
        String burst = offered.get("MaxBurstLength");
        if (burst != null) {
            int length = number(burst, LENGTH_MIN, LENGTH_MAX);
            if (length >= 0) {
                maxBurstLength = Math.min(length, limits.maxBurstLength());
            }
        }
        for (Map.Entry<String, String> pair : offered.entrySet()) {
            String key = pair.getKey();
            if (!seen.add(key)) {
                throw initiatorError("key " + key + " is negotiated twice");
            }
            String answer = answer(key, pair.getValue());
            if (answer != null) {
                answers.put(key, answer);
            }
        }
    }

    /** Declares our own limit, once, in the operational stage. */
    void declare(SequencedMap<String, String> answers) {
        if (!declared) {
            declared = true;
            answers.put(
                    "MaxRecvDataSegmentLength",
                    Integer.toString(limits.maxReceiveDataSegmentLength()));
        }
    }

    private @Nullable String answer(String key, String value) {
        if (further && LEADING_ONLY.contains(key)) {
            return IRRELEVANT;
        }
        return switch (key) {
            case "HeaderDigest" -> {
                String chosen = digest(value);
                headerDigest = chosen.equals(CRC32C);
                yield chosen;
            }
            case "DataDigest" -> {
                String chosen = digest(value);
                dataDigest = chosen.equals(CRC32C);
                yield chosen;
            }
            case "MaxConnections" ->
                    lesser(value, 1, 65_535, connectionsOffered, agreed -> maxConnections = agreed);
            case "InitialR2T" -> {
                initialR2t = !value.equals(NO);
                yield isBoolean(value) ? value : REJECT;
            }
            case "ImmediateData" -> {
                immediateData = !value.equals(NO);
                yield isBoolean(value) ? value : REJECT;
            }
            case "MaxRecvDataSegmentLength" -> {
                int length = number(value, LENGTH_MIN, LENGTH_MAX);
                if (length < 0) {
                    yield REJECT;
                }
                maxSendDataSegmentLength = length;
                yield null;
            }
            case "MaxBurstLength" ->
                    number(value, LENGTH_MIN, LENGTH_MAX) < 0
                            ? REJECT
                            : Integer.toString(maxBurstLength);
            case "FirstBurstLength" -> {
                int ours = Math.min(limits.firstBurstLength(), maxBurstLength);
                yield lesser(
                        value, LENGTH_MIN, LENGTH_MAX, ours, agreed -> firstBurstLength = agreed);
            }
            case "DefaultTime2Wait" ->
                    lesser(value, 0, 3600, 3600, agreed -> defaultTime2Wait = agreed);
            case "DefaultTime2Retain" -> lesser(value, 0, 3600, 0, _ -> {});
            case "MaxOutstandingR2T" ->
                    lesser(
                            value,
                            1,
                            65_535,
                            limits.maxOutstandingR2t(),
                            agreed -> maxOutstandingR2t = agreed);
            case "DataPDUInOrder", "DataSequenceInOrder" -> isBoolean(value) ? YES : REJECT;
            case "ErrorRecoveryLevel" -> lesser(value, 0, 2, 0, _ -> {});
            case "iSCSIProtocolLevel" ->
                    lesser(value, 0, 31, PROTOCOL_LEVEL_MAX, agreed -> protocolLevel = agreed);
            case "TaskReporting" -> contains(value, "RFC3720") ? "RFC3720" : REJECT;
            case "IFMarker", "OFMarker" -> isBoolean(value) ? NO : REJECT;
            case "IFMarkInt", "OFMarkInt" -> REJECT;
            default -> NOT_UNDERSTOOD;
        };
    }

    private static boolean isBoolean(String value) {
        return value.equals(YES) || value.equals(NO);
    }

    private static String digest(String list) {
        for (String offer : list.split(",", -1)) {
            if (offer.equals(CRC32C) || offer.equals(NONE)) {
                return offer;
            }
        }
        return REJECT;
    }

    static boolean contains(String list, String wanted) {
        return List.of(list.split(",", -1)).contains(wanted);
    }

    private static String lesser(String value, int min, int max, int ours, IntConsumer onAgreed) {
        int theirs = number(value, min, max);
        if (theirs < 0) {
            return REJECT;
        }
        int agreed = Math.min(theirs, ours);
        onAgreed.accept(agreed);
        return Integer.toString(agreed);
    }

    /**
     * Parses a decimal or hexadecimal constant, section 6.1. Returns -1 if it is malformed or out
     * of range.
     */
    static int number(String value, int min, int max) {
        boolean hex = value.startsWith("0x") || value.startsWith("0X");
        String digits = hex ? value.substring(2) : value;
        if (digits.isEmpty() || digits.length() > 8 || Character.digit(digits.charAt(0), 16) < 0) {
            return -1;
        }
        try {
            long number = Long.parseLong(digits, hex ? 16 : 10);
            return number < min || number > max ? -1 : (int) number;
        } catch (NumberFormatException notANumber) {
            return -1;
        }
    }
}
