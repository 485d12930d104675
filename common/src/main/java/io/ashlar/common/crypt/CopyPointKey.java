package io.ashlar.common.crypt;

import io.ashlar.common.VolumeId;
import java.util.Optional;

/**
 * The key of a volume's ROD tokens (ADR 15), as stored in the control state. It allows creating
 * tokens, and thus reading the volume. A sealed key is bound to its volume.
 */
public sealed interface CopyPointKey {
    /**
     * An unencrypted key, written by versions before sealing and by nodes without a cluster key.
     */
    record Clear(Secret key) implements CopyPointKey {
        @Override
        public Optional<Secret> open(ClusterKeys keys, VolumeId volume) {
            return Optional.of(key);
        }
    }

    /** Sealed with a cluster key. */
    record Closed(Sealed key) implements CopyPointKey {
        @Override
        public Optional<Secret> open(ClusterKeys keys, VolumeId volume) {
            return keys.open(purpose(volume), key).map(Secret::of);
        }
    }

    /** The key, or nothing if these keys do not open it. */
    Optional<Secret> open(ClusterKeys keys, VolumeId volume);

    /** Seals a key with the newest cluster key; without one it stays unencrypted. */
    static CopyPointKey of(ClusterKeys keys, VolumeId volume, Secret key) {
        return keys.newest().isEmpty()
                ? new Clear(key)
                : new Closed(keys.seal(purpose(volume), key.reveal()));
    }

    private static String purpose(VolumeId volume) {
        return "copy point " + volume.value();
    }
}
