package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeContentSource;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stands in for the provisioner, attacher, resizer and snapshotter, which neither Debian nor
 * conda-forge packages. It turns Kubernetes objects into calls of the controller service, with the
 * sidecars' permissions. It retries nothing, so a failed call fails the test.
 */
final class Sidecars {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final String FS_TYPE = "csi.storage.k8s.io/fstype";

    private static final String PERSISTENT_VOLUME =
            """
            apiVersion: v1
            kind: PersistentVolume
            metadata:
              name: %1$s
              annotations: {pv.kubernetes.io/provisioned-by: %2$s}
            spec:
              accessModes: [ReadWriteOnce]
              persistentVolumeReclaimPolicy: %3$s
              storageClassName: %4$s
              volumeMode: %5$s
              claimRef: {namespace: default, name: %6$s, uid: %7$s}
              capacity: {storage: %8$dMi}
              csi: {driver: %2$s, volumeHandle: "%9$s", fsType: "%10$s", volumeAttributes: %11$s}
            """;

    private static final String NODE_RESIZE_PENDING =
            """
            status:
              allocatedResources: {storage: %s}
              allocatedResourceStatuses: {storage: NodeResizePending}
              conditions: [{type: FileSystemResizePending, status: "True"}]
            """;

    private final Kubectl kubectl;
    private final ManagedChannel channel;
    private final Map<String, String> snapshotIds = new HashMap<>();

    Sidecars(Kubectl kubectl, ManagedChannel channel) {
        this.kubectl = kubectl;
        this.channel = channel;
    }

    private ControllerGrpc.ControllerBlockingStub controller() {
        return ControllerGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_TIMEOUT);
    }

    /** Creates the volume of a new claim. */
    void provision(String claimName) throws IOException, InterruptedException {
        JsonNode claim = kubectl.get("pvc/" + claimName);
        JsonNode storageClass =
                kubectl.get("storageclass/" + text(claim, "/spec/storageClassName"));
        Map<String, String> parameters = strings(storageClass.path("parameters"));
        String classFsType = parameters.remove(FS_TYPE);
        String fsType = text(claim, "/spec/volumeMode").equals("Block") ? "" : classFsType;
        String name = "pvc-" + text(claim, "/metadata/uid");
        var request =
                CreateVolumeRequest.newBuilder()
                        .setName(name)
                        .setCapacityRange(requestedSize(claim))
                        .addVolumeCapabilities(capability(fsType))
                        .putAllParameters(parameters)
                        .putParameters("csi.storage.k8s.io/pv/name", name)
                        .putParameters("csi.storage.k8s.io/pvc/name", claimName)
                        .putParameters("csi.storage.k8s.io/pvc/namespace", "default");
        if (claim.path("spec").has("dataSource")) {
            String id = snapshotIds.get(text(claim, "/spec/dataSource/name"));
            var snapshot = VolumeContentSource.SnapshotSource.newBuilder().setSnapshotId(id);
            request.setVolumeContentSource(VolumeContentSource.newBuilder().setSnapshot(snapshot));
        }
        Volume volume = controller().createVolume(request.build()).getVolume();
        Map<String, String> attributes = new HashMap<>(volume.getVolumeContextMap());
        attributes.put("storage.kubernetes.io/csiProvisionerIdentity", "test");
        kubectl.create(
                PERSISTENT_VOLUME.formatted(
                        name,
                        storageClass.path("provisioner"),
                        storageClass.path("reclaimPolicy"),
                        claim.at("/spec/storageClassName"),
                        claim.at("/spec/volumeMode"),
                        claimName,
                        claim.at("/metadata/uid"),
                        volume.getCapacityBytes() >> 20,
                        volume.getVolumeId(),
                        fsType,
                        JsonMapper.shared().writeValueAsString(attributes)));
    }

    /** Attaches and detaches volumes as the controller manager has asked. */
    void syncAttachments() throws IOException, InterruptedException {
        for (JsonNode attachment : kubectl.list("volumeattachments")) {
            if (attachment.path("metadata").has("deletionTimestamp")) {
                detach(attachment);
            } else if (!attachment.at("/status/attached").asBoolean()) {
                attach(attachment);
            }
        }
    }

    private void attach(JsonNode attachment) throws IOException, InterruptedException {
        String object = "volumeattachment/" + text(attachment, "/metadata/name");
        kubectl.patch(object, "metadata: {finalizers: [external-attacher/csi-ashlar-io]}");
        JsonNode volume = attachedVolume(attachment);
        var request =
                ControllerPublishVolumeRequest.newBuilder()
                        .setVolumeId(id(volume))
                        .setNodeId(nodeId(attachment))
                        .setVolumeCapability(capability(volume.at("/spec/csi/fsType").asString("")))
                        .putAllVolumeContext(strings(volume.at("/spec/csi/volumeAttributes")));
        Map<String, String> context =
                controller().controllerPublishVolume(request.build()).getPublishContextMap();
        kubectl.patch(
                "--subresource=status " + object,
                "status: {attached: true, attachmentMetadata: %s}"
                        .formatted(JsonMapper.shared().writeValueAsString(context)));
    }

    private void detach(JsonNode attachment) throws IOException, InterruptedException {
        var request =
                ControllerUnpublishVolumeRequest.newBuilder()
                        .setVolumeId(id(attachedVolume(attachment)))
                        .setNodeId(nodeId(attachment));
        controller().controllerUnpublishVolume(request.build());
        kubectl.patch(
                "volumeattachment/" + text(attachment, "/metadata/name"),
                "metadata: {finalizers: null}");
    }

    /** Deletes the volumes whose claims are gone. */
    void deleteReleased() throws IOException, InterruptedException {
        for (JsonNode volume : kubectl.list("pv")) {
            if (text(volume, "/status/phase").equals("Released")) {
                controller()
                        .deleteVolume(
                                DeleteVolumeRequest.newBuilder().setVolumeId(id(volume)).build());
                kubectl.run("delete pv/" + text(volume, "/metadata/name"));
            }
        }
    }

    /** Grows a volume to the size that its claim requests, and leaves the rest to the kubelet. */
    void resize(String claimName) throws IOException, InterruptedException {
        JsonNode volume = volumeOf(claimName);
        var request =
                ControllerExpandVolumeRequest.newBuilder()
                        .setVolumeId(id(volume))
                        .setCapacityRange(requestedSize(kubectl.get("pvc/" + claimName)));
        var response = controller().controllerExpandVolume(request.build());
        assertThat(response.getNodeExpansionRequired()).isTrue();
        String size = (response.getCapacityBytes() >> 20) + "Mi";
        kubectl.patch("--subresource=status pvc/" + claimName, NODE_RESIZE_PENDING.formatted(size));
        kubectl.patch(
                "pv/" + text(volume, "/metadata/name"),
                "spec: {capacity: {storage: %s}}".formatted(size));
    }

    /** Applies a VolumeAttributesClass, and returns the volume's id. */
    String modify(String claimName, String className) throws IOException, InterruptedException {
        JsonNode parameters = kubectl.get("volumeattributesclass/" + className).path("parameters");
        String id = id(volumeOf(claimName));
        controller()
                .controllerModifyVolume(
                        ControllerModifyVolumeRequest.newBuilder()
                                .setVolumeId(id)
                                .putAllAttributes(strings(parameters))
                                .build());
        return id;
    }

    /** Takes a snapshot with the name of the claim. It has no object in Kubernetes. */
    void snapshot(String claimName) throws IOException, InterruptedException {
        var request =
                CreateSnapshotRequest.newBuilder()
                        .setName("snapshot-" + UUID.randomUUID())
                        .setSourceVolumeId(id(volumeOf(claimName)));
        var snapshot = controller().createSnapshot(request.build()).getSnapshot();
        assertThat(snapshot.getReadyToUse()).isTrue();
        snapshotIds.put(claimName, snapshot.getSnapshotId());
    }

    void deleteSnapshots() {
        for (String id : snapshotIds.values()) {
            controller()
                    .deleteSnapshot(DeleteSnapshotRequest.newBuilder().setSnapshotId(id).build());
        }
    }

    private JsonNode volumeOf(String claimName) throws IOException, InterruptedException {
        return kubectl.get("pv/" + text(kubectl.get("pvc/" + claimName), "/spec/volumeName"));
    }

    private JsonNode attachedVolume(JsonNode attachment) throws IOException, InterruptedException {
        return kubectl.get("pv/" + text(attachment, "/spec/source/persistentVolumeName"));
    }

    private String nodeId(JsonNode attachment) throws IOException, InterruptedException {
        return text(
                kubectl.get("csinode/" + text(attachment, "/spec/nodeName")),
                "/spec/drivers/0/nodeID");
    }

    private static String id(JsonNode volume) {
        return text(volume, "/spec/csi/volumeHandle");
    }

    private static CapacityRange requestedSize(JsonNode claim) {
        long mib =
                Long.parseLong(text(claim, "/spec/resources/requests/storage").replace("Mi", ""));
        return CapacityRange.newBuilder().setRequiredBytes(mib << 20).build();
    }

    /** For ReadWriteOnce; a block volume has an empty type. */
    private static VolumeCapability capability(String fsType) {
        var mode = VolumeCapability.AccessMode.Mode.SINGLE_NODE_MULTI_WRITER;
        var capability =
                VolumeCapability.newBuilder()
                        .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode));
        if (fsType.isEmpty()) {
            capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance());
        } else {
            capability.setMount(VolumeCapability.MountVolume.newBuilder().setFsType(fsType));
        }
        return capability.build();
    }

    private static String text(JsonNode object, String pointer) {
        return object.requiredAt(pointer).asString();
    }

    private static Map<String, String> strings(JsonNode object) {
        Map<String, String> strings = new HashMap<>();
        object.forEachEntry((key, value) -> strings.put(key, value.asString()));
        return strings;
    }
}
