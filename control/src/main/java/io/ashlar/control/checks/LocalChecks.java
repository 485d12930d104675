package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.ByteSize;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.PrintableText;
import io.ashlar.common.preflight.Finding;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.replication.GroupStatus;
import io.ashlar.security.Redaction;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Conditions that only the node itself can see. It reports them to the nodes that ask. */
public record LocalChecks(NodeId node) {
    static final long METADATA_FREE_BYTES_MIN = 128L << 20;
    private static final int ERROR_CHARACTERS_MAX = 300;

    /**
     * @param isExposed whether the node is open, unless that is deliberate and on loopback
     */
    public List<Condition> exposure(boolean isExposed) {
        Condition open =
                HealthCode.CLUSTER_OPEN.about(
                        Subjects.CLUSTER,
                        "the cluster is open: anyone who reaches its ports can read or delete every"
                                + " volume",
                        "see 'ashlar cluster secure --help'");
        return isExposed ? List.of(open) : List.of();
    }

    /** The node renews its certificate at half of its lifetime; at three quarters, that failed. */
    public List<Condition> certificate(Instant end, Duration lifetime, Instant now) {
        return raiseIf(
                now.plus(lifetime.dividedBy(4)).isAfter(end),
                HealthCode.CERTIFICATE_EXPIRING,
                "the certificate of node %s is valid until %s, and was not renewed"
                        .formatted(node.value(), end),
                "see the node's log for the cause; a server renews its certificate when it restarts, and a witness needs access to a server's API to renew");
    }

    /**
     * @param problem why this witness could not erase the file; empty if it need not
     */
    public List<Condition> caKey(Path file, String problem) {
        return raiseIf(
                !problem.isEmpty(),
                HealthCode.WITNESS_HAS_CA_KEY,
                "node %s is a witness, and cannot erase the CA's key: %s"
                        .formatted(node.value(), problem),
                "run 'shred -u %s' as root on it".formatted(file));
    }

    /** Nodes do not check the dates of their trust anchor, but most other TLS clients do. */
    public List<Condition> authority(Instant notBefore, Instant now) {
        return raiseIf(
                now.isBefore(notBefore),
                HealthCode.CA_NOT_YET_VALID,
                "node %s: the cluster's CA is not valid before %s"
                        .formatted(node.value(), notBefore),
                "correct the node's clock; if it is right, the CA was created with a wrong one:"
                        + " replace it with 'ashlar cluster secure --new-ca'");
    }

    /**
     * Reports a node whose heartbeats arrive while its data does not.
     *
     * @param hasHandshake whether small packets have arrived on the data lane meanwhile
     * @param port this node's network interface and its MTU, as text
     */
    public Condition dataLane(NodeRecord from, boolean hasHandshake, String port) {
        int sender = from.id().value();
        String address = from.addresses().data();
        return HealthCode.LINK_LOST.about(
                LinkChecks.subject(sender, node.value()),
                "node %s receives heartbeats from node %s, but no data%s; it uses %s"
                        .formatted(
                                node.value(),
                                sender,
                                hasHandshake ? ": small frames pass and large ones do not" : "",
                                port),
                (hasHandshake
                                ? ""
                                : "check that no firewall blocks the data port of node %s, and "
                                        .formatted(node.value()))
                        + "give both nodes and every switch port between them the same MTU; on node %s, 'ping -M do -s SIZE' to the host of %s must succeed with the MTU minus 28 (48 for IPv6)"
                                .formatted(node.value(), address));
    }

    /** Reports the replicas that have committed writes which their groups lack. */
    public List<Condition> keptReplicas(List<GroupStatus> groups) {
        List<PgId> kept =
                groups.stream()
                        .filter(group -> group.role() == GroupStatus.Role.KEPT)
                        .map(GroupStatus::pg)
                        .sorted()
                        .toList();
        return kept.isEmpty()
                ? List.of()
                : List.of(
                        RecoveryChecks.newerData(
                                node,
                                "%s placement groups lack, such as %s, because another node's disk was restored from an earlier image"
                                        .formatted(kept.size(), kept.getFirst())));
    }

    public List<Condition> metadataDisk(Path directory, long freeBytes) {
        return raiseIf(
                freeBytes < METADATA_FREE_BYTES_MIN,
                HealthCode.METADATA_DISK_LOW,
                "node %s: the file system of %s has only %s free"
                        .formatted(node.value(), directory, ByteSize.format(freeBytes)),
                "free some space there; its subdirectory 'history' has only the console's charts, and can be deleted");
    }

    /**
     * @param exposed the metadata and data directories that other users can access
     */
    public List<Condition> directoryModes(List<Path> exposed) {
        return raiseIf(
                !exposed.isEmpty(),
                HealthCode.DIRECTORY_EXPOSED,
                "node %s: other users can access %s"
                        .formatted(
                                node.value(),
                                exposed.stream()
                                        .map(Path::toString)
                                        .collect(Collectors.joining(", "))),
                "run 'chmod o-rwx' on each");
    }

    /**
     * @param findings about the node's directories
     */
    public List<Condition> durability(List<Finding> findings) {
        List<Finding> lossy = findings.stream().filter(Finding::losesWrites).toList();
        return raiseIf(
                !lossy.isEmpty(),
                HealthCode.WRITES_NOT_DURABLE,
                "node %s does not store writes durably in %s"
                        .formatted(
                                node.value(),
                                lossy.stream()
                                        .map(each -> each.subject() + " (" + each.message() + ")")
                                        .collect(Collectors.joining(", "))),
                "run 'ashlar check' as root on it, which names the remedy for each directory");
    }

    /**
     * @param blocked why draining devices keep their replicas
     */
    public List<Condition> deviceDrains(Map<DeviceId, String> blocked) {
        return blocked.keySet().stream()
                .map(device ->
                        HealthCode.DRAIN_BLOCKED.about(
                                "device/" + device,
                                "node %s: %s".formatted(node.value(), blocked.get(device)),
                                "add a disk if the node is short of space, and otherwise check its disks for faults; or cancel the drain with 'ashlar device uncordon %s %s'"
                                        .formatted(node.value(), device)))
                .toList();
    }

    /**
     * @param reasons why failing devices are not drained automatically
     */
    public List<Condition> automaticDrains(Map<DeviceId, String> reasons) {
        return reasons.entrySet().stream()
                .map(each ->
                        HealthCode.DRAIN_BLOCKED.about(
                                "device/" + each.getKey(),
                                "node %s: failing device %s is not drained automatically: %s"
                                        .formatted(node.value(), each.getKey(), each.getValue()),
                                "add a disk to the node, or run 'ashlar device drain %s %s', which also uses worn disks"
                                        .formatted(node.value(), each.getKey())))
                .toList();
    }

    /**
     * @param problems each names a data directory and the reason
     */
    public List<Condition> backups(List<String> problems) {
        return raiseIf(
                !problems.isEmpty(),
                HealthCode.BACKUP_FAILED,
                "node %s cannot back up the control state in %s"
                        .formatted(node.value(), String.join(", ", problems)),
                "free some space there, or correct the directory's owner and mode");
    }

    /**
     * @param problem why the last snapshot of the control state was discarded
     */
    public List<Condition> stateSnapshots(Optional<String> problem) {
        return raiseIf(
                problem.isPresent(),
                HealthCode.METADATA_SNAPSHOT_FAILED,
                "node %s cannot take a snapshot of the control state that it could load again: %s"
                        .formatted(node.value(), problem.orElse("")),
                "report this as a bug, with 'ashlar support-bundle'; until it is fixed, keep free space in the metadata directories");
    }

    public List<Condition> warmUp(boolean isRunning, Duration limit) {
        return raiseIf(
                isRunning,
                HealthCode.NODE_WARMING_UP,
                "node %s is warming up before it joins its placement groups"
                        .formatted(node.value()),
                "wait; it takes at most %s s (warmUpSeconds)".formatted(limit.toSeconds()));
    }

    /**
     * @param isLimited whether the limit on open files has reduced the number of connections
     */
    public List<Condition> openFiles(boolean isLimited, int iscsiConnections) {
        return raiseIf(
                isLimited,
                HealthCode.OPEN_FILES_LOW,
                "node %s has file descriptors for only %s iSCSI connections"
                        .formatted(node.value(), iscsiConnections),
                "raise the limit with 'ulimit -n', or LimitNOFILE in the systemd unit, and"
                        + " restart it");
    }

    /**
     * @param error that of the last attempt
     */
    public Condition taskFailing(String task, String error) {
        String line = PrintableText.escape(Redaction.apply(error.lines().findFirst().orElse("")));
        return HealthCode.TASK_FAILING.about(
                subject(),
                "node %s: the task '%s' keeps failing: %s"
                        .formatted(
                                node.value(),
                                task,
                                line.substring(0, Math.min(line.length(), ERROR_CHARACTERS_MAX))),
                "read the node's log; the task is retried automatically");
    }

    public Condition taskStuck(String task, Duration limit) {
        return HealthCode.TASK_STUCK.about(
                subject(),
                "node %s: the task '%s' has made no progress for over %s min"
                        .formatted(node.value(), task, limit.toMinutes()),
                "check the node's disks, save 'ashlar support-bundle', and restart the node");
    }

    private String subject() {
        return Subjects.node(node.value());
    }

    private List<Condition> raiseIf(
            boolean isRaised, HealthCode code, String message, String remedy) {
        return isRaised ? List.of(code.about(subject(), message, remedy)) : List.of();
    }
}
