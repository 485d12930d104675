package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.JsonApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A real kubelet runs the shipped DaemonSet and image. Two pods, one for each protocol, write to
 * ext4, XFS and block volumes throughout. Each step builds on the previous ones.
 */
@Tag("kubernetes")
@Tag("needs.root")
@Tag("needs.micromamba")
@Isolated // the driver runs in an emulated guest, and must answer the probes of the chart
class KubeletIT {
    private static final int FIRST_MIB = 320;
    private static final int EXPANDED_MIB = 640;
    private static final int RESTORED_MIB = 960;
    private static final int DATA_OFFSET_MIB = 16;

    /** The first of the controller's API addresses. */
    private static final int KILLED_NODE = 1;

    private static final String PLUGIN_PODS =
            "-n ashlar-csi pods -l app.kubernetes.io/component=node";

    private final Map<Workload, List<String>> checksums = new HashMap<>();
    private final Map<Workload, Integer> acknowledged = new HashMap<>();
    private Installation installation;
    private Kubectl kubectl;
    private Sidecars sidecars;
    private JsonApi ashlar;
    private List<Workload> writers;

    /** Protects the data of pods through the life of their volumes. */
    @Test
    void dataSurvivesRestartsAnExpansionAKilledStorageNodeAndARestore() throws Exception {
        try (var started = new Installation()) {
            started.start();
            installation = started;
            kubectl = started.kubectl();
            sidecars = started.sidecars();
            ashlar = started.storage().api(KILLED_NODE + 1, started.storage().adminToken());
            writers =
                    List.of(
                            new Workload(kubectl, installation.node(), "nvme", "ashlar"),
                            new Workload(kubectl, installation.node(), "iscsi", "ashlar-iscsi"));

            assertThat(kubectl.get("node/guest").at("/metadata/labels").has("csi.ashlar.io/node"))
                    .as("the topology label, which capacity tracking needs")
                    .isTrue();
            startWriters();
            checkAuthentication();
            checkMounts();
            applyLimits();
            killTheNodePlugin();
            expand();
            killTheOwner();
            restoreSnapshots();
            started.storage().restart(KILLED_NODE);
            awaitPaths(12, 3);
            checkStatistics();
            replaceTheNodePlugin();
            reattach();
            cutTheWorkersPower();
            deleteEverything();
        }
    }

    private void startWriters() throws Exception {
        for (Workload writer : writers) {
            provision(writer, FIRST_MIB, null);
            writer.createWriter();
        }
        for (Workload writer : writers) {
            awaitRunning(writer);
            checksums.put(writer, writer.fill(DATA_OFFSET_MIB));
        }
        awaitPaths(6, 3);
    }

    /** The guest's kernel has no DH-HMAC-CHAP, and must still get its NVMe volumes. */
    private void checkAuthentication() throws Exception {
        String host = ".2026-11.io.ashlar:csi:kubernetes:guest";
        assertThat(ashlar.get("/hosts/iqn" + host).path("chap").asString()).isEqualTo("ONE_WAY");
        assertThat(ashlar.get("/hosts/nqn" + host).path("dhchap").asString("NONE"))
                .isEqualTo("NONE");
    }

    private void checkMounts() throws Exception {
        for (Workload writer : writers) {
            String device =
                    writer.name().equals("nvme") ? "/dev/nvme\\d+n\\d+" : "/dev/(mapper/|dm-)\\S+";
            assertThat(writer.exec("cat /proc/mounts"))
                    .anyMatch(mount -> mount.matches(device + " /ext4 ext4 rw.*"))
                    .anyMatch(mount -> mount.matches(device + " /xfs xfs rw.*"));
            assertThat(writer.exec("stat -c %g /ext4 /xfs")).as("fsGroup").containsOnly("2000");
            assertSizes(writer, 0, FIRST_MIB);
        }
    }

    private void applyLimits() throws Exception {
        String id = sidecars.modify("nvme-block", "ashlar-limited");
        JsonNode qos = ashlar.get("/volumes/id:" + id).path("qos");
        assertThat(qos.path("iops").asInt()).isEqualTo(2000);
        assertThat(qos.path("bytesPerSecond").asInt()).isEqualTo(100 << 20);
    }

    /** SIGKILL leaves its sockets behind. The next steps need the restarted plugin. */
    private void killTheNodePlugin() throws Exception {
        JsonNode before = pluginStatus();
        assertThat(before.path("restartCount").asInt()).isZero();
        installation.node().killContainer(before.path("containerID").asString());
        awaitPlugin(1);
        assertWritersContinue();
    }

    /** As in an upgrade of the driver. */
    private void replaceTheNodePlugin() throws Exception {
        kubectl.run("delete " + PLUGIN_PODS);
        awaitPlugin(0);
        assertWritersContinue();
    }

    private JsonNode pluginStatus() throws Exception {
        return kubectl.get(PLUGIN_PODS).at("/items/0/status/containerStatuses/0");
    }

    private void awaitPlugin(int restarts) throws Exception {
        installation.await(
                "the node plugin runs again",
                () -> {
                    JsonNode status = pluginStatus();
                    return status.path("state").has("running")
                            && status.path("restartCount").asInt() == restarts
                            && installation.isPluginRegistered();
                });
    }

    private void expand() throws Exception {
        String size = EXPANDED_MIB + "Mi";
        for (Workload writer : writers) {
            for (String claim : writer.claims()) {
                kubectl.patch(
                        "pvc/" + claim,
                        "spec: {resources: {requests: {storage: %s}}}".formatted(size));
                sidecars.resize(claim);
            }
        }
        installation.await(
                "the kubelet has expanded the volumes",
                () ->
                        kubectl.list("pvc").stream()
                                .allMatch(claim ->
                                        claim.at("/status/capacity/storage")
                                                .asString()
                                                .equals(size)));
        for (Workload writer : writers) {
            assertSizes(writer, FIRST_MIB, EXPANDED_MIB);
            List<String> written = writer.fill(EXPANDED_MIB - 4);
            assertThat(writer.checksums(EXPANDED_MIB - 4)).isEqualTo(written);
        }
        assertWritersContinue();
    }

    private void killTheOwner() throws Exception {
        for (JsonNode volume : ashlar.get("/volumes")) {
            if (volume.path("owner").asInt() != KILLED_NODE) {
                ashlar.post(
                        "/volumes/" + volume.path("name").asString() + "/move",
                        Map.of("node", KILLED_NODE));
            }
        }
        assertWritersContinue();
        installation.storage().kill(KILLED_NODE);
        assertWritersContinue();
        awaitPaths(6, 2);
    }

    /** Into larger volumes, beside their mounted sources, while a storage node is down. */
    private void restoreSnapshots() throws Exception {
        record Restore(Workload copy, int recordsMin, int recordsMax) {}
        List<Restore> restores = new ArrayList<>();
        for (Workload writer : writers) {
            int before = writer.acknowledged();
            for (String claim : writer.claims()) {
                sidecars.snapshot(claim);
            }
            var copy =
                    new Workload(
                            kubectl,
                            installation.node(),
                            writer.name() + "-restored",
                            writer.storageClass());
            restores.add(new Restore(copy, before, writer.acknowledged() + 1));
            // The source changes between the snapshot and the restore.
            checksums.put(copy, checksums.get(writer));
            checksums.put(writer, writer.fill(DATA_OFFSET_MIB));
            provision(copy, RESTORED_MIB, writer);
            copy.createIdlePod();
        }
        for (Restore restore : restores) {
            awaitRunning(restore.copy);
            assertData(restore.copy, restore.recordsMin, restore.recordsMax);
            assertSizes(restore.copy, EXPANDED_MIB, RESTORED_MIB);
            restore.copy.fill(DATA_OFFSET_MIB); // must not reach the source
        }
        assertWritersContinue();
    }

    private void checkStatistics() throws Exception {
        installation.await(
                "the kubelet has the volumes' statistics",
                () -> {
                    String summary =
                            kubectl.run("get --raw /api/v1/nodes/guest/proxy/stats/summary");
                    List<String> expanded =
                            JsonMapper.shared().readTree(summary).findParents("pvcRef").stream()
                                    .filter(volume ->
                                            volume.path("capacityBytes").asLong() >> 20 > FIRST_MIB)
                                    .map(volume -> volume.at("/pvcRef/name").asString())
                                    .toList();
                    return writers.stream()
                            .allMatch(writer -> expanded.containsAll(writer.claims()));
                });
    }

    /** The plugin unstages what its predecessors staged, and must not format the volumes again. */
    private void reattach() throws Exception {
        for (Workload writer : writers) {
            acknowledged.put(writer, writer.acknowledged());
        }
        deletePods();
        for (Workload writer : writers) {
            writer.createIdlePod();
        }
        for (Workload writer : writers) {
            awaitRunning(writer);
            assertData(writer, acknowledged.get(writer), Integer.MAX_VALUE);
        }
        awaitPaths(6, 3);
    }

    /** The plugin finds its records, but no connections, devices or mounts. */
    private void cutTheWorkersPower() throws Exception {
        for (Workload writer : writers) {
            checksums.put(writer, writer.fill(DATA_OFFSET_MIB));
        }
        installation.node().cutPowerAndBoot();
        for (Workload writer : writers) {
            installation.awaitRestartAfterBoot(writer);
            assertData(writer, acknowledged.get(writer), Integer.MAX_VALUE);
        }
        awaitPaths(6, 3);
    }

    private void deleteEverything() throws Exception {
        deletePods();
        kubectl.run("delete pvc --all");
        installation.await(
                "the volumes are deleted",
                () -> {
                    sidecars.deleteReleased();
                    return kubectl.list("pv").isEmpty();
                });
        sidecars.deleteSnapshots();
        assertThat(ashlar.get("/volumes")).isEmpty();
        assertThat(ashlar.get("/snapshots")).isEmpty();
    }

    private void deletePods() throws Exception {
        kubectl.run("delete pods --all --wait=false");
        installation.await(
                "the volumes are detached", () -> kubectl.list("pods,volumeattachments").isEmpty());
        installation.await(
                "no device or mount is left",
                () -> installation.node().volumeResources().isEmpty());
    }

    private void provision(Workload workload, int sizeMib, Workload source) throws Exception {
        workload.createClaims(sizeMib, source);
        for (String claim : workload.claims()) {
            sidecars.provision(claim);
        }
    }

    private void awaitRunning(Workload workload) throws Exception {
        installation.await("pod " + workload.name() + " runs", workload::isRunning);
    }

    private void awaitPaths(int volumes, long paths) throws Exception {
        installation.await(
                "%d volumes have %d paths each".formatted(volumes, paths),
                () ->
                        installation
                                .node()
                                .workingPaths()
                                .equals(Collections.nCopies(volumes, paths)));
    }

    /** The second record from now is the first that is certain to start after this call. */
    private void assertWritersContinue() throws Exception {
        for (Workload writer : writers) {
            int wanted = writer.acknowledged() + 2;
            installation.await(
                    "pod " + writer.name() + " writes",
                    () -> writer.isRunning() && writer.acknowledged() >= wanted);
            assertData(writer, wanted, Integer.MAX_VALUE);
        }
    }

    private void assertData(Workload workload, int recordsMin, int recordsMax) throws Exception {
        assertThat(workload.intactRecords())
                .as(workload.name())
                .allSatisfy(records -> assertThat(records).isBetween(recordsMin, recordsMax));
        assertThat(workload.checksums(DATA_OFFSET_MIB))
                .as(workload.name())
                .isEqualTo(checksums.get(workload));
    }

    /** A file system is somewhat smaller than its volume. */
    private static void assertSizes(Workload workload, int previousMib, int volumeMib)
            throws Exception {
        assertThat(workload.sizesMib())
                .as(workload.name())
                .endsWith(volumeMib)
                .allSatisfy(size -> assertThat(size).isBetween(previousMib + 1, volumeMib));
    }
}
