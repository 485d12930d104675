package io.ashlar.simulation.control;

import io.ashlar.common.VolumeId;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.faults.FaultInjector;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoResult;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One run from one seed: two clusters under faults, with a host that writes, a tenant, and an
 * operator. Then everything heals, every backup is restored, and all is deleted.
 */
public final class ControlRun extends TwoSiteRun {
    private static final int WALL_CLOCK_SPEED = 10;
    private static final long FAULT_NANOS = 40 * SimWorld.SECOND;
    private static final long PHASE_NANOS_MAX = 600 * SimWorld.SECOND;
    private static final long CLEANUP_NANOS_MAX = 120 * SimWorld.SECOND;

    /** How much a run has checked. */
    public record Statistics(int writes, int backups, int points) {}

    private final ControlInvariants invariants;
    private final Operator operator;
    private @Nullable Site written;

    public ControlRun(long seed, @Nullable ControlMutant mutant, boolean isTraced) {
        super(seed, isTraced, PHASE_NANOS_MAX);
        invariants = new ControlInvariants(history);
        addSite("home", mutant);
        Site remote = addSite("remote", mutant);
        operator = new Operator(sites.getFirst(), remote, clients, random.split(), invariants);
    }

    private Site addSite(String name, @Nullable ControlMutant mutant) {
        Options drawn = nextOptions(3, mutant == null ? ControlFlaw.NONE : mutant.flaw());
        // Bit rot can destroy the only replica that is in sync, which no backup survives.
        Set<FaultKind> faults = EnumSet.copyOf(drawn.faults().kinds());
        faults.remove(FaultKind.FLIP_BITS);
        long gapNanos = random.pick(List.of(5, 10, 20)) * SimWorld.SECOND;
        var settings =
                new FaultInjector.Settings(faults, gapNanos / 10, gapNanos, 4 * SimWorld.SECOND);
        Site site = add(name, drawn.with(settings), nextProgram(WALL_CLOCK_SPEED, mutant));
        site.cluster().log().observe(state -> invariants.onState(site, state));

        return site;
    }

    /**
     * @throws Violation if an invariant does not hold, or a phase does not end
     */
    public Statistics execute() {
        phase("the setup", operator::setUp);
        var host = new BlockClient("writer", clients);
        var tenant = new Tenant(sites.getFirst(), clients, random.split());
        List<Runnable> workloads =
                List.of(
                        repeat(200 * SimWorld.MILLI, () -> write(host)),
                        repeat(3 * SimWorld.SECOND, operator::step),
                        repeat(300 * SimWorld.MILLI, operator::checkArrivals),
                        repeat(SimWorld.SECOND, tenant::step),
                        repeat(SimWorld.SECOND, tenant::step),
                        repeat(8 * SimWorld.SECOND, this::disturb));
        sites.forEach(site -> site.cluster().faults().start());
        world.runFor(FAULT_NANOS);
        heal();
        phase("the workloads", () -> workloads.forEach(Runnable::run));

        int writes = history.acknowledged();
        phase("the failback", operator::failBack);
        phase("the schedule", operator::endSchedule);
        phase(
                "the mirror",
                () -> {
                    while (!operator.isMirrored(writes)) {
                        clients.pause(SimWorld.SECOND);
                    }
                    operator.checkArrivals();
                });
        phase("the restores", () -> operator.restoreAll(writes));
        phase("the deletions", operator::tearDown);
        for (Site site : sites) {
            if (!world.runUntil(
                    () -> ControlInvariants.leftovers(site.state()).isEmpty(), CLEANUP_NANOS_MAX)) {
                throw new Violation(
                        ControlInvariants.LEFTOVER,
                        site + " keeps " + ControlInvariants.leftovers(site.state()));
            }
        }
        return new Statistics(writes, operator.checkedBackups(), operator.checkedPoints());
    }

    /** Repeats a write until the mirror's source has acknowledged it. */
    private void write(BlockClient host) {
        WriteHistory.Write write = history.next();
        while (true) {
            Site site = operator.source();
            if (!site.equals(written)) {
                host.logOut();
                written = site;
            }
            VolumeId volume = operator.mapped(site, WriteHistory.VOLUMES.get(write.volume()));
            if (host.submit(site.anyNode(), write.request(volume)) instanceof IoResult.Done) {
                history.onAcknowledged();
                return;
            }
            clients.pause(100 * SimWorld.MILLI);
        }
    }

    /** The faults between the sites and the repository. */
    private void disturb() {
        isLinkUp = random.chance(0.8);
        objects.failWith(random.pick(List.of(0.0, 0.0, 0.05, 0.3)));
    }

    private void heal() {
        isOver = true;
        isLinkUp = true;
        objects.failWith(0);
        for (Site site : sites) {
            site.cluster().faults().stop();
            site.cluster().healAllFaults();
            site.cluster().network().endSpikes();
        }
    }
}
