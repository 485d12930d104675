package io.ashlar.metadata.access;

import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Eviction;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The state of the administration API. Immutable and bounded: old entries are dropped, on every
 * node at the same log index.
 *
 * @param audit the newest entries of the audit log, in order and without gaps
 * @param requests completed requests, by idempotency key
 * @param mutes of health conditions, some of which may have expired
 * @param voters how many nodes should vote in Raft, or {@link #VOTERS_AUTO}
 * @param displacedAudit older entries that another project's requests have pushed out of {@code
 *     audit}, in order
 * @param failover the setting of the failover timers
 * @param clusterName empty if it has none
 */
@RecordBuilder
public record Administration(
        List<AuditEntry> audit,
        SortedMap<String, DoneRequest> requests,
        List<HealthMute> mutes,
        int voters,
        EventLog eventLog,
        List<AuditEntry> displacedAudit,
        SortedMap<String, NotificationChannel> channels,
        FailoverMode failover,
        String clusterName)
        implements AdministrationBuilder.With {
    /** No number of voters is set: three, or as many as there are. */
    public static final int VOTERS_AUTO = 0;

    public static final Administration EMPTY =
            new Administration(List.of(), Collections.emptySortedMap(), List.of(), VOTERS_AUTO);

    public Administration {
        audit = List.copyOf(audit);
        requests = SortedMaps.copyOf(requests);
        mutes = List.copyOf(mutes);
        displacedAudit = List.copyOf(displacedAudit);
    }

    /** Without events. */
    public Administration(
            List<AuditEntry> audit,
            SortedMap<String, DoneRequest> requests,
            List<HealthMute> mutes,
            int voters) {
        this(
                audit,
                requests,
                mutes,
                voters,
                EventLog.EMPTY,
                List.of(),
                Collections.emptySortedMap(),
                FailoverMode.AUTO,
                "");
    }

    /** An even number tolerates no more failures than the odd one below it. */
    public static boolean isVoterCount(int count) {
        return count == VOTERS_AUTO || (count > 0 && count <= 7 && count % 2 == 1);
    }

    /** A full log drops its oldest entry. */
    public Administration with(AuditEntry entry) {
        List<AuditEntry> more = new ArrayList<>(audit);
        more.add(entry);
        int excess = Math.max(0, more.size() - Limits.AUDIT_ENTRIES_MAX);
        return withAudit(more.subList(excess, more.size()));
    }

    /**
     * As above, but an entry that a project's request pushes out is kept, unless it is that
     * project's.
     */
    public Administration withFairly(AuditEntry entry) {
        if (audit.size() < Limits.AUDIT_ENTRIES_MAX
                || entry.project().isEmpty()
                || entry.project().equals(audit.getFirst().project())) {
            return with(entry);
        }
        List<AuditEntry> displaced = new ArrayList<>(displacedAudit);
        if (displaced.size() >= Limits.DISPLACED_AUDIT_ENTRIES_MAX) {
            displaced.remove(Eviction.choose(displaced.stream().map(AuditEntry::project).toList()));
        }
        displaced.add(audit.getFirst());
        return with(entry).withDisplacedAudit(displaced);
    }

    /** All entries of the audit log that are kept, in order. */
    public List<AuditEntry> wholeAudit() {
        return Stream.concat(displacedAudit.stream(), audit.stream()).toList();
    }

    public Administration with(String key, DoneRequest request) {
        SortedMap<String, DoneRequest> kept = requests;
        if (!requests.containsKey(key) && requests.size() >= Limits.KEYED_REQUESTS_MAX) {
            // The sort is stable, so the requests of one log entry are in the order of their keys.
            var oldestFirst =
                    requests.entrySet().stream()
                            .sorted(Comparator.comparingLong(each -> each.getValue().index()))
                            .toList();
            int dropped =
                    Eviction.choose(
                            oldestFirst.stream().map(each -> each.getValue().project()).toList());
            kept = SortedMaps.without(requests, oldestFirst.get(dropped).getKey());
        }
        return withRequests(SortedMaps.with(kept, key, request));
    }
}
