package io.ashlar.iscsi.session;

import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.NopInPdu;
import java.util.ArrayList;
import java.util.List;

/**
 * NOP-Ins of the target, RFC 7143 section 11.19. At most one is in flight. Requests made in the
 * meantime share the next one, because a reply to an earlier ping proves nothing about the time of
 * the request.
 */
final class Pings {
    private final Connection connection;
    private List<Runnable> asked = new ArrayList<>();
    private List<Runnable> waiting = new ArrayList<>();
    private boolean inFlight;
    private int tag;

    Pings(Connection connection) {
        this.connection = connection;
    }

    boolean isInProgress() {
        return inFlight;
    }

    /** Sends a ping; {@code answered} runs on the reply, or when the connection closes. */
    void request(Runnable answered) {
        if (inFlight) {
            waiting.add(answered);
        } else {
            asked.add(answered);
            send();
        }
    }

    void onAnswer(int targetTransferTag) {
        if (!inFlight || targetTransferTag != tag) {
            return;
        }
        inFlight = false;
        List<Runnable> answered = asked;
        asked = waiting;
        waiting = new ArrayList<>();
        if (!asked.isEmpty()) {
            send();
        }
        answered.forEach(Runnable::run);
    }

    /** The connection has closed: completes all waiting requests. */
    void end() {
        List<Runnable> all = new ArrayList<>(asked);
        all.addAll(waiting);
        asked = new ArrayList<>();
        waiting = new ArrayList<>();
        all.forEach(Runnable::run);
    }

    private void send() {
        inFlight = true;
        tag = connection.session().nextTransferTag();
        connection.send(
                new NopInPdu(
                        0,
                        Bhs.RESERVED_TAG,
                        tag,
                        connection.peekStatSn(),
                        connection.session().expCmdSn(),
                        connection.session().maxCmdSn()));
    }
}
