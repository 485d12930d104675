package io.ashlar.volume.ingress;

import io.ashlar.common.LogMarkers;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.PieceSums;
import io.ashlar.common.trace.Steps;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.ingress.order.WriteRange;
import io.ashlar.volume.wire.Action;
import io.ashlar.volume.wire.ToIngress;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An outstanding host command. */
final class PendingCommand {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCommand.class);

    final ConnectionState connection;
    final long number;
    final IoRequest request;
    final int[] checksums;

    /** Set for a COMPARE AND WRITE. */
    final Comparisons.@Nullable Comparison comparison;

    /** The range that it modifies, or null. */
    final @Nullable WriteRange writeRange;

    /** Whether the host was answering pings when the command arrived. */
    final boolean answersPings;

    final long receivedNanos;

    private final Consumer<IoResult> done;

    // Owned by the volume shard:

    /** The arrival number of the newest tickets that it may use. */
    long stamp;

    /** It has passed the {@link WriteGate}. */
    boolean isForwarded;

    /** Whether this read is being retried. */
    boolean isRetried;

    @Nullable PartPlan plan;
    int partCount;
    int inFlight;
    @Nullable IoError error;

    /** Whether its result is final and about to be returned. */
    boolean isConcluded;

    /** Whether the final flush of a FUA write has been sent. */
    boolean isFlushSent;

    /**
     * Whether this node's other hosts have been, or are being, notified of its reservation change.
     */
    boolean areHostsNotified;

    /** Whether it is being aborted. No more parts are sent, and a control request completes it. */
    boolean isEnding;

    long bytes;
    long neededEpoch;
    long heldUntilNanos;
    final TreeMap<Integer, ToIngress.PartDone> results = new TreeMap<>();

    // Owned by the connection's shard:

    private boolean isAnswered;

    /** How long its data took to arrive, before {@link #receivedNanos}. */
    long hostDataNanos;

    PendingCommand(
            ConnectionState connection,
            long number,
            IoRequest request,
            int[] checksums,
            Comparisons.@Nullable Comparison comparison,
            long stamp,
            boolean answersPings,
            long receivedNanos,
            Consumer<IoResult> done) {
        this.connection = connection;
        this.number = number;
        this.request = request;
        this.checksums = checksums;
        this.comparison = comparison;
        this.stamp = stamp;
        this.writeRange = WriteRange.of(request);
        this.answersPings = answersPings;
        this.receivedNanos = receivedNanos;
        this.done = done;
    }

    VolumeId volume() {
        return request.volume();
    }

    AssociationState association() {
        return connection.association;
    }

    /** Completes the command, on the connection's shard. Only the first call has an effect. */
    void answer(IoResult result) {
        if (!isAnswered) {
            isAnswered = true;
            connection.port.onAnswered(this, result);
            done.accept(result);
        }
    }

    /** Describes it for the log of slow commands. */
    Steps.AtIngress step(ProcessId ingress, IoResult result) {
        String operation =
                switch (request) {
                    case IoRequest.Read _ -> "read";
                    case IoRequest.Write _ -> "write";
                    case IoRequest.OrWrite _ -> "or-write";
                    case IoRequest.CompareAndWrite _ -> "compare-and-write";
                    case IoRequest.Zero zero -> zero.deallocate() ? "trim" : "zero";
                    case IoRequest.WriteCopy _ -> "copy";
                    case IoRequest.Settle _ -> "settle";
                    case IoRequest.TakeCopyPoint _ -> "copy-point";
                    case IoRequest.Format _ -> "format";
                    case IoRequest.Flush _ -> "flush";
                    case IoRequest.ChangeReservations _ -> "reservation";
                };
        return new Steps.AtIngress(
                new Steps.CommandKey(ingress, association().number, number),
                association().id.host(),
                volume(),
                operation,
                request.offset(),
                request instanceof IoRequest.Settle ? 0 : request.bytes(),
                hostDataNanos,
                result instanceof IoResult.Failed(IoError error) ? error.name() : null);
    }

    private IoResult outcome(IoRequest.CompareAndWrite compare) {
        ToIngress.PartDone part = results.firstEntry().getValue();
        Payload found = part.data();
        if (found.length() == 0) {
            return IoResult.DONE;
        }
        if (part.checksums().length != 1
                || found.crc32c(0, found.length()) != part.checksums()[0]) {
            LOG.error(
                    LogMarkers.CORRUPTED_IN_TRANSIT,
                    "the miscompare data of {} was corrupted in transit; the host may retry",
                    this);
            return new IoResult.Failed(IoError.FENCED);
        }
        Payload wanted = compare.compared();
        int at =
                Arrays.mismatch(
                        found.array(),
                        found.offset(),
                        found.offset() + found.length(),
                        wanted.array(),
                        wanted.offset(),
                        wanted.offset() + wanted.length());
        return at < 0 ? new IoResult.Failed(IoError.INTERNAL) : new IoResult.Miscompared(at);
    }

    /**
     * Combines the parts' results. Checksums are verified here, where the data leaves the cluster.
     */
    IoResult assemble() {
        if (request instanceof IoRequest.CompareAndWrite compare) {
            return outcome(compare);
        }
        if (!(request instanceof IoRequest.Read read)) {
            return IoResult.DONE;
        }
        int length = 0;
        long offset = read.offset();
        int pieces = 0;
        for (ToIngress.PartDone part : results.values()) {
            int[] sums = PartPlan.checksums(offset + length, part.data());
            if (!Arrays.equals(sums, part.checksums())) {
                LOG.error(
                        LogMarkers.CORRUPTED_IN_TRANSIT,
                        "data of {} was corrupted in transit; the host may retry",
                        read);
                return new IoResult.Failed(IoError.FENCED);
            }
            pieces += sums.length;
            length += part.data().length();
        }
        if (length != read.length() || pieces != Action.pieces(offset, length)) {
            LOG.error("{} gave {} bytes", read, length);
            return new IoResult.Failed(IoError.INTERNAL);
        }
        return new IoResult.Done(joined(offset, length, pieces));
    }

    /**
     * Joins the data, attaching the verified checksums, from which the host's digest is computed.
     */
    private Payload joined(long offset, int length, int pieces) {
        if (results.size() == 1) {
            ToIngress.PartDone part = results.firstEntry().getValue();
            Payload data = part.data();
            return data.with(new PieceSums(data.offset(), length, offset, part.checksums()));
        }
        byte[] whole = new byte[length];
        int[] sums = new int[pieces];
        int at = 0;
        int piece = 0;
        for (ToIngress.PartDone part : results.values()) {
            part.data().copyTo(0, whole, at, part.data().length());
            at += part.data().length();
            System.arraycopy(part.checksums(), 0, sums, piece, part.checksums().length);
            piece += part.checksums().length;
        }
        return Payload.of(whole, new PieceSums(0, length, offset, sums));
    }
}
