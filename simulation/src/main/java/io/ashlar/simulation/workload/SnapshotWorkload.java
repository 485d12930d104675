package io.ashlar.simulation.workload;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.FanOut;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.check.History;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.VolumeSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots while hosts write, reads them repeatedly, and deletes some (F5). In the history,
 * a snapshot is a read of each of its registers at the instant at which the control log froze them.
 */
public final class SnapshotWorkload {
    /** A read of encoded data is refused while too few of its fragments can be reached. */
    private static final long BUSY_RETRY_NANOS = 200_000_000L;

    /** The workload's access to the cluster. */
    public interface Cluster {
        ControlState newest();

        /** Any running process; null if there is none. */
        @Nullable Access access();

        void delete(VolumeId volume, long layer);

        /** Takes a snapshot of all volumes while no host writes. */
        void freeze(String name);
    }

    /** A process through which snapshots are taken and read. */
    public record Access(VolumeSnapshots snapshots, BlockGroups groups, Shard shard) {}

    /** A register in a snapshot. */
    private static final class FrozenRegister {
        final Region region;
        final ChunkId chunk;
        final Operation read;
        final long at;
        boolean isSeen;

        FrozenRegister(Region region, ChunkId chunk, Operation read, long at) {
            this.region = region;
            this.chunk = chunk;
            this.read = read;
            this.at = at;
        }
    }

    private static final long GAP_NANOS = SimWorld.SECOND;

    /** At this count it deletes before it takes more, because a scrub compares all their layers. */
    private static final int SNAPSHOTS_MAX = 8;

    private final SimWorld world;
    private final SimRandom random;
    private final History history;
    private final List<Region> regions;
    private final Cluster studio;
    private final List<FrozenRegister> frozen = new ArrayList<>();
    private int names;
    private boolean working = true;

    public SnapshotWorkload(SimWorld world, History history, List<Region> regions, Cluster studio) {
        this.world = world;
        this.random = world.random().split();
        this.history = history;
        this.regions = regions;
        this.studio = studio;
    }

    public void start() {
        world.after(random.skewed(SimWorld.MILLI, GAP_NANOS), this::work);
    }

    public void setWorking(boolean working) {
        this.working = working;
    }

    private void work() {
        if (working) {
            int choice = random.nextInt(10);
            if (choice < 5 && frozen.size() < SNAPSHOTS_MAX * regions.size()) {
                take();
            } else if (choice < 8 && !frozen.isEmpty()) {
                verify(random.pick(frozen), () -> {});
            } else if (!frozen.isEmpty()) {
                ChunkId chunk = random.pick(frozen).chunk;
                studio.delete(chunk.volume(), chunk.layer());
            }
        }
        start();
    }

    /** Snapshots one volume, or all of them atomically. */
    private void take() {
        Access access = studio.access();
        if (access == null) {
            return;
        }
        List<VolumeId> volumes = regions.stream().map(Region::volume).distinct().toList();
        List<VolumeId> chosen = random.chance(0.5) ? volumes : List.of(random.pick(volumes));
        String name = "s" + ++names;
        world.trace("snapshot %s of %s is asked for", name, chosen);
        access.snapshots()
                .change(
                        chosen,
                        held -> SnapshotCommand.TakeSnapshots.at(held, name, 0),
                        access.shard(),
                        outcome -> world.trace("snapshot %s: %s", name, outcome));
    }

    /** Called on each commit, before any node sees it. */
    public void onState(ControlState state) {
        frozen.removeIf(shot -> !isThere(state, shot.chunk));
        for (VolumeRecord volume : state.volumes().values()) {
            for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
                boolean isKnown =
                        frozen.stream()
                                .anyMatch(shot ->
                                        shot.chunk.volume().equals(volume.id())
                                                && shot.chunk.layer() == snapshot.layer());
                if (!isKnown) {
                    onTaken(state, volume, snapshot);
                }
            }
        }
    }

    private static boolean isThere(ControlState state, ChunkId chunk) {
        VolumeRecord volume = state.volumes().get(chunk.volume());
        return volume != null && volume.layers().snapshots().containsKey(chunk.layer());
    }

    private void onTaken(ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        Pool pool = state.pools().get(volume.pool());
        for (Region region : regions) {
            if (pool != null && region.volume().equals(volume.id())) {
                frozen.add(
                        new FrozenRegister(
                                region,
                                new ChunkId(volume.id(), snapshot.layer(), region.chunk()),
                                history.beginRead(
                                        region.register(), "by snapshot " + snapshot.name()),
                                history.tick()));
            }
        }
    }

    /** Reads every register of every snapshot. */
    public void verifyAll(Runnable done) {
        FanOut.forAll(frozen, this::verify, done);
    }

    private void verify(FrozenRegister shot, Runnable done) {
        Access access = studio.access();
        if (access == null) {
            return;
        }
        Region region = shot.region;
        PgId pg = group(shot.chunk);
        if (pg == null) {
            done.run();
            return;
        }
        boolean mayHaveStripes =
                Objects.requireNonNull(studio.newest().pools().get(pg.pool())).coding().isActive();
        access.groups()
                .submit(
                        new PgRequest.ReadSnapshot(
                                pg, shot.chunk, region.offset(), region.length()),
                        access.shard(),
                        reply -> {
                            if (reply instanceof PgReply.Refused && !pg.equals(group(shot.chunk))) {
                                verify(shot, done); // the volume has moved meanwhile
                                return;
                            }
                            if (reply instanceof PgReply.Busy && mayHaveStripes) {
                                access.shard().schedule(BUSY_RETRY_NANOS, () -> verify(shot, done));
                                return;
                            }
                            see(shot, reply);
                            done.run();
                        });
    }

    private @Nullable PgId group(ChunkId chunk) {
        VolumeRecord volume = studio.newest().volumes().get(chunk.volume());
        Pool pool = volume == null ? null : studio.newest().pools().get(volume.pool());
        return volume == null || pool == null ? null : volume.placementGroup(chunk.index(), pool);
    }

    private void see(FrozenRegister shot, PgReply reply) {
        switch (reply) {
            case PgReply.Done(var data, _) -> {
                long value = shot.region.value(data, 0);
                if (!shot.isSeen) {
                    shot.isSeen = true;
                    history.readDone(shot.read, value, shot.at);
                } else if (value != shot.read.value()) {
                    throw new Violation(
                            "F5", shot.chunk + " is frozen, and has " + value + ": " + shot.read);
                }
            }
            case PgReply.Refused(String reason) -> {
                if (isThere(studio.newest(), shot.chunk)) {
                    throw new Violation("F5", shot.chunk + " is not shown: " + reason);
                }
            }
            case PgReply.Unrecovered _ -> {} // no intact replica
            case PgReply.Busy _,
                    PgReply.Fenced _,
                    PgReply.OutOfSpace _,
                    PgReply.Damaged _,
                    PgReply.Installed _ ->
                    throw new Violation("answer", shot.read + " got " + reply);
        }
    }

    /**
     * Deletes all snapshots. It takes one more first, because blocks overwritten since the last
     * snapshot are otherwise reclaimed only within an hour.
     */
    public void deleteAll() {
        studio.freeze("last");
        while (!frozen.isEmpty()) {
            ChunkId chunk = frozen.getFirst().chunk;
            studio.delete(chunk.volume(), chunk.layer());
        }
    }
}
