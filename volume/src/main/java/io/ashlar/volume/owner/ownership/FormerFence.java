package io.ashlar.volume.owner.ownership;

import io.ashlar.common.ProcessId;
import io.ashlar.common.time.Clock;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.HandOver;
import io.ashlar.volume.wire.Stamp;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The previous owner's fence state after a planned move: its ticks, and the marks that its tickets
 * must exceed (docs/dev/protocol.md, "Moves"). The state is final, since that owner had stopped
 * admitting and aborting. It therefore gives the decision that the previous owner would have made,
 * and the new owner uses it only until it has itself done something that the command must be newer
 * than.
 *
 * <p>Clocks are not shared. Ages count from when this node received the offer, which precedes their
 * measurement. Ticks issued later count as being as old as the last one listed. Both err towards
 * "too old".
 */
final class FormerFence {
    private final ProcessId issuer;
    private final HandOver handOver;
    private final SortedMap<String, HandOver.HostMarks> hosts = new TreeMap<>();
    private final Clock clock;
    private final long sinceNanos;
    private final long ageMaxNanos;
    private final FenceRules rules;

    /**
     * @param sinceNanos a local time before the previous owner measured the ages
     */
    FormerFence(
            ProcessId issuer,
            HandOver handOver,
            Clock clock,
            long sinceNanos,
            long ageMaxNanos,
            FenceRules rules) {
        this.issuer = issuer;
        this.handOver = handOver;
        this.clock = clock;
        this.sinceNanos = sinceNanos;
        this.ageMaxNanos = ageMaxNanos;
        this.rules = rules;
        handOver.hosts().forEach(host -> hosts.put(host.host(), host));
    }

    /**
     * Whether the previous owner's ticket is newer than all relevant marks. The host's activity on
     * other paths counts only if it answers no pings; otherwise a ping decides.
     */
    boolean isNewEnough(String host, ProcessId ingress, Stamp stamp) {
        long tick = stamp.orderTick();
        return stamp.issuer().equals(issuer)
                && tick > handOver.servedAt()
                && (!rules.has(Rule.HAND_OVER_MARKS)
                        || (tick > handOver.resetAt()
                                && tick > handOver.floorAt()
                                && ((rules.has(Rule.PING) && stamp.answersPings())
                                        || tick > markOfOthers(host, ingress))));
    }

    /** Whether the connection completed a round trip after the host was last admitted elsewhere. */
    boolean isProven(String host, ProcessId ingress, Stamp stamp) {
        long since = Math.max(handOver.servedAt(), handOver.floorAt());
        return stamp.issuer().equals(issuer)
                && stamp.provenTick() > Math.max(since, markOfOthers(host, ingress));
    }

    private long markOfOthers(String host, ProcessId ingress) {
        HandOver.HostMarks marks = hosts.get(host);
        return marks == null ? 0 : marks.ofOthers(ingress);
    }

    /** Whether the ticket was issued within the age bound. False if in doubt. */
    boolean isYoung(Stamp stamp) {
        if (!rules.has(Rule.HAND_OVER_AGE)) {
            return true;
        }
        long later = clock.nanos() - sinceNanos;
        for (HandOver.Age age : handOver.ages().reversed()) {
            if (age.tick() <= stamp.tick()) {
                return age.nanos() + later <= ageMaxNanos;
            }
        }
        return false;
    }
}
