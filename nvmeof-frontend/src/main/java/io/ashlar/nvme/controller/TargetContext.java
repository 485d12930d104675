package io.ashlar.nvme.controller;

import io.ashlar.common.Nonces;
import io.ashlar.nvme.auth.TlsPsk;
import io.ashlar.volume.MemoryBudget;
import io.ashlar.volume.VolumeService;
import java.util.List;

/**
 * What all connections of a node share. Immutable, but for the controllers and the budget, which
 * are safe for use by any thread.
 *
 * @param subsystem NQN of the one subsystem that all nodes are
 * @param revision of the product, up to 8 letters
 */
public record TargetContext(
        String subsystem,
        String revision,
        VolumeService volumes,
        ControllerLimits limits,
        Controllers controllers,
        MemoryBudget budget,
        Nonces nonces) {
    /** The subsystem that every host knows how to ask, base specification section 3.1.2.3. */
    static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";

    /** The keys that a TLS client with this PSK identity may have. */
    public List<TlsPsk> tlsCandidates(String identity) {
        return TlsPsk.candidates(identity, host -> volumes.nvmeKeys(host).tls());
    }
}
