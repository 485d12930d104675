package io.ashlar.node.configuration;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.QueuePolicy;
import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.Compression;
import io.ashlar.metadata.state.NodeRecord;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What an operator says about a node. {@link ConfigurationFile} reads it; every value in it has
 * been checked.
 *
 * @param file where it was read
 * @param cluster identity of the cluster
 * @param node this node
 * @param failureDomain label of rack or host
 * @param addresses where it listens, which is what others are told
 * @param voters the nodes that vote, this one among them or not
 * @param bootstrap whether this node may found the cluster, together with the other voters
 * @param metadataDirectory the node's identity and the control state's log
 * @param dataDirectories one for each device
 * @param keyFile the cluster keys, without which nothing is encrypted; it need not be there
 * @param pool what the first pool is like
 * @param log where and how much is logged
 * @param limits of memory and space
 * @param deviceQueue in which order requests go to the disks
 * @param security whether nodes and the API authenticate
 * @param ucx empty if the node uses TCP only
 */
public record NodeConfiguration(
        Path file,
        UUID cluster,
        NodeId node,
        String failureDomain,
        Addresses addresses,
        List<Voter> voters,
        boolean bootstrap,
        Path metadataDirectory,
        List<Path> dataDirectories,
        Optional<Path> keyFile,
        FirstPool pool,
        Log log,
        Limits limits,
        QueuePolicy deviceQueue,
        Security security,
        Optional<UcxSettings> ucx) {
    /**
     * A file in the metadata directory that stands for {@code bootstrap: true} until the cluster
     * exists. It is lost with that directory, so a voter that lost its log cannot bootstrap again.
     */
    public static final String BOOTSTRAP_MARKER = "bootstrap";

    public NodeConfiguration {
        voters = List.copyOf(voters);
        dataDirectories = List.copyOf(dataDirectories);
    }

    /** For the device in one of its data directories. */
    public DeviceConfig device(Path path, Clock clock) {
        return DeviceConfig.of(path, cluster, node, clock)
                .withNativeDirectory(metadataDirectory.resolve("native"))
                .withCapacityBytes(limits.deviceBytes())
                .withReserveBytes(limits.deviceReserveBytes())
                .withQueue(deviceQueue)
                .withMemory(limits.memtableBytes(), limits.blockCacheBytes());
    }

    /**
     * Where the node listens.
     *
     * @param iscsi its portals, at least one
     * @param nvme if it serves NVMe
     */
    public record Addresses(
            List<HostPort> iscsi,
            HostPort data,
            HostPort liveness,
            HostPort raft,
            HostPort api,
            Optional<Nvme> nvme) {
        public Addresses {
            iscsi = List.copyOf(iscsi);
        }

        /** As the control state has them. */
        public NodeRecord.Addresses advertised() {
            return new NodeRecord.Addresses(
                    texts(iscsi),
                    data.toString(),
                    liveness.toString(),
                    raft.toString(),
                    api.toString(),
                    nvme.map(portals -> texts(portals.queues())).orElse(List.of()));
        }

        private static List<String> texts(List<HostPort> portals) {
            return portals.stream().map(HostPort::toString).toList();
        }

        /** All of them by their keys below {@code addresses}, such as {@code iscsi[1]}. */
        public Map<String, HostPort> byKey() {
            Map<String, HostPort> all = new LinkedHashMap<>();
            put(all, "iscsi", iscsi);
            all.put("data", data);
            all.put("liveness", liveness);
            all.put("raft", raft);
            all.put("api", api);
            if (nvme.isPresent()) {
                put(all, "nvme", nvme.get().queues());
                put(all, "nvmeDiscovery", nvme.get().discovery());
            }
            return all;
        }

        private static void put(Map<String, HostPort> all, String key, List<HostPort> portals) {
            for (int i = 0; i < portals.size(); i++) {
                all.put(portals.size() == 1 ? key : key + "[" + i + "]", portals.get(i));
            }
        }
    }

    /**
     * Where hosts reach it by NVMe.
     *
     * @param queues its portals, for commands; discovery is answered there, too
     * @param discovery where hosts ask that know no port
     */
    public record Nvme(List<HostPort> queues, List<HostPort> discovery) {
        public Nvme {
            queues = List.copyOf(queues);
            discovery = List.copyOf(discovery);
        }
    }

    /** A voting node and the address of its consensus engine. */
    public record Voter(NodeId node, HostPort raft) {}

    /**
     * The pool {@code default}, made when the cluster is founded.
     *
     * @param placementGroups a power of two
     * @param replicas wanted copies; fewer if the cluster has fewer nodes
     * @param inSyncMin below it a group takes no writes
     * @param compression of what is written
     */
    public record FirstPool(
            int placementGroups, int replicas, int inSyncMin, Compression compression) {}

    /**
     * Logging.
     *
     * @param file the log file
     * @param level error, warn, info, debug or trace
     */
    public record Log(Path file, String level) {}

    /**
     * Limits.
     *
     * @param deviceBytes most that a device may take; {@link Long#MAX_VALUE} for the whole file
     *     system
     * @param deviceReserveBytes room that stays free on a device
     * @param memtableBytes memory of a device for writes that are on their way to its files
     * @param blockCacheBytes memory of a device for indexes and filters
     * @param deviceNearlyFullPercent from which part of its capacity on a device is told to be
     *     nearly full
     */
    public record Limits(
            long deviceBytes,
            long deviceReserveBytes,
            long memtableBytes,
            long blockCacheBytes,
            int deviceNearlyFullPercent) {}
}
