package io.ashlar.http.routes.protection;

import io.ashlar.control.mirrors.MirrorServices;
import io.ashlar.control.mirrors.MirrorWorker;
import io.ashlar.metadata.mirrors.Mirror;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** The workers of a cluster's mirrors, on the test's thread and clock. */
public final class SteppedWorkers implements AutoCloseable {
    private final MirrorServices services;
    private final Map<UUID, MirrorWorker> workers = new HashMap<>();
    private long elapsedMillis;

    public SteppedWorkers(MirrorServices services) {
        this.services = services;
    }

    public void pass(Duration time) {
        elapsedMillis += time.toMillis();
    }

    /** Makes one attempt for each mirror. Returns whether one of them has more to do at once. */
    public boolean step() {
        boolean hasMore = false;
        for (Mirror mirror : services.control().newest().mirrors().all().values()) {
            try {
                hasMore |= workers.computeIfAbsent(mirror.id(), this::worker).attempt().isZero();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
        return hasMore;
    }

    private MirrorWorker worker(UUID id) {
        return new MirrorWorker(
                services,
                id,
                () -> elapsedMillis * 1_000_000,
                () -> System.currentTimeMillis() + elapsedMillis);
    }

    @Override
    public void close() {
        services.peers().close();
    }
}
