package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import java.util.SortedMap;
import java.util.TreeMap;

/** A host connection as one loop's ingress knows it. */
final class ConnectionState {
    final AssociationState association;
    final long number;

    /** Its counterpart on the association's shard. */
    final ConnectionPort port;

    /** The newest round trip that the host has completed. */
    RoundTrip proven;

    /** Volumes whose owners await a ping, with the arrival number from which one will do. */
    final SortedMap<VolumeId, Long> pingsAwaited = new TreeMap<>();

    ConnectionState(
            AssociationState association, long number, ConnectionPort port, RoundTrip login) {
        this.association = association;
        this.number = number;
        this.port = port;
        this.proven = login;
    }
}
