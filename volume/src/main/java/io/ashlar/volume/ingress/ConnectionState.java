package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import java.util.SortedMap;
import java.util.TreeMap;

/** A host connection's state in one loop's ingress. */
final class ConnectionState {
    final AssociationState association;
    final long number;

    /** Its counterpart on the front end's shard. */
    final ConnectionPort port;

    /** The newest round trip that the host has completed. */
    RoundTrip proven;

    /** Volumes whose owners await a ping reply, with the earliest arrival number that qualifies. */
    final SortedMap<VolumeId, Long> pingsAwaited = new TreeMap<>();

    ConnectionState(
            AssociationState association, long number, ConnectionPort port, RoundTrip login) {
        this.association = association;
        this.number = number;
        this.port = port;
        this.proven = login;
    }
}
