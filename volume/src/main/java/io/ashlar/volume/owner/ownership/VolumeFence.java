package io.ashlar.volume.owner.ownership;

import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.volume.owner.parts.HostFence;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.HandOver;
import io.ashlar.volume.wire.Stamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An owner's fence state for all hosts of one volume, from which it decides what may be admitted
 * (docs/dev/protocol.md, "Changes of path" and "Moves").
 *
 * <p><b>Tickets of two owners.</b> After a planned move, a command may be admitted on the previous
 * owner's ticket. Everything that owner did precedes everything this one does, so its tickets count
 * as older than any event here. Such a ticket is valid if the previous owner would have accepted it
 * at the hand-over ({@link FormerFence}), and there has been no reset here, and no admission or
 * abort for that host through another ingress. F1 therefore holds as it would for a single owner:
 * any event that would reject the command is either in the handed-over state or has happened here.
 */
public final class VolumeFence {
    private final OwnerContext context;
    private final SortedMap<String, HostFence> hosts = new TreeMap<>();
    private final @Nullable FormerFence former;

    /** Whether the state was inherited from an earlier epoch in which this same process served. */
    private final boolean isInherited;

    /** Whether this process has served the volume continuously until now. */
    private boolean hasServed;

    /** This owner's tickets up to this tick predate its serving. */
    private long servedAt;

    /** This owner's tickets up to this tick predate the last reset. */
    private long resetAt;

    /** The newest mark of the evicted hosts. */
    private long floorAt;

    public VolumeFence(OwnerContext context, @Nullable FormerFence former) {
        this(context, former, false);
    }

    private VolumeFence(OwnerContext context, @Nullable FormerFence former, boolean isInherited) {
        this.context = context;
        this.former = former;
        this.isInherited = isInherited;
        this.hasServed = isInherited;
    }

    /**
     * Returns the state for a later access epoch of the same process. If the process was serving,
     * it has seen every event, so its tickets stay valid. Otherwise they predate its serving.
     */
    public VolumeFence successor() {
        VolumeFence successor = new VolumeFence(context, former, hasServed);
        successor.servedAt = servedAt;
        successor.resetAt = resetAt;
        successor.floorAt = floorAt;
        hosts.forEach((name, host) -> successor.hosts.put(name, host.successor()));
        return successor;
    }

    /**
     * Whether commands with earlier tickets may be admitted, so that queueing them is worthwhile.
     */
    public boolean takesEarlierTickets() {
        return isInherited || former != null;
    }

    public boolean hasHandOver() {
        return former != null;
    }

    public void onServing() {
        if (!isInherited) {
            servedAt = context.ticks().mark();
        }
        hasServed = true;
    }

    // ---- hosts

    public HostFence host(String name) {
        HostFence host = hosts.get(name);
        if (host == null) {
            host = new HostFence(name, context.rules());
            hosts.put(name, host);
        }
        return host;
    }

    public @Nullable HostFence known(String name) {
        return hosts.get(name);
    }

    /** Returns a copy, so that callers may modify the hosts. */
    public List<HostFence> hosts() {
        return List.copyOf(hosts.values());
    }

    /**
     * Above the host limit, evicts an idle host. Its marks become a floor for all hosts, which is
     * stricter and bounded.
     */
    public void forgetIfIdle(HostFence host) {
        if (hosts.size() > context.settings().hostsMax() && host.isIdle()) {
            floorAt = Math.max(floorAt, host.newestMark());
            hosts.remove(host.name);
        }
    }

    /**
     * A mirror imports under a new name in every cycle, which would soon push real hosts over the
     * limit. An ended import needs no marks, since it is never admitted again.
     */
    public void forgetEndedImports(VolumeId volume) {
        hosts.values()
                .removeIf(host ->
                        ImportRecord.isImport(host.name)
                                && host.isIdle()
                                && !context.metadata().state().permits(volume, host.name));
    }

    /** Invalidates earlier tickets on other paths or, for a reset, on all paths. */
    public void noteAbort(String host, ProcessId ingress, boolean isReset) {
        long tick = context.ticks().mark();
        host(host).mark(ingress, tick);
        if (isReset) {
            resetAt = tick;
        }
    }

    // ---- decisions

    /**
     * @param pongTick the newest tick of this owner's pings that was answered on the connection
     */
    public HostFence.Verdict verdict(OwnedPart part, long pongTick) {
        Stamp own = part.message.stamp();
        long tick = isByFormer(part) ? Long.MAX_VALUE : own.orderTick();
        long proven = HostFence.NO_PINGS;
        if (own.answersPings() || pongTick == Long.MAX_VALUE) {
            proven = isProvenToFormer(part) ? Long.MAX_VALUE : Math.max(pongTick, own.provenTick());
        }
        return part.host.verdict(part.from, tick, proven, Math.max(servedAt, floorAt), resetAt);
    }

    /** Whether the ticket on which the part would be admitted exceeds the age bound. */
    public boolean isTooOld(OwnedPart part) {
        Stamp stamp = part.message.former();
        if (former != null && stamp != null && isByFormer(part)) {
            return !former.isYoung(stamp);
        }
        return !context.ticks().isYoung(part.message.stamp().tick());
    }

    /** Whether the part can be admitted only on the previous owner's ticket. */
    private boolean isByFormer(OwnedPart part) {
        Stamp stamp = part.message.former();
        return former != null
                && stamp != null
                && part.message.stamp().orderTick() <= servedAt
                && (answersPings(part) ? hasNoReset() : isUntouched(part))
                && former.isNewEnough(part.host.name, part.from, stamp);
    }

    private boolean answersPings(OwnedPart part) {
        return context.rules().has(Rule.PING) && part.message.stamp().answersPings();
    }

    private boolean isProvenToFormer(OwnedPart part) {
        Stamp stamp = part.message.former();
        return former != null
                && stamp != null
                && isUntouched(part)
                && former.isProven(part.host.name, part.from, stamp);
    }

    /** Whether nothing has happened at this owner that the command must be newer than. */
    private boolean isUntouched(OwnedPart part) {
        return !context.rules().has(Rule.HAND_OVER_ORDER)
                || (hasNoReset() && part.host.markOfOthers(part.from) == 0);
    }

    private boolean hasNoReset() {
        return resetAt == 0 && floorAt == 0;
    }

    // ---- hand-over

    /** Returns the state for the next owner. No part may be in flight. */
    public HandOver handOver(long dwellNanos) {
        List<HandOver.HostMarks> marks = new ArrayList<>();
        for (HostFence host : hosts.values()) {
            HandOver.HostMarks ofHost = host.marks();
            if (ofHost != null) {
                marks.add(ofHost);
            }
        }
        long floor = floorAt;
        if (marks.size() > HandOver.HOSTS_MAX) {
            marks.sort(Comparator.comparingLong(HandOver.HostMarks::newest).reversed());
            floor = Math.max(floor, marks.get(HandOver.HOSTS_MAX).newest());
            marks = marks.subList(0, HandOver.HOSTS_MAX);
        }
        return new HandOver(servedAt, resetAt, floor, context.ticks().ages(), marks, dwellNanos);
    }

    /** Returns the number of queued parts on all connections. */
    public int waiting() {
        int count = 0;
        for (HostFence host : hosts.values()) {
            for (HostFence.Lane lane : host.lanes.values()) {
                count += lane.waiting.size();
            }
        }
        return count;
    }

    /** Removes and returns all queued parts. */
    public Collection<OwnedPart> takeWaiting() {
        List<OwnedPart> waiting = new ArrayList<>();
        for (HostFence host : hosts.values()) {
            host.lanes.values().forEach(lane -> waiting.addAll(lane.waiting));
            host.lanes.clear();
        }
        return waiting;
    }
}
