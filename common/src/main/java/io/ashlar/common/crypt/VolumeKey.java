package io.ashlar.common.crypt;

import java.util.Optional;

/** The key of a volume's data, which is sealed with a cluster key wherever it is kept. */
public final class VolumeKey {
    private static final String PURPOSE = "volume";

    private VolumeKey() {}

    /** Generates a random key. */
    public static Sealed create(ClusterKeys keys) {
        return keys.seal(PURPOSE, ClusterKeys.random(AesXts.KEY_BYTES).reveal());
    }

    /** The key for {@link AesXts}, or nothing if these keys do not open it. */
    public static Optional<Secret> open(ClusterKeys keys, Sealed sealed) {
        return keys.open(PURPOSE, sealed).map(Secret::of);
    }

    /** The same key sealed with the newest cluster key, or nothing if these do not open it. */
    public static Optional<Sealed> reseal(ClusterKeys keys, Sealed sealed) {
        return keys.open(PURPOSE, sealed).map(key -> keys.seal(PURPOSE, key));
    }
}
