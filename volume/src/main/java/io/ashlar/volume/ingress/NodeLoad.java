package io.ashlar.volume.ingress;

import io.ashlar.volume.VolumeSettings;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Enforces the node-wide limits on in-flight data and commands, across all ingresses
 * (docs/dev/protocol.md, "Bounded memory"). Thread-safe.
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

    /** Accounts for a command. Returns false if there are too many. */
    boolean tryAddCommand() {
        boolean fits = commands.incrementAndGet() <= commandsMax;
        if (!fits) {
            removeCommand();
        }
        return fits;
    }

    void removeCommand() {
        commands.decrementAndGet();
    }

    /** Accounts for a command's data. Returns false if it would exceed a limit. */
    boolean tryAdd(String host, long more) {
        boolean fits = bytes.addAndGet(more) <= bytesMax;
        fits &= bytesByHost.merge(host, more, Long::sum) <= hostBytesMax;
        if (!fits) {
            remove(host, more);
        }
        return fits;
    }

    void remove(String host, long less) {
        bytes.addAndGet(-less);
        bytesByHost.computeIfPresent(host, (_, sum) -> sum == less ? null : sum - less);
    }
}
