package io.ashlar.simulation.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.mutant.RecordedSeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What locks promise holds whatever an administrator's token does. */
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
final class LockRunTest {
    private static final int SEEDS_DEFAULT = 4;
    private static final int MUTANT_SEEDS_MAX = 12;
    private static final int COVERAGE_SEEDS_MAX = 12;

    @Test
    @Tag("long")
    void invariantsHoldAgainstAHostileAdministrator() throws IOException {
        Long only = Long.getLong("sim.seed");
        long first = only == null ? 1 : only;
        long last = only == null ? Long.getLong("sim.controlSeeds", SEEDS_DEFAULT) : only;
        Set<String> missing = only == null ? CommandKinds.toIssue() : new TreeSet<>();
        for (long seed = first;
                seed <= last || (!missing.isEmpty() && seed <= COVERAGE_SEEDS_MAX);
                seed++) {
            LockRun.Statistics run = execute(seed, only != null);
            System.out.printf(
                    "locks: seed %d, %d kinds of requests applied, %d snapshots and %d backups checked%n",
                    seed, run.requests().size(), run.snapshots(), run.backups());
            assertThat(run.requests()).hasSizeGreaterThan(20);
            assertThat(run.snapshots()).isGreaterThan(8);
            run.commands().forEach(kind -> missing.remove(kind.getSimpleName()));
        }
        assertThat(missing)
                .as("commands that are neither issued nor listed in CommandKinds")
                .isEmpty();
    }

    private static LockRun.Statistics execute(long seed, boolean isTraced) throws IOException {
        var run = new LockRun(seed, null, isTraced);
        try {
            return run.execute();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("bin/test sim --program locks --seed " + seed, e);
        } finally {
            if (isTraced) {
                Path directory = Files.createDirectories(Path.of("target", "simulation"));
                System.out.println(
                        "trace in "
                                + Files.write(
                                                directory.resolve("locks-" + seed + ".trace"),
                                                run.trace())
                                        .toAbsolutePath());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("mutants")
    void everyMutantIsCaught(LockMutant mutant) {
        OptionalLong seed =
                RecordedSeeds.OF_MUTANTS.find(
                        "locks." + mutant, 1, MUTANT_SEEDS_MAX, each -> isCaught(mutant, each));
        assertThat(seed).as("a seed that violates " + mutant.invariant()).isPresent();
        System.out.printf("%-22s seed %d%n", mutant, seed.getAsLong());
    }

    private static boolean isCaught(LockMutant mutant, long seed) {
        try {
            new LockRun(seed, mutant, false).execute();
            return false;
        } catch (Violation violation) {
            return violation.invariant().equals(mutant.invariant());
        }
    }
}
