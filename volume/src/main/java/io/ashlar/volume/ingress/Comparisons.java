package io.ashlar.volume.ingress;

import io.ashlar.common.ProcessId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * An association's COMPARE AND WRITE state: which commands may be retries, and which responses the
 * host has not confirmed (ADR 9). Thread-safe.
 *
 * <p>A host retries a command if it gets no response, or one with an unknown outcome. Until either
 * happens, two commands of one association are distinct. Afterwards, the association counts as a
 * new origin.
 *
 * <p>The ingress is the first to learn that the host has received a response. Until that command's
 * mark is settled, each later command for the same block declares that it is not a retry of it.
 */
final class Comparisons {
    /** Maximum unconfirmed responses. Beyond this, the oldest marks are never settled. */
    private static final int UNCONFIRMED_MAX = 256;

    /** Maximum marks waiting to be settled. Beyond this, the oldest are never settled. */
    private static final int UNSETTLED_MAX = 256;

    /**
     * The metadata sent with a COMPARE AND WRITE.
     *
     * @param mark this command's mark, without an offset yet
     * @param answered the newest {@value CompareMark#ANSWERED_MAX} earlier commands for the same
     *     block whose responses the host has received, and whose marks may still exist
     */
    record Comparison(CompareMark mark, List<CompareMark.Command> answered) {}

    private final String host;
    private final ProcessId ingress;
    private final long association;
    private long failures;
    private final SequencedMap<Long, IoRequest.Settle> unconfirmed = new LinkedHashMap<>();
    private final SequencedMap<Long, IoRequest.Settle> unsettled = new LinkedHashMap<>();

    Comparisons(String host, ProcessId ingress, long association) {
        this.host = host;
        this.ingress = ingress;
        this.association = association;
    }

    /** Builds the metadata for a new command. */
    synchronized Comparison comparison(IoRequest.CompareAndWrite request, long command) {
        CompareMark mark =
                CompareMark.of(host, request.compared(), request.data(), origin(), command);
        List<CompareMark.Command> answered =
                unsettled.reversed().values().stream()
                        .filter(each -> each.volume().equals(request.volume()))
                        .filter(each -> each.offset() == request.offset())
                        .limit(CompareMark.ANSWERED_MAX)
                        .map(each -> each.mark().ofCommand())
                        .toList();
        return new Comparison(mark, answered);
    }

    /** Returns a value that differs for every process, association and failure count. */
    private long origin() {
        byte[] name =
                (ingress.node() + "/" + ingress.incarnation() + "/" + association + "/" + failures)
                        .getBytes(StandardCharsets.UTF_8);
        return CompareMark.of(host, Payload.of(name), Payload.zeros(512), 0, 0).operandsHigh();
    }

    /** Records a command's result. */
    void onAnswered(PendingCommand command, IoResult result) {
        Comparison comparison = command.comparison;
        if (comparison == null || !(command.request instanceof IoRequest.CompareAndWrite compare)) {
            return;
        }
        onAnswered(
                command.number,
                new IoRequest.Settle(compare.volume(), compare.offset(), comparison.mark()),
                result);
    }

    private synchronized void onAnswered(long command, IoRequest.Settle settle, IoResult result) {
        switch (result) {
            case IoResult.Done _ -> {
                unconfirmed.put(command, settle);
                if (unconfirmed.size() > UNCONFIRMED_MAX) {
                    unconfirmed.pollFirstEntry();
                }
            }
            case IoResult.Failed _ -> failures++;
            case IoResult.Miscompared _, IoResult.CopyPointTaken _ -> {}
        }
    }

    /** Records that the host aborted a command, which may already have executed. */
    synchronized void onAborted() {
        failures++;
    }

    /** Returns the settle request for a command whose response the host has received, or null. */
    synchronized IoRequest.@Nullable Settle onDelivered(long command) {
        IoRequest.Settle settle = unconfirmed.remove(command);
        if (settle != null) {
            unsettled.put(command, settle);
            if (unsettled.size() > UNSETTLED_MAX) {
                unsettled.pollFirstEntry();
            }
        }
        return settle;
    }

    /**
     * Handles the result of a settle request.
     *
     * @return whether to retry it
     */
    synchronized boolean isUnsettled(IoRequest.Settle settle, IoResult result) {
        boolean isOver =
                switch (result) {
                    case IoResult.Done _, IoResult.Miscompared _, IoResult.CopyPointTaken _ -> true;
                    case IoResult.Failed(var error) ->
                            error == IoError.NO_SUCH_VOLUME || error == IoError.OUT_OF_RANGE;
                };
        long command = settle.mark().command();
        if (isOver) {
            unsettled.remove(command);
        }
        return unsettled.containsKey(command);
    }
}
