package io.ashlar.metadata.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of the administration API. Immutable and bounded: the oldest entries are dropped first,
 * on every node at the same log index.
 *
 * @param audit the newest entries of the audit log, in order
 * @param requests completed requests, by idempotency key
 * @param mutes of health conditions, some of which may have expired
 * @param voters how many nodes should vote in Raft, or {@link #VOTERS_AUTO}
 */
public record Administration(
        List<AuditEntry> audit,
        SortedMap<String, DoneRequest> requests,
        List<HealthMute> mutes,
        int voters,
        EventLog eventLog) {
    /** No number of voters is set: three, or as many as there are. */
    public static final int VOTERS_AUTO = 0;

    public static final Administration EMPTY =
            new Administration(List.of(), Collections.emptySortedMap(), List.of(), VOTERS_AUTO);

    public Administration {
        audit = List.copyOf(audit);
        requests = Collections.unmodifiableSortedMap(new TreeMap<>(requests));
        mutes = List.copyOf(mutes);
    }

    /** Without events. */
    public Administration(
            List<AuditEntry> audit,
            SortedMap<String, DoneRequest> requests,
            List<HealthMute> mutes,
            int voters) {
        this(audit, requests, mutes, voters, EventLog.EMPTY);
    }

    public Administration withMutes(List<HealthMute> newMutes) {
        return new Administration(audit, requests, newMutes, voters, eventLog);
    }

    public Administration withVoters(int count) {
        return new Administration(audit, requests, mutes, count, eventLog);
    }

    /** An even number tolerates no more failures than the odd one below it. */
    public static boolean isVoterCount(int count) {
        return count == VOTERS_AUTO || (count > 0 && count <= 7 && count % 2 == 1);
    }

    public Administration with(EventLog log) {
        return new Administration(audit, requests, mutes, voters, log);
    }

    public Administration with(AuditEntry entry) {
        List<AuditEntry> more = new ArrayList<>(audit);
        more.add(entry);
        int excess = Math.max(0, more.size() - Limits.AUDIT_ENTRIES_MAX);
        return new Administration(
                more.subList(excess, more.size()), requests, mutes, voters, eventLog);
    }

    public Administration with(String key, DoneRequest request) {
        TreeMap<String, DoneRequest> more = new TreeMap<>(requests);
        more.put(key, request);
        if (more.size() > Limits.KEYED_REQUESTS_MAX) {
            more.entrySet().stream()
                    .filter(entry -> !entry.getKey().equals(key))
                    .min(
                            Comparator.comparingLong((Map.Entry<String, DoneRequest> entry) ->
                                            entry.getValue().index())
                                    .thenComparing(Map.Entry::getKey))
                    .ifPresent(oldest -> more.remove(oldest.getKey()));
        }
        return new Administration(audit, more, mutes, voters, eventLog);
    }
}
