package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.function.Consumer;

/** Reports held volumes and an unfinished recovery. */
final class RecoveryChecks {
    private RecoveryChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        ControlState state = survey.state();
        for (VolumeRecord volume : state.recovery().heldVolumes(state)) {
            raise.accept(
                    HealthCode.VOLUME_HELD.about(
                            Subjects.volume(volume.name()),
                            "volume " + volume.name() + " is held after a recovery",
                            "read why with 'ashlar recovery show', then run 'ashlar recovery release "
                                    + volume.name()
                                    + "'"));
        }
        if (state.recovery().isOpen()) {
            raise.accept(
                    HealthCode.RECOVERY_OPEN.about(
                            Subjects.CLUSTER,
                            "a recovery is not finished, so chunks that belong to no volume are kept",
                            "check the volumes, then run 'ashlar recovery finish'"));
        }
    }
}
