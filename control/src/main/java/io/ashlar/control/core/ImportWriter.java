package io.ashlar.control.core;

import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The internal host through which imports write. Its I/O passes the volume's owner and all fences,
 * like any other host's. Thread-safe.
 */
public interface ImportWriter {
    CompletableFuture<IoResult> submit(UUID stream, IoRequest request);

    /** Whether host I/O is queued, so that an import should throttle itself. */
    boolean isHostIoQueued();
}
