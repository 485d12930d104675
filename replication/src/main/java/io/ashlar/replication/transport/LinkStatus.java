package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import java.util.Optional;

/**
 * The transport of the data stream to a node. Counters start at this process's first connection to
 * it.
 *
 * @param medium the UCX medium; empty while the stream uses TCP
 * @param reason why it uses TCP although this node is configured for UCX
 * @param fallbacks the number of fallbacks from UCX to TCP
 * @param tcpBytes message bytes written to TCP, excluding those resent in a fallback
 * @param ucxBytes message bytes written to UCX
 */
public record LinkStatus(
        NodeId to,
        Optional<Ucx.Medium> medium,
        Optional<String> reason,
        long fallbacks,
        long tcpBytes,
        long ucxBytes) {}
