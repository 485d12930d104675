package io.ashlar.common.crypt;

import java.util.Optional;

/**
 * A host's CHAP secrets as the control state keeps them; see {@link ChapSecrets}. Bound to the
 * host's name: another host's record does not open with them.
 */
public record SealedChap(Sealed initiator, Optional<Sealed> target) {
    public static SealedChap of(ClusterKeys keys, String host, ChapSecrets secrets) {
        return new SealedChap(
                keys.seal(initiator(host), secrets.initiator().reveal()),
                secrets.target().map(secret -> keys.seal(target(host), secret.reveal())));
    }

    /** The secrets, or nothing if these keys do not open them. */
    public Optional<ChapSecrets> open(ClusterKeys keys, String host) {
        Optional<Secret> ofHost = keys.open(initiator(host), initiator).map(Secret::of);
        Optional<Secret> ofTarget =
                target.flatMap(sealed -> keys.open(target(host), sealed)).map(Secret::of);
        return ofHost.isEmpty() || ofTarget.isPresent() != target.isPresent()
                ? Optional.empty()
                : Optional.of(new ChapSecrets(ofHost.get(), ofTarget));
    }

    private static String initiator(String host) {
        return "chap initiator " + host;
    }

    private static String target(String host) {
        return "chap target " + host;
    }
}
