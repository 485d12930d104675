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

/**
 * No write from a host's old view takes effect on other contents, whatever an administrator does.
 */
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
final class ViewRunTest {
    private static final int SEEDS_DEFAULT = 20;
    private static final int MUTANT_SEEDS_MAX = 300;

    @Test
    @Tag("long")
    void invariantsHoldUnderACarelessAdministrator() throws IOException {
        Long only = Long.getLong("sim.seed");
        if (only != null) {
            execute(only, true);
            return;
        }
        Set<String> refused = new TreeSet<>();
        int writes = 0;
        int writesAfterReturn = 0;
        for (long seed = 1; seed <= Long.getLong("sim.controlSeeds", SEEDS_DEFAULT); seed++) {
            ViewRun.Statistics run = execute(seed, false);
            refused.addAll(run.refused());
            writes += run.writes();
            writesAfterReturn += run.writesAfterReturn();
        }
        System.out.printf(
                "views: %d writes checked, %d of them after a return; refused: %s%n",
                writes, writesAfterReturn, refused);
        assertThat(writesAfterReturn).isPositive();
        assertThat(refused)
                .contains("map", "join", "roll back", "shrink", "unfence", "delete host");
    }

    private static ViewRun.Statistics execute(long seed, boolean isTraced) throws IOException {
        var run = new ViewRun(seed, null, isTraced);
        try {
            return run.execute();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("bin/test sim --program views --seed " + seed, e);
        } finally {
            if (isTraced) {
                Path directory = Files.createDirectories(Path.of("target", "simulation"));
                Path file = Files.write(directory.resolve("views-" + seed + ".trace"), run.trace());
                System.out.println("trace in " + file.toAbsolutePath());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("mutants")
    void everyMutantIsCaught(ViewRun.Mutant mutant) {
        OptionalLong seed =
                RecordedSeeds.OF_MUTANTS.find(
                        "views." + mutant, 1, MUTANT_SEEDS_MAX, each -> isCaught(mutant, each));
        assertThat(seed).as("a seed with a write from a stale view").isPresent();
        System.out.printf("%-22s seed %d%n", mutant, seed.getAsLong());
    }

    private static boolean isCaught(ViewRun.Mutant mutant, long seed) {
        try {
            new ViewRun(seed, mutant, false).execute();
            return false;
        } catch (Violation violation) {
            return violation.invariant().equals(ViewInvariant.NAME);
        }
    }
}
