package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.VolumeSettings;
import java.util.Map;
import java.util.TreeMap;

/**
 * Enforces the limits on one ingress's in-flight data and commands (docs/protocol.md, "Bounded
 * memory"). Owned by its loop.
 */
final class InFlight {
    private final long volumeBytesMax;
    private final NodeLoad node;
    private final Map<VolumeId, Long> bytesByVolume = new TreeMap<>();

    InFlight(VolumeSettings settings, NodeLoad node) {
        this.volumeBytesMax = settings.volumeBytesMax();
        this.node = node;
    }

    /** Accounts for a command. Returns false if it would exceed a limit. */
    boolean tryAdd(PendingCommand command) {
        long more =
                switch (command.request) {
                    case IoRequest.Read read -> read.length();
                    case IoRequest.Write write -> write.data().length();
                    case IoRequest.OrWrite or -> or.data().length();
                    case IoRequest.CompareAndWrite compare -> 2 * compare.data().length();
                    case IoRequest.WriteCopy copy -> copy.length();
                    case IoRequest.Settle _, IoRequest.TakeCopyPoint _ -> 0;
                    case IoRequest.Zero _,
                            IoRequest.Format _,
                            IoRequest.Flush _,
                            IoRequest.ChangeReservations _ ->
                            0;
                };
        if (bytesByVolume.getOrDefault(command.volume(), 0L) + more > volumeBytesMax
                || !node.tryAdd(command.association().id.host(), more)) {
            return false;
        }
        command.bytes = more;
        bytesByVolume.merge(command.volume(), more, Long::sum);
        return true;
    }

    void remove(PendingCommand command) {
        node.remove(command.association().id.host(), command.bytes);
        bytesByVolume.computeIfPresent(
                command.volume(), (_, sum) -> sum == command.bytes ? null : sum - command.bytes);
    }
}
