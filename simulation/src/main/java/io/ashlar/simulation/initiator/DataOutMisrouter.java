package io.ashlar.simulation.initiator;

import io.ashlar.iscsi.pdu.R2tPdu;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The mutant of {@link io.ashlar.iscsi.rules.SessionRules.Rule#TASK_TAG}: routes solicited Data-Out
 * PDUs to the newest task that expects data at their offset, regardless of their tags.
 */
final class DataOutMisrouter {
    private static final int OPCODE_MASK = 0x3F;
    private static final int DATA_OUT = 0x05;
    private static final int LENGTH_AT = 4;
    private static final int TASK_TAG_AT = 16;
    private static final int TRANSFER_TAG_AT = 20;
    private static final int OFFSET_AT = 40;
    private static final int UNSOLICITED = -1;
    private static final int UNKNOWN_TASK = Integer.MAX_VALUE;

    /** The part of an R2T that has not been received. */
    private record Expected(int taskTag, int offset, int bytes) {}

    /** Newest first. */
    private final Deque<Expected> open = new ArrayDeque<>();

    void onR2t(R2tPdu r2t) {
        open.addFirst(new Expected(r2t.initiatorTaskTag(), r2t.bufferOffset(), r2t.length()));
    }

    /** Rewrites the task tag of one whole PDU without digests, in place. */
    void retag(byte[] pdu) {
        ByteBuffer header = ByteBuffer.wrap(pdu);
        if ((pdu[0] & OPCODE_MASK) == DATA_OUT && header.getInt(TRANSFER_TAG_AT) != UNSOLICITED) {
            header.putInt(TASK_TAG_AT, claim(header.getInt(OFFSET_AT), header.getInt(LENGTH_AT)));
        }
    }

    private int claim(int offset, int bytes) {
        for (Expected each : open) {
            if (each.offset == offset && bytes <= each.bytes) {
                open.remove(each);
                if (bytes < each.bytes) {
                    open.addFirst(new Expected(each.taskTag, offset + bytes, each.bytes - bytes));
                }
                return each.taskTag;
            }
        }
        return UNKNOWN_TASK;
    }
}
