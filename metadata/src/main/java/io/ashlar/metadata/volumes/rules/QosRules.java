package io.ashlar.metadata.volumes.rules;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Commands about limits of volumes and pools. */
public final class QosRules {
    private QosRules() {}

    static Result limitVolume(Step step, VolumeCommand.LimitVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = state.volumes().get(command.volume());
        if (volume == null) {
            return Refusals.noVolume(step, command.volume());
        }
        String problem = command.limits().problem();
        if (problem != null) {
            return step.rejected(Reason.INVALID, "volume " + volume.name() + ": " + problem);
        }
        return step.applied(state.withQos(state.qos().with(command.volume(), command.limits())));
    }

    public static Result limitPool(Step step, ClusterCommand.LimitPool command) {
        ControlState state = step.state();
        Pool pool = state.pools().get(command.pool());
        if (pool == null) {
            return Refusals.noPool(step, command.pool());
        }
        String problem = command.limits().problem();
        if (problem != null) {
            return step.rejected(Reason.INVALID, "pool " + pool.name() + ": " + problem);
        }
        return step.applied(state.withQos(state.qos().withPool(command.pool(), command.limits())));
    }
}
