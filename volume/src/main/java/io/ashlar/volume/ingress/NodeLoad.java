package io.ashlar.volume.ingress;

import io.ashlar.volume.VolumeSettings;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Enforces the node-wide limits on in-flight data and commands, across all ingresses
 * (docs/protocol.md, "Bounded memory"). Thread-safe.
 */
public final class NodeLoad {
    private final int commandsMax;
    private final long bytesMax;
    private final long hostBytesMax;
    private final ConcurrentHashMap<String, Long> bytesByHost = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger commands = new AtomicInteger();

    public NodeLoad(VolumeSettings settings) {
        this.commandsMax = settings.nodeCommandsMax();
        this.bytesMax = settings.nodeBytesMax();
        this.hostBytesMax = settings.hostBytesMax();
    }

    /** Accounts for a command and its data. Returns false if it would exceed a limit. */
    boolean tryAdd(String host, long more) {
        boolean fits = commands.incrementAndGet() <= commandsMax;
        fits &= bytes.addAndGet(more) <= bytesMax;
        fits &= more == 0 || bytesByHost.merge(host, more, Long::sum) <= hostBytesMax;
        if (!fits) {
            remove(host, more);
        }
        return fits;
    }

    void remove(String host, long less) {
        commands.decrementAndGet();
        bytes.addAndGet(-less);
        if (less != 0) {
            bytesByHost.computeIfPresent(host, (_, sum) -> sum == less ? null : sum - less);
        }
    }
}
