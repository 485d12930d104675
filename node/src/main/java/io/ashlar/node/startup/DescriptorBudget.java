package io.ashlar.node.startup;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ashlar.chunkstore.DiskParts;
import io.ashlar.http.ApiServer;
import io.ashlar.http.nbd.NbdServer;
import io.ashlar.iscsi.IscsiLimits;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.nvme.NvmeTargetConfig;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the process's limit on file descriptors, so that clients cannot take those that the
 * devices, Raft and peers need. Each use gets its minimum, and then the same fraction of what it
 * lacks to its maximum.
 *
 * @param indexFiles files that the index of each device keeps open
 * @param iscsiConnections connections of hosts by iSCSI
 * @param nvmeConnections connections of hosts by NVMe; 0 if it is not served
 * @param apiConnections connections to the administration interface
 */
record DescriptorBudget(
        int indexFiles, int iscsiConnections, int nvmeConnections, int apiConnections) {
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorBudget.class);

    private static final int RECOMMENDED_LIMIT = 65_536;

    /** Listening sockets, Raft's log and snapshots, state files, logs, libraries loaded later. */
    private static final int PROCESS = 96;

    /** An event loop takes three; Raft has a loop per core, and the data path half as many. */
    private static final int PER_CORE = 5;

    /** Payload file, io_urings, manifest, directories, and files of flushes and compactions. */
    private static final int PER_DEVICE = 48;

    /** RocksDB rounds its table cache up to a multiple of its 64 shards. */
    private static final int INDEX_FILES_STEP = 64;

    /** A request to the administration interface may open connections to other nodes. */
    private static final int PER_API_CONNECTION = 3;

    /** About 8 for each other node: data, liveness and Raft, in both directions. */
    private static final Use PEERS = new Use(96, 512, 1);

    /** From {@code min} to {@code max} units, each of which takes {@code cost} descriptors. */
    private record Use(int min, int max, int cost) {
        int units(double fraction) {
            return min + (int) ((max - min) * fraction);
        }
    }

    /** Whether the limit has left the node fewer connections than it could serve. */
    boolean isLimited() {
        return iscsiConnections < IscsiLimits.DEFAULT.connectionsMax();
    }

    /**
     * Divides the limit of this process. The JVM has raised the soft limit to the hard one.
     *
     * @throws OperatorException if the limit is too low to run a node
     */
    static DescriptorBudget ofThisProcess(NodeConfiguration configuration) {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long limit = system.getMaxFileDescriptorCount();
        return divide(
                limit < 0 ? Long.MAX_VALUE : limit, // RLIM_INFINITY
                system.getOpenFileDescriptorCount()
                        + (configuration.nbdPort().isPresent() ? NbdServer.DESCRIPTORS_MAX : 0),
                Math.max(
                        Runtime.getRuntime().availableProcessors(), 2 * configuration.eventLoops()),
                configuration.dataDirectories().stream()
                        .mapToInt(disk -> deviceCount(configuration, disk))
                        .sum(),
                configuration.addresses().nvme().isPresent());
    }

    private static int deviceCount(NodeConfiguration configuration, Path disk) {
        int needed = DiskParts.needed(disk, configuration.limits().deviceBytes());
        return Math.max(needed, DiskParts.of(disk).size());
    }

    /**
     * @param open descriptors that are in use already
     */
    static DescriptorBudget divide(long limit, long open, int cores, int devices, boolean hasNvme) {
        Use index = new Use(INDEX_FILES_STEP, 1024, devices);
        Use iscsi = new Use(64, IscsiLimits.DEFAULT.connectionsMax(), 1);
        Use nvme = hasNvme ? new Use(80, NvmeTargetConfig.CONNECTIONS_MAX, 1) : new Use(0, 0, 1);
        Use api = new Use(16, ApiServer.CONNECTIONS_MAX, PER_API_CONNECTION);

        long least = open + PROCESS + (long) PER_CORE * cores + (long) PER_DEVICE * devices;
        long most = least;
        for (Use use : List.of(PEERS, index, iscsi, nvme, api)) {
            least += (long) use.min * use.cost;
            most += (long) use.max * use.cost;
        }
        long recommended = Math.max(most, RECOMMENDED_LIMIT);
        String remedy =
                "raise it with 'ulimit -n %s', or LimitNOFILE=%s in the systemd unit"
                        .formatted(recommended, recommended);
        if (limit < least) {
            throw OperatorException.start(
                    "the limit on open files is %s, and this node needs at least %s; %s"
                            .formatted(limit, least, remedy));
        }
        double fraction = Math.min(1, (double) (limit - least) / (most - least));
        DescriptorBudget budget =
                new DescriptorBudget(
                        index.units(fraction) / INDEX_FILES_STEP * INDEX_FILES_STEP,
                        iscsi.units(fraction),
                        nvme.units(fraction),
                        api.units(fraction));
        if (limit < most) {
            LOG.warn(
                    "the limit on open files is {}, so this node takes at most {} iSCSI, {} NVMe"
                            + " and {} HTTP connections; {}",
                    limit,
                    budget.iscsiConnections,
                    budget.nvmeConnections,
                    budget.apiConnections,
                    remedy);
        }
        return budget;
    }
}
