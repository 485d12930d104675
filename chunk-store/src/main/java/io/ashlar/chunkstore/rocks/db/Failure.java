package io.ashlar.chunkstore.rocks.db;

import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.WriteResult;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A device's permanent failure. The first reason is kept. */
public final class Failure {
    private static final Logger LOG = LoggerFactory.getLogger(Failure.class);

    private final String device;
    private final AtomicReference<@Nullable String> reason = new AtomicReference<>();

    public Failure(String device) {
        this.device = device;
    }

    public void set(String why, Throwable cause) {
        if (reason.compareAndSet(null, why)) {
            LOG.error("{} failed and takes no more I/O: {}", device, why, cause);
        }
    }

    public boolean isSet() {
        return reason.get() != null;
    }

    public Optional<String> reason() {
        return Optional.ofNullable(reason.get());
    }

    public WriteResult result() {
        return new WriteResult.Failed(reason().orElse("device closed"));
    }

    public ReadResult readResult() {
        return new ReadResult.Failed(reason().orElse("device closed"));
    }
}
