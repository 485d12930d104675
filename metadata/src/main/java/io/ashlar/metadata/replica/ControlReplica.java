package io.ashlar.metadata.replica;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.EntryCodec;
import io.ashlar.metadata.wire.Envelope;
import io.ashlar.metadata.wire.SnapshotCodec;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One node's replica of the control state: applies log entries, and saves and loads snapshots. The
 * same entries make the same snapshot, byte for byte. Owned by the thread that applies.
 */
public final class ControlReplica {
    private ControlState state = ControlState.initial();
    private Sessions sessions = new Sessions();

    /** The outcome of one command of an entry; Unknown if it arrived too late to be applied. */
    public record Done(UUID client, long sequence, Outcome outcome) {}

    public ControlState state() {
        return state;
    }

    /**
     * Applies one entry of the log.
     *
     * @throws WireFormatException if this build cannot read it, or does not support the format
     *     version that it activates; the node must halt
     */
    public List<Done> apply(long index, ByteBuf entry) {
        List<Envelope> envelopes = EntryCodec.read(entry);
        List<Done> done = new ArrayList<>(envelopes.size());
        for (Envelope envelope : envelopes) {
            Outcome outcome = sessions.repeatOf(envelope, index);
            if (outcome == null) {
                Result result = ControlStateMachine.apply(state, index, envelope.command());
                state = result.state();
                outcome = result.outcome();
                sessions.record(envelope, outcome);
            }
            done.add(new Done(envelope.client(), envelope.sequence(), outcome));
        }
        checkSupported(state);
        return done;
    }

    /** Like {@link #apply(long, ByteBuf)}, for an entry of a Raft term. */
    public List<Done> apply(long term, long index, ByteBuf entry) {
        ByteBuf whole = entry.duplicate();
        List<Done> done = apply(index, entry);
        if (state.index() == index) { // otherwise it had only repeated commands
            state =
                    ControlStateMachine.inTerm(
                            state,
                            term,
                            () ->
                                    UUID.nameUUIDFromBytes(ByteBufUtil.getBytes(whole))
                                            .getMostSignificantBits());
        }
        return done;
    }

    /**
     * The outcome of a command that is in the state, as after loading a snapshot; null if unknown.
     */
    public @Nullable Outcome outcomeOf(UUID client, long sequence) {
        return sessions.outcomeOf(client, sequence);
    }

    /**
     * Serializes the whole state, for {@link #load}.
     *
     * @throws WireFormatException if loading the result would not restore the state
     */
    public byte[] save() {
        return SnapshotCodec.encodeVerified(new Snapshot(state, sessions.image()));
    }

    /**
     * Replaces the whole state. @throws WireFormatException if the snapshot is invalid; nothing has
     * changed then
     */
    public void load(byte[] snapshot) {
        Snapshot loaded = SnapshotCodec.read(Unpooled.wrappedBuffer(snapshot));
        checkSupported(loaded.state());
        // Done here, so that no event loop has to do it at its first query.
        loaded.state().volumeTable().buildIndexes();
        state = loaded.state();
        sessions = new Sessions(loaded.sessions());
    }

    private static void checkSupported(ControlState next) {
        int active = next.versions().active();
        if (active > Build.CURRENT.newestFormat()) {
            throw new WireFormatException(Build.CURRENT.refusal(active));
        }
    }
}
