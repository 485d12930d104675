package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.volume.Reset;
import org.jspecify.annotations.Nullable;

/** A message from an ingress to a volume's owner. */
public sealed interface ToOwner extends PeerMessage {
    VolumeId volume();

    /** Maximum host name length in bytes of UTF-8. iSCSI and NVMe names both have at most 223. */
    int HOST_BYTES_MAX = 256;

    /**
     * A part of a host command. The ids are assigned by the ingress process, which never reuses
     * them.
     *
     * @param part the part's id
     * @param association the association's id
     * @param connection the id of the connection on which it arrived
     * @param command the id of its command
     * @param host the host's name
     * @param initiatorPort the initiator port of its association
     * @param volume the volume
     * @param isFirst whether it is its command's first part, by which the command is counted
     * @param stamp its stamp for the addressed owner
     * @param former its stamp for the previous owner, if that one handed the volume over
     * @param action the operation
     */
    @Encoded(type = 0x0400, values = Values.class)
    record Part(
            long part,
            long association,
            long connection,
            long command,
            @Max(HOST_BYTES_MAX) String host,
            @Max(ReservationCodec.PORT_BYTES_MAX) String initiatorPort,
            VolumeId volume,
            boolean isFirst,
            Stamp stamp,
            @Nullable Stamp former,
            Action action)
            implements ToOwner, PartCodec {

        @Override
        public Flow flow() {
            return Flow.ofParts(volume);
        }
    }

    /** The parts that a {@link Control} covers. */
    enum Scope {
        /** The ingress's parts up to an id, whose replies may have been lost. */
        SETTLE(1),
        /** One command, which the host is aborting. */
        ABORT(2),
        /** All parts of a closed connection. */
        CONNECTION(3),
        /** All parts of a closing association. */
        ASSOCIATION(4),
        /** All parts, for a logical unit reset. */
        RESET(5),
        /** All parts, for a hard reset. */
        TARGET_RESET(6),
        /** All parts, for a power-on reset. */
        POWER_ON_RESET(7),
        /** All parts, without a reset. */
        CLEAR(8),
        /** All parts of an association, which stays open but loses its SPC-2 reservation. */
        NEXUS(9);

        final int code;

        Scope(int code) {
            this.code = code;
        }

        /** Returns the scope for a reset. */
        public static Scope of(Reset reset) {
            return switch (reset) {
                case LOGICAL_UNIT -> RESET;
                case TARGET -> TARGET_RESET;
                case POWER_ON -> POWER_ON_RESET;
            };
        }

        /** Returns the kind of reset, or null. */
        public @Nullable Reset reset() {
            return switch (this) {
                case RESET -> Reset.LOGICAL_UNIT;
                case TARGET_RESET -> Reset.TARGET;
                case POWER_ON_RESET -> Reset.POWER_ON;
                case SETTLE, ABORT, CONNECTION, ASSOCIATION, CLEAR, NEXUS -> null;
            };
        }

        /** Whether it covers the commands of all associations. */
        public boolean isOfAll() {
            return this == CLEAR || reset() != null;
        }

        /**
         * Whether the reply guarantees to a host that a command will not take effect on any path.
         */
        public boolean isPromise() {
            return this == ABORT || this == NEXUS || isOfAll();
        }
    }

    /**
     * Drops the covered parts that are not issued, and requests a reply once the issued ones have
     * completed.
     *
     * @param id the request's id; it is resent until answered
     * @param subject a part id for SETTLE, a command id for ABORT, a connection id for CONNECTION,
     *     else 0
     */
    @Encoded(type = 0x0401, values = Values.class)
    record Control(
            long id,
            VolumeId volume,
            Scope scope,
            @Max(HOST_BYTES_MAX) String host,
            long association,
            long subject)
            implements ToOwner, ControlCodec {

        /**
         * Asks the owner to confirm that all unmapped hosts are fenced. It is encoded as an abort
         * without a host, which every release decodes, so it works before an upgrade is finalized.
         * An owner that lacks the rule aborts nothing, and confirms.
         */
        public static Control unmapFence(long id, VolumeId volume) {
            return new Control(id, volume, Scope.ABORT, "", 0, 0);
        }

        public boolean isUnmapFence() {
            return scope == Scope.ABORT && host.isEmpty();
        }

        public Control with(Scope other) {
            return new Control(id, volume, other, host, association, subject);
        }
    }

    /**
     * A host has answered a ping on a connection.
     *
     * @param ownerIncarnation the owner process that issued the tick
     * @param tick the newest tick that the ingress held when it sent the ping
     */
    @Encoded(type = 0x0402, values = Values.class)
    record Pong(
            VolumeId volume,
            @Max(HOST_BYTES_MAX) String host,
            long connection,
            long ownerIncarnation,
            long tick)
            implements ToOwner, PongCodec {}

    /**
     * Asks the owner to move the volume.
     *
     * @param id of this request; answered by {@link ToIngress.MoveAnswer}
     */
    @Encoded(type = 0x0403, values = Values.class)
    record Move(long id, VolumeId volume, NodeId target) implements ToOwner, MoveCodec {}

    /**
     * Requests that the owner drain and hold a volume for a layer change. Answered by {@link
     * ToIngress.BarrierAnswer}.
     *
     * @param id the request's id
     * @param isOver the change was abandoned or rejected, so the owner resumes; not answered
     */
    @Encoded(type = 0x0404, values = Values.class)
    record Barrier(long id, VolumeId volume, boolean isOver) implements ToOwner, BarrierCodec {}

    /**
     * Confirms that the sender's hosts were notified of a reset and all earlier ones.
     *
     * @param accessEpoch from the {@link ToIngress.VolumeReset}
     * @param number from the same message
     */
    @Encoded(type = 0x0405, values = Values.class)
    record ResetConfirmed(VolumeId volume, long accessEpoch, long number)
            implements ToOwner, ResetConfirmedCodec {}

    /**
     * Requests the process's I/O totals for a volume that it owns or has owned.
     *
     * @param id the request's id; answered by {@link ToIngress.Counted}
     */
    @Encoded(type = 0x0406, values = Values.class)
    record Count(long id, VolumeId volume) implements ToOwner, CountCodec {

        @Override
        public Flow flow() {
            return Flow.PROBES;
        }
    }
}
