package io.ashlar.replication;

import io.ashlar.common.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits the data of reads for other nodes, from the start of a read until its reply has left the
 * send queue. So a slow link makes reads wait before they use memory. Each node's reads wait in
 * FIFO order. A node may hold as much as remains free, and always one read, so its link delays no
 * other node. Thread-safe.
 */
public final class ReplyBudget {
    /** The least that a read counts for, which also limits their number. */
    private static final int BYTES_MIN = 16 * 1024;

    private record Request(long bytes, Runnable granted) {}

    private static final class Peer {
        final ArrayDeque<Request> waiting = new ArrayDeque<>();
        long held;
    }

    private final PeerTransport transport;
    private final long bytesMax;
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    private long used;
    private int waitingCount;

    public ReplyBudget(PeerTransport transport, long bytesMax) {
        this.transport = transport;
        this.bytesMax = bytesMax;
    }

    /**
     * Reserves memory for a reply to a node. Returns false if the read must wait.
     *
     * @param granted runs once a read that had to wait has its memory; on any thread, and must not
     *     block
     */
    public synchronized boolean acquire(NodeId node, int bytes, Runnable granted) {
        Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
        if (peer.waiting.isEmpty() && tryTake(peer, cost(bytes))) {
            return true;
        }
        peer.waiting.add(new Request(cost(bytes), granted));
        waitingCount++;
        return false;
    }

    /** Releases a reservation once its reply, which must be queued already, is sent. */
    public void release(NodeId node, int bytes) {
        transport.whenSent(node, () -> admit(node, cost(bytes)).forEach(Runnable::run));
    }

    /** Returns the reserved bytes. */
    public synchronized long used() {
        return used;
    }

    private static long cost(int bytes) {
        return Math.max(bytes, BYTES_MIN);
    }

    private boolean tryTake(Peer peer, long bytes) {
        if (peer.held > 0 && peer.held + bytes > bytesMax - used - bytes) {
            return false;
        }
        peer.held += bytes;
        used += bytes;
        return true;
    }

    private synchronized List<Runnable> admit(NodeId releasing, long bytes) {
        peers.computeIfAbsent(releasing, _ -> new Peer()).held -= bytes;
        used -= bytes;
        if (waitingCount == 0) {
            return List.of();
        }
        List<Runnable> granted = new ArrayList<>();
        for (Peer peer : peers.values()) {
            while (!peer.waiting.isEmpty() && tryTake(peer, peer.waiting.getFirst().bytes)) {
                granted.add(peer.waiting.removeFirst().granted);
                waitingCount--;
            }
        }
        return granted;
    }
}
