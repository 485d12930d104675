package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.cluster.ScrubMark;
import java.util.function.Consumer;

/** Devices, and what scrubs have found on them. */
final class StorageChecks {
    private static final String FREE_SPACE =
            "add disks or nodes, discard unused blocks on the hosts (fstrim), or delete snapshots"
                    + " or volumes; a deleted volume keeps its space until 'ashlar volume purge'";

    private StorageChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {

        for (Schemas.Local answer : survey.answers().values()) {
            answer.devices().forEach(device -> checkDevice(answer.node(), device, raise));
            DiskChecks.check(answer.node(), answer.devices(), answer.wallMillis(), raise);
            Schemas.NodeScrub scrub = answer.scrub();
            if (scrub != null) {

                checkConsistency(answer.node(), scrub, raise);
            }
        }
        checkScrubs(survey, raise);
    }

    private static void checkScrubs(ClusterSurvey survey, Consumer<Condition> raise) {
        long overdue =
                survey.state().jobs().scrubs().values().stream()
                        .filter(mark -> mark.isOverdue(survey.nowMillis()))
                        .count();
        if (overdue > 0) {
            raise.accept(
                    HealthCode.SCRUB_OVERDUE.about(
                            "cluster",
                            "%s placement groups have had no deep scrub for over %s days"
                                    .formatted(overdue, ScrubMark.OVERDUE.toDays()),
                            "see why passes end early with 'ashlar scrub status', or run 'ashlar scrub start --deep'"));
        }
    }

    private static void checkDevice(int node, Schemas.Device device, Consumer<Condition> raise) {
        String subject = "device/" + device.id();
        String name = "node " + node + ": device " + device.id();
        if (device.failure() != null) {
            raise.accept(
                    HealthCode.DEVICE_FAILED.about(
                            subject,
                            name
                                    + " has failed ("
                                    + device.failure()
                                    + ")"
                                    + DiskChecks.location(device),
                            "replace it with 'ashlar device replace %s %s'"
                                    .formatted(node, device.id())));
        } else if (Boolean.FALSE.equals(device.writable())) {
            raise.accept(
                    HealthCode.DEVICE_FULL.about(
                            subject, name + " is full, and writes are refused", FREE_SPACE));
        } else if (Boolean.TRUE.equals(device.nearlyFull())) {
            raise.accept(
                    HealthCode.DEVICE_NEARLY_FULL.about(
                            subject, name + " is nearly full", FREE_SPACE));
        }
    }

    private static void checkConsistency(
            int node, Schemas.NodeScrub scrub, Consumer<Condition> raise) {
        if (scrub.inconsistent() > 0) {
            raise.accept(
                    HealthCode.REPLICAS_INCONSISTENT.about(
                            Subjects.node(node),
                            "node %s: %s blocks had intact replicas that differed"
                                    .formatted(node, scrub.inconsistent()),
                            "save the logs with 'ashlar support-bundle', replace the disk that"
                                    + " differed, and restart this node to clear the count"));
        }
    }
}
