package io.ashlar.simulation.faults;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** A random planner: it changes the groups' targets and preferred primaries at any time. */
public final class Replanner {
    private static final int GROUPS_MAX = 8;

    private final SimWorld world;
    private final SimControlLog log;
    private final FaultTarget cluster;
    private final SimRandom random;

    public Replanner(SimWorld world, FaultTarget cluster) {
        this.world = world;
        this.log = cluster.log();
        this.cluster = cluster;
        this.random = world.random().split();
    }

    /** Gives a random group another preferred primary. */
    public void preferAnotherPrimary() {
        PgConfig group = pick();
        submit(group, new Placement(pick(group.targets()), group.targets()));
    }

    /** Moves a replica of a random group. */
    public void moveTargets() {
        PgConfig group = pick();
        TreeSet<NodeId> targets = elsewhere(group);
        submit(group, new Placement(pick(targets), targets));
    }

    /** Doubles or quadruples the groups of a random pool, up to {@link #GROUPS_MAX}. */
    public void split() {
        Pool pool = random.pick(List.copyOf(log.newest().pools().values()));
        int groups = pool.pgCount() * (random.chance(0.8) ? 2 : 4);
        if (groups <= GROUPS_MAX) {
            Outcome outcome = log.applyNow(new ClusterCommand.SplitPool(pool.id(), groups));
            world.trace("pool %s is split into %d: %s", pool.name(), groups, outcome);
        }
    }

    /** Gives a random pool two to four replicas, and a minimum of one or two. */
    public void changeReplicas() {
        Pool pool = random.pick(List.copyOf(log.newest().pools().values()));
        int replicas = 2 + random.nextInt(Math.min(cluster.nodes().size(), 4) - 1);
        log.applyNow(new ClusterCommand.SetReplicas(pool.id(), replicas, 1 + random.nextInt(2)));
    }

    /** Moves a replica, and reverts that shortly after. */
    public void moveTargetsAndBack(long afterNanos) {
        PgConfig group = pick();
        Placement before = group.placement();
        TreeSet<NodeId> targets = elsewhere(group);
        submit(group, new Placement(pick(targets), targets));
        world.after(
                afterNanos,
                () -> {
                    ControlState newest = log.newest();
                    PgConfig now = newest.placementGroups().get(group.id());
                    if (now != null) {
                        submit(now, before);
                    }
                });
    }

    /**
     * Ends all drains and resumes all jobs, so that the control loop, if it runs, can rebalance.
     */
    public void calmDown() {
        cluster.nodes().forEach(this::undrain);
        open().forEach(job -> wish(job, Wish.RESUME));
    }

    public void drain(NodeId node) {
        setAdminState(node, AdminState.DRAINING);
    }

    public void undrain(NodeId node) {
        setAdminState(node, AdminState.ACTIVE);
    }

    private void setAdminState(NodeId node, AdminState state) {
        log.applyNow(new ClusterCommand.SetAdminState(node, state, stamp()));
    }

    /** Starts a deep scrub of everything, cancelling any open scrub. Returns the job id. */
    public long scrub() {
        for (JobRecord job : open()) {
            if (job.kind() instanceof JobKind.Scrub) {
                wish(job, Wish.CANCEL);
            }
        }
        Outcome outcome =
                log.applyNow(
                        new JobCommand.StartJob(
                                new JobKind.Scrub(Optional.empty(), true), stamp()));
        if (outcome instanceof Outcome.Applied(_, long id)) {
            return id;
        }
        throw new IllegalStateException("no scrub: " + outcome);
    }

    /** Tries to start a duplicate of an open job, and then pauses, resumes or cancels that job. */
    public void disturbJobs() {
        List<JobRecord> open = open();
        if (!open.isEmpty()) {
            JobRecord job = random.pick(open);
            log.applyNow(new JobCommand.StartJob(job.kind(), stamp()));
            wish(job, random.pick(List.of(Wish.values())));
        }
    }

    private List<JobRecord> open() {
        return log.newest().jobs().open().toList();
    }

    private void wish(JobRecord job, Wish wish) {
        log.applyNow(new JobCommand.ChangeJob(job.id(), wish, stamp()));
    }

    private JobStamp stamp() {
        long millis = world.nowNanos() / SimWorld.MILLI;
        return new JobStamp(cluster.nodes().getFirst(), millis, true);
    }

    private PgConfig pick() {
        return random.pick(List.copyOf(log.newest().placementGroups().values()));
    }

    private NodeId pick(java.util.SortedSet<NodeId> nodes) {
        return random.pick(List.copyOf(nodes));
    }

    /** Replaces one target with another node, if there is one. */
    private TreeSet<NodeId> elsewhere(PgConfig group) {
        TreeSet<NodeId> targets = new TreeSet<>(group.targets());
        List<NodeId> others = new ArrayList<>(cluster.nodes());
        others.removeAll(targets);
        if (!others.isEmpty()) {
            targets.remove(pick(targets));
            targets.add(random.pick(others));
        }
        return targets;
    }

    private void submit(PgConfig group, Placement wanted) {
        log.applyNow(new ClusterCommand.RetargetGroup(group.id(), group.placement(), wanted));
    }
}
