package io.ashlar.common.trace;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import org.jspecify.annotations.Nullable;

/**
 * The timings of a command at the ingress, the owner and the placement group. They share keys, so
 * messages carry no trace data.
 */
public final class Steps {
    /** The commands that an ingress keeps per interval. */
    public static final int COMMANDS = 16;

    /**
     * The steps that owners and groups keep per interval; more, since a command may have several.
     */
    public static final int PARTS = 48;

    private Steps() {}

    /** Identifies a command in the cluster. */
    public record CommandKey(ProcessId ingress, long association, long command) {
        public String text() {
            return ingress.node().value()
                    + "/"
                    + ingress.incarnation()
                    + "/"
                    + association
                    + "/"
                    + command;
        }
    }

    /** Identifies a request to a group, together with its time. */
    public record RequestKey(VolumeId volume, long chunk, int firstBlock, boolean isRead) {
        public String text() {
            return volume.value() + "/" + chunk + "/" + firstBlock + (isRead ? "/r" : "/w");
        }
    }

    /**
     * A command, from its first byte to its result.
     *
     * @param error null if it succeeded
     */
    public record AtIngress(
            CommandKey key,
            String host,
            VolumeId volume,
            String operation,
            long offset,
            long bytes,
            long hostDataNanos,
            @Nullable String error) {}

    /**
     * A part of a command.
     *
     * @param groupNanos the time that it waited for its placement group
     */
    public record AtOwner(CommandKey command, RequestKey request, long groupNanos) {}

    /**
     * A request to a group.
     *
     * @param last the node of the replica that answered last
     * @param lastDevice null for a replica that is catching up
     */
    public record AtGroup(
            RequestKey request,
            PgId group,
            long deviceNanos,
            long copiesNanos,
            NodeId last,
            @Nullable DeviceId lastDevice) {}
}
