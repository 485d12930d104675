package io.ashlar.common;

import java.util.Optional;

/**
 * What a host and the target prove to each other with at a login (CHAP, RFC 7143 section 12.1.3).
 *
 * @param initiator the host's, which proves that it is that host
 * @param target the target's, by which the host can ask it to prove itself; another one
 */
public record ChapSecrets(Secret initiator, Optional<Secret> target) {
    /** Shortest secret, in bytes: 96 bits, section 12.1.3. */
    public static final int BYTES_MIN = 12;

    /** Longest, in bytes. Some initiators take no more than 16. */
    public static final int BYTES_MAX = 128;

    /**
     * Stands for those that this node has no key for. Nobody knows it, so whoever forgets to ask
     * lets nobody in.
     */
    public static final ChapSecrets UNREADABLE =
            new ChapSecrets(Secret.of(Nonces.system().next(BYTES_MAX)), Optional.empty());

    /**
     * Stands for those of a host that has NVMe keys and no CHAP secret: it must authenticate, and
     * over iSCSI it cannot. Random, like {@link #UNREADABLE}.
     */
    public static final ChapSecrets MISSING =
            new ChapSecrets(Secret.of(Nonces.system().next(BYTES_MAX)), Optional.empty());

    /** Why no host and target can use them, and what to do; nothing if they can. */
    public Optional<String> problem() {
        if (!isFit(initiator) || target.filter(secret -> !isFit(secret)).isPresent()) {
            return Optional.of(
                    "a CHAP secret has "
                            + BYTES_MIN
                            + " to "
                            + BYTES_MAX
                            + " printable ASCII letters without spaces; choose another");
        }
        return target.filter(initiator::equals)
                .map(_ ->
                        "the host's secret and the target's are the same; choose two, since one"
                                + " could be used to learn the answer to the other");
    }

    /**
     * Whether what proves the target to one of two hosts proves the other host to the target: who
     * answers one side's challenges could then log in as the other (RFC 7143 section 9.2.1).
     */
    public boolean isReversedIn(ChapSecrets other) {
        return target.filter(other.initiator::equals).isPresent()
                || other.target.filter(initiator::equals).isPresent();
    }

    /** What every initiator's configuration can hold. */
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
