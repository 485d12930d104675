package io.ashlar.simulation.initiator;

import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.simulation.check.Violation;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoResult;

/** Sense data as an initiator reads it: fixed format, after two bytes of length. */
record SenseData(int key, int code) {
    private static final int UNIT_ATTENTION_KEY = 0x6;
    private static final int PATHS_CHANGED = 0x2A06;

    static SenseData of(byte[] segment) {
        return new SenseData(segment[4] & 0xF, ((segment[14] & 0xFF) << 8) | (segment[15] & 0xFF));
    }

    boolean isAttention() {
        return key == UNIT_ATTENTION_KEY;
    }

    boolean isPathChange() {
        return isAttention() && code == PATHS_CHANGED;
    }

    /** The result that the multipath layer sees. */
    IoResult result() {
        return new Sense(key, code).equals(Sense.MISCOMPARE)
                ? new IoResult.Miscompared(0)
                : new IoResult.Failed(error());
    }

    /** A command that got a unit attention is retried. */
    private IoError error() {
        if (isAttention()) {
            return IoError.FENCED;
        }
        Sense sense = new Sense(key, code);
        if (sense.equals(Sense.UNAVAILABLE)) {
            return IoError.UNREACHABLE;
        }
        if (sense.equals(Sense.UNRECOVERED_READ)) {
            return IoError.UNRECOVERED_READ;
        }
        if (sense.equals(Sense.WRITE_FAULT)) {
            return IoError.WRITE_FAULT;
        }
        if (sense.equals(Sense.OUT_OF_SPACE)) {
            return IoError.OUT_OF_SPACE;
        }
        throw new Violation("S1", "CHECK CONDITION " + this);
    }
}
