package io.ashlar.replication.split;

import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where a replica's chunks are stored on a device, and which of the chunks there are the replica's.
 * Only replicas of pools that have been split store it:
 *
 * <pre>
 * version 1 = 1, state 1, index of the home 4, initial number of groups 4, number of groups 4
 * </pre>
 *
 * @param home the group under whose id the chunks are stored
 * @param striping of the pool when the replica was created or last split; null if the pool had
 *     never been split
 */
public record Layout(PgId home, @Nullable Striping striping, State state) {
    private static final byte VERSION = 1;
    private static final int BYTES = 14;

    /** The codes are stored on disk. */
    public enum State {
        LIVE(1),
        /** The replica is deleted, but some of its chunks may remain. */
        ERASING(2),
        /** The replica is gone. The record remains while other groups have their home here. */
        ERASED(3);

        private final int code;

        State(int code) {
            this.code = code;
        }

        private static State of(int code) {
            for (State state : values()) {
                if (state.code == code) {
                    return state;
                }
            }
            throw new WireFormatException("replica layout in state " + code);
        }
    }

    /** The layout of a replica without a record. */
    public static Layout unsplit(PgId pg) {
        return new Layout(pg, null, State.LIVE);
    }

    /** The layout of a new replica. */
    static Layout of(PgId pg, @Nullable Striping striping) {
        return new Layout(pg, striping != null && striping.isSplit() ? striping : null, State.LIVE);
    }

    /**
     * The pool's number of groups when the replica was created or last split; 0 before any split.
     */
    public int groupCount() {
        return striping == null ? 0 : striping.count();
    }

    /** Whether a chunk in the home is this group's. */
    public boolean holds(PgId pg, long chunk) {
        return striping == null || striping.holds(pg, chunk);
    }

    Layout with(State other) {
        return new Layout(home, striping, other);
    }

    Payload encode() {
        return Payload.of(
                ByteBuffer.allocate(BYTES)
                        .put(VERSION)
                        .put((byte) state.code)
                        .putInt(home.index())
                        .putInt(striping == null ? 0 : striping.initial())
                        .putInt(groupCount())
                        .array());
    }

    /**
     * @throws WireFormatException if a newer build has written it
     */
    public static Layout decode(PgId pg, Payload record) {
        ByteBuffer in = ByteBuffer.wrap(record.toByteArray());
        if (in.remaining() != BYTES || in.get() != VERSION) {
            throw new WireFormatException(
                    "the layout of " + pg + " was written by a newer Ashlar; upgrade this node");
        }
        State state = State.of(in.get());
        PgId home = new PgId(pg.pool(), in.getInt());
        int initial = in.getInt();
        return new Layout(home, initial == 0 ? null : new Striping(initial, in.getInt()), state);
    }
}
