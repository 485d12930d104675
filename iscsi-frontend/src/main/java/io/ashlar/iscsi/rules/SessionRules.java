package io.ashlar.iscsi.rules;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The session rules, each of which the simulation can switch off to prove that it detects that. All
 * are on in production. A new rule needs a constant here, one condition where it is enforced, and a
 * mutant. Immutable.
 *
 * @param off the disabled rules
 */
public record SessionRules(Set<Rule> off) {
    /** A rule, enforced unless switched off. */
    public enum Rule {
        /** ABORT TASK is answered when the task can no longer take effect, RFC 7143 11.5.1. */
        TASK_ABORT_WAITS,
        /**
         * ABORT TASK for a task that is still awaiting its data waits for duplicates on other
         * paths.
         */
        UNSUBMITTED_ABORT_WAITS,
        /** LOGICAL UNIT RESET is answered when no earlier task can take effect. */
        UNIT_RESET_WAITS,
        /** CLEAR TASK SET is answered when no earlier task can take effect. */
        CLEAR_WAITS,
        /** TARGET WARM RESET and TARGET COLD RESET wait likewise, for all units. */
        TARGET_RESET_WAITS,
        /** I_T NEXUS RESET is answered when nothing of the nexus can take effect, RFC 7144. */
        NEXUS_RESET_WAITS,
        /** A logout is answered when nothing of the session can take effect any more. */
        LOGOUT_WAITS,
        /**
         * A closed connection's tasks cannot take effect once its logout is answered, or a command
         * starts on another connection, sections 6.3.4 and 11.14.
         */
        CONNECTION_FENCE,
        /**
         * A multi-task abort waits for the commands still in transit on other connections, section
         * 4.2.3.3.
         */
        ALL_RECEIVED,
        /** Task management is answered after all statuses of other connections, 4.2.2.4. */
        RESPONSE_FENCE,
        /** A login is answered when the session that it replaces is fenced, section 6.3.5. */
        REINSTATEMENT,
        /** A CmdSN below the window is not executed again, section 4.2.2.1. */
        CMD_SN,
        /** Data belongs to the task whose tag it carries, section 11.7. */
        TASK_TAG,
        /** A unit attention is reported to the next command, which is not executed, SAM-5 5.14. */
        ATTENTION
    }

    /** The production rules. */
    public static final SessionRules ALL = new SessionRules(EnumSet.noneOf(Rule.class));

    public SessionRules {
        EnumSet<Rule> copy = EnumSet.noneOf(Rule.class);
        copy.addAll(off);
        off = Collections.unmodifiableSet(copy);
    }

    /** Returns all rules except these. For the simulation. */
    public static SessionRules without(Rule first, Rule... others) {
        return new SessionRules(EnumSet.of(first, others));
    }

    /** Whether the rule is enabled. */
    @SuppressWarnings("ReferenceEquality") // production reads no memory for a rule
    public boolean has(Rule rule) {
        return this == ALL || !off.contains(rule);
    }
}
