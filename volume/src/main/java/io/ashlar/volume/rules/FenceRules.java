package io.ashlar.volume.rules;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The rules of docs/dev/protocol.md, "Rules of volumes", each of which the simulation can switch
 * off to prove that the tests detect it. The heading is in parentheses. All are on in production. A
 * new rule needs a constant here, one condition where it is enforced, and a mutant.
 *
 * @param off the disabled rules
 */
public record FenceRules(Set<Rule> off) {
    /** A rule, enforced unless switched off. */
    public enum Rule {
        /** An isolated node sends no tickets, and moves no volume ("One owner"). */
        DEAF_IS_SILENT,
        /** A node that stays isolated closes its hosts' connections ("Isolated nodes"). */
        ISOLATION_CLOSES_PATHS,
        /** A volume's owner must reach the primaries of its groups ("Broken links"). */
        LINKED_OWNERS,
        /** A new owner serves only when every group has its access epoch ("Access epochs"). */
        INSTALL,
        /** An owner accepts no ticket issued before it started serving ("Changes of path"). */
        TICK_EPOCH,
        /**
         * A ticket must be newer than the host's last admission through any other ingress ("Changes
         * of path").
         */
        TICK_SWITCH,
        /** A command's ticket dates from when its receive queue was last seen empty ("Tickets"). */
        TICK_EMPTY,
        /**
         * A connection must have answered a ping since the host was last admitted elsewhere
         * ("Changes of path").
         */
        PING,
        /**
         * Over NVMe, too, a write needs a round trip, and not only a ticket ("Changes of path").
         */
        ROUND_TRIP,
        /** A node orders the writes of a host's associations with it ("Paths through one node"). */
        SAME_NODE_ORDER,
        /** On a path switch, parts from other ingresses complete first ("Changes of path"). */
        DRAIN,
        /** An abort counts as an admission ("Changes of path"). */
        ABORT_MARK,
        /** An abort completes only when the parts that it covers have ("Aborts"). */
        ABORT_WAITS,
        /** An owner confirms an abort only if it was still the owner afterwards. */
        PROOF,
        /** A login completes only when the association that it replaces is fenced ("Sessions"). */
        LOGIN_FENCES,
        /** Tickets are handed over only after admissions and aborts have stopped ("Moves"). */
        HAND_OVER_FROZEN,
        /**
         * Handed-over tickets are valid only at the next access epoch, directly after that owner.
         */
        HAND_OVER_EPOCH,
        /** The previous owner's marks still apply to its tickets at the new owner. */
        HAND_OVER_MARKS,
        /** Handed-over tickets are older than any admission or abort at the new owner. */
        HAND_OVER_ORDER,
        /** The age bound applies to handed-over tickets ("Tickets"). */
        HAND_OVER_AGE,
        /** An owner admits nothing while the outcome of its move is unknown ("Access epochs"). */
        MOVE_OUTCOME,
        /** A part that is forwarded to a new owner keeps its ticket ("No retries for hosts"). */
        FORWARD_STAMP,
        /** A volume's layers change only after all admitted parts have completed ("Barriers"). */
        BARRIER_DRAIN,
        /**
         * Acknowledged writes are fsynced before a layer change, whatever the volume's durability
         * (ADR 19).
         */
        BARRIER_FORCES,
        /** An owner admits nothing while the outcome of a layer change is unknown ("Barriers"). */
        BARRIER_OUTCOME,
        /**
         * An owner that froze the last layer of a pool move holds until the move completes (ADR
         * 18).
         */
        MOVE_HELD,
        /** A part beyond the volume's end in the owner's view is retried, not failed ("Sizes"). */
        GROWTH_AWAITED,
        /** A queued part's range is checked again, since the volume may have shrunk ("Sizes"). */
        SHRINK_SEEN,
        /**
         * Reservations are checked at admission, for commands from every ingress ("Reservations").
         */
        RESERVATION_CHECK,
        /** A reservation change completes only once it is in the owner's view ("Reservations"). */
        RESERVATION_SHOWN,
        /**
         * A reservation change completes only once no part that it forbids is in flight
         * ("Reservations").
         */
        RESERVATION_DRAIN,
        /** No host can write while the volume is write-protected ("Reservations"). */
        PROTECTION_CHECK,
        /** The owner admits only hosts that are mapped in its own view ("Mappings"). */
        MAPPING_CHECK,
        /** An unmap is confirmed only by an owner whose view includes it ("Mappings"). */
        UNMAP_READ_INDEX,
        /**
         * An unmap is confirmed only when the host's admitted parts have completed ("Mappings").
         */
        UNMAP_DRAIN,
        /** A host's first command to a volume waits until its use is recorded ("Stale views"). */
        USE_RECORDED
    }

    /** The production rules. */
    public static final FenceRules ALL = new FenceRules(EnumSet.noneOf(Rule.class));

    public FenceRules {
        EnumSet<Rule> copy = EnumSet.noneOf(Rule.class);
        copy.addAll(off);
        off = Collections.unmodifiableSet(copy);
    }

    /** Returns all rules except these. For tests. */
    public static FenceRules without(Rule first, Rule... others) {
        return new FenceRules(EnumSet.of(first, others));
    }

    /** Returns a copy with these rules also disabled. */
    public FenceRules andWithout(Rule first, Rule... others) {
        EnumSet<Rule> both = EnumSet.of(first, others);
        both.addAll(off);
        return new FenceRules(both);
    }

    /** Whether the rule is enabled. */
    @SuppressWarnings("ReferenceEquality") // production reads no memory for a rule
    public boolean has(Rule rule) {
        return this == ALL || !off.contains(rule);
    }
}
