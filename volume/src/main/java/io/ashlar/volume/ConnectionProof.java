package io.ashlar.volume;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * How a front end verifies that the host has not abandoned a connection (docs/dev/protocol.md,
 * "Changes of path"). Its functions are called on the connection's shard, and so must their
 * callbacks be.
 */
public sealed interface ConnectionProof {
    /** Sends a ping, and runs the given callback when the reply arrives. */
    Consumer<Runnable> ping();

    /**
     * The host answers pings on this same connection, in order with its commands (iSCSI: NOP-In
     * with a target transfer tag).
     */
    record Pings(Consumer<Runnable> ping) implements ConnectionProof {}

    /**
     * The host abandons all connections of an association together, and may answer pings on another
     * one of them (NVMe: asynchronous events on the admin queue, ADR 28).
     *
     * @param canPing whether the host answers pings at present. If not, its retry of a refused
     *     write serves as the round trip
     * @param readNow reads the socket immediately and calls {@link HostConnection#received} even if
     *     it was empty, which proves that later bytes arrived later
     */
    record OutOfBand(BooleanSupplier canPing, Consumer<Runnable> ping, Runnable readNow)
            implements ConnectionProof {}
}
