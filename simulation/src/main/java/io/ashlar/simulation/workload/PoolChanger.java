package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.jobs.JobKind.MovePool;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Moves volumes between pools while hosts write, and sometimes pauses or cancels a move (ADR 18).
 * It also deletes empty pools and creates others. It ends jobs and copy points, since most runs
 * have no control loop.
 */
public final class PoolChanger {
    private static final long GAP_NANOS = SimWorld.SECOND;
    private static final int POOLS_MAX = 3;
    private static final JobStamp STAMP = new JobStamp(new NodeId(1), 0, true);

    private final SimWorld world;
    private final SimRandom random;
    private final Supplier<List<VolumeId>> volumes;
    private final SimControlLog log;
    private boolean working = true;
    private boolean cancelsAll;
    private int created;

    public PoolChanger(SimWorld world, Supplier<List<VolumeId>> volumes, SimControlLog log) {
        this.world = world;
        this.random = world.random().split();
        this.volumes = volumes;
        this.log = log;
    }

    public void start() {
        world.after(random.skewed(10 * SimWorld.MILLI, GAP_NANOS), this::work);
    }

    /**
     * Starts no more moves; those in progress finish or are cancelled.
     *
     * @param canFinish whether the nodes run the volume layer, without which no move advances
     */
    public void stop(boolean canFinish) {
        working = false;
        cancelsAll = !canFinish;
    }

    private void work() {
        if (working && random.chance(0.2)) {
            changePools();
        }
        VolumeId volume = random.pick(volumes.get());
        endWhatIsOver(volume);
        Optional<JobRecord> job = PoolMoves.of(log.newest(), volume);
        if (job.isEmpty()) {
            if (working) {
                move(volume);
            }
        } else if (!job.get().isRunning()) {
            change(job.get(), Wish.RESUME);
        } else if (random.chance(0.1) || cancelsAll) {
            change(job.get(), working && random.chance(0.7) ? Wish.PAUSE : Wish.CANCEL);
        }
        start();
    }

    private void changePools() {
        ControlState state = log.newest();
        Pool pool = random.pick(List.copyOf(state.pools().values()));
        if (state.pools().size() < POOLS_MAX) {
            List<Placement> groups =
                    state.placementGroups().values().stream()
                            .filter(group -> group.id().pool() == pool.id())
                            .map(PgConfig::placement)
                            .toList();
            String name = "pool" + ++created;
            Outcome outcome =
                    log.applyNow(
                            new ClusterCommand.CreatePool(
                                    name, pool.replicas(), pool.inSyncMin(), groups));
            world.trace("pool %s is created: %s", name, outcome);
        } else {
            world.trace(
                    "pool %s is deleted: %s",
                    pool.name(), log.applyNow(new ClusterCommand.DeletePool(pool.id())));
        }
    }

    private void move(VolumeId volume) {
        ControlState state = log.newest();
        VolumeRecord record = state.volumes().get(volume);
        List<Pool> others =
                state.pools().values().stream()
                        .filter(pool -> record != null && pool.id() != record.pool())
                        .toList();
        if (!others.isEmpty()) {
            Pool to = random.pick(others);
            MovePool move = MovePool.to(volume, to.id(), random.nextInt(to.striping().initial()));
            world.trace(
                    "%s to pool %s: %s",
                    volume, to.name(), log.applyNow(new JobCommand.StartJob(move, STAMP)));
        }
    }

    private void change(JobRecord job, Wish wish) {
        world.trace("job %s: %s", job.id(), wish);
        log.applyNow(new JobCommand.ChangeJob(job.id(), wish, STAMP));
    }

    private void endWhatIsOver(VolumeId volume) {
        ControlState state = log.newest();
        for (JobRecord job : state.jobs().all().values()) {
            if (job.isRunning()
                    && job.kind() instanceof MovePool move
                    && PoolMoves.of(state, move.volume()).isEmpty()) {
                world.trace("%s has come to pool %s", move.volume(), move.pool());
                log.applyNow(
                        new JobCommand.AdvanceJob(
                                job.id(),
                                job.index(),
                                JobRecord.State.DONE,
                                job.done(),
                                job.total(),
                                "",
                                STAMP));
            }
        }
        VolumeRecord record = state.volumes().get(volume);
        if (record != null) {
            for (CopyPointRecord point : record.layers().copyPoints().values()) {
                log.applyNow(
                        new SnapshotCommand.EndCopyPoint(
                                volume, point.contents().layer(), point.isOver()));
            }
        }
    }
}
