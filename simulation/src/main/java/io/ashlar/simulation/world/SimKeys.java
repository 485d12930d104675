package io.ashlar.simulation.world;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.VolumeKey;
import java.util.List;

/** Keys for encrypted volumes. Their values do not affect a run's schedule. */
public final class SimKeys {
    /** The cluster keys of every node. */
    public static final ClusterKeys CLUSTER = ClusterKeys.of(List.of(Secret.of(new byte[32])));

    /** The wrapped key of every encrypted volume. */
    public static final Sealed VOLUME = VolumeKey.create(CLUSTER);

    private SimKeys() {}
}
