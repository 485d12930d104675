package io.ashlar.volume;

import io.ashlar.common.NodeId;

/**
 * An I_T nexus, or an NVMe host and controller. A new association with the same id replaces the old
 * one.
 *
 * @param host the IQN or host NQN with which the host connected, regardless of its other names. All
 *     associations of a host fence each other on a path change
 * @param initiatorPort for iSCSI {@code name,i,0xISID}, for NVMe {@link
 *     io.ashlar.common.reservation.Nexus#controllerPort}
 * @param ingress the node that the host is connected to
 */
public record AssociationId(String host, String initiatorPort, NodeId ingress)
        implements Comparable<AssociationId> {
    @Override
    public int compareTo(AssociationId other) {
        int byPort = initiatorPort.compareTo(other.initiatorPort);
        if (byPort != 0) {
            return byPort;
        }
        int byHost = host.compareTo(other.host);
        return byHost != 0 ? byHost : ingress.compareTo(other.ingress);
    }
}
