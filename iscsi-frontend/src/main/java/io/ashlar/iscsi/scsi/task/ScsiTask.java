package io.ashlar.iscsi.scsi.task;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A command as its handler sees it; the transport moves its data and status. Exactly one of {@link
 * #good}, {@link #goodWith}, {@link #check}, {@link #checkBehind}, {@link #status} and {@link
 * #abortedByOther} must be called, once. An aborted task ignores all further calls, and its
 * continuations do not run.
 */
public interface ScsiTask {
    /** Returns at least 16 bytes, padded with zeros. */
    byte[] cdb();

    /** The logical unit number as the initiator sent it. */
    long lun();

    /** Returns the initiator's expected Data-Out length in bytes; 0 for a read. */
    long offeredBytes();

    /** Whether its session has the task management functions of RFC 7144. */
    boolean hasQueries();

    /** Whether it has completed or was aborted. */
    boolean isOver();

    /** Whether other commands are in progress in this session. */
    boolean hasOtherTasks();

    /**
     * Receives up to {@code bytes} of data from the initiator, then runs {@code next}. That amount
     * is the command's transfer length, so call this once, before any {@link #submit}.
     */
    void receive(int bytes, Runnable next);

    /** Continues a command with its parameter list. */
    @FunctionalInterface
    interface ListHandler {
        void accept(byte[] list) throws Refusal;
    }

    /**
     * Like {@link #receive}, for a parameter list. One below {@code bytesMin} fails the command.
     */
    default void receiveList(int bytesMin, int bytes, ListHandler next) {
        receive(
                bytes,
                () -> {
                    byte[] list = received().toByteArray();
                    try {
                        if (list.length < bytesMin) {
                            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
                        }
                        next.accept(list);
                    } catch (Refusal refusal) {
                        check(refusal.sense());
                    }
                });
    }

    /** Returns the received data. Ownership of the array passes to the caller. */
    Payload received();

    /**
     * Runs {@code next} once memory for {@code bytes} of read data is reserved. This releases the
     * received data.
     */
    void reserve(int bytes, Runnable next);

    /** Submits an I/O. At most one at a time. */
    void submit(IoRequest request, Consumer<IoResult> done);

    /** Whether the reservations in this node's view allow this kind of access by this session. */
    boolean isPermitted(VolumeId volume, AccessKind kind);

    /** Reads the volume's reservations, linearizably. Empty if the cluster is unreachable. */
    void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done);

    /** Runs {@code next} once the host's use of the volume is recorded, or fails the task. */
    void use(VolumeId volume, Runnable next);

    /** Reports that the host addresses a LUN at which it sees no volume. */
    void onUnknownUnit();

    /** Reports that the host tests a path. */
    void onProbe();

    /** Looks up a copy point, as in {@link io.ashlar.volume.Association#copyPoint}. */
    void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done);

    /** Collects the volume's I/O totals from all nodes, within half a second. */
    void totals(VolumeId volume, Consumer<VolumeTotals> done);

    /**
     * Moves the volume's ownership to a node. Completes when that node is serving, or the move has
     * failed. Aborting the task does not cancel the move.
     */
    void move(VolumeId volume, NodeId target, Consumer<MoveResult> done);

    /** GOOD, without data for the initiator. */
    void good();

    /**
     * Sends GOOD early. The operation continues in the background until one of the completion
     * methods is called, which then sends nothing.
     */
    void goodAhead();

    /** Runs {@code next} after a delay, unless the task has completed by then. */
    void later(long nanos, Runnable next);

    /** GOOD with data for the initiator. */
    void goodWith(Payload data);

    /** Completes with data, truncated to the allocation length. */
    default void respond(byte[] data, long allocation) {
        int bytes = (int) Math.min(data.length, allocation);
        goodWith(Payload.of(data).slice(0, bytes));
    }

    /** CHECK CONDITION. */
    void check(Sense sense);

    /** CHECK CONDITION, after sending the valid part of the data. */
    void checkBehind(Payload data, Sense sense);

    /** A status that has no sense data. */
    void status(int status);

    /**
     * Completes a task that another I_T nexus aborted. Depending on TAS, SAM-5 section 5.3.1, it
     * gets TASK ABORTED, or no status and a unit attention.
     */
    void abortedByOther();
}
