package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.rpc.KeyLocks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives staged volumes the paths that they lack. A volume can stay staged for longer than any
 * storage node remains in the cluster. Runs on a thread of its own.
 */
final class PathMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PathMonitor.class);
    private static final int ROUND_SECONDS = 10;

    /** Each discovery leaves lines in the kernel's log, so it runs only every five minutes. */
    private static final int ROUNDS_PER_DISCOVERY = 30;

    private interface Step {
        void run() throws IOException;
    }

    private final StateDirectory state;
    private final Initiators initiators;
    private final KeyLocks volumeLocks;
    private final Map<Target, Long> rounds = new HashMap<>();

    PathMonitor(StateDirectory state, Initiators initiators, KeyLocks volumeLocks) {
        this.state = state;
        this.initiators = initiators;
        this.volumeLocks = volumeLocks;
    }

    void start() {
        Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("path-monitor").factory())
                .scheduleWithFixedDelay(
                        () -> attempt(this::runRound),
                        ROUND_SECONDS,
                        ROUND_SECONDS,
                        TimeUnit.SECONDS);
    }

    private void runRound() throws IOException {
        List<StagedVolume> volumes = new ArrayList<>();
        for (UUID id : state.ids()) {
            attempt(() -> state.find(id).ifPresent(volumes::add));
        }
        Map<Target, Set<Portal>> targets = new HashMap<>();
        for (StagedVolume volume : volumes) {
            Attachment attachment = volume.attachment();
            targets.computeIfAbsent(attachment.target(), _ -> new HashSet<>())
                    .addAll(attachment.portals());
        }
        rounds.keySet().retainAll(targets.keySet());
        targets.forEach((target, portals) -> {
            if (initiators.isConnected(target)
                    && rounds.merge(target, 1L, Long::sum) % ROUNDS_PER_DISCOVERY == 1) {
                attempt(() -> initiators.discover(target));
            }
            attempt(() -> initiators.repair(target, portals));
        });
        for (StagedVolume volume : volumes) {
            volumeLocks.ifFree(volume.id().toString(), () -> addPaths(volume.id()));
        }
    }

    /** Reads the record again, because the volume may have been unstaged during the round. */
    private void addPaths(UUID id) {
        attempt(() ->
                state.find(id).ifPresent(volume -> volume.disk().addPaths(volume.attachment())));
    }

    /** A failure affects neither the other steps nor the next round. */
    private static void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot update the paths: {}", CsiException.describe(e));
        }
    }
}
