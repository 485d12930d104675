package io.ashlar.iscsi.session;

import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.iscsi.login.FullFeatureKeys;
import io.ashlar.iscsi.login.TextKeys;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.RejectPdu;
import io.ashlar.iscsi.pdu.TextRequestPdu;
import io.ashlar.iscsi.pdu.TextResponsePdu;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.Portal;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Text requests in the full feature phase, RFC 7143 section 6.4: SendTargets (appendix C), and
 * MaxRecvDataSegmentLength. A long response is sent in parts, each triggered by an empty request.
 */
final class TextExchange {
    private final Connection connection;
    private final TargetContext target;
    private final boolean discovery;
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private byte[] unsent = new byte[0];
    private int unsentFrom;
    private int parts;
    private int tag = Bhs.RESERVED_TAG;

    TextExchange(Connection connection, TargetContext target, boolean discovery) {
        this.connection = connection;
        this.target = target;
        this.discovery = discovery;
    }

    void onRequest(TextRequestPdu request, byte[] data) {
        boolean goesOn = request.targetTransferTag() != Bhs.RESERVED_TAG;
        if (goesOn && request.targetTransferTag() != tag) {
            connection.reject(RejectPdu.INVALID_PDU_FIELD);
            return;
        }
        if (!goesOn) {
            // a new exchange ends the former one, section 11.10.4
            text.reset();
            parts = 0;
            unsentFrom = unsent.length;
        }
        if (text.size() + data.length > target.login().textBytesMax()
                || (request.continued() && ++parts > target.login().requestsMax())) {
            end();
            connection.reject(RejectPdu.OUT_OF_RESOURCES);
            return;
        }
        text.writeBytes(data);
        if (request.continued()) {
            tag = connection.session().nextTransferTag();
            send(request, false, false, Payload.EMPTY);
            return;
        }
        if (unsentFrom == unsent.length) {
            try {
                unsent = answer(TextKeys.parse(text.toByteArray(), text.size()));
            } catch (WireFormatException notText) {
                end();
                connection.reject(RejectPdu.PROTOCOL_ERROR);
                return;
            }
            unsentFrom = 0;
            text.reset();
        }
        sendPart(request);
    }

    /** Discards the current exchange. */
    private void end() {
        text.reset();
        unsent = new byte[0];
        unsentFrom = 0;
        tag = Bhs.RESERVED_TAG;
    }

    private void sendPart(TextRequestPdu request) {
        int bytes = Math.min(unsent.length - unsentFrom, connection.segmentBytesMax());
        Payload part = Payload.of(unsent).slice(unsentFrom, bytes);
        unsentFrom += bytes;
        boolean more = unsentFrom < unsent.length;
        boolean last = !more && request.last();
        tag = last ? Bhs.RESERVED_TAG : connection.session().nextTransferTag();
        send(request, last, more, part);
    }

    private void send(TextRequestPdu request, boolean last, boolean more, Payload part) {
        connection.send(
                new TextResponsePdu(
                        last,
                        more,
                        request.lun(),
                        request.initiatorTaskTag(),
                        tag,
                        connection.nextStatSn(),
                        connection.session().expCmdSn(),
                        connection.session().maxCmdSn()),
                part);
    }

    private byte[] answer(SequencedMap<String, String> keys) {
        StringBuilder answer = new StringBuilder();
        for (Map.Entry<String, String> key : keys.entrySet()) {
            switch (key.getKey()) {
                case "SendTargets" -> sendTargets(key.getValue(), answer);
                case FullFeatureKeys.SEGMENT_LENGTH -> {
                    int bytes = FullFeatureKeys.segmentLength(key.getValue());
                    if (bytes < 0) {
                        TextKeys.append(answer, key.getKey(), "Reject");
                    } else {
                        connection.segmentBytesMax(bytes);
                    }
                }
                default -> {
                    String reply = FullFeatureKeys.answer(key.getKey());
                    if (reply != null) {
                        TextKeys.append(answer, key.getKey(), reply);
                    }
                }
            }
        }
        return answer.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** All is for discovery sessions only; an empty value means the session's own target. */
    private void sendTargets(String wanted, StringBuilder answer) {
        boolean all = wanted.equals("All");
        boolean own = wanted.isEmpty() || wanted.equalsIgnoreCase(target.targetName());
        if ((all && !discovery) || (wanted.isEmpty() && discovery)) {
            TextKeys.append(answer, "SendTargets", "Reject");
            return;
        }
        if (!all && !own) {
            return;
        }
        TextKeys.append(answer, "TargetName", target.targetName());
        for (Portal portal : target.volumes().portals(HostProtocol.ISCSI)) {
            boolean six = portal.address().indexOf(':') >= 0;
            String address = six ? "[" + portal.address() + "]" : portal.address();
            TextKeys.append(
                    answer,
                    "TargetAddress",
                    address + ":" + portal.port() + "," + portal.node().value());
        }
    }
}
