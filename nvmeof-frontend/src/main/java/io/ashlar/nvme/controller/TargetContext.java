package io.ashlar.nvme.controller;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.nvme.auth.TlsPsk;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.memory.MemoryBudget;
import java.util.List;

/**
 * State shared by a node's connections of one transport. Immutable, except for the controllers and
 * the budget, which are thread-safe.
 *
 * @param subsystem NQN of the subsystem, which spans all nodes
 * @param revision product revision, up to 8 characters
 */
public record TargetContext(
        TransportType transport,
        String subsystem,
        String revision,
        VolumeService volumes,
        ControllerLimits limits,
        Controllers controllers,
        MemoryBudget budget,
        Nonces nonces) {
    /** The well-known discovery NQN, base specification section 3.1.2.3. */
    static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";

    /** The keys that a TLS client with this PSK identity may have. */
    public List<TlsPsk> tlsCandidates(String identity) {
        return TlsPsk.candidates(identity, host -> volumes.nvmeKeys(host).tls());
    }
}
