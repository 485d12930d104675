package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.volume.AssociationId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The controllers of this node, by CNTLID. Each node has a range of its own, since all of them are
 * one subsystem. Safe for use by any thread.
 */
public final class Controllers {
    /** Numbers of one node. */
    static final int PER_NODE = 1024;

    private final Map<Integer, Controller> byId = new HashMap<>();

    /** By host: controllers that have ended, while something of them may still take effect. */
    private final Map<String, List<Runnable>> ending = new HashMap<>();

    private final Map<String, Integer> endingCount = new HashMap<>();
    private int next;

    /**
     * Takes a controller in. A number is used again as late as can be.
     *
     * @param range this node's, from 1
     * @return its CNTLID, or 0 if there are too many
     */
    synchronized int enter(Controller controller, int range) {
        int first = (range - 1) * PER_NODE + 1;
        for (int tries = 0; tries < PER_NODE - 1; tries++) {
            int id = first + next;
            next = (next + 1) % (PER_NODE - 1);
            if (byId.putIfAbsent(id, controller) == null) {
                return id;
            }
        }
        return 0;
    }

    synchronized @Nullable Controller find(int id) {
        return byId.get(id);
    }

    synchronized void leave(Controller controller) {
        byId.remove(controller.id(), controller);
    }

    /** Of the I/O controllers whose hosts have authenticated, in no order. */
    public synchronized List<AssociationId> associations() {
        return byId.values().stream()
                .map(Controller::associationId)
                .filter(Objects::nonNull)
                .toList();
    }

    /** How many there are. */
    public synchronized int size() {
        return byId.size();
    }

    /** A controller of that host has ended; {@link #onDecided} follows when nothing is left. */
    synchronized void onEnding(String host) {
        endingCount.merge(host, 1, Integer::sum);
    }

    void onDecided(String host) {
        List<Runnable> waiting;
        synchronized (this) {
            int left = endingCount.merge(host, -1, Integer::sum);
            if (left > 0) {
                return;
            }
            endingCount.remove(host);
            waiting = ending.remove(host);
        }
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    /**
     * Runs it, on the shard, when nothing can take effect any more that a host sent to controllers
     * which have ended: what it sends to the next one may repeat it.
     */
    void whenDecided(String host, Shard shard, Runnable then) {
        synchronized (this) {
            if (endingCount.containsKey(host)) {
                ending.computeIfAbsent(host, _ -> new ArrayList<>()).add(() -> shard.execute(then));
                return;
            }
        }
        then.run();
    }
}
