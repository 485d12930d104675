package io.ashlar.volume;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * How a front end finds out that the host has not abandoned one of its connections
 * (docs/protocol.md, "Changes of path"). Its functions are called on the association's shard.
 */
public sealed interface ConnectionProof {
    /** Sends a ping; what it is given must be run when the answer has arrived. */
    Consumer<Runnable> ping();

    /**
     * The host answers pings on this very connection (iSCSI: NOP-In with a target transfer tag),
     * behind everything that it has sent there.
     */
    record Pings(Consumer<Runnable> ping) implements ConnectionProof {}

    /**
     * The host abandons all connections of an association together, and may answer pings on another
     * one of them (NVMe: asynchronous events on the admin queue, ADR 28).
     *
     * @param canPing whether the host answers pings at present. If not, its retry of a refused
     *     write serves as the round trip
     * @param look reads the socket at once, and tells {@link HostConnection#received} of it even if
     *     nothing was there: then what comes later is known to have arrived later
     */
    record OutOfBand(BooleanSupplier canPing, Consumer<Runnable> ping, Runnable look)
            implements ConnectionProof {}
}
