package io.ashlar.volume.owner.parts;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.FenceCertificate;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.HandOver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An owner's state for one host under one access epoch: the ingress processes through which it was
 * admitted, when, and which of its parts are in flight. Decides whether a command may be admitted
 * (docs/dev/protocol.md, "Changes of path").
 *
 * <p>An ingress is a process, not a node: commands from an earlier process on the same node count
 * as coming from another path.
 */
public final class HostFence {
    /** Replaces the ping tick for a host that answers no pings. */
    public static final long NO_PINGS = -1;

    /** Maximum ingress processes tracked individually. Older ones are merged into a floor. */
    private static final int MARKS_MAX = 64;

    /** How long other paths wait for the path whose turn it is. */
    private static final long TURN_NANOS = 100_000_000;

    /** The decision for a command. */
    public enum Verdict {
        ADMIT,
        /** Its connection must answer a ping first. */
        PING,
        /** The parts from other ingresses must complete first. */
        DRAIN,
        /** Return it to the host. */
        REFUSE
    }

    /** The queued parts of one connection, in order. */
    public static final class Lane {
        public final Deque<OwnedPart> waiting = new ArrayDeque<>();

        /** The tick sent with the last ping, or 0. */
        public long pingTick;

        public long pingNanos;

        /** The newest tick at which the ingress sent a ping that was answered. */
        public long provenTick;

        public boolean isDraining;

        /**
         * Whether the first part has passed the fence and is waiting for QoS limits. See {@code
         * VolumeTurns}.
         */
        public boolean isInTurn;

        /** When the drain started, and how many parts it waited for. */
        public long drainNanos;

        public int drained;

        /** Whether a ping is outstanding. */
        public boolean isPinged() {
            return pingTick > provenTick;
        }
    }

    public record LaneKey(ProcessId ingress, long connection) implements Comparable<LaneKey> {
        @Override
        public int compareTo(LaneKey other) {
            int byIngress = ingress.compareTo(other.ingress);
            return byIngress != 0 ? byIngress : Long.compare(connection, other.connection);
        }
    }

    public final String name;
    public final SortedMap<LaneKey, Lane> lanes = new TreeMap<>();
    private final FenceRules rules;
    private final SortedMap<ProcessId, Long> marks = new TreeMap<>();
    private final SortedMap<ProcessId, Integer> admitted = new TreeMap<>();
    private long floor;
    private int undecided;

    /** The ingress of the host's last admission at this owner. */
    public @Nullable ProcessId lastIngress;

    /** The ingress whose next part must be admitted before any other's, or null. */
    private @Nullable ProcessId turn;

    private long turnEndNanos;

    public HostFence(String name, FenceRules rules) {
        this.name = name;
        this.rules = rules;
    }

    /**
     * Decides on a command. If the host answers pings, a ping answered after its last admission
     * elsewhere is as good as a newer ticket, even for a command that arrived earlier: a host that
     * answers has neither aborted the command nor closed the connection, and so has not resent it
     * on another path.
     *
     * @param tick the command's ticket, issued by this process
     * @param provenTick the newest tick of a ping answered on its connection, or {@link #NO_PINGS}
     * @param servedAt the tick at which the owner started serving
     * @param resetAt the tick of the volume's last reset
     */
    public Verdict verdict(
            ProcessId ingress, long tick, long provenTick, long servedAt, long resetAt) {
        if ((rules.has(Rule.TICK_EPOCH) && tick <= servedAt) || tick <= resetAt) {
            return Verdict.REFUSE;
        }
        long others = markOfOthers(ingress);
        if (rules.has(Rule.PING) && provenTick != NO_PINGS) {
            if (provenTick <= Math.max(servedAt, others)) {
                return Verdict.PING;
            }
        } else if (rules.has(Rule.TICK_SWITCH) && tick <= others) {
            return Verdict.REFUSE;
        }
        if (rules.has(Rule.DRAIN) && undecidedOfOthers(ingress) > 0) {
            return Verdict.DRAIN;
        }
        return Verdict.ADMIT;
    }

    /**
     * Gives priority to a path whose ping reply was overtaken by an admission on another path.
     * Otherwise a busy path would starve it.
     */
    public void giveTurn(ProcessId ingress, long now) {
        if (turn == null || now - turnEndNanos >= 0) {
            turn = ingress;
            turnEndNanos = now + TURN_NANOS;
        }
    }

    /** Whether no other path has priority. */
    public boolean hasTurn(ProcessId ingress, long now) {
        return turn == null || turn.equals(ingress) || now - turnEndNanos >= 0;
    }

    /** Returns the tick of the last admission or abort through any other ingress. */
    public long markOfOthers(ProcessId ingress) {
        long newest = floor;
        for (Map.Entry<ProcessId, Long> mark : marks.entrySet()) {
            if (!mark.getKey().equals(ingress)) {
                newest = Math.max(newest, mark.getValue());
            }
        }
        return newest;
    }

    /** Returns the tick of the last admission or abort. */
    public long newestMark() {
        long newest = floor;
        for (long mark : marks.values()) {
            newest = Math.max(newest, mark);
        }
        return newest;
    }

    /** Records an admission or an abort. */
    public void mark(ProcessId ingress, long tick) {
        marks.merge(ingress, tick, Math::max);
        if (marks.size() > MARKS_MAX) {
            ProcessId oldest = ingress;
            for (Map.Entry<ProcessId, Long> mark : marks.entrySet()) {
                if (mark.getValue() < marks.getOrDefault(oldest, 0L)) {
                    oldest = mark.getKey();
                }
            }
            floor = Math.max(floor, marks.getOrDefault(oldest, 0L));
            marks.remove(oldest);
        }
    }

    /** Returns the marks to hand over to the next owner, or null if there are none. */
    public HandOver.@Nullable HostMarks marks() {
        ProcessId newest = null;
        for (Map.Entry<ProcessId, Long> mark : marks.entrySet()) {
            if (newest == null || mark.getValue() > marks.getOrDefault(newest, 0L)) {
                newest = mark.getKey();
            }
        }
        return newest == null
                ? null
                : new HandOver.HostMarks(name, newest, newestMark(), markOfOthers(newest));
    }

    /** Returns this host's state for a later access epoch of the same process, with no parts. */
    public HostFence successor() {
        HostFence successor = new HostFence(name, rules);
        successor.marks.putAll(marks);
        successor.floor = floor;
        successor.lastIngress = lastIngress;
        return successor;
    }

    /** Whether the host's last admission was through another ingress. */
    public boolean isSwitch(ProcessId ingress) {
        return lastIngress != null && !ingress.equals(lastIngress);
    }

    /**
     * Builds the certificate of a switch to this ingress. Must be called before {@link
     * #lastIngress} is updated.
     */
    public FenceCertificate certificate(
            VolumeRecord volume, ProcessId ingress, long mark, Lane lane, long now) {
        ProcessId before = lastIngress == null ? ingress : lastIngress;
        return new FenceCertificate.IngressSwitch(
                volume.id(),
                volume.accessEpoch(),
                name,
                before,
                ingress,
                mark,
                lane.isDraining ? lane.drained : 0,
                lane.isDraining ? now - lane.drainNanos : 0,
                now);
    }

    /** Returns the number of in-flight parts from other ingresses. */
    public int undecidedOfOthers(ProcessId ingress) {
        return undecided - admitted.getOrDefault(ingress, 0);
    }

    public void onAdmitted(ProcessId ingress) {
        if (ingress.equals(turn)) {
            turn = null;
        }
        undecided++;
        admitted.merge(ingress, 1, Integer::sum);
    }

    public void onDecided(ProcessId ingress) {
        undecided--;
        admitted.computeIfPresent(ingress, (_, count) -> count == 1 ? null : count - 1);
    }

    public Lane lane(ProcessId ingress, long connection) {
        return lanes.computeIfAbsent(new LaneKey(ingress, connection), _ -> new Lane());
    }

    public boolean isIdle() {
        return undecided == 0 && lanes.isEmpty();
    }
}
