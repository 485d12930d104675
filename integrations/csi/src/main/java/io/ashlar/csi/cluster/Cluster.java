package io.ashlar.csi.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.util.Arrays;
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
        String project = api.get("/v1/identity").as(Schemas.Identity.class).project();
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
        int replicas = api.get("/v1/pools/" + pool).as(Schemas.Pool.class).replicas();
        var project = api.get("/v1/projects/" + project()).as(Schemas.Project.class);
        Long quota = project.quotas().bytes();
        long total = quota != null ? quota : status().space().capacityBytes() / replicas;
        return Math.max(0, total - project.used().bytes());
    }

    private Schemas.Status status() {
        return api.get("/v1/status").as(Schemas.Status.class);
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
        return Arrays.stream(api.get("/v1/nodes").as(Schemas.Node[].class))
                .sorted(Comparator.comparing(node -> !node.up()))
                .map(Schemas.Node::addresses)
                .flatMap(each ->
                        (protocol == Protocol.ISCSI ? each.iscsiPortals() : each.nvmePortals())
                                .stream())
                .flatMap(text -> Portal.parse(text).stream())
                .toList();
    }

    public Schemas.Volume volume(UUID volume) {
        return api.get(path(volume)).as(Schemas.Volume.class);
    }

    public Optional<Schemas.Volume> volumeNamed(String name) {
        return ifFound(() -> api.get("/v1/volumes/" + name).as(Schemas.Volume.class));
    }

    public Page<Schemas.Volume> volumes(int entriesMax, String token) {
        return Page.of(
                api.get("/v1/volumes?" + Page.query(entriesMax, token)), Schemas.Volume[].class);
    }

    /**
     * @param fields of the API's request, including the name and the size
     */
    public Schemas.Volume createVolume(Map<String, Object> fields) {
        return create("/v1/volumes", fields);
    }

    public Schemas.Volume cloneVolume(UUID source, Map<String, Object> fields) {
        return create(path(source) + "/clone", fields);
    }

    public Schemas.Volume cloneSnapshot(SnapshotId source, Map<String, Object> fields) {
        return create(path(source) + "/clone", fields);
    }

    /**
     * The volume that cloning would create. This also works if the snapshot's volume is deleted.
     */
    public Schemas.Volume previewClone(SnapshotId source, String name) {
        return create(path(source) + "/clone?dryRun=true", Map.of("name", name));
    }

    private Schemas.Volume create(String path, Map<String, Object> fields) {
        Map<String, Object> body = new TreeMap<>(fields);
        body.put("existOk", true);
        return api.request("POST", path, body).as(Schemas.Volume.class);
    }

    /** Deletes an unmapped volume permanently. Its snapshots and clones keep their data. */
    public void deleteVolume(UUID volume) {
        delete(path(volume) + "?defer=true&ifUnmapped=true");
    }

    public void grow(UUID volume, long bytes) {
        api.request("PATCH", path(volume), Map.of("bytes", bytes));
    }

    public void setQos(UUID volume, Schemas.Qos limits) {
        boolean isUnlimited = limits.iops() == null && limits.bytesPerSecond() == null;
        api.request(
                isUnlimited ? "DELETE" : "PUT", path(volume) + "/qos", isUnlimited ? null : limits);
    }

    /** Whether no block is allocated, including those that a clone shares with its source. */
    public boolean isBlank(UUID volume) {
        for (Long offset = 0L; offset != null; ) {
            var part =
                    api.get(path(volume) + "/space?offset=" + offset).as(Schemas.SpacePart.class);
            if (part.bytes() > 0) {
                return false;
            }
            offset = part.next();
        }
        return true;
    }

    public Schemas.Snapshot snapshot(SnapshotId id) {
        return api.get(path(id)).as(Schemas.Snapshot.class);
    }

    public List<Schemas.Snapshot> snapshotsNamed(String name) {
        return List.of(api.get("/v1/snapshots?name=" + name).as(Schemas.Snapshot[].class));
    }

    public List<Schemas.Snapshot> snapshotsLabeled(String key, String value) {
        return List.of(
                api.get("/v1/snapshots?label=" + key + "%3D" + value).as(Schemas.Snapshot[].class));
    }

    /**
     * @param volume null for all volumes
     */
    public Page<Schemas.Snapshot> snapshots(@Nullable UUID volume, int entriesMax, String token) {
        String filter = volume == null ? "" : "&volume=id:" + volume;
        return Page.of(
                api.get("/v1/snapshots?" + Page.query(entriesMax, token) + filter),
                Schemas.Snapshot[].class);
    }

    /** Takes them at one point in time. */
    public List<Schemas.Snapshot> createSnapshots(
            Collection<UUID> volumes, String name, Map<String, String> labels) {
        List<String> references = volumes.stream().map(volume -> "id:" + volume).toList();
        var body = Map.of("volumes", references, "name", name, "labels", labels, "existOk", true);
        return List.of(api.request("POST", "/v1/snapshots", body).as(Schemas.Snapshot[].class));
    }

    /**
     * A page of the extents in which a snapshot may differ from another.
     *
     * @param base null for the allocated extents
     */
    public Schemas.Extents extents(
            SnapshotId id, @Nullable SnapshotId base, long offset, int limit) {
        String from = base == null ? "" : "&from=id:" + base;
        return api.get(path(id) + "/extents?offset=" + offset + "&limit=" + limit + from)
                .as(Schemas.Extents.class);
    }

    /** Its clones keep their data. */
    public void deleteSnapshot(SnapshotId id) {
        delete(path(id) + "?defer=true");
    }

    /** Creates the host if it does not exist. */
    public Schemas.Host ensureHost(String initiator) {
        return ifFound(() -> api.get("/v1/hosts/" + initiator))
                .orElseGet(() -> api.request("POST", "/v1/hosts", Map.of("name", initiator)))
                .as(Schemas.Host.class);
    }

    public List<Schemas.Host> hosts() {
        return List.of(api.get("/v1/hosts").as(Schemas.Host[].class));
    }

    /** Sessions that are open stay open. */
    public void setSecret(String host, Protocol protocol, String secret) {
        api.request("PUT", secretPath(host, protocol), Map.of("secret", secret));
    }

    public void removeSecret(String host, Protocol protocol) {
        delete(secretPath(host, protocol));
    }

    private static String secretPath(String host, Protocol protocol) {
        return "/v1/hosts/" + host + (protocol == Protocol.ISCSI ? "/chap" : "/dhchap");
    }

    /** Returns the LUN, which is none that the host has lost recently. */
    public int map(UUID volume, String host, boolean isReadOnly, boolean isExclusive) {
        var body = Map.of("readOnly", isReadOnly, "exclusive", isExclusive, "avoidLunReuse", true);
        return api.request("PUT", mappingPath(volume, host), body).as(Schemas.Mapping.class).lun();
    }

    /**
     * Returns when none of the host's I/O can reach the volume, also if the mapping was removed
     * earlier.
     */
    public void unmap(UUID volume, String host) {
        delete(mappingPath(volume, host));
    }

    private void delete(String path) {
        ifFound(() -> api.request("DELETE", path, null));
    }

    private static String path(UUID volume) {
        return "/v1/volumes/id:" + volume;
    }

    private static String path(SnapshotId id) {
        return path(id.volume()) + "/snapshots/id:" + id.snapshot();
    }

    private static String mappingPath(UUID volume, String host) {
        return "/v1/hosts/" + host + "/volumes/id:" + volume;
    }
}
