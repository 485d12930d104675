package io.ashlar.metadata.volumes;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import java.time.Duration;

/**
 * A volume's contents at the time a host requested a ROD token (ADR 15): an internal snapshot that
 * administrators do not see, and that expires automatically.
 *
 * @param contents as for any snapshot, without a name
 * @param key authenticates the tokens for it; random, {@link #KEY_BYTES} long
 * @param isOver whether it has expired. It is kept a while longer, so that a host gets "token
 *     expired" and not "token unknown"
 */
public record CopyPointRecord(SnapshotRecord contents, CopyPointKey key, boolean isOver) {
    public static final int KEY_BYTES = 32;

    /** Its minimum lifetime, and how long it is kept after expiry; by the control loop's clock. */
    public static final Duration KEPT = Duration.ofMinutes(10);

    boolean dependsOn(VolumeId volume) {
        return contents.below().stream().anyMatch(span -> span.volume().equals(volume));
    }

    CopyPointRecord over() {
        return new CopyPointRecord(contents, key, true);
    }
}
