package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.recovery.Lineage;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.Survey;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The report of what a recovery keeps and loses, for the administrator's decision. */
final class RecoveryReport {
    private static final int GROUPS_NAMED_MAX = 8;

    private RecoveryReport() {}

    /**
     * @param formerExport describes what the export of a disk that missed a recovery may lose
     */
    static String of(Lineage lineage, RecoveryPlan plan, Optional<String> formerExport) {
        SavedState saved = lineage.saved();
        List<Survey> surveys = lineage.surveys();
        ControlState state = plan.state();
        String time = time(saved.export().millis());
        List<String> lines = new ArrayList<>();
        lines.add(
                "Control state: "
                        + saved.origin()
                        + ", saved "
                        + time
                        + " at index "
                        + saved.export().state().index());
        if (saved.state().versions().isTooOldToServe()) {
            lines.add(
                    "Format version "
                            + state.versions().active()
                            + " is activated; all nodes need a release that supports it");
        }
        for (Recovery unused : lineage.abandoned()) {
            lines.add(
                    "The recovery of "
                            + time(unused.generation())
                            + " is abandoned; nothing was written or changed after it");
        }
        lines.add(
                "Surveyed: " + nodes(surveys.stream().map(survey -> survey.node().id()).toList()));
        surveys.forEach(survey -> lines.addAll(deviceChanges(survey.node(), saved.state())));
        lines.add(
                "Placement groups with an up-to-date replica: "
                        + (state.placementGroups().size() - plan.groupsWithLoss().size())
                        + " of "
                        + state.placementGroups().size());
        lines.add("");
        lines.add("What will be lost:");
        lines.add(
                "  - changes after "
                        + time
                        + " to volumes, snapshots, mappings, reservations, keys and tokens"
                        + (plan.isOutdated() || formerExport.isPresent()
                                ? "; this state is probably not the latest"
                                : "; the disks show no sign of any"));
        formerExport.ifPresent(text -> lines.add("  - earlier changes: " + text));
        if (!plan.absentNodes().isEmpty()) {
            lines.add(
                    "  - writes that only "
                            + nodes(plan.absentNodes())
                            + " received, if the cluster continued without the surveyed nodes");
        }
        lineage.diverged().forEach(other -> lines.addAll(losses(other, state)));
        if (!plan.groupsWithLoss().isEmpty()) {
            lines.add("  - data in " + groups(plan.groupsWithLoss()));
        }
        if (!plan.keptGroups().isEmpty()) {
            lines.add(
                    "  - everything that was written to "
                            + groups(plan.keptGroups())
                            + " since a disk was restored; the replicas that were kept on "
                            + nodes(plan.keepingNodes())
                            + " are used instead");
        }
        if (!plan.unknownPools().isEmpty()) {
            lines.add(
                    "  - the pools with the ids "
                            + plan.unknownPools()
                            + ", which were created later; their chunks stay on the disks until 'ashlar recovery finish'");
        }
        if (!plan.cancelledJobs().isEmpty()) {
            lines.add(
                    "  - the progress of the jobs "
                            + plan.cancelledJobs()
                            + ", which are cancelled");
        }
        lines.add("");
        lines.addAll(volumes(state));
        return String.join("\n", lines);
    }

    /** The state lists the devices that worked; a reinstalled node has no such list of its own. */
    private static List<String> deviceChanges(NodeRecord surveyed, ControlState saved) {
        NodeRecord known = saved.nodes().get(surveyed.id());
        if (known == null) {
            return List.of();
        }
        List<String> lacking = devicesOnlyOf(known, surveyed);
        List<String> unlisted = devicesOnlyOf(surveyed, known);
        List<String> lines = new ArrayList<>();
        if (!lacking.isEmpty()) {
            lines.add(
                    ("Node %s lacks %s of its %s devices (%s); unless they have failed, mount them,"
                                    + " list them in dataDirectories, and survey the node again")
                            .formatted(
                                    surveyed.id().value(),
                                    lacking.size(),
                                    known.devices().size(),
                                    String.join(", ", lacking)));
        }
        if (!unlisted.isEmpty()) {
            lines.add(
                    ("Node %s had %s of its %s devices out of service (%s, as in each directory's file %s);"
                                    + " unless they are new or have a last copy, remove them from"
                                    + " dataDirectories, and survey the node again")
                            .formatted(
                                    surveyed.id().value(),
                                    unlisted.size(),
                                    surveyed.devices().size(),
                                    String.join(", ", unlisted),
                                    DataDirectory.IDENTITY_FILE));
        }
        return lines;
    }

    private static List<String> devicesOnlyOf(NodeRecord node, NodeRecord other) {
        return node.devices().stream()
                .filter(device -> !other.devices().contains(device))
                .map(DeviceId::toString)
                .toList();
    }

    /** Describes what only a diverged history has. */
    private static List<String> losses(SavedState other, ControlState state) {
        List<String> lines = new ArrayList<>();
        for (VolumeRecord volume : other.state().volumes().values()) {
            if (!volume.isTrashed() && !state.volumes().containsKey(volume.id())) {
                lines.add(
                        "  - volume " + volume.name() + ", which only " + other.origin() + " has");
            }
        }
        List<AuditEntry> changes = Lineage.missingChanges(other.state(), state);
        if (!changes.isEmpty()) {
            lines.add("  - " + changes(changes) + ", which only " + other.origin() + " has");
        }
        return lines;
    }

    static String otherHistory(Lineage lineage) {
        return lineage.divergedNodes().isEmpty()
                ? lineage.diverged().getFirst().origin()
                : nodes(List.copyOf(lineage.divergedNodes()));
    }

    static String changes(List<AuditEntry> changes) {
        AuditEntry first = changes.getFirst();
        return "the change '"
                + (first.action() + " " + first.detail()).strip()
                + "' of "
                + time(first.millis())
                + (changes.size() > 1 ? " and " + (changes.size() - 1) + " later ones" : "");
    }

    private static List<String> volumes(ControlState state) {
        List<VolumeRecord> held = state.recovery().heldVolumes(state);
        long inUse =
                state.volumes().values().stream().filter(volume -> !volume.isTrashed()).count();
        List<String> lines = new ArrayList<>();
        lines.add("Volumes served at once: " + (inUse - held.size()) + " of " + inUse);
        for (VolumeRecord volume : held) {
            lines.add("Volume " + volume.name() + " is held until 'ashlar recovery release':");
            state.recovery().held().getOrDefault(volume.id(), Set.of()).stream()
                    .sorted()
                    .forEach(hold -> lines.add("  - " + hold.text()));
        }
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isTrashed() && state.recovery().holds(volume.id())) {
                lines.add(
                        "Volume "
                                + volume.name()
                                + " is in the trash; restore it if it was in use again");
            }
        }
        return lines;
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String groups(List<PgId> groups) {
        String named =
                groups.stream()
                        .limit(GROUPS_NAMED_MAX)
                        .map(PgId::toString)
                        .collect(Collectors.joining(", "));
        return (groups.size() == 1 ? "placement group " : groups.size() + " placement groups: ")
                + named
                + (groups.size() > GROUPS_NAMED_MAX ? " and others" : "");
    }

    static String nodes(List<NodeId> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream()
                        .sorted()
                        .map(node -> Integer.toString(node.value()))
                        .collect(Collectors.joining(", "));
    }
}
