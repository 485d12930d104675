package io.ashlar.metadata.model;

import java.util.SortedMap;
import java.util.UUID;

/**
 * The client sessions in a snapshot.
 *
 * @param forgottenIndex no session that was forgotten had been used after this log index
 * @param sessions by client
 */
public record SessionImage(long forgottenIndex, SortedMap<UUID, Session> sessions) {
    /** Sessions that are remembered. */
    public static final int SESSIONS_MAX = 1024;

    /** Results kept per session, which also limits a client's commands in flight. */
    public static final int RESULTS_MAX = 256;

    /**
     * One client's session.
     *
     * @param lastIndex log index of its newest command
     * @param settledBelow no command with a lower sequence is applied any more
     * @param results outcomes of those from there on that were applied, by sequence
     */
    public record Session(long lastIndex, long settledBelow, SortedMap<Long, Outcome> results) {}
}
