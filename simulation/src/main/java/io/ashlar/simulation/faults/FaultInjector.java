package io.ashlar.simulation.faults;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Injects random faults that the cluster must survive, and ends them again. */
public final class FaultInjector {
    /**
     * The faults of a run, and their timing. @param kinds the enabled faults
     *
     * @param gapNanosMin shortest time between two faults
     * @param gapNanosMax longest time between two faults
     * @param lengthNanosMax how long a fault lasts at most
     */
    public record Settings(
            Set<FaultKind> kinds, long gapNanosMin, long gapNanosMax, long lengthNanosMax) {
        /** Random kinds at a random rate. */
        public static Settings random(SimRandom random) {
            Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
            double share = random.pick(List.of(0.3, 0.6, 0.9));
            for (FaultKind kind : FaultKind.values()) {
                if (kind.frequency() == FaultKind.Frequency.ON_REQUEST) {
                    continue;
                }
                double chance =
                        switch (kind.frequency()) {
                            case ALWAYS -> 1;
                            case OFTEN -> share;
                            case RARE -> RARE_SHARE;
                            case ON_REQUEST -> 0;
                        };
                if (random.chance(chance)) {
                    kinds.add(kind);
                }
            }
            return new Settings(
                    kinds,
                    20 * SimWorld.MILLI,
                    random.pick(List.of(500L, 1_500L, 4_000L)) * SimWorld.MILLI,
                    random.pick(List.of(1_000L, 4_000L, 9_000L)) * SimWorld.MILLI);
        }

        /** One more kind. */
        public Settings and(FaultKind kind) {
            Set<FaultKind> more = EnumSet.of(kind);
            more.addAll(kinds);
            return with(more);
        }

        /** Other kinds, at the same rate. */
        public Settings with(Set<FaultKind> others) {
            return new Settings(others, gapNanosMin, gapNanosMax, lengthNanosMax);
        }

        /** These kinds, at a rate that lets each take effect. */
        public static Settings of(long gapNanosMax, long lengthNanosMax, FaultKind... kinds) {
            return new Settings(
                    EnumSet.copyOf(List.of(kinds)), gapNanosMax / 30, gapNanosMax, lengthNanosMax);
        }
    }

    private static final double RARE_SHARE = 0.15;
    private static final long LENGTH_NANOS_MIN = 10 * SimWorld.MILLI;

    private final SimWorld world;
    private final FaultTarget target;
    private final Settings settings;
    private final SimRandom random;
    private final List<FaultKind> kinds;
    private final Ambushes ambushes;

    /** Selects the one node whose disks suffer bit rot. */
    private final long decaying;

    private boolean stopped;
    private boolean isSuspended;
    private boolean hasSlowDisk;
    private int disksLost;
    private int injected;
    private FailoverMode failover = FailoverMode.AUTO;

    public FaultInjector(SimWorld world, FaultTarget target, Settings settings) {
        this.world = world;
        this.target = target;
        this.settings = settings;
        this.random = world.random().split();
        this.kinds =
                EnumSet.copyOf(settings.kinds()).stream()
                        .filter(kind -> kind != FaultKind.CHANGE_TIMERS)
                        .toList();
        this.decaying = random.nextLong();
        this.ambushes = new Ambushes(this, target, random);
    }

    public void start() {
        // Detecting it takes a third of the run.
        if (kinds.contains(FaultKind.SLOW_DISK)) {
            inject(FaultKind.SLOW_DISK);
        }
        if (settings.kinds().contains(FaultKind.CHANGE_TIMERS)) {
            inject(FaultKind.CHANGE_TIMERS);
        }
        world.after(gap(), this::next);
    }

    /** Injects no new faults meanwhile. */
    public void suspendDuring(Runnable work) {
        isSuspended = true;
        work.run();
        isSuspended = false;
    }

    /** Injects no more faults; the caller heals the current ones. */
    public void stop() {
        stopped = true;
    }

    /** Faults so far. */
    public int injected() {
        return injected;
    }

    private long gap() {
        return random.skewed(settings.gapNanosMin, settings.gapNanosMax);
    }

    private long length() {
        return random.skewed(LENGTH_NANOS_MIN, settings.lengthNanosMax);
    }

    private void next() {
        if (stopped) {
            return;
        }
        injectAny();
        world.after(gap(), this::next);
    }

    private void injectAny() {
        if (!stopped && !isSuspended) {
            injected++;
            inject(random.pick(kinds));
        }
    }

    /** Undoes a fault later, unless everything has been healed by then. */
    private void later(Runnable mend) {
        afterUnlessStopped(length(), mend);
    }

    private void blockRaft(NodeId node) {
        SimControlLog log = target.log();
        int directions = random.nextInt(3);
        for (NodeId other : others(node)) {
            if (directions != 0) {
                log.block(node, other);
            }
            if (directions != 1) {
                log.block(other, node);
            }
        }
        later(log::unblockAll);
    }

    private void breakLane(NodeId node, NodeId other) {
        SimNetwork network = target.network();
        Lane lane = random.chance(0.7) ? Lane.DATA : Lane.LIVENESS;
        switch (random.nextInt(4)) {
            case 0 -> network.blockLane(lane, node);
            case 1 -> network.blockLane(lane, node, other);
            case 2 -> network.lowerMtu(node);
            default -> network.lowerMtu(node, other);
        }
        later(network::healLanes);
    }

    NodeId other(NodeId node) {
        return random.pick(others(node));
    }

    List<NodeId> others(NodeId node) {
        List<NodeId> others = new ArrayList<>(target.nodes());
        others.remove(node);
        return others;
    }

    private void flickerRoom(NodeId node, int times) {
        if (stopped || times == 0) {
            return;
        }
        target.fillDisk(node, true, true);
        world.after(
                random.skewed(100 * SimWorld.MICRO, 10 * SimWorld.MILLI),
                () -> {
                    target.fillDisk(node, false, false);
                    world.after(
                            random.skewed(SimWorld.MILLI, 50 * SimWorld.MILLI),
                            () -> flickerRoom(node, times - 1));
                });
    }

    private void refuseWrites(SimDisk disk) {
        long waitNanos = random.chance(0.3) ? 3 * length() : 0;
        disk.keepBusy(waitNanos);
        disk.refuseWrites(random.pick(List.of(0.02, 0.1, 0.5)), waitNanos + length());
    }

    private void changeTimers() {
        if (stopped) {
            return;
        }
        FailoverMode mode = random.chance(0.6) ? FailoverMode.FAST : FailoverMode.STANDARD;
        if (!isSuspended) {
            target.submit(new ClusterCommand.SetFailover(mode));
        }
        if (mode != failover && random.chance(0.7)) {
            // A fault while leases of both lengths are running.
            world.after(random.between(100 * SimWorld.MILLI, SimWorld.SECOND), this::injectAny);
        }
        failover = mode;
        world.after(random.between(SimWorld.SECOND, 4 * SimWorld.SECOND), this::changeTimers);
    }

    private void inject(FaultKind kind) {
        NodeId node = random.pick(target.nodes());
        NodeId other = other(node);
        switch (kind) {
            case KILL -> kill(node);
            case POWER_CUT -> cutPower(node);
            case POWER_CUT_OF_ALL -> cutPowerOfAll();
            case PAUSE -> pause(node);
            case PAUSE_IN_STEP -> pauseInStep(node);
            case CUT_ONE_WAY -> cutOneWay(node, other);
            case CUT_BOTH_WAYS -> partition(node, List.of(other), length());
            case BREAK_LANE -> breakAnyLane(node, other);
            case DEAFEN -> deafen(node);
            case ISOLATE -> partition(node, others(node), length());
            case STALL -> target.network().stall(node, other, length());
            case BREAK_STREAMS -> target.network().breakStreams(node, other);
            case FREEZE_VIEW -> freezeView(node);
            case MOVE_OWNER -> moveOwner(node);
            case MOVE_PLANNED -> target.planMove(random.pick(target.volumes()), node);
            case FILL_DISK -> fillDisk(node);
            case CHANGE_TIMERS -> changeTimers();
            case FLICKER_ROOM -> flickerRoom(node, 40);
            case REFUSE_WRITES -> refuseWrites(random.pick(target.disksOf(node)));
            case MOVE_REPLICAS -> target.nodes().forEach(target::moveReplicas);
            case HANG_DISK -> target.hangDisk(node, 3 * length());
            case SLOW_DISK -> slowDownDisk(node);
            case CHANGE_REPLICAS -> target.planner().changeReplicas();
            case UPGRADE_NODE -> upgradeNodes();
            case FLIP_BITS -> flipBits();
            case SCRUB -> scrub();
            case CUT_HOST -> cutHost(node);
            case RESTART_AT_ONCE -> restartAtOnce(node);
            case PREFER_ANOTHER -> target.planner().preferAnotherPrimary();
            case MOVE_TARGETS -> target.planner().moveTargets();
            case SPLIT -> target.planner().split();
            case SPLIT_BESIDE_BLIND_NODE -> splitBeside(node);
            case FLICKER_TARGETS ->
                    target.planner()
                            .moveTargetsAndBack(
                                    random.skewed(SimWorld.MILLI, 3_000 * SimWorld.MILLI));
            case HAND_OVER_BLIND -> {
                ambushes.blindNextFormer();
                target.planner().preferAnotherPrimary();
            }
            case RESTART_WITH_NEW_MEMBER -> {
                ambushes.restartNextMember();
                target.planner().moveTargets();
            }
            case DRAIN -> drain(node);
            case REPLACE_DISK -> replaceDisk(node);
            case FAIL_DISK -> failDisk(node);
            case ISOLATE_PRIMARY_BLIND -> ambushes.isolateBlind(primary());
            case DELAY_ANSWERS_TO_BLIND_PRIMARY -> ambushes.delayAnswers(primary());
            case STRAND_PRIMARY -> ambushes.strand(primary());
            case KILL_TEACHER -> ambushes.killTeacher();
            case DELAY_NEW_PRIMARY -> ambushes.delayNewPrimary(primary());
            case LATE_REQUEST -> ambushes.lateRequest(random.pick(target.volumes()), primary());
            case STALL_DEPOSED_OWNER ->
                    ambushes.stallDeposedOwner(random.pick(target.volumes()), primary());
            case STALL_OWNER -> ambushes.stallOwner(random.pick(target.volumes()), primary());
            case LEAVE_NODE -> ambushes.leaveNode(random.pick(target.volumes()));
            case RESTART_BESIDE_BLIND_PRIMARY -> ambushes.restartBeside(primary());
            case RESTART_UNNOTICED -> ambushes.restartUnnoticed(primary());
            case DELAY_ANSWERS_TO_BLIND_BACKUP -> ambushes.delayAnswersToSecondary(primary());
            case ISOLATE_PAIR_BLIND -> ambushes.isolatePair(primary());
            case HAND_OVER_BESIDE_BLIND_BACKUP -> ambushes.handOverBeside(primary());
        }
    }

    private void cutPowerOfAll() {
        if (random.chance(0.3)) {
            target.nodes().forEach(this::cutPower);
        }
    }

    private void fillDisk(NodeId node) {
        target.fillDisk(node, true, false);
        world.after(
                300 * SimWorld.MILLI,
                () -> {
                    if (!stopped && random.chance(0.5)) {
                        target.fillDisk(node, true, true);
                    }
                });
        later(() -> target.fillDisk(node, false, false));
    }

    private void cutHost(NodeId node) {
        if (!target.hosts().isEmpty()) {
            NodeId host = random.pick(target.hosts());
            boolean toNode = random.chance(0.7);
            boolean toHost = !toNode || random.chance(0.5);
            if (toNode) {
                target.network().cut(host, node);
            }
            if (toHost) {
                target.network().cut(node, host);
            }
            later(() -> healBoth(host, node));
        }
    }

    private void replaceDisk(NodeId node) {
        if (disksLost == 0 && target.isUp(node) && target.replaceDisk(node)) {
            disksLost++;
            restartLater(node);
        }
    }

    private void failDisk(NodeId node) {
        if (disksLost == 0 && target.isUp(node) && target.failDisk(node)) {
            disksLost++;
            later(() -> {
                target.replaceFailedDisks(node);
                restartLater(node);
            });
        }
    }

    private void breakAnyLane(NodeId node, NodeId other) {
        if (random.chance(0.4)) {
            blockRaft(node);
        } else {
            breakLane(node, other);
        }
    }

    /** Kills a node for a while. */
    void kill(NodeId node) {
        if (target.isUp(node)) {
            target.kill(node);
            restartLater(node);
        }
    }

    private void cutPower(NodeId node) {
        if (target.isUp(node)) {
            target.cutPower(node);
            restartLater(node);
        }
    }

    private void pause(NodeId node) {
        if (target.isUp(node)) {
            target.pause(node);
            later(() -> target.resume(node));
        }
    }

    private void pauseInStep(NodeId node) {
        if (target.isUp(node)) {
            target.pauseInStep(node);
            later(() -> target.resume(node));
        }
    }

    private void cutOneWay(NodeId node, NodeId other) {
        target.network().cut(node, other);
        later(() -> target.network().heal(node, other));
    }

    private void deafen(NodeId node) {
        target.network().deafen(node);
        later(() -> target.network().endDeafness(node));
    }

    private void slowDownDisk(NodeId node) {
        if (!hasSlowDisk) {
            hasSlowDisk = true;
            target.slowDownDisk(node);
        }
    }

    private void splitBeside(NodeId node) {
        freezeView(node);
        target.planner().split();
        target.planner().moveTargets();
    }

    private void freezeView(NodeId node) {
        if (target.isUp(node)) {
            target.freezeView(node, length());
        }
    }

    private void moveOwner(NodeId node) {
        if (target.isUp(node)) {
            target.moveOwner(random.pick(target.volumes()), node);
        }
    }

    private void drain(NodeId node) {
        target.planner().drain(node);
        later(() -> target.planner().undrain(node));
    }

    private void flipBits() {
        List<NodeId> nodes = target.nodes();
        target.flipBits(nodes.get(Math.floorMod(decaying, nodes.size())));
    }

    private void scrub() {
        target.planner().disturbJobs();
        target.planner().scrub();
    }

    /** Upgrades one node after the other. */
    private void upgradeNodes() {
        if (!isSuspended && target.upgradeNode()) {
            later(this::upgradeNodes);
        }
    }

    private NodeId primary() {
        return random.pick(target.primaries());
    }

    /** Called when a group has a new primary, before any node has seen that. */
    public void onNewPrimary(NodeId primary) {
        if (!stopped) {
            ambushes.onNewPrimary(primary);
        }
    }

    /** Called when a group's primary has handed over, before any node has seen that. */
    public void onHandOver(NodeId former) {
        if (!stopped) {
            ambushes.onHandOver(former);
        }
    }

    /** Called when a group has a new member, before any node has seen that. */
    public void onNewMember(NodeId added, Collection<NodeId> members) {
        if (!stopped) {
            ambushes.onNewMember(added, members);
        }
    }

    boolean isStopped() {
        return stopped;
    }

    // ---- shared helpers

    void after(long nanos, Runnable action) {
        world.after(nanos, action);
    }

    void afterUnlessStopped(long nanos, Runnable action) {
        world.after(
                nanos,
                () -> {
                    if (!stopped) {
                        action.run();
                    }
                });
    }

    void restartAtOnce(NodeId node) {
        if (target.isUp(node)) {
            target.kill(node);
            world.after(random.between(0, SimWorld.MILLI), () -> restart(node));
        }
    }

    void restartLater(NodeId node) {
        later(() -> restart(node));
    }

    private void restart(NodeId node) {
        if (!target.isUp(node)) {
            target.restart(node);
        }
    }

    /** Cuts the links between one node or host and some others for a while. */
    void partition(NodeId one, List<NodeId> from, long nanos) {
        from.forEach(each -> cutBoth(one, each));
        afterUnlessStopped(nanos, () -> from.forEach(each -> healBoth(one, each)));
    }

    void cutBoth(NodeId one, NodeId other) {
        target.network().cut(one, other);
        target.network().cut(other, one);
    }

    void healBoth(NodeId one, NodeId other) {
        target.network().heal(one, other);
        target.network().heal(other, one);
    }
}
