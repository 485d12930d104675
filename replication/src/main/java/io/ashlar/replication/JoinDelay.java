package io.ashlar.replication;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import java.util.function.Predicate;

/**
 * Keeps a process that has just started out of its groups while it warms up, because every write
 * waits for the slowest member (ADR 44). It ends for all groups as soon as one of them needs this
 * node. Safety does not depend on it. Thread-safe.
 */
public final class JoinDelay {
    /** A single in-sync replica is never left waiting, whatever its pool allows. */
    private static final int MEMBERS_MIN = 2;

    private volatile boolean isActive;
    private volatile boolean hasDelayed;

    /** Call it before the groups start. */
    public void begin() {
        isActive = true;
    }

    public void end() {
        isActive = false;
    }

    public boolean isActive() {
        return isActive;
    }

    /** Whether a group is waiting for the end. */
    public boolean isDelaying() {
        return isActive && hasDelayed;
    }

    /**
     * Whether this node must wait before it joins a group of which it is not a member.
     *
     * @param isLeaving whether a process is shutting down
     */
    public boolean delays(PgConfig group, int inSyncMin, Predicate<ProcessId> isLeaving) {
        if (!isActive) {
            return false;
        }
        long staying =
                group.members().values().stream()
                        .map(Member::process)
                        .filter(isLeaving.negate())
                        .count();
        if (staying < Math.max(inSyncMin, MEMBERS_MIN)) {
            end();
            return false;
        }
        hasDelayed = true;
        return true;
    }
}
