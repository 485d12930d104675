package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import java.util.Optional;

/**
 * What carries the data stream to a node. Counts are since this process first connected to it.
 *
 * @param medium of UCX; empty while the stream uses TCP
 * @param reason why it uses TCP although this node is configured for UCX
 * @param fallbacks how often it went back from UCX to TCP
 * @param tcpBytes of messages that were written to TCP, without those repeated in a fallback
 * @param ucxBytes of messages that were written to UCX
 */
public record LinkStatus(
        NodeId to,
        Optional<Ucx.Medium> medium,
        Optional<String> reason,
        long fallbacks,
        long tcpBytes,
        long ucxBytes) {}
