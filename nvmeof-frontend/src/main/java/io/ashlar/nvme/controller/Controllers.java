package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.volume.AssociationId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The controllers of this node, by CNTLID. Each node has a range of its own, since all of them are
 * one subsystem. Safe for use by any thread.
 */
public final class Controllers {
    /** Controller ids per node. */
    static final int PER_NODE = 1024;

    private final Map<Integer, Controller> byId = new HashMap<>();

    /** By host: ended controllers whose commands may still take effect. */
    private final Map<String, List<Runnable>> ending = new HashMap<>();

    private final Map<String, Integer> endingCount = new HashMap<>();
    private int next;

    /**
     * Registers a controller. Ids are reused as late as possible.
     *
     * @param range this node's id range, from 1
     * @return its CNTLID, or 0 if none is free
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

    /** The associations of the I/O controllers whose hosts have authenticated, in no order. */
    public synchronized List<AssociationId> associations(Set<TransportType> transports) {
        return byId.values().stream()
                .filter(controller -> transports.contains(controller.target().transport()))
                .map(Controller::associationId)
                .filter(Objects::nonNull)
                .toList();
    }

    public synchronized int size() {
        return byId.size();
    }

    /**
     * A controller of the host has ended; {@link #onFenced} follows once its commands are fenced.
     */
    synchronized void onEnding(String host) {
        endingCount.merge(host, 1, Integer::sum);
    }

    void onFenced(String host) {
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
     * Runs the action on the shard once no command on the host's ended controllers can take effect,
     * because the host may retry those commands on its next controller.
     */
    void whenFenced(String host, Shard shard, Runnable then) {
        synchronized (this) {
            if (endingCount.containsKey(host)) {
                ending.computeIfAbsent(host, _ -> new ArrayList<>()).add(() -> shard.execute(then));
                return;
            }
        }
        then.run();
    }
}
