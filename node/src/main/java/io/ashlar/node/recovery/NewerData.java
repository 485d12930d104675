package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.recovery.StoredSplits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Survey;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.replication.service.StoredReplicas;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a start whose catch-up would overwrite data that a recovery left out (docs/protocol.md,
 * "Generations").
 */
final class NewerData {
    /** In the rejoin marker: the administrator accepts the loss of that data. */
    static final String DISCARD = "discard-newer-data";

    private static final String DISCARD_COMMAND = "'ashlar node rejoin --" + DISCARD + "'";

    private final NodeConfiguration node;

    NewerData(NodeConfiguration node) {
        this.node = node;
    }

    /**
     * @param changes this node's audit log entries that the cluster lacks
     */
    void checkRejoin(List<ChunkDevice> devices, List<AuditEntry> changes, ControlState recovered) {
        List<PgId> newer =
                devices.stream().flatMap(device -> groupsOn(device, recovered).stream()).toList();
        if (!newer.isEmpty() || !changes.isEmpty()) {
            throw OperatorException.start(
                    "this node has newer data than the recovered cluster"
                            + describe(newer, changes)
                            + "; nothing was changed. To keep that data, stop the other nodes and run 'ashlar recovery start' here;"
                            + " to lose it, run "
                            + DISCARD_COMMAND);
        }
    }

    /**
     * After the rejoin, this node can no longer recover the history that such a disk belongs to.
     *
     * @param absent the directories of devices that have not failed, but cannot be opened
     */
    static void checkNoneIsAbsent(List<Path> absent) {
        if (!absent.isEmpty()) {
            throw OperatorException.start(
                    ("a device is missing in each of %s, and may have newer data than the recovered cluster;"
                                    + " nothing was changed. Check and mount its disk, and that of its index;"
                                    + " if all of them are lost for good, run %s")
                            .formatted(absent, DISCARD_COMMAND));
        }
    }

    /**
     * For a device that neither the recovery nor this node's rejoin has seen.
     *
     * @param changes the audit log entries in its state export that the cluster lacks
     */
    void checkLateDevice(ChunkDevice device, List<AuditEntry> changes, ControlState recovered) {
        List<PgId> newer = groupsOn(device, recovered);
        if (!newer.isEmpty() || !changes.isEmpty()) {
            throw OperatorException.start(
                    ("device %s was missing after the recovery, and has newer data than the cluster%s;"
                                    + " nothing was changed. To keep that data, %s; if the"
                                    + " recovered cluster is unused, repeat 'ashlar recovery start' with that disk instead,"
                                    + " and give --backup the newest export in the disk's directory control-state."
                                    + " To lose it, run %s once the other nodes have rejoined")
                            .formatted(
                                    name(device),
                                    describe(newer, changes),
                                    howToLeaveOut(),
                                    DISCARD_COMMAND));
        }
    }

    private static String describe(List<PgId> newer, List<AuditEntry> changes) {
        return newer.isEmpty()
                ? ": " + RecoveryReport.changes(changes)
                : ", in " + RecoveryReport.groups(newer);
    }

    /** A rejoin refuses a configured disk that is not mounted. */
    private String howToLeaveOut() {
        return Files.exists(new MetadataFiles(node.metadataDirectory()).rejoinMarker())
                ? "remove its disk from dataDirectories"
                : "remove its disk from dataDirectories, or unmount it and set noauto in /etc/fstab";
    }

    private String name(ChunkDevice device) {
        return node.deviceDirectories().stream()
                .filter(path -> DiskExports.deviceIn(path).equals(Optional.of(device.id())))
                .findFirst()
                .map(path -> device.id() + " in " + path)
                .orElse(device.id().toString());
    }

    private List<PgId> groupsOn(ChunkDevice device, ControlState recovered) {
        try {
            return StoredSplits.splitReplicas(new StoredReplicas(device).logs(), recovered).stream()
                    .filter(recovered.recovery()::lacksWritesOf)
                    .map(Survey.Replica::group)
                    .toList();
        } catch (DeviceException | WireFormatException e) {
            throw OperatorException.start(
                    "device %s cannot be checked for newer data: %s. To start this node, %s"
                            .formatted(name(device), e.getMessage(), howToLeaveOut()),
                    e);
        }
    }
}
