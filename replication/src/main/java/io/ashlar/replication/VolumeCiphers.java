package io.ashlar.replication;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the ciphers of encrypted volumes whose keys this process can unwrap. An unwrapped key
 * stays available while the process runs. Thread-safe.
 */
public final class VolumeCiphers {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeCiphers.class);

    private final Supplier<ClusterKeys> keys;
    private final Map<VolumeId, BlockCipher> open = new ConcurrentHashMap<>();
    private final Set<VolumeId> closed = ConcurrentHashMap.newKeySet();

    /**
     * @param keys the node's current cluster keys
     */
    public VolumeCiphers(Supplier<ClusterKeys> keys) {
        this.keys = keys;
    }

    /** Returns null while the volume's key cannot be unwrapped on this node. */
    public @Nullable BlockCipher of(VolumeRecord volume) {
        if (volume.key().isEmpty()) {
            return BlockCipher.NONE;
        }
        BlockCipher known = open.get(volume.id());
        return known != null ? known : open(volume, volume.key().get());
    }

    private @Nullable BlockCipher open(VolumeRecord volume, Sealed key) {
        BlockCipher cipher = VolumeKey.open(keys.get(), key).map(BlockCipher::of).orElse(null);
        if (cipher == null) {
            if (closed.add(volume.id())) {
                LOG.error(
                        "volume {} cannot be decrypted on this node: cluster key {} is missing; put it"
                                + " back into the key file",
                        volume.name(),
                        key.key());
            }
            return null;
        }
        if (closed.remove(volume.id())) {
            LOG.info("volume {} can be decrypted again: its cluster key is back", volume.name());
        }
        open.put(volume.id(), cipher);
        return cipher;
    }

    /** Evicts the keys of deleted volumes. */
    public void retain(Collection<VolumeId> volumes) {
        open.keySet().retainAll(volumes);
        closed.retainAll(volumes);
    }
}
