package io.ashlar.replication;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits the data of other nodes' requests to this node's primaries (docs/dev/protocol.md, "Bounded
 * memory"). Without it, the budgets of all owners would add up at one node. Requests of this node
 * are counted by their owner. Thread-safe.
 *
 * <p>A read waits for memory. A write has brought its data, so it is redirected instead: its owner
 * keeps it and sends it again. It could not wait here, since a resent copy might overtake it.
 */
public final class RequestAdmission {
    /** The least that a write counts for, which also limits their number. */
    private static final int WRITE_BYTES_MIN = 16 * 1024;

    /** Passes a request to its group, which answers exactly once. Called on any thread. */
    public interface Dispatch {
        void run(Consumer<Optional<PgReply>> answer);
    }

    private final NodeId self;
    private final ReplyBudget reads;
    private final long writeBytesMax;
    private final AtomicLong writeBytes = new AtomicLong();
    private final ConcurrentHashMap<PgId, AtomicLong> writeBytesByGroup = new ConcurrentHashMap<>();

    private final Set<Integer> knownPools = ConcurrentHashMap.newKeySet();

    public RequestAdmission(PeerTransport transport) {
        this.self = transport.self().node();
        this.reads = new ReplyBudget(transport, transport.budgetBytes() / 2);
        this.writeBytesMax = transport.budgetBytes() / 2;
    }

    /** Forgets the counters of deleted pools. */
    public void retainPools(Set<Integer> pools) {
        if (knownPools.retainAll(pools)) {
            writeBytesByGroup.keySet().removeIf(pg -> !pools.contains(pg.pool()));
        }
        knownPools.addAll(pools);
    }

    /** Returns the bytes of the admitted requests. */
    long used() {
        return reads.used() + writeBytes.get();
    }

    /**
     * @param answer sends the reply; an empty one redirects the request
     */
    public void submit(
            NodeId from, PgRequest request, Consumer<Optional<PgReply>> answer, Dispatch dispatch) {
        if (from.equals(self)) {
            dispatch.run(answer);
            return;
        }
        switch (request) {
            case PgRequest.Read read -> read(from, read.length(), answer, dispatch);
            case PgRequest.ReadSnapshot read -> read(from, read.length(), answer, dispatch);
            case PgRequest.Write write ->
                    write(write.pg(), write.data().length(), answer, dispatch);
            case PgRequest.OrWrite or -> write(or.pg(), or.data().length(), answer, dispatch);
            default -> dispatch.run(answer);
        }
    }

    private void read(
            NodeId from, int bytes, Consumer<Optional<PgReply>> answer, Dispatch dispatch) {
        Runnable start =
                () ->
                        dispatch.run(reply -> {
                            answer.accept(reply);
                            reads.release(from, bytes);
                        });
        if (reads.acquire(from, bytes, start)) {
            start.run();
        }
    }

    /** A group may hold as much as remains free, so that one that is stuck delays no other. */
    private void write(PgId pg, int length, Consumer<Optional<PgReply>> answer, Dispatch dispatch) {
        long bytes = Math.max(length, WRITE_BYTES_MIN);
        AtomicLong held = writeBytesByGroup.get(pg);
        if ((held == null ? 0 : held.get()) >= writeBytesMax - writeBytes.get()) {
            answer.accept(Optional.empty());
            return;
        }
        writeBytes.addAndGet(bytes);
        AtomicLong ofGroup =
                held != null ? held : writeBytesByGroup.computeIfAbsent(pg, _ -> new AtomicLong());
        ofGroup.addAndGet(bytes);
        dispatch.run(reply -> {
            writeBytes.addAndGet(-bytes);
            ofGroup.addAndGet(-bytes);
            answer.accept(reply);
        });
    }
}
