package io.ashlar.simulation;

import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.volume.rules.FenceRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a run, so that its command line replays it.
 *
 * @param seed the source of all randomness
 * @param program the nodes' software
 * @param scenario the workload and faults
 * @param mutant the deliberate fault, if any
 */
public record Run(long seed, Program program, Scenario scenario, @Nullable Mutant mutant) {
    /**
     * From this seed on, the failover timers change in every scenario. Lower seeds keep their
     * meaning.
     */
    public static final long CHANGED_TIMERS_SEED_MIN = 1_000_000_000;

    private static final int TRACE_LINES_SHOWN = 40;

    /** The production code under random conditions. */
    public static Run of(long seed, Program program) {
        return new Run(seed, program, Scenario.ANYTHING, null);
    }

    /** The run's parameters. */
    public Options options() {
        Options options = scenario.options(seed);
        if (seed >= CHANGED_TIMERS_SEED_MIN) {
            options = options.with(options.faults().and(FaultKind.CHANGE_TIMERS));
        }
        return mutant == null ? options : mutant.flaw().apply(options);
    }

    public NodeProgram nodes() {
        PgRules groups = mutant == null ? PgRules.ALL : mutant.groups();
        FenceRules fences = mutant == null ? FenceRules.ALL : mutant.fences();
        HealingRules healing = mutant == null ? HealingRules.ALL : mutant.healing();
        ReplicationSettings settings = scenario.settings(seed);
        Options options = options();
        boolean hasControlLoop =
                options.operation().hasControlLoop() || (program == Program.GROUPS && isHealed());
        var replication = new ReplicationProgram(groups, settings, hasControlLoop ? healing : null);
        if (options.faults().kinds().contains(FaultKind.SLOW_DISK)) {
            replication.measuringLatency();
        }
        return switch (program) {
            case GROUPS -> replication;
            case VOLUMES ->
                    new VolumeProgram(
                            replication,
                            fences,
                            mutant == null ? SessionRules.ALL : mutant.sessions(),
                            mutant == null ? UnaryOperator.identity() : mutant.frontEnd());
        };
    }

    /** Whether the scenario gives the program {@code groups} a control loop. */
    private boolean isHealed() {
        return scenario == Scenario.JOBS
                || (scenario == Scenario.ANYTHING && ReplicationProgram.heals(seed));
    }

    /** The command line that replays it. */
    public String command() {
        StringBuilder command = new StringBuilder("bin/test sim --seed ").append(seed);
        command.append(" --program ").append(program.word());
        if (mutant != null) {
            command.append(" --mutant ").append(mutant.name());
        } else if (scenario != Scenario.ANYTHING) {
            command.append(" --scenario ").append(scenario.word());
        }
        return command.toString();
    }

    /**
     * Runs it. After a failure it is run once more with a trace, which goes to a file.
     *
     * @throws Simulation.Failure that names the command, the violation and the file
     */
    public RunStatistics execute() {
        try {
            return Simulation.run(seed, options(), nodes());
        } catch (Simulation.Failure failure) {
            List<String> trace = trace();
            int from = Math.max(0, trace.size() - TRACE_LINES_SHOWN);
            throw new Simulation.Failure(
                    command()
                            + "\n"
                            + failure.getMessage()
                            + "\ntrace in "
                            + write(trace)
                            + ", which ends with\n"
                            + String.join("\n", trace.subList(from, trace.size())),
                    failure.getCause());
        }
    }

    /** The run's failure, or null; without a trace. */
    public @Nullable Throwable failure() {
        try {
            Simulation.run(seed, options(), nodes());
            return null;
        } catch (Simulation.Failure failure) {
            return failure.getCause();
        }
    }

    /** The run's trace; if it fails, the last line says so. */
    public List<String> trace() {
        return Simulation.trace(seed, options(), nodes());
    }

    /** Writes a trace to the build directory, and returns the file. */
    public Path write(List<String> trace) {
        String what = mutant == null ? scenario.word() : mutant.name();
        Path file =
                Path.of(
                        "target",
                        "simulation",
                        program.word() + "-" + what + "-" + seed + ".trace");
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, trace);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.toAbsolutePath();
    }

    @Override
    public String toString() {
        return command();
    }
}
