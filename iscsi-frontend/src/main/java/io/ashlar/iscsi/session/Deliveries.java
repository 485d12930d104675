package io.ashlar.iscsi.session;

import io.ashlar.iscsi.pdu.DataOutPdu;
import io.ashlar.iscsi.pdu.InitiatorPdu;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.iscsi.pdu.NopOutPdu;
import io.ashlar.iscsi.pdu.ScsiCommandPdu;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.pdu.TextRequestPdu;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Tracks which statuses the initiator has received: those whose StatSN is below an ExpStatSN that
 * it sent (RFC 7143 section 4.2.2.3). Reports delivered COMPARE AND WRITE statuses to the volume.
 * Owned by the session's shard.
 */
final class Deliveries {
    /** Maximum number of tracked statuses; beyond it, the oldest is never reported as delivered. */
    private static final int WAITING_MAX = 256;

    private record Status(int statSn, long command) {}

    private final ArrayDeque<Status> waiting = new ArrayDeque<>(0);
    private final LongConsumer delivered;
    private int expStatSn;

    /**
     * @param delivered receives the volume's number for the command
     */
    Deliveries(LongConsumer delivered) {
        this.delivered = delivered;
    }

    /** Records a status that is being sent. */
    void onStatus(int statSn, long command) {
        waiting.addLast(new Status(statSn, command));
        if (waiting.size() > WAITING_MAX) {
            waiting.removeFirst();
        }
    }

    /**
     * Whether the initiator has acknowledged all statuses that were sent.
     *
     * @param nextStatSn the StatSN of the next one
     */
    boolean isComplete(int nextStatSn) {
        return nextStatSn - expStatSn <= 0;
    }

    /** Processes a PDU's ExpStatSN; called before the PDU is acted on. */
    void onPdu(InitiatorPdu pdu) {
        switch (pdu) {
            case ScsiCommandPdu command -> confirm(command.expStatSn());
            case DataOutPdu data -> confirm(data.expStatSn());
            case NopOutPdu nop -> confirm(nop.expStatSn());
            case TaskManagementRequestPdu request -> confirm(request.expStatSn());
            case TextRequestPdu text -> confirm(text.expStatSn());
            case LogoutRequestPdu logout -> confirm(logout.expStatSn());
            default -> {}
        }
    }

    /** Serial number arithmetic: numbers wrap around. */
    private void confirm(int confirmed) {
        expStatSn = confirmed;
        for (Status next = waiting.peek();
                next != null && confirmed - next.statSn > 0;
                next = waiting.peek()) {
            waiting.remove();
            delivered.accept(next.command);
        }
    }
}
