package io.ashlar.node.startup;

import io.ashlar.common.HostPort;
import io.ashlar.common.files.MountTable;
import io.ashlar.common.preflight.Finding;
import io.ashlar.common.preflight.Finding.Code;
import io.ashlar.common.preflight.NodeIdentity;
import io.ashlar.common.preflight.PortRules;
import io.ashlar.common.preflight.StoragePlan;
import io.ashlar.common.preflight.StorageReport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.services.MetadataReserve;
import io.ashlar.nvme.NvmeTarget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rules of {@code ashlar check} to ports and directories before anything is opened, so
 * that common problems give a one-line error and change nothing.
 */
final class Preflight {
    private static final Logger LOG = LoggerFactory.getLogger(Preflight.class);

    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(10);

    /**
     * A node starts without a faulty data disk, and a directory's owner is verified when it is
     * opened, under its lock. So the other findings are only logged here.
     */
    private static final Set<Code> REFUSED = Set.of(Code.METADATA_NOEXEC, Code.METADATA_DISK_LOW);

    private Preflight() {}

    /**
     * @return the findings that do not prevent the start
     * @throws OperatorException for the first problem that does
     */
    static List<Finding> check(NodeConfiguration configuration) {
        ports(configuration);
        List<Finding> findings = directories(configuration, false, DISK_TIMEOUT);
        refuseIfFatal(configuration, findings);
        for (Finding finding : findings) {
            if (finding.severity() == Finding.Severity.CRITICAL) {
                LOG.warn("{}", finding.line());
            } else if (finding.code() != Code.NOT_CHECKED) { // the node's user cannot ask drives
                LOG.info("{}", finding.line());
            }
        }
        return findings;
    }

    /** The refusals of {@link #check} that concern directories. Changes nothing. */
    static void checkDirectories(NodeConfiguration configuration) {
        refuseIfFatal(configuration, examine(configuration, false, DISK_TIMEOUT));
    }

    private static void refuseIfFatal(NodeConfiguration configuration, List<Finding> findings) {
        for (Finding finding : findings) {
            if (finding.severity() == Finding.Severity.CRITICAL
                    && REFUSED.contains(finding.code())) {
                throw configuration.refusal("metadataDirectory", finding.line(), null);
            }
        }
    }

    static List<Finding> directories(
            NodeConfiguration configuration, boolean isNewNode, Duration timeout) {
        MetadataReserve.releaseForStart(configuration.metadataDirectory());
        return examine(configuration, isNewNode, timeout);
    }

    /** Changes nothing, so a running node can repeat it. */
    static List<Finding> examine(
            NodeConfiguration configuration, boolean isNewNode, Duration timeout) {
        var identity = NodeIdentity.of(configuration.cluster(), configuration.node().value());
        var plan =
                new StoragePlan(
                        isNewNode ? Optional.empty() : Optional.of(identity),
                        configuration.layout().isWitness(),
                        configuration.metadataDirectory(),
                        configuration.dataDirectories(),
                        configuration.layout().indexDirectories().values().stream()
                                .distinct()
                                .sorted()
                                .toList(),
                        configuration.limits().deviceReserveBytes(),
                        configuration.limits().deviceBytes());
        return StorageReport.of(plan, MountTable.SYSTEM, timeout).findings();
    }

    /**
     * @throws OperatorException for the first address on which the node cannot listen
     */
    static void ports(NodeConfiguration configuration) {
        configuration
                .addresses()
                .byKey()
                .forEach((key, address) ->
                        port(configuration, key, address, address.socketAddress()));
        rdma(configuration);
    }

    private static void rdma(NodeConfiguration configuration) {
        Map<String, HostPort> portals = configuration.addresses().rdmaByKey();
        // Binding any TCP port shows whether this machine has the address.
        portals.forEach((key, portal) ->
                port(
                        configuration,
                        key,
                        portal,
                        new InetSocketAddress(portal.socketAddress().getAddress(), 0)));
        Optional<String> problem = portals.isEmpty() ? Optional.empty() : NvmeTarget.rdmaProblem();
        if (problem.isPresent()) {
            throw configuration.refusal("addresses.nvmeRdma", problem.get(), null);
        }
    }

    private static void port(
            NodeConfiguration configuration,
            String key,
            HostPort address,
            InetSocketAddress probe) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(probe);
        } catch (IOException e) {
            throw configuration.refusal(
                    "addresses." + key, PortRules.unavailable(address, address, e).text(), e);
        }
    }
}
