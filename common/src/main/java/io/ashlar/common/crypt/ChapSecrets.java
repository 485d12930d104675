package io.ashlar.common.crypt;

import java.util.Optional;

/**
 * The CHAP secrets of a host (RFC 7143 section 12.1.3).
 *
 * @param initiator authenticates the host
 * @param target authenticates the target in mutual CHAP; must differ from the initiator's
 */
public record ChapSecrets(Secret initiator, Optional<Secret> target) {
    /** Shortest secret, in bytes: 96 bits, section 12.1.3. */
    public static final int BYTES_MIN = 12;

    /** Longest, in bytes. Some initiators accept no more than 16. */
    public static final int BYTES_MAX = 128;

    /**
     * Placeholder for secrets that this node cannot decrypt. It is random, so that code which does
     * not check for it admits no host.
     */
    public static final ChapSecrets UNREADABLE =
            new ChapSecrets(Secret.of(Nonces.system().next(BYTES_MAX)), Optional.empty());

    /**
     * Placeholder for a host that has NVMe keys and no CHAP secret: it must authenticate, which it
     * cannot do over iSCSI. Random, like {@link #UNREADABLE}.
     */
    public static final ChapSecrets MISSING =
            new ChapSecrets(Secret.of(Nonces.system().next(BYTES_MAX)), Optional.empty());

    /** The problem and its remedy if the secrets are invalid; otherwise empty. */
    public Optional<String> problem() {
        if (!isFit(initiator) || target.filter(secret -> !isFit(secret)).isPresent()) {
            return Optional.of(
                    "a CHAP secret has "
                            + BYTES_MIN
                            + " to "
                            + BYTES_MAX
                            + " printable ASCII characters without spaces; choose another");
        }
        return target.filter(initiator::equals)
                .map(_ ->
                        "the host's secret and the target's are the same; choose two, since one"
                                + " could be used to learn the answer to the other");
    }

    /**
     * Whether one host's target secret is the other's initiator secret, which would allow a
     * reflection attack (RFC 7143 section 9.2.1).
     */
    public boolean isReversedIn(ChapSecrets other) {
        return target.filter(other.initiator::equals).isPresent()
                || other.target.filter(initiator::equals).isPresent();
    }

    /** Whether every initiator's configuration can hold the secret. */
    private static boolean isFit(Secret secret) {
        if (secret.length() < BYTES_MIN || secret.length() > BYTES_MAX) {
            return false;
        }
        for (byte letter : secret.reveal()) {
            if (letter <= ' ' || letter == 0x7F) {
                return false;
            }
        }
        return true;
    }
}
