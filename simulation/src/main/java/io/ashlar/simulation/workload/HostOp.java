package io.ashlar.simulation.workload;

import io.ashlar.common.data.Payload;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.initiator.HostPath;
import io.ashlar.volume.IoRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One application request on a host, retried until it completes or is abandoned. */
final class HostOp {
    /** The host's error recovery for an attempt that timed out. */
    enum Escalation {
        NONE,
        ABORTING,
        RESETTING
    }

    private static final long CHUNK_BYTES = 64 * 1024;

    final List<Region> parts;
    final boolean write;
    final IoRequest request;
    final List<Operation> operations;
    final Runnable then;
    int tries;
    long tag;
    @Nullable HostPath path;
    Escalation escalation = Escalation.NONE;
    boolean over;

    /** The path on which the original command was answered; null if another host sent it. */
    @Nullable HostPath firstBy;

    /** Whether any attempt used another path than that. */
    boolean strayed;

    /** Whether another write to the same region was in flight with it. */
    boolean overlapped;

    /** The expected result of a COMPARE AND WRITE; null for any other command. */
    final @Nullable Boolean mustMatch;

    private HostOp(
            List<Region> parts,
            boolean write,
            IoRequest request,
            List<Operation> operations,
            @Nullable Boolean mustMatch,
            Runnable then) {
        this.mustMatch = mustMatch;
        this.parts = parts;
        this.write = write;
        this.request = request;
        this.operations = operations;
        this.then = then;
    }

    static HostOp read(Ledger ledger, String host, List<Region> parts, Runnable then) {
        Region first = parts.getFirst();
        return new HostOp(
                parts,
                false,
                new IoRequest.Read(first.volume(), offset(first), length(parts)),
                ledger.begin(parts, false, 0, host),
                null,
                then);
    }

    static HostOp write(Ledger ledger, String host, List<Region> parts, Runnable then) {
        Region first = parts.getFirst();
        long value = ledger.newValue();

        return new HostOp(
                parts,
                true,
                new IoRequest.Write(
                        first.volume(), offset(first), Region.contents(parts, value), false),
                ledger.begin(parts, true, value, host),
                null,
                then);
    }

    /**
     * ORWRITE of a region whose value its only writer knows. The result is a new value, which shows
     * whether all former bits were kept.
     *
     * @param bits not all set in the current value
     */
    static HostOp or(
            Ledger ledger, String host, Region part, long holds, long bits, Runnable then) {
        Payload data = Region.contents(List.of(part), bits);
        return new HostOp(
                List.of(part),
                true,
                new IoRequest.OrWrite(part.volume(), offset(part), data),
                ledger.begin(
                        List.of(part), true, holds | bits, host + " sets " + bits + " of " + holds),
                null,
                then);
    }

    static HostOp trim(Ledger ledger, String host, List<Region> parts, Runnable then) {
        Region first = parts.getFirst();
        return new HostOp(
                parts,
                true,
                new IoRequest.Zero(first.volume(), offset(first), length(parts), true),
                ledger.begin(parts, true, 0, host),
                null,
                then);
    }

    /** COMPARE AND WRITE of a region whose value its only writer knows. */
    static HostOp compare(Ledger ledger, String host, Region part, long holds, Runnable then) {
        long value = ledger.newValue();
        return new HostOp(
                List.of(part),
                true,
                comparison(part, holds, value),
                ledger.begin(List.of(part), true, value, host + " compares " + holds),
                true,
                then);
    }

    /** Resends a COMPARE AND WRITE that has succeeded, which must change nothing. */
    static HostOp compareAgain(Ledger.Compared done, @Nullable HostPath by, Runnable then) {
        HostOp op = new HostOp(List.of(done.part()), false, done.request(), List.of(), false, then);
        op.firstBy = by;
        return op;
    }

    private static IoRequest comparison(Region part, long holds, long value) {
        Payload compared = Region.contents(List.of(part), holds);
        Payload data = Region.contents(List.of(part), value);
        return new IoRequest.CompareAndWrite(part.volume(), offset(part), compared, data);
    }

    private static long offset(Region first) {
        return first.chunk() * CHUNK_BYTES + first.offset();
    }

    private static int length(List<Region> parts) {
        return parts.getLast().end() - parts.getFirst().offset();
    }

    /** Whether it is an ORWRITE. */
    boolean setsBits() {
        return request instanceof IoRequest.OrWrite;
    }

    /** The volume offset just past its end. */
    long end() {
        return offset(parts.getFirst()) + length(parts);
    }

    boolean touches(List<Region> others) {
        return parts.stream().anyMatch(others::contains);
    }

    /** The values of its parts in what was read. */
    List<Long> values(Payload data) {
        int from = parts.getFirst().offset();
        return parts.stream().map(part -> part.value(data, part.offset() - from)).toList();
    }

    @Override
    public String toString() {
        return operations.isEmpty() ? "the same of " + parts : operations.toString();
    }
}
