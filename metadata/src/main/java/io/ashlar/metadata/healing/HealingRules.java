package io.ashlar.metadata.healing;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Switches for the rules of the control loop and its jobs, which prove that the tests detect each
 * rule's absence. All are on in production. A new rule needs a constant here, one condition where
 * it is enforced, and an entry in a list of mutants.
 *
 * @param off the disabled rules
 */
public record HealingRules(Set<Rule> off) {
    /** Each rule is enforced unless it is switched off. */
    public enum Rule {
        /** A drain or a rebuild that is paused changes no targets. */
        PAUSE_HOLDS,
        /** A job that an operator cancelled does not restart automatically. */
        CANCEL_HOLDS,
        /** Replicas move for balance only while a rebalance job runs. */
        EVEN_BY_JOB,
        /** A new leader measures a node's downtime from its own election. */
        OWN_SILENCE,
        /** Only an unresponsive node is rebuilt; one that has returned stays a target. */
        SILENT_ONLY,
        /** A group that is moving to a responsive target is not retargeted. */
        ONE_MOVE,
        /** The number of concurrent moves per node is limited. */
        FEW_MOVES,
        /** A drain is done when the node owns no volume either. */
        DRAIN_ALL,
        /** A scrub is done when every group was reported, also those of unresponsive primaries. */
        SCRUB_ALL,
        /** A group's primary must reach its replicas and all other primaries. */
        LINKED_LEADS,
        /** A node in maintenance is not rebuilt, however long it is down. */
        MAINTENANCE_HOLDS,
        /** A maintenance ends when it expires, or another failure leaves one replica. */
        MAINTENANCE_ENDS,
        /** A group whose replicas differ keeps its targets, unless it needs a rebuild. */
        DIFFERENCES_STAY
    }

    /** The production rules. */
    public static final HealingRules ALL = new HealingRules(EnumSet.noneOf(Rule.class));

    public HealingRules {
        EnumSet<Rule> copy = EnumSet.noneOf(Rule.class);
        copy.addAll(off);
        off = Collections.unmodifiableSet(copy);
    }

    /** All rules except these; for tests. */
    public static HealingRules without(Rule first, Rule... others) {
        return new HealingRules(EnumSet.of(first, others));
    }

    /** Whether the rule is enforced. */
    public boolean has(Rule rule) {
        return !off.contains(rule);
    }
}
