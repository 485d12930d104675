package io.ashlar.common.reservation;

import java.util.HexFormat;

/**
 * A SCSI I_T nexus: an initiator port and a target port. An NVMe host is one nexus through all its
 * controllers on all nodes.
 *
 * @param initiatorPort for iSCSI {@code name,i,0xISID}; for NVMe {@code nvme:} and the host
 *     identifier
 * @param targetPort relative target port identifier, which is the node's id; 0 for an NVMe host
 */
public record Nexus(String initiatorPort, int targetPort) implements Comparable<Nexus> {
    private static final int ALL_NODES = 0;
    private static final String NVME_PREFIX = "nvme:";
    private static final String CONTROLLER_SEPARATOR = "/";
    private static final int NVME_HOST_LENGTH = NVME_PREFIX.length() + 32;

    /**
     * The nexus of an association.
     *
     * @param associationPort an iSCSI initiator port, or the result of {@link #controllerPort}
     * @param node the node that the association is with
     */
    public static Nexus of(String associationPort, int node) {
        // Every iSCSI initiator port has a comma, whatever name its initiator chose.
        boolean isController =
                associationPort.startsWith(NVME_PREFIX)
                        && associationPort.startsWith(CONTROLLER_SEPARATOR, NVME_HOST_LENGTH)
                        && associationPort.indexOf(',') < 0;
        return isController
                ? new Nexus(associationPort.substring(0, NVME_HOST_LENGTH), ALL_NODES)
                : new Nexus(associationPort, node);
    }

    /**
     * The nexus of an NVMe host.
     *
     * @param hostId its host identifier, as 32 lower-case hexadecimal digits
     */
    public static Nexus ofNvmeHost(String hostId) {
        return new Nexus(NVME_PREFIX + hostId, ALL_NODES);
    }

    /** The initiator port of an NVMe controller's association. */
    public static String controllerPort(String hostId, int controllerId) {
        return NVME_PREFIX + hostId + CONTROLLER_SEPARATOR + controllerId;
    }

    public boolean isNvmeHost() {
        return targetPort == ALL_NODES && initiatorPort.startsWith(NVME_PREFIX);
    }

    /** The host identifier, if {@link #isNvmeHost}. */
    public byte[] nvmeHostId() {
        return HexFormat.of().parseHex(initiatorPort, NVME_PREFIX.length(), NVME_HOST_LENGTH);
    }

    @Override
    public int compareTo(Nexus other) {
        int byInitiator = initiatorPort.compareTo(other.initiatorPort);
        return byInitiator != 0 ? byInitiator : Integer.compare(targetPort, other.targetPort);
    }
}
