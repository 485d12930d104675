package io.ashlar.metadata.volumes.rules;

import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.SpanJoins;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes of spans and layers that no reader can see (docs/dev/protocol.md, "Joined spans" and
 * "Encoding").
 */
public final class SpanRules {
    private SpanRules() {}

    /** An import, a pool move and a flatten refer to the volume's spans as they are. */
    public static boolean mayJoin(ControlState state, VolumeRecord volume) {
        return !state.recovery().isOpen()
                && !state.imports().running().containsKey(volume.id())
                && PoolMoves.of(state, volume.id()).isEmpty()
                && !state.jobs()
                        .hasOpen(job ->
                                job instanceof JobKind.Flatten(var id, _)
                                        && id.equals(volume.id()));
    }

    /** No reader's contents change, so no owner has to hold I/O. */
    static Result join(Step step, VolumeCommand.JoinSpans command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume());
        Pool pool = state.pools().get(volume.pool());
        if (pool == null
                || pool.id() != command.pool()
                || pool.pgCount() != command.groups()
                || !mayJoin(state, volume)) {
            throw Rejection.stale(
                    "volume " + volume.name() + " or its pool has changed; ask the groups again");
        }
        SpanJoins joins = new SpanJoins(volume.id(), command.vacancies());
        List<VolumeRecord> changed = new ArrayList<>();
        for (VolumeRecord each : state.withDependents(volume.id())) {
            changed.add(each.withLayers(each.layers().withSpans(each.id(), joins::apply)));
        }
        return step.applied(state.withVolumes(changed));
    }

    static Result openLayer(Step step, VolumeCommand.OpenLayer command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        if (!mayOpenLayer(step.state(), volume)) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " is being imported, mirrored to, moved or recovered; try again later");
        }
        return step.applied(volume.withLayers(volume.layers().opened()));
    }

    /** Imports, fills, mirror transfers and pool moves decide themselves when a layer is frozen. */
    public static boolean mayOpenLayer(ControlState state, VolumeRecord volume) {
        return !state.isIncomplete(volume.id())
                && !state.recovery().isOpen()
                && !volume.isTrashed()
                && PoolMoves.of(state, volume.id()).isEmpty();
    }
}
