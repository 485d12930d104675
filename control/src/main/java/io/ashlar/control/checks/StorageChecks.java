package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.checks.survey.LastCopies;
import io.ashlar.metadata.cluster.ScrubMark;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Devices, and what scrubs have found on them. */
record StorageChecks(ClusterSurvey survey, Raised raised) {
    private static final String FREE_SPACE =
            "add disks or nodes, discard unused blocks on the hosts (fstrim), or delete snapshots"
                    + " or volumes; a deleted volume keeps its space until 'ashlar volume purge'";

    private static final String FREE_INDEX_SPACE =
            "delete other files there, or move some devices' indexes to another disk with indexDirectories, and restart the node";

    void run() {

        for (Schemas.Local answer : survey.answers().values()) {
            answer.devices().forEach(device -> checkDevice(answer.node(), device));
            checkIndexDisks(answer);
            DiskChecks.check(answer.node(), answer.devices(), answer.wallMillis(), raised);
            Schemas.NodeScrub scrub = answer.scrub();
            if (scrub != null) {

                checkConsistency(answer.node(), scrub);
            }
        }
        checkScrubs();
    }

    private void checkScrubs() {
        long overdue =
                survey.state().jobs().scrubs().values().stream()
                        .filter(mark -> mark.isOverdue(survey.nowMillis()))
                        .count();
        if (overdue > 0) {
            raised.add(
                    HealthCode.SCRUB_OVERDUE,
                    "cluster",
                    "%s placement groups have had no deep scrub for over %s days"
                            .formatted(overdue, ScrubMark.OVERDUE.toDays()),
                    "see why passes end early with 'ashlar scrub status', or run 'ashlar scrub start --deep'");
        }
    }

    private void checkDevice(int node, Schemas.Device device) {
        String subject = "device/" + device.id();
        String name = "node " + node + ": device " + device.id();
        if (Boolean.TRUE.equals(device.foreign())) {
            raised.add(
                    HealthCode.DEVICE_FOREIGN,
                    subject,
                    name + " is not used: " + device.failure(),
                    "it may have newer data than the cluster: to keep that, see docs/recovery.md; to delete it, run 'ashlar device replace %s --wipe'"
                            .formatted(node));
        } else if (device.failure() != null) {
            raised.add(
                    HealthCode.DEVICE_FAILED,
                    subject,
                    name + " has failed (" + device.failure() + ")" + DiskChecks.location(device),
                    remedyOfFailure(survey, node, device));
        } else if (Boolean.TRUE.equals(device.indexFull())) {
            raised.add(
                    HealthCode.DEVICE_FULL,
                    subject,
                    "%s refuses writes, since the disk of its index, %s, is full"
                            .formatted(name, indexDisk(device)),
                    FREE_INDEX_SPACE);
        } else if (Boolean.FALSE.equals(device.writable())) {
            raised.add(
                    HealthCode.DEVICE_FULL,
                    subject,
                    name + " is full, and writes are refused",
                    FREE_SPACE);
        } else if (Boolean.TRUE.equals(device.nearlyFull())) {
            raised.add(
                    HealthCode.DEVICE_NEARLY_FULL, subject, name + " is nearly full", FREE_SPACE);
        }
        if (Boolean.TRUE.equals(device.writable()) && Boolean.FALSE.equals(device.hasHeadroom())) {
            raised.add(
                    HealthCode.BACKGROUND_WRITES_STOPPED,
                    subject,
                    name + " keeps its remaining space for hosts' writes",
                    FREE_SPACE);
        }
    }

    private static String remedyOfFailure(ClusterSurvey survey, int node, Schemas.Device device) {
        Optional<String> loss = LastCopies.on(survey, new NodeId(node), new DeviceId(device.id()));
        if (loss.isPresent()) {
            return "do not replace or erase it: it %s; bring back this or the other disks and nodes, or see 'A failed disk has the last copy' in docs/recovery.md"
                    .formatted(loss.get());
        }
        String replace =
                "if its disk is not mounted, mount it and restart the node; if the disk is broken, mount a new one there and run 'ashlar device replace %s %s'"
                        .formatted(node, device.id());
        return device.indexDirectory() == null
                ? replace
                : "%s; if its index disk is lost, replace all devices that use that disk with 'ashlar device replace %s --index %s'"
                        .formatted(replace, node, indexDisk(device));
    }

    private void checkIndexDisks(Schemas.Local answer) {
        List<String> disks =
                answer.devices().stream()
                        .filter(device -> Boolean.TRUE.equals(device.indexNearlyFull()))
                        .map(StorageChecks::indexDisk)
                        .distinct()
                        .toList();
        if (!disks.isEmpty()) {
            raised.add(
                    HealthCode.INDEX_DISK_NEARLY_FULL,
                    Subjects.node(answer.node()),
                    "node %s: the disk of the indexes in %s is nearly full"
                            .formatted(answer.node(), String.join(" and ", disks)),
                    FREE_INDEX_SPACE);
        }
    }

    /** The directory that indexDirectories names. */
    private static String indexDisk(Schemas.Device device) {
        return String.valueOf(Path.of(String.valueOf(device.indexDirectory())).getParent());
    }

    private void checkConsistency(int node, Schemas.NodeScrub scrub) {
        if (scrub.inconsistent() > 0) {
            raised.add(
                    HealthCode.REPLICAS_INCONSISTENT,
                    Subjects.node(node),
                    "node %s: %s blocks had intact replicas that differed"
                            .formatted(node, scrub.inconsistent()),
                    "save the logs with 'ashlar support-bundle'; if 'ashlar scrub status' lists blocks, they were not repaired, so restore them; then restart this node to clear the count");
        }
    }
}
