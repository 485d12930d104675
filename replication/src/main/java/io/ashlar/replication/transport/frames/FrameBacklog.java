package io.ashlar.replication.transport.frames;

import io.ashlar.common.BlockRange;
import io.ashlar.common.queue.Request;
import io.ashlar.common.queue.WaitingRequests;
import io.ashlar.replication.Flow;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one stream that wait for their volume's turn. The frames of a flow keep their
 * order. Not thread-safe.
 */
public final class FrameBacklog {
    /** Receives what leaves the backlog, in the order of the stream. */
    public interface Sink {
        /** Takes ownership of the frame. */
        void onFrame(ByteBuf frame);
    }

    private static final class Entry implements Request {
        final ByteBuf frame;
        final Flow flow;
        final int bytes;
        final List<Runnable> tasks = new ArrayList<>(0);
        boolean hasLeft;

        Entry(ByteBuf frame, Flow flow) {
            this.frame = frame;
            this.flow = flow;
            this.bytes = frame.readableBytes();
        }

        @Override
        public Object volume() {
            return flow.share();
        }

        @Override
        public Object group() {
            return flow.key();
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public @Nullable BlockRange range() {
            return null;
        }
    }

    /** A turn ends before the frame that would exceed this size. */
    private static final int TURN_BYTES = 256 << 10;

    private final Sink sink;
    private final WaitingRequests<Entry> waiting = new WaitingRequests<>(true);

    /** The oldest entry that has not left, and all later ones. */
    private final ArrayDeque<Entry> byAge = new ArrayDeque<>();

    public FrameBacklog(Sink sink) {
        this.sink = sink;
    }

    public boolean isEmpty() {
        return byAge.isEmpty();
    }

    public boolean has(Flow flow) {
        return waiting.has(flow.key());
    }

    /** Takes ownership of the frame. */
    public void add(ByteBuf frame, Flow flow) {
        Entry entry = new Entry(frame, flow);
        waiting.add(entry);
        byAge.add(entry);
    }

    /** Runs a task once all present frames have left; at once if there are none. */
    public void afterPresent(Runnable task) {
        if (byAge.isEmpty()) {
            task.run();
        } else {
            byAge.getLast().tasks.add(task);
        }
    }

    /** Passes the next frames to the sink: at least one, unless there is none. */
    public void releaseSome() {
        if (byAge.isEmpty()) {
            return;
        }
        List<Entry> taken = new ArrayList<>();
        waiting.take(taken, Integer.MAX_VALUE, TURN_BYTES);
        for (Entry entry : taken) {
            entry.hasLeft = true;
            sink.onFrame(entry.frame);
        }
        while (!byAge.isEmpty() && byAge.getFirst().hasLeft) {
            byAge.removeFirst().tasks.forEach(Runnable::run);
        }
    }

    public void releaseAll() {
        while (!byAge.isEmpty()) {
            releaseSome();
        }
    }
}
