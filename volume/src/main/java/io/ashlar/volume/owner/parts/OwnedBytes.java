package io.ashlar.volume.owner.parts;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.ReplyBudget;
import io.ashlar.volume.wire.Action;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The data that this node holds as owner (docs/dev/protocol.md, "Bounded memory"). A write counts
 * from its arrival. A read for another node counts from when it is issued until its reply is sent;
 * this node's own ingress counts its reads itself. Shared by the loops, each of which passes only
 * its own parts. Thread-safe.
 */
public final class OwnedBytes {
    private final long max;
    private final NodeId self;
    private final AtomicLong bytes = new AtomicLong();
    private final ReplyBudget replies;

    /**
     * @param max the limit for writes; reads get half as much
     */
    public OwnedBytes(long max, PeerTransport transport) {
        this.max = max;
        this.self = transport.self().node();
        this.replies = new ReplyBudget(transport, max / 2);
    }

    private static int receivedBytes(OwnedPart part) {
        Action action = part.message.action();
        return action instanceof Action.Read ? 0 : action.dataBytes();
    }

    public void add(OwnedPart part) {
        bytes.addAndGet(receivedBytes(part));
    }

    /** Called after the part's reply is queued. */
    public void remove(OwnedPart part) {
        bytes.addAndGet(-receivedBytes(part));
        releaseReply(part);
    }

    /** Whether a part that was added has brought data beyond the limit. */
    public boolean isOver(OwnedPart part) {
        return receivedBytes(part) > 0 && bytes.get() > max;
    }

    /**
     * Reserves the memory for a part's reply, if it needs any. Returns false if the part must wait.
     *
     * @param granted then runs on {@code shard}, unless the part has completed meanwhile
     */
    public boolean reserveReply(OwnedPart part, Shard shard, Runnable granted) {
        if (part.hasReplyMemory
                || part.from.node().equals(self)
                || !(part.message.action() instanceof Action.Read read)) {
            return true;
        }
        part.hasReplyMemory =
                replies.acquire(
                        part.from.node(),
                        read.length(),
                        () -> shard.execute(() -> onGranted(part, granted)));
        return part.hasReplyMemory;
    }

    private void onGranted(OwnedPart part, Runnable granted) {
        part.hasReplyMemory = true;
        if (part.state == OwnedPart.State.DECIDED) {
            releaseReply(part);
        } else {
            granted.run();
        }
    }

    private void releaseReply(OwnedPart part) {
        if (part.hasReplyMemory) {
            part.hasReplyMemory = false;
            replies.release(part.from.node(), part.message.action().dataBytes());
        }
    }
}
