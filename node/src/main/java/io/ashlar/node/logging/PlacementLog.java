package io.ashlar.node.logging;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes changes of placement groups in one log line per event. A failover changes hundreds of
 * groups, so changes are counted until there has been none for a second, or for at most 30 seconds.
 * Confined to one shard.
 */
public final class PlacementLog {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CHECKS_MAX = 30;

    private final Shard shard;
    private final InstantSource clock;
    private final Consumer<String> log;

    private final SortedMap<NodeId, Integer> formerPrimaries = new TreeMap<>();
    private final SortedMap<NodeId, Integer> removedReplicas = new TreeMap<>();
    private final SortedMap<NodeId, Integer> addedReplicas = new TreeMap<>();

    private @Nullable ControlState previous;
    private @Nullable Instant firstChange;
    private Instant lastChange = Instant.EPOCH;
    private boolean changedSinceCheck;

    public PlacementLog(Shard shard, InstantSource clock, Consumer<String> log) {
        this.shard = shard;
        this.clock = clock;
        this.log = log;
    }

    public void onState(ControlState state) {
        ControlState before = previous;
        previous = state;
        if (before == null) {
            return;
        }
        boolean changed = false;
        for (PgConfig group : state.placementGroups().values()) {
            PgConfig old = before.placementGroups().get(group.id());
            if (old != null && old.epoch() != group.epoch()) {
                changed |= count(old, group);
            }
        }
        if (!changed) {
            return;
        }
        lastChange = clock.instant();
        if (firstChange == null) {
            firstChange = lastChange;
            checkLater(1);
        } else {
            changedSinceCheck = true;
        }
    }

    private boolean count(PgConfig old, PgConfig group) {
        boolean newPrimary = !old.primary().equals(group.primary());
        if (newPrimary) {
            formerPrimaries.merge(old.primary(), 1, Integer::sum);
        }
        Set<NodeId> before = old.members().keySet();
        Set<NodeId> after = group.members().keySet();
        countMissing(before, after, removedReplicas);
        countMissing(after, before, addedReplicas);
        return newPrimary || !before.equals(after);
    }

    private static void countMissing(Set<NodeId> all, Set<NodeId> in, Map<NodeId, Integer> counts) {
        for (NodeId node : all) {
            if (!in.contains(node)) {
                counts.merge(node, 1, Integer::sum);
            }
        }
    }

    private void checkLater(int check) {
        changedSinceCheck = false;
        shard.schedule(
                CHECK_NANOS,
                () -> {
                    if (changedSinceCheck && check < CHECKS_MAX) {
                        checkLater(check + 1);
                    } else {
                        write();
                    }
                });
    }

    private void write() {
        StringJoiner parts = new StringJoiner("; ");
        drain("primary moved from", formerPrimaries, parts);
        drain("replica removed on", removedReplicas, parts);
        drain("replica in sync on", addedReplicas, parts);
        log.accept(
                "placement groups changed between %s and %s: %s"
                        .formatted(firstChange, lastChange, parts));
        firstChange = null;
    }

    private static void drain(String change, Map<NodeId, Integer> counts, StringJoiner parts) {
        counts.forEach((node, groups) ->
                parts.add(
                        "%s %s in %s %s"
                                .formatted(
                                        change, node, groups, groups == 1 ? "group" : "groups")));
        counts.clear();
    }
}
