package io.ashlar.node.datapath;

import io.ashlar.common.data.DataMemory;
import io.ashlar.iscsi.IscsiLimits;
import io.ashlar.volume.VolumeSettings;
import io.netty.util.internal.PlatformDependent;

/**
 * Derives the limits on in-flight data from the JVM's memory (docs/dev/protocol.md, "Bounded
 * memory").
 */
public final class MemoryShares {
    /** A single connection may use a third of the budget; further commands wait. */
    private static final int ALONE_PART = 3;

    /** The limit of each stage between a host and a disk. */
    public static final long BUDGET_BYTES =
            DataMemory.budgetBytes(
                    Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());

    private MemoryShares() {}

    static IscsiLimits iscsi(int connectionsMax) {
        IscsiLimits whole = IscsiLimits.DEFAULT;
        return new IscsiLimits(
                connectionsMax,
                whole.halfOpenMax(),
                whole.halfOpenPerSourceMax(),
                whole.commandWindow(),
                connectionBytesMax(),
                BUDGET_BYTES,
                whole.loginSeconds(),
                whole.idleSeconds(),
                whole.answerSeconds());
    }

    static long connectionBytesMax() {
        return Math.min(IscsiLimits.DEFAULT.inFlightBytesMax(), BUDGET_BYTES / ALONE_PART);
    }

    static VolumeSettings volumes() {
        return VolumeSettings.defaults().withBytesMax(BUDGET_BYTES);
    }
}
