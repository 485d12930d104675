package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Reports held volumes, an unfinished recovery, and nodes that keep newer data. */
record RecoveryChecks(ClusterSurvey survey, Raised raised) {
    void run() {
        ControlState state = survey.state();
        for (VolumeRecord volume : state.recovery().heldVolumes(state)) {
            String release = "'ashlar recovery release " + volume.name() + "'";
            boolean isRestored = state.recovery().isRestored(volume.id());
            raised.add(
                    HealthCode.VOLUME_HELD,
                    Subjects.volume(volume.name()),
                    "volume "
                            + volume.name()
                            + (isRestored
                                    ? " is held, because servers were restored from images of different times"
                                    : " is held after a recovery"),
                    isRestored
                            ? "it may be inconsistent: restore it from a backup, or roll it back to a snapshot from before the oldest image, and only then run "
                                    + release
                            : "see 'ashlar recovery show' for the reason, then run " + release);
        }
        for (NodeId node : state.history().diverged()) {
            raised.add(
                    newerData(
                            node,
                            "the cluster lacks, because a voter was restored from an earlier image; it serves no hosts"));
        }
        if (state.recovery().isOpen()) {
            raised.add(
                    HealthCode.RECOVERY_OPEN,
                    Subjects.CLUSTER,
                    "a recovery is not finished, so chunks that belong to no volume are kept",
                    "check the volumes, then run 'ashlar recovery finish'");
        }
    }

    static Condition newerData(NodeId node, String lack) {
        return HealthCode.NEWER_DATA_KEPT.about(
                Subjects.node(node.value()),
                "node %s keeps acknowledged writes or changes that %s"
                        .formatted(node.value(), lack),
                "stop the hosts' I/O, and choose which data to keep: 'ashlar recovery start --stop-cluster --keep %s' keeps that node's, and the id of another server keeps the cluster's"
                        .formatted(node.value()));
    }
}
