package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.ReservationChange;
import java.util.List;

/**
 * One command for a volume. Offsets and lengths are bytes and multiples of the volume's logical
 * block. Lengths are at most {@link #TRANSFER_BYTES_MAX} for commands that transfer data.
 */
public sealed interface IoRequest {
    /** Maximum bytes per read or write. Front ends report it as their maximum transfer length. */
    int TRANSFER_BYTES_MAX = 8 * 1024 * 1024;

    /** Maximum ranges per copy. */
    int RANGES_MAX = 64;

    VolumeId volume();

    /** The first byte that it addresses; 0 if it has no single range. */
    default long offset() {
        return 0;
    }

    /** The bytes that it addresses; 0 if it has no single range. */
    default long bytes() {
        return switch (this) {
            case Read read -> read.length();
            case Write write -> write.data().length();
            case OrWrite or -> or.data().length();
            case CompareAndWrite compare -> compare.data().length();
            case Settle settle -> settle.mark().length();
            case Zero zero -> zero.length();
            case WriteCopy copy -> copy.length();
            case TakeCopyPoint _, Format _, Flush _, ChangeReservations _ -> 0;
        };
    }

    /** Reads {@code length} bytes. Unwritten ranges read as zeros. */
    record Read(VolumeId volume, long offset, int length) implements IoRequest {}

    /**
     * Writes {@code data}. With {@code forceUnitAccess}, it is durable on completion regardless of
     * the volume's durability setting.
     */
    record Write(VolumeId volume, long offset, Payload data, boolean forceUnitAccess)
            implements IoRequest {}

    /**
     * ORs {@code data} into the existing contents. Atomic within each aligned {@link
     * VolumeInfo#atomicBytes} unit, and durable on completion.
     */
    record OrWrite(VolumeId volume, long offset, Payload data) implements IoRequest {}

    /**
     * Atomically writes {@code data} if the contents equal {@code compared}, and otherwise returns
     * {@link IoResult.Miscompared}. Both are one logical block long. Durable on completion.
     */
    record CompareAndWrite(VolumeId volume, long offset, Payload compared, Payload data)
            implements IoRequest {}

    /**
     * Clears the mark of a {@link CompareAndWrite} whose response the host has received. Generated
     * from {@link HostConnection#delivered}, never by a front end.
     */
    record Settle(VolumeId volume, long offset, CompareMark mark) implements IoRequest {}

    /**
     * Zeroes a range of any length within the volume. With {@code deallocate}, the space of whole
     * blocks is freed.
     */
    record Zero(VolumeId volume, long offset, long length, boolean deallocate)
            implements IoRequest {}

    /**
     * Creates a copy point for these ranges, and returns {@link IoResult.CopyPointTaken}. Like a
     * read, it includes all previously acknowledged writes.
     *
     * @param ranges between 1 and {@link #RANGES_MAX}
     */
    record TakeCopyPoint(VolumeId volume, List<ByteRange> ranges) implements IoRequest {}

    /**
     * Copies from a copy point of this or another volume, without passing the data through the
     * front end. The front end must check that the host may read the source.
     *
     * @param length the bytes to write, at most {@link #TRANSFER_BYTES_MAX}; padded with zeros if
     *     the ranges are shorter
     * @param ranges the source ranges in order, at most {@link #RANGES_MAX}
     */
    record WriteCopy(
            VolumeId volume, long offset, int length, CopyPoint source, List<ByteRange> ranges)
            implements IoRequest {}

    /**
     * Atomically zeroes and deallocates the whole volume, whatever its size. Snapshots are kept.
     * Concurrent commands are briefly held.
     */
    record Format(VolumeId volume) implements IoRequest {}

    /** Makes all previously acknowledged writes durable. */
    record Flush(VolumeId volume) implements IoRequest {}

    /**
     * Changes the volume's reservations. Completes once the change applies on every node: no
     * command that it forbids can take effect, and after a preempt and abort, none of the preempted
     * commands remains.
     */
    record ChangeReservations(VolumeId volume, ReservationChange change) implements IoRequest {}
}
