package io.ashlar.csi.cluster;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.ClientJson;
import io.ashlar.api.Schemas;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;

/**
 * The API operations that the driver uses, as one project's token sees them. Each is safe to
 * repeat. Thread-safe.
 */
public final class Cluster {
    private final FailoverClient api;

    /** They never change, and the status that has them also lists every volume. */
    private final Map<Protocol, String> targetNames = new ConcurrentHashMap<>();

    public Cluster(FailoverClient api) {
        this.api = api;
    }

    /** Runs an operation; the result is empty if its object does not exist. */
    public static <T> Optional<T> ifFound(Supplier<T> operation) {
        try {
            return Optional.of(operation.get());
        } catch (CsiException e) {
            if (e.code() != Code.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * The token's project. Fails for a token without one, which could reach other tenants' volumes.
     */
    public String project() {
        String project = api.call(Api.showIdentity()).project();
        if (project == null) {
            throw CsiException.failedPrecondition(
                    "the driver's token belongs to no project; create one with 'ashlar token create csi --role operator --project PROJECT'");
        }
        return project;
    }

    /**
     * What the project's quota leaves or, without a quota, what fits without overcommitting the
     * cluster.
     */
    public long availableBytes(String pool) {
        int replicas = api.call(Api.showPool(pool)).replicas();
        var project = api.call(Api.showProject(project()));
        Long quota = project.quotas().bytes();
        long total = quota != null ? quota : status().space().capacityBytes() / replicas;
        return Math.max(0, total - project.used().bytes());
    }

    private Schemas.Status status() {
        return api.call(Api.showStatus());
    }

    public String targetName(Protocol protocol) {
        String name = targetNames.get(protocol);
        if (name == null) {
            name = protocol == Protocol.ISCSI ? status().target() : status().subsystemNqn();
            if (name == null) {
                throw CsiException.failedPrecondition(
                        "no node has an NVMe portal; configure addresses.nvme, or use a storage class with protocol: iscsi");
            }
            targetNames.put(protocol, name);
        }
        return name;
    }

    /** Includes those of nodes that are down, at the end. */
    public List<Portal> portals(Protocol protocol) {
        return api.call(Api.listNodes()).stream()
                .sorted(Comparator.comparing(node -> !node.up()))
                .map(Schemas.Node::addresses)
                .flatMap(each ->
                        (protocol == Protocol.ISCSI ? each.iscsiPortals() : each.nvmePortals())
                                .stream())
                .flatMap(text -> Portal.parse(text).stream())
                .toList();
    }

    public Schemas.Volume volume(UUID volume) {
        return api.call(Api.showVolume(id(volume)));
    }

    public Optional<Schemas.Volume> volumeNamed(String name) {
        return ifFound(() -> api.call(Api.showVolume(name)));
    }

    public Page<Schemas.Volume> volumes(int entriesMax, String token) {
        return Page.of(api, Api.listVolumes(null), entriesMax, token);
    }

    /**
     * @param fields of the API's request, including the name and the size
     */
    public Schemas.Volume createVolume(Map<String, Object> fields) {
        return api.call(Api.createVolume(creation(fields, Schemas.CreateVolume.class)));
    }

    public Schemas.Volume cloneVolume(UUID source, Map<String, Object> fields) {
        return api.call(
                Api.cloneVolumeDirectly(id(source), creation(fields, Schemas.CloneVolume.class)));
    }

    public Schemas.Volume cloneSnapshot(SnapshotId source, Map<String, Object> fields) {
        return api.call(cloning(source, fields));
    }

    /**
     * The volume that cloning would create. This also works if the snapshot's volume is deleted.
     */
    public Schemas.Volume previewClone(SnapshotId source, String name) {
        return api.call(cloning(source, Map.of("name", name)).dryRun());
    }

    private static Call<Schemas.Volume> cloning(SnapshotId source, Map<String, Object> fields) {
        var request = creation(fields, Schemas.CloneVolume.class);
        return Api.cloneVolume(id(source.volume()), id(source.snapshot()), request);
    }

    private static <T> T creation(Map<String, Object> fields, Class<T> request) {
        Map<String, Object> body = new TreeMap<>(fields);
        body.put("existOk", true);
        return ClientJson.MAPPER
                .readerFor(request)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(ClientJson.MAPPER.writeValueAsBytes(body));
    }

    /** Deletes an unmapped volume permanently. Its snapshots and clones keep their data. */
    public void deleteVolume(UUID volume) {
        delete(
                Api.deleteVolume(
                        id(volume), /* now= */ false, /* defer= */ true, /* ifUnmapped= */ true));
    }

    public void grow(UUID volume, long bytes) {
        api.request(
                Api.resizeVolume(id(volume), new Schemas.ResizeVolume(null, bytes, null, null)));
    }

    public void setQos(UUID volume, Schemas.Qos limits) {
        boolean isUnlimited = limits.iops() == null && limits.bytesPerSecond() == null;
        api.request(isUnlimited ? Api.freeVolume(id(volume)) : Api.limitVolume(id(volume), limits));
    }

    /** Whether no block is allocated, including those that a clone shares with its source. */
    public boolean isBlank(UUID volume) {
        for (Long offset = 0L; offset != null; ) {
            var part = api.call(Api.showUsedSpace(id(volume), offset));
            if (part.bytes() > 0) {
                return false;
            }
            offset = part.next();
        }
        return true;
    }

    public Schemas.Snapshot snapshot(SnapshotId id) {
        return api.call(Api.showSnapshot(id(id.volume()), id(id.snapshot())));
    }

    public List<Schemas.Snapshot> snapshotsNamed(String name) {
        return api.call(Api.listSnapshots(null, null, name, null));
    }

    public List<Schemas.Snapshot> snapshotsLabeled(String key, String value) {
        return api.call(Api.listSnapshots(null, key + "=" + value, null, null));
    }

    /**
     * @param volume null for all volumes
     */
    public Page<Schemas.Snapshot> snapshots(@Nullable UUID volume, int entriesMax, String token) {
        var list = Api.listSnapshots(volume == null ? null : id(volume), null, null, null);
        return Page.of(api, list, entriesMax, token);
    }

    /** Takes them at one point in time. */
    public List<Schemas.Snapshot> createSnapshots(
            Collection<UUID> volumes, String name, Map<String, String> labels) {
        List<String> ids = volumes.stream().map(Cluster::id).toList();
        return api.call(
                Api.createSnapshot(
                        new Schemas.CreateSnapshot(ids, name, new TreeMap<>(labels), true)));
    }

    /**
     * A page of the extents in which a snapshot may differ from another.
     *
     * @param base null for the allocated extents
     */
    public Schemas.Extents extents(
            SnapshotId id, @Nullable SnapshotId base, long offset, int limit) {
        String from = base == null ? null : "id:" + base;
        return api.call(Api.listExtents(id(id.volume()), id(id.snapshot()), from, offset, limit));
    }

    /** Its clones keep their data. */
    public void deleteSnapshot(SnapshotId id) {
        delete(Api.deleteSnapshot(id(id.volume()), id(id.snapshot()), /* defer= */ true));
    }

    /** Creates the host if it does not exist. */
    public Schemas.Host ensureHost(String initiator) {
        return ifFound(() -> api.call(Api.showHost(initiator)))
                .orElseGet(() -> api.call(Api.createHost(new Schemas.CreateHost(initiator))));
    }

    public List<Schemas.Host> hosts() {
        return api.call(Api.listHosts());
    }

    /** Sessions that are open stay open. */
    public void setSecret(String host, Protocol protocol, String secret) {
        api.request(
                protocol == Protocol.ISCSI
                        ? Api.setChap(host, new Schemas.HostChap(secret, null), false)
                        : Api.setDhchap(host, new Schemas.HostDhchap(secret, null), false));
    }

    public void removeSecret(String host, Protocol protocol) {
        delete(
                protocol == Protocol.ISCSI
                        ? Api.removeChap(host, false)
                        : Api.removeDhchap(host, false));
    }

    /**
     * Returns the LUN, which is none that the host has lost recently. After a forced detach, the
     * host sees the volume only once it has removed its old device, which staging does first. The
     * access mode decides whether hosts share the volume, so a second writer is confirmed.
     */
    public int map(UUID volume, String host, boolean isReadOnly, boolean isExclusive) {
        var request =
                new Schemas.MapVolume(null, isReadOnly, isExclusive, /* avoidLunReuse= */ true);
        return api.call(Api.mapVolume(host, id(volume), request).keepOut().reducingProtection())
                .lun();
    }

    /**
     * Returns when none of the host's I/O can reach the volume, also if the mapping was removed
     * earlier.
     *
     * @param isDetached whether the host is known to have removed its device
     */
    public void unmap(UUID volume, String host, boolean isDetached) {
        delete(Api.unmapVolume(host, id(volume)).assumeDetached(isDetached));
    }

    private void delete(Call<?> call) {
        ifFound(() -> api.request(call));
    }

    /** Refers to a volume or snapshot whatever its name. */
    private static String id(UUID id) {
        return "id:" + id;
    }
}
