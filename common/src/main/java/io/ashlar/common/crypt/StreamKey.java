package io.ashlar.common.crypt;

import java.util.Optional;

/**
 * The key of an encrypted export stream.
 *
 * @param key the plaintext key, for the stream's writer; {@value ClusterKeys#KEY_BYTES} bytes
 * @param sealed the sealed key, for the stream's header
 */
public record StreamKey(Secret key, Sealed sealed) {
    private static final String PURPOSE = "stream";

    /** Generates a random key. */
    public static StreamKey create(ClusterKeys keys) {
        return of(keys, ClusterKeys.newKey());
    }

    /** Seals the given key. */
    public static StreamKey of(ClusterKeys keys, Secret key) {
        return new StreamKey(key, keys.seal(PURPOSE, key.reveal()));
    }

    /** The plaintext key; empty if these cluster keys cannot open it. */
    public static Optional<Secret> open(ClusterKeys keys, Sealed sealed) {
        return keys.open(PURPOSE, sealed).map(Secret::of);
    }
}
