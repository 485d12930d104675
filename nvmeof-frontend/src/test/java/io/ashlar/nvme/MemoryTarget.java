package io.ashlar.nvme;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.TransportLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A target on the loopback address, and the hosts that a test connects to it. */
final class MemoryTarget implements AutoCloseable {
    static final String SUBSYSTEM = "nqn.2026-11.io.ashlar:test";

    /** One command of the largest size uses all of a connection's credit. */
    private static final int CREDIT_BYTES = 1 << 20;

    private final TransportLoops loops = TransportLoops.create(2);
    private final MemoryBudget budget = new MemoryBudget(64 << 20);
    private final List<ConnectedHost> hosts = new ArrayList<>();
    private final NvmeTarget target;

    MemoryTarget(MemoryVolumes volumes) {
        List<InetSocketAddress> any = List.of(new InetSocketAddress("127.0.0.1", 0));
        var config =
                new NvmeTargetConfig(
                        any,
                        any,
                        List.of(),
                        SUBSYSTEM,
                        CREDIT_BYTES,
                        NvmeTargetConfig.CONNECTIONS_MAX);
        target = NvmeTarget.start(config, volumes, budget, loops);
    }

    InetSocketAddress portal() {
        return target.portals().getFirst();
    }

    ConnectedHost connect(int hostId) throws IOException {
        ConnectedHost host = new ConnectedHost(target.portals().getFirst(), SUBSYSTEM, hostId);
        hosts.add(host);
        return host;
    }

    @Override
    public void close() throws IOException {
        for (ConnectedHost host : hosts) {
            host.close();
        }
        target.close();
        loops.close();
        assertThat(budget.used()).isZero();
    }
}
