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
 * @param queueBytesMax maximum queued bytes per stream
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
        long queueBytesMax,
        BooleanSupplier isOverloaded,
        Optional<TransportTls> tls,
        Optional<Ucx> ucx) {}
