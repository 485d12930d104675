package io.ashlar.simulation;

import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.replication.PgRules;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.rules.FenceRules;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * One deliberate fault, which an invariant or the linearizability check must catch. A cluster that
 * merely fails to recover does not count.
 *
 * @param name names it, on the command line too
 * @param breaks what it breaks, for the table
 * @param program the nodes' software
 * @param scenario the conditions that its rule exists for
 * @param groups the rules of the placement groups that are kept
 * @param fences the rules of the volumes that are kept
 * @param sessions the rules of iSCSI sessions that are kept
 * @param healing the rules of the control loop that are kept
 * @param flaw a fault in the models of disk, network or control log
 * @param frontEnd a faulty decorator of the volume service
 * @param seedsMax the number of seeds within which it must be caught
 */
@RecordBuilder
public record Mutant(
        String name,
        String breaks,
        Program program,
        Scenario scenario,
        PgRules groups,
        FenceRules fences,
        SessionRules sessions,
        HealingRules healing,
        UnaryOperator<Options> flaw,
        UnaryOperator<VolumeService> frontEnd,
        int seedsMax)
        implements MutantBuilder.With {
    /** Where the seeds of all mutants begin. */
    public static final long FIRST_SEED = 5_000;

    /** A rule of the placement groups is off. */
    public static Mutant of(PgRules.Rule rule, String breaks, Scenario scenario, int seedsMax) {
        return intact(word(rule), breaks, Program.GROUPS, scenario, seedsMax)
                .withGroups(PgRules.without(rule));
    }

    /** A rule of the volumes is off. */
    public static Mutant of(FenceRules.Rule rule, String breaks, Scenario scenario, int seedsMax) {
        return intact(word(rule), breaks, Program.VOLUMES, scenario, seedsMax)
                .withFences(FenceRules.without(rule));
    }

    /** A rule of iSCSI sessions is off. */
    public static Mutant of(
            SessionRules.Rule rule, String breaks, Scenario scenario, int seedsMax) {
        return intact(word(rule), breaks, Program.VOLUMES, scenario, seedsMax)
                .withSessions(SessionRules.without(rule));
    }

    /** A rule of the control loop is off. */
    public static Mutant of(
            HealingRules.Rule rule, String breaks, Scenario scenario, int seedsMax) {
        return intact(word(rule), breaks, Program.GROUPS, scenario, seedsMax)
                .withHealing(HealingRules.without(rule));
    }

    /** A model below the protocols violates its contract. */
    public static Mutant of(
            String name,
            String breaks,
            UnaryOperator<Options> flaw,
            Scenario scenario,
            int seedsMax) {
        return intact(name, breaks, Program.GROUPS, scenario, seedsMax).withFlaw(flaw);
    }

    /** A front end misuses the volume service. */
    public static Mutant ofFrontEnd(
            String name,
            String breaks,
            UnaryOperator<VolumeService> frontEnd,
            Scenario scenario,
            int seedsMax) {
        return intact(name, breaks, Program.VOLUMES, scenario, seedsMax).withFrontEnd(frontEnd);
    }

    /** A copy that runs another program. */
    public Mutant in(Program other) {
        return withProgram(other);
    }

    /** A copy with an additional fault in the models. */
    public Mutant and(UnaryOperator<Options> other) {
        return withFlaw(options -> other.apply(flaw.apply(options)));
    }

    private static Mutant intact(
            String name, String breaks, Program program, Scenario scenario, int seedsMax) {
        return new Mutant(
                name,
                breaks,
                program,
                scenario,
                PgRules.ALL,
                FenceRules.ALL,
                SessionRules.ALL,
                HealingRules.ALL,
                UnaryOperator.identity(),
                UnaryOperator.identity(),
                seedsMax);
    }

    private static String word(Enum<?> rule) {
        return rule.name().toLowerCase(Locale.ROOT);
    }

    /** Its run of one seed. */
    public Run run(long seed) {
        return new Run(seed, program, scenario, this);
    }

    @Override
    public String toString() {
        return name;
    }
}
