package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A pod with an ext4, an XFS and a block volume, which runs {@code src/test/kubernetes/workload}.
 * Lists have an element for each volume, in that order.
 *
 * @param storageClass one of the shipped classes for ext4; it also labels the records
 */
record Workload(Kubectl kubectl, WorkerNode node, String name, String storageClass) {
    private static final List<String> KINDS = List.of("ext4", "xfs", "block");

    private static final String CLAIM =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %s}
            spec:
              accessModes: [ReadWriteOnce]
              storageClassName: %s
              volumeMode: %s
              resources: {requests: {storage: %dMi}}
              dataSource: %s
            """;

    private static final String POD =
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: %1$s}
            spec:
              hostNetwork: true
              automountServiceAccountToken: false
              restartPolicy: %3$s
              terminationGracePeriodSeconds: 1
              tolerations: [{key: no-registry, operator: Exists}]
              securityContext: {fsGroup: 2000}
              containers:
                - name: workload
                  image: localhost/workload:1
                  imagePullPolicy: Never
                  command: [%2$s]
                  terminationMessagePolicy: FallbackToLogsOnError
                  volumeMounts: [{name: ext4, mountPath: /ext4}, {name: xfs, mountPath: /xfs}]
                  volumeDevices: [{name: block, devicePath: /dev/volume}]
              volumes:
                - {name: ext4, persistentVolumeClaim: {claimName: %1$s-ext4}}
                - {name: xfs, persistentVolumeClaim: {claimName: %1$s-xfs}}
                - {name: block, persistentVolumeClaim: {claimName: %1$s-block}}
            """;

    List<String> claims() {
        return KINDS.stream().map(kind -> name + "-" + kind).toList();
    }

    /**
     * @param source the workload whose snapshots are restored, or null for empty volumes
     */
    void createClaims(int sizeMib, Workload source) throws IOException, InterruptedException {
        String snapshot = "{apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: %s-%s}";
        for (String kind : KINDS) {
            kubectl.create(
                    CLAIM.formatted(
                            name + "-" + kind,
                            kind.equals("xfs") ? storageClass + "-xfs" : storageClass,
                            kind.equals("block") ? "Block" : "Filesystem",
                            sizeMib,
                            source == null ? "null" : snapshot.formatted(source.name, kind)));
        }
    }

    /** Creates a pod that appends records, and fails at the first I/O error. */
    void createWriter() throws IOException, InterruptedException {
        kubectl.create(POD.formatted(name, "workload, append, " + storageClass, "Never"));
    }

    void createIdlePod() throws IOException, InterruptedException {
        kubectl.create(POD.formatted(name, "", "Always"));
    }

    boolean isRunning() throws IOException, InterruptedException {
        JsonNode status = kubectl.get("pod/" + name).path("status");
        String phase = status.path("phase").asString();
        assertThat(phase).as("%s", status).isIn("Pending", "Running");
        return phase.equals("Running");
    }

    boolean hasRestarted() throws IOException, InterruptedException {
        JsonNode status = containerStatus();
        return status.path("restartCount").asInt() > 0 && status.path("state").has("running");
    }

    /** How many records the writer has made durable on all three volumes. */
    int acknowledged() throws IOException, InterruptedException {
        return exec("cat /acknowledged").size();
    }

    List<Integer> intactRecords() throws IOException, InterruptedException {
        return query("records " + storageClass).stream().map(Integer::valueOf).toList();
    }

    /** Writes random data, and returns its checksums. */
    List<String> fill(int offsetMib) throws IOException, InterruptedException {
        return query("fill " + offsetMib);
    }

    List<String> checksums(int offsetMib) throws IOException, InterruptedException {
        return query("checksums " + offsetMib);
    }

    List<Integer> sizesMib() throws IOException, InterruptedException {
        return query("sizes").stream().map(Integer::valueOf).toList();
    }

    private List<String> query(String words) throws IOException, InterruptedException {
        List<String> lines = exec("workload " + words);
        assertThat(lines).hasSameSizeAs(KINDS);
        return lines;
    }

    List<String> exec(String words) throws IOException, InterruptedException {
        return node.runInContainer(containerStatus().path("containerID").asString(), words)
                .lines()
                .toList();
    }

    private JsonNode containerStatus() throws IOException, InterruptedException {
        return kubectl.get("pod/" + name).at("/status/containerStatuses/0");
    }
}
