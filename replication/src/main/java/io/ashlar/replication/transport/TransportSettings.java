package io.ashlar.replication.transport;

import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The settings that both lanes share.
 *
 * @param random for reconnect jitter; must be thread-safe
 * @param onBug receives exceptions from a {@link io.ashlar.replication.MessageFamily}
 * @param queues accounts for the send queues of all streams
 * @param isOverloaded whether the data lane must apply backpressure; called frequently, from
 *     several threads
 * @param tls empty if the cluster is open
 * @param ucx empty if this process uses TCP only
 */
record TransportSettings(
        ProcessId self,
        UUID cluster,
        PeerAddresses addresses,
        RandomSource random,
        Consumer<Throwable> onBug,
        QueueMemory queues,
        BooleanSupplier isOverloaded,
        Optional<TransportTls> tls,
        Optional<Ucx> ucx) {}
