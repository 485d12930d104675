package io.ashlar.simulation.control;

import io.ashlar.simulation.Options;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.faults.FaultInjector;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One run from one seed: a cluster under faults, with {@link CachingHost}s and a {@link
 * CarelessAdministrator}. {@link ViewInvariant} checks every acknowledged write.
 */
public final class ViewRun extends TwoSiteRun {
    private static final long RUN_NANOS = 300 * SimWorld.SECOND;

    private static final Map<String, CachingHost.Kind> HOSTS =
            new TreeMap<>(
                    Map.of(
                            "iqn.2027-01.test:one",
                            CachingHost.Kind.MULTIPATH,
                            "iqn.2027-01.test:two",
                            CachingHost.Kind.MULTIPATH,
                            "iqn.2027-01.test:plain",
                            CachingHost.Kind.PLAIN,
                            "iqn.2027-01.test:qemu",
                            CachingHost.Kind.QEMU,
                            "nqn.2027-01.test:nvme",
                            CachingHost.Kind.NVME));

    /**
     * How much a run has checked.
     *
     * @param refused the kinds of requests that were refused for a stale view
     */
    public record Statistics(int writes, int writesAfterReturn, Set<String> refused) {}

    /** A deliberate bug that {@link ViewInvariant} must catch. */
    public enum Mutant {
        /** The state machine applies every change as if it had the flag. */
        ALWAYS_ASSUMED(ControlFlaw.VIEWS_ASSUMED_DROPPED, FenceRules.ALL),
        LOSS_IS_LOGOUT(ControlFlaw.LOSS_IS_LOGOUT, FenceRules.ALL),
        WRITERS_IGNORED(ControlFlaw.WRITERS_IGNORED, FenceRules.ALL),
        USE_NOT_AWAITED(ControlFlaw.NONE, FenceRules.without(FenceRules.Rule.USE_RECORDED));

        private final ControlFlaw flaw;

        @SuppressWarnings("ImmutableEnumChecker") // its set is unmodifiable
        private final FenceRules fences;

        Mutant(ControlFlaw flaw, FenceRules fences) {
            this.flaw = flaw;
            this.fences = fences;
        }
    }

    private final Site site;

    public ViewRun(long seed, @Nullable Mutant mutant, boolean isTraced) {
        super(seed, isTraced, RUN_NANOS);
        Options drawn = nextOptions(3, mutant == null ? ControlFlaw.NONE : mutant.flaw);
        Set<FaultKind> faults = EnumSet.copyOf(drawn.faults().kinds());
        faults.remove(FaultKind.FLIP_BITS);
        long gapNanos = random.pick(List.of(20, 40, 80)) * SimWorld.SECOND;
        var settings =
                new FaultInjector.Settings(faults, gapNanos / 10, gapNanos, 8 * SimWorld.SECOND);
        site =
                add(
                        "home",
                        drawn.with(settings),
                        nextProgram(1, null, mutant == null ? FenceRules.ALL : mutant.fences));
    }

    /**
     * @throws Violation if the invariant does not hold
     */
    public Statistics execute() {
        var invariant = new ViewInvariant(site.state());
        site.cluster().log().observe(invariant::onState);
        var administrator =
                new CarelessAdministrator(
                        site, List.copyOf(HOSTS.keySet()), clients, random.split(), invariant);
        phase("the setup", administrator::setUp);
        HOSTS.forEach((name, kind) -> {
            var host = new CachingHost(name, kind, site, clients, random.split(), invariant);
            repeat(SimWorld.SECOND, host::step);
            repeat(4 * SimWorld.SECOND, host::watchPaths);
        });
        repeat(SimWorld.SECOND, administrator::step);
        site.cluster().faults().start();
        world.runFor(RUN_NANOS);
        isOver = true;
        return new Statistics(
                invariant.checkedWrites(), invariant.writesAfterReturn(), administrator.refused());
    }
}
