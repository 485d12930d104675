package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.CreateVolumeResponse;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeContentSource;
import io.grpc.Status.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One CreateVolume call: an empty volume, or a clone of a snapshot or a volume. */
final class VolumeCreation {
    private final Cluster cluster;
    private final String name;
    private final SizeRange range;
    private final long bytesMin;
    private final ClassParameters parameters;
    private final VolumeContentSource source;

    /** Validates the request. */
    VolumeCreation(Cluster cluster, CreateVolumeRequest request) {
        this.cluster = cluster;
        name = Ids.name(request.getName());
        range = SizeRange.of(request.getCapacityRange());
        bytesMin =
                request.getVolumeCapabilitiesList().stream()
                        .map(Access::of)
                        .mapToLong(Access::bytesMin)
                        .max()
                        .orElseThrow(() -> CsiException.invalid("volume_capabilities is missing"));
        ClassParameters.requireKnown(request.getAttributesMap(), QosChange.KEYS);
        Map<String, String> merged = new HashMap<>(request.getParametersMap());
        merged.putAll(request.getAttributesMap());
        parameters = ClassParameters.parse(merged);
        source = request.getVolumeContentSource();
        if (request.hasVolumeContentSource() && !source.hasSnapshot() && !source.hasVolume()) {
            throw CsiException.invalid("the content source is neither a snapshot nor a volume");
        }
    }

    CreateVolumeResponse run() {
        Schemas.Volume volume =
                cluster.volumeNamed(name).map(this::requireCompatible).orElseGet(this::create);
        if (!parameters.qos().values().isEmpty() || volume.qos() != null) {
            cluster.setQos(volume.identity(), parameters.qos().applyTo(null));
        }
        Volume.Builder result =
                Volumes.describe(volume)
                        .putVolumeContext(Protocol.KEY, parameters.protocol().toString());
        if (origin() != null) {
            result.setContentSource(source);
        }
        return CreateVolumeResponse.newBuilder().setVolume(result).build();
    }

    /** Does not look at the source, which may have been deleted since the first call. */
    private Schemas.Volume requireCompatible(Schemas.Volume existing) {
        List<String> differences = new ArrayList<>(parameters.differences(existing));
        if (!range.contains(existing.bytes()) || existing.bytes() < bytesMin) {
            differences.add("size");
        }
        if (!Objects.equals(existing.origin(), origin())) {
            differences.add("source");
        }
        if (!differences.isEmpty()) {
            throw new CsiException(
                    Code.ALREADY_EXISTS,
                    "volume %s exists already, and differs in %s",
                    name,
                    String.join(", ", differences));
        }
        return existing;
    }

    private @Nullable UUID origin() {
        return switch (source.getTypeCase()) {
            case SNAPSHOT -> sourceSnapshot().snapshot();
            case VOLUME -> sourceVolume();
            case TYPE_NOT_SET -> null;
        };
    }

    private Schemas.Volume create() {
        return switch (source.getTypeCase()) {
            case SNAPSHOT ->
                    cluster.cloneSnapshot(
                            sourceSnapshot(),
                            cloneFields(cluster.previewClone(sourceSnapshot(), name)));
            case VOLUME ->
                    cluster.cloneVolume(
                            sourceVolume(), cloneFields(cluster.volume(sourceVolume())));
            case TYPE_NOT_SET -> createEmpty();
        };
    }

    private Schemas.Volume createEmpty() {
        Map<String, Object> fields = new HashMap<>(parameters.properties());
        fields.putAll(fields(range.orDefault().choose(bytesMin)));
        return Cluster.ifFound(() -> cluster.createVolume(fields))
                .orElseThrow(() ->
                        CsiException.invalid(
                                "there is no pool '%s'; use one from 'ashlar pool list'",
                                parameters.pool()));
    }

    private Map<String, Object> cloneFields(Schemas.Volume original) {
        List<String> differences = parameters.differences(original);
        if (!differences.isEmpty()) {
            throw CsiException.invalid(
                    "a clone cannot differ from its source in %s; use the source's storage class",
                    String.join(", ", differences));
        }
        return fields(range.choose(Math.max(bytesMin, original.bytes())));
    }

    private Map<String, Object> fields(long bytes) {
        return Map.of("name", name, "bytes", bytes, "labels", parameters.labels());
    }

    private SnapshotId sourceSnapshot() {
        return SnapshotId.of(source.getSnapshot().getSnapshotId());
    }

    private UUID sourceVolume() {
        return Ids.volume(source.getVolume().getVolumeId());
    }
}
