package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Fences hosts that have lost access to a volume (docs/dev/protocol.md, "Mappings"). Thread-safe.
 */
public interface HostFencing {
    /**
     * Waits until no command can take effect of any host that had lost its access to the volume
     * before this call, unless that host is mapped again. Other hosts' I/O is not held.
     *
     * @param done called once, on {@code executor}; false if no owner confirmed within the timeout
     */
    void fenceUnmapped(
            VolumeId volume, Duration timeout, Executor executor, Consumer<Boolean> done);
}
