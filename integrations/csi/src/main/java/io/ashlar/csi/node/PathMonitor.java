package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.KeyLocks;
import io.ashlar.csi.rpc.Periodic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Gives staged volumes the paths that they lack, and replaces sessions that lack the secret. A
 * volume can stay staged for longer than any storage node remains in the cluster. Runs on a thread
 * of its own.
 */
final class PathMonitor {

    static final Duration ROUND = Duration.ofSeconds(10);
    private static final String TASK = "update the paths";

    /** Each discovery leaves lines in the kernel's log, so it runs only every five minutes. */
    private static final int ROUNDS_PER_DISCOVERY = 30;

    private final NodeId node;
    private final StateDirectory state;
    private final Initiators initiators;
    private final KeyLocks volumeLocks;
    private final Map<Target, Long> rounds = new HashMap<>();

    PathMonitor(NodeId node, StateDirectory state, Initiators initiators, KeyLocks volumeLocks) {
        this.node = node;
        this.state = state;
        this.initiators = initiators;
        this.volumeLocks = volumeLocks;
    }

    void start() {
        Periodic.start("path-monitor", ROUND, TASK, this::runRound);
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
        for (Target target : initiators.outdated(node)) {
            attempt(() -> initiators.replaceOutdated(target));
        }
    }

    /** Reads the record again, because the volume may have been unstaged during the round. */
    private void addPaths(UUID id) {
        attempt(() ->
                state.find(id).ifPresent(volume -> volume.disk().addPaths(volume.attachment())));
    }

    private static void attempt(Periodic.Step step) {
        Periodic.attempt(TASK, step);
    }
}
