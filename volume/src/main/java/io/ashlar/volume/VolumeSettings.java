package io.ashlar.volume;

import io.ashlar.common.Check;
import io.ashlar.metadata.failover.FailoverTimers;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * The timeouts and limits of a {@code VolumeNode}. All must be positive.
 *
 * @param ticketInterval how often an owner issues a new ticket
 * @param heartbeatInterval how often a node sends its newest ticket, which is also its heartbeat,
 *     under the standard failover timers
 * @param ageMax the age bound (docs/dev/protocol.md, "Tickets"): an older command is rejected
 *     instead of issued. Well below hosts' command timeouts
 * @param ownerSilenceMax an owner that is unreachable for this long loses its volumes, under the
 *     standard failover timers
 * @param pathSilenceMax a node that is unreachable for this long is reported as an unavailable path
 * @param answerHoldMax how long a rejection is delayed while waiting for a fresh ticket
 * @param pingAnswerMax how long a rejection is delayed while waiting for the host's ping reply
 * @param busyRetry the delay before retrying a request that a group could not accept
 * @param receiveBufferBytes the current maximum receive buffer of a host connection, which an
 *     administrator may raise at any time. Called frequently, from any thread
 * @param nodeBytesMax maximum in-flight command data through this node; further commands wait
 * @param hostBytesMax the same limit per host
 * @param volumeBytesMax the same limit per volume
 * @param nodeCommandsMax maximum in-flight commands through this node as ingress
 * @param commandPartsMax maximum in-flight parts per command
 * @param ownedBytesMax maximum queued or in-flight write data at this node as owner, over all
 *     volumes; reads for other nodes get half as much
 * @param ownedPartsMax maximum queued or in-flight parts per volume at its owner
 * @param waitingPartsMax maximum parts per connection that wait for a ping reply
 * @param hostsMax maximum hosts per volume that its owner tracks
 * @param installsMax maximum groups per volume that are fenced concurrently
 * @param lowSpacePercent hosts are warned when the fullest device has at most this share free
 * @param moves the settings for planned moves
 */
@RecordBuilder
public record VolumeSettings(
        Duration ticketInterval,
        Duration heartbeatInterval,
        Duration ageMax,
        Duration ownerSilenceMax,
        Duration pathSilenceMax,
        Duration answerHoldMax,
        Duration pingAnswerMax,
        Duration busyRetry,
        IntSupplier receiveBufferBytes,
        long nodeBytesMax,
        long hostBytesMax,
        long volumeBytesMax,
        int nodeCommandsMax,
        int commandPartsMax,
        long ownedBytesMax,
        int ownedPartsMax,
        int waitingPartsMax,
        int hostsMax,
        int installsMax,
        int lowSpacePercent,
        MoveSettings moves)
        implements VolumeSettingsBuilder.With {
    private static final long MIB = 1024 * 1024;

    /** The default without real sockets. A node queries its kernel. */
    private static final int RECEIVE_BUFFER_BYTES = (int) (6 * MIB);

    public VolumeSettings {
        Check.argument(
                ageMax.compareTo(ticketInterval.multipliedBy(2)) > 0,
                "ageMax %s must be more than two ticket intervals of %s",
                ageMax,
                ticketInterval);
        Check.argument(
                ownerSilenceMax.compareTo(heartbeatInterval.multipliedBy(2)) > 0,
                "ownerSilenceMax %s must be more than two heartbeat intervals of %s",
                ownerSilenceMax,
                heartbeatInterval);
        Check.argument(
                nodeBytesMax > 0 && hostBytesMax > 0 && volumeBytesMax > 0, "limits are positive");
        Check.argument(
                nodeCommandsMax > 0
                        && commandPartsMax > 0
                        && ownedBytesMax > 0
                        && ownedPartsMax > 0
                        && waitingPartsMax > 0
                        && hostsMax > 0
                        && installsMax > 0,
                "limits are positive");
    }

    /** Returns the defaults, for a node of the reference size. */
    public static VolumeSettings defaults() {
        return new VolumeSettings(
                Duration.ofSeconds(1),
                Duration.ofMillis(250),
                Duration.ofSeconds(8),
                Duration.ofSeconds(2),
                Duration.ofSeconds(3),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                Duration.ofMillis(200),
                () -> RECEIVE_BUFFER_BYTES,
                512 * MIB,
                128 * MIB,
                128 * MIB,
                16_384,
                16,
                1024 * MIB,
                16_384,
                4_096,
                4_096,
                64,
                15,
                MoveSettings.defaults());
    }

    /** How often a node sends its ticket under the given timers, in nanoseconds. */
    public long heartbeatNanos(FailoverTimers timers) {
        return timers == FailoverTimers.STANDARD
                ? heartbeatInterval.toNanos()
                : timers.heartbeatNanos();
    }

    /** After how long an unreachable owner loses its volumes under the given timers. */
    public long ownerSilenceNanos(FailoverTimers timers) {
        return timers == FailoverTimers.STANDARD ? ownerSilenceMax.toNanos() : timers.graceNanos();
    }

    /** Returns a copy with every memory limit capped at {@code bytesMax}. */
    public VolumeSettings withBytesMax(long bytesMax) {
        return with().nodeBytesMax(Math.min(nodeBytesMax, bytesMax))
                .hostBytesMax(Math.min(hostBytesMax, bytesMax))
                .volumeBytesMax(Math.min(volumeBytesMax, bytesMax))
                .ownedBytesMax(Math.min(ownedBytesMax, bytesMax))
                .build();
    }
}
