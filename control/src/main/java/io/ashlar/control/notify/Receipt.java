package io.ashlar.control.notify;

import io.ashlar.control.core.ChangeRequest;
import io.ashlar.metadata.model.Limits;
import java.util.List;

/**
 * The result of an attempt to send.
 *
 * @param problem the error message, without secrets; empty if everybody got the message
 * @param deferred the recipients of e-mail that the server has asked to try later
 * @param isAnyRejected whether it has refused a recipient permanently
 */
record Receipt(Status status, String problem, List<String> deferred, boolean isAnyRejected) {
    static final Receipt DELIVERED = new Receipt(Status.DELIVERED, "", List.of(), false);

    enum Status {
        /** To at least one recipient. */
        DELIVERED,
        FAILED,
        /** The whole message was sent, and no answer came. */
        UNCONFIRMED
    }

    Receipt {
        problem =
                ChangeRequest.printable(
                        problem.strip().replaceAll("\\s+", " "), Limits.EVENT_TEXT_MAX);
    }

    static Receipt failed(String problem) {
        return new Receipt(Status.FAILED, problem, List.of(), false);
    }

    static Receipt unconfirmed(String problem) {
        return new Receipt(
                Status.UNCONFIRMED, problem + "; the message may have arrived", List.of(), false);
    }

    boolean isDelivered() {
        return status == Status.DELIVERED;
    }
}
