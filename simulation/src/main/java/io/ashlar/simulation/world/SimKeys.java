package io.ashlar.simulation.world;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.VolumeKey;
import java.util.List;

/** Keys for encrypted volumes. Their values do not affect a run's schedule. */
public final class SimKeys {
    private static final Secret FORMER = Secret.of(new byte[ClusterKeys.KEY_BYTES]);

    /** The cluster keys of every node. */
    public static final ClusterKeys CLUSTER =
            ClusterKeys.of(List.of(FORMER, Secret.of("k".repeat(ClusterKeys.KEY_BYTES))));

    /** The wrapped key of every encrypted volume, which a key rotation rewraps. */
    public static final Sealed VOLUME = VolumeKey.create(ClusterKeys.of(List.of(FORMER)));

    private SimKeys() {}
}
