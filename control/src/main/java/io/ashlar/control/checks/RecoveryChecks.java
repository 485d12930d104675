package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.function.Consumer;

/** Reports held volumes, an unfinished recovery, and nodes that keep newer data. */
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
        for (NodeId node : state.history().diverged()) {
            raise.accept(
                    newerData(
                            node,
                            "the cluster lacks, because a voter was restored from an earlier image; it does not start"));
        }
        if (state.recovery().isOpen()) {
            raise.accept(
                    HealthCode.RECOVERY_OPEN.about(
                            Subjects.CLUSTER,
                            "a recovery is not finished, so chunks that belong to no volume are kept",
                            "check the volumes, then run 'ashlar recovery finish'"));
        }
    }

    static Condition newerData(NodeId node, String lack) {
        return HealthCode.NEWER_DATA_KEPT.about(
                Subjects.node(node.value()),
                "node %s keeps acknowledged writes or changes that %s"
                        .formatted(node.value(), lack),
                "stop the hosts, and choose a side: 'ashlar recovery start' on that node keeps its data, and"
                        + " 'ashlar node rejoin --discard-newer-data' there keeps the cluster's");
    }
}
