package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;

/** Commands that end what a recovery has left to an administrator. */
final class RecoveryRules {
    private RecoveryRules() {}

    static Result release(Step step, ClusterCommand.ReleaseVolumes command) {
        ControlState state = step.state();
        for (VolumeId volume : command.volumes()) {
            if (!state.recovery().holds(volume)) {
                throw Rejection.notFound(
                        state.nameOf(volume)
                                + " is not held; 'ashlar recovery show' lists those that are");
            }
        }
        return step.applied(state.withRecovery(state.recovery().releasing(command.volumes())));
    }

    static Result finish(Step step) {
        ControlState state = step.state();
        List<VolumeRecord> held = state.recovery().heldVolumes(state);
        if (!held.isEmpty()) {
            throw Rejection.inUse(
                    "volume "
                            + held.getFirst().name()
                            + " is still held; release or delete each volume that 'ashlar recovery show' lists");
        }
        return step.applied(state.withRecovery(state.recovery().finished()));
    }
}
