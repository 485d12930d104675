package io.ashlar.volume.owner;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The steps of docs/protocol.md, "Rules of volumes", that can be switched off, each, to prove that
 * the tests would notice. In brackets: their rule. All are on in production; only tests make
 * another one. A new rule is one line here, one question where it is kept, and one line in a list
 * of mutants.
 *
 * @param off the rules that are not kept
 */
public record FenceRules(Set<Rule> off) {
    /** What is kept, unless it is switched off. */
    public enum Rule {
        /** Who hears too few sends no sign of life, and moves no volume ("One owner"). */
        DEAF_IS_SILENT,
        /** Volumes are owned by who reaches the primaries of their groups ("Broken links"). */
        LINKED_OWNERS,
        /** A new owner serves only when every group has its access epoch ("Access epochs"). */
        INSTALL,
        /** An owner takes no tickets of before it began to serve ("Changes of path"). */
        TICK_EPOCH,
        /**
         * A ticket is newer than the host's last admission by any other ingress ("Changes of
         * path").
         */
        TICK_SWITCH,
        /** A command's ticket is of when its receive queue was last seen empty ("Tickets"). */
        TICK_EMPTY,
        /**
         * A connection answered a ping since the host was admitted elsewhere ("Changes of path").
         */
        PING,
        /**
         * Over NVMe, too, a write needs a round trip, and not only a ticket ("Changes of path").
         */
        ROUND_TRIP,
        /** A node orders the writes of a host's associations with it ("Paths through one node"). */
        SAME_NODE_ORDER,
        /** At a switch, what came by other ingresses is decided first ("Changes of path"). */
        DRAIN,
        /** An abort counts as an admission ("Changes of path"). */
        ABORT_MARK,
        /** An abort is answered when what it covers is decided ("Aborts"). */
        ABORT_WAITS,
        /** A refused command goes back to the host ("No repetition for hosts"). */
        NO_RESUBMIT,
        /** An abort is answered by an owner that was still the owner after it. */
        PROOF,
        /** A login is answered when the association that it replaces is fenced ("Sessions"). */
        LOGIN_FENCES,
        /** Tickets are handed over once nothing is admitted or aborted any more ("Moves"). */
        HAND_OVER_FROZEN,
        /** Handed-over tickets count at the very next access epoch, after that very owner. */
        HAND_OVER_EPOCH,
        /** Marks of the former owner bind its tickets at the new one. */
        HAND_OVER_MARKS,
        /** Handed-over tickets count less than any admission or abort by the new owner. */
        HAND_OVER_ORDER,
        /** Handed-over tickets age ("Tickets"). */
        HAND_OVER_AGE,
        /**
         * While nobody knows what became of a move its former owner admits nothing ("Access
         * epochs").
         */
        MOVE_OUTCOME,
        /** A part that is sent on to a new owner keeps its ticket ("No repetition for hosts"). */
        FORWARD_STAMP,
        /** A volume's layers change when all that was admitted is decided ("Barriers"). */
        BARRIER_DRAIN,
        /** What it has acknowledged is on stable storage then, whatever it promises (ADR 19). */
        BARRIER_FORCES,
        /**
         * While nobody knows whether its layers have changed an owner admits nothing ("Barriers").
         */
        BARRIER_OUTCOME,
        /**
         * An owner that froze the last layer of a move holds until the volume is there (ADR 18).
         */
        MOVE_HELD,
        /** What lies beyond the volume, as the owner knows it, waits for its view ("Sizes"). */
        GROWTH_AWAITED,
        /** What waited while a volume became smaller may lie beyond its end now ("Sizes"). */
        SHRINK_SEEN,
        /**
         * Reservations are checked at admission, whichever node a command came by ("Reservations").
         */
        RESERVATION_CHECK,
        /** A change of reservations is answered when the owner's view shows it ("Reservations"). */
        RESERVATION_SHOWN,
        /** ... and when nothing that it forbids is under way any more ("Reservations"). */
        RESERVATION_DRAIN,
        /** Nothing is written while the volume is protected, whoever sends it ("Reservations"). */
        PROTECTION_CHECK,
        /** The owner admits only hosts that are mapped in its own view ("Mappings"). */
        MAPPING_CHECK,
        /** An unmap is confirmed only by an owner whose view includes it ("Mappings"). */
        UNMAP_READ_INDEX,
        /** An unmap is confirmed only when the host's admitted parts are decided ("Mappings"). */
        UNMAP_DRAIN
    }

    /** What runs in production. */
    public static final FenceRules ALL = new FenceRules(EnumSet.noneOf(Rule.class));

    public FenceRules {
        EnumSet<Rule> copy = EnumSet.noneOf(Rule.class);
        copy.addAll(off);
        off = Collections.unmodifiableSet(copy);
    }

    /** All but these; for tests. */
    public static FenceRules without(Rule first, Rule... others) {
        return new FenceRules(EnumSet.of(first, others));
    }

    /** Also without these. */
    public FenceRules andWithout(Rule first, Rule... others) {
        EnumSet<Rule> both = EnumSet.of(first, others);
        both.addAll(off);
        return new FenceRules(both);
    }

    /** Whether the rule is kept. */
    public boolean has(Rule rule) {
        return !off.contains(rule);
    }
}
