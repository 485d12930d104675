package io.ashlar.replication.fragments;

import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.split.SplitDevice;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds one device's fragments that no stripe map names: those whose deletion was lost, and those
 * of an encoding that a failure interrupted. It offers all of them to their primaries, which
 * decide. It runs when the process starts, when the node is back after its fragments were rebuilt,
 * and once in 24 cold times. Owned by one shard.
 */
public final class FragmentSweep {
    private static final int PAGE = 64;
    private static final int COLD_TIMES_PER_SWEEP = 24;

    /**
     * Each fragment costs its primary a read, so a page takes this part of the cold time: 1 s of an
     * hour. There is no pause after a page with unused fragments.
     */
    private static final int PAGES_PER_COLD_TIME = 3600;

    private static final long RETRY_NANOS = 5_000_000_000L;
    private static final int RETRIES_MAX = 12;

    /**
     * One listing of a home.
     *
     * @param isOnlyForeign skips the volumes that belong in the pool, so that the space of those
     *     that were deleted while this node was down is freed first
     */
    private record Pass(PgId home, boolean isOnlyForeign) {}

    private final NodeId self;
    private final SplitDevice device;
    private final FragmentClient client;
    private final MetadataClient metadata;
    private final Shard shard;
    private final Deque<Pass> passes = new ArrayDeque<>();
    private Shard.@Nullable Cancellable timer;
    private boolean isRunning;
    private boolean isDue = true;
    private boolean isStopped;
    private int retriesLeft;
    private boolean hasFreed;

    /** The newest job that has rebuilt this node, wholly or in part. */
    private long rebuild;

    /** The cold time of each pool that had stripes in the last view. */
    private Map<Integer, Long> coldSeconds = Map.of();

    public FragmentSweep(
            NodeId self,
            SplitDevice device,
            FragmentClient client,
            MetadataClient metadata,
            Shard shard) {
        this.self = self;
        this.device = device;
        this.client = client;
        this.metadata = metadata;
        this.shard = shard;
    }

    /** Also sweeps when a pool gains, changes or loses its erasure code, and after a recovery. */
    public void onView(ControlState view) {
        Map<Integer, Long> now =
                view.pools().values().stream()
                        .filter(pool -> pool.coding().isActive())
                        .collect(Collectors.toMap(Pool::id, pool -> pool.coding().coldSeconds()));
        isDue |= !now.equals(coldSeconds) || view.recovery().isOpen();
        coldSeconds = now;
        long ended = now.isEmpty() ? rebuild : lastRebuild(view);
        isDue |= ended > rebuild;
        rebuild = ended;
        if (isDue && !isRunning && view.isFounded() && !view.recovery().isOpen()) {
            begin();
        }
    }

    private long lastRebuild(ControlState view) {
        return view.jobs().all().values().stream()
                .filter(job ->
                        !job.isOpen()
                                && job.kind() instanceof JobKind.Rebuild(var process)
                                && process.node().equals(self))
                .mapToLong(JobRecord::id)
                .max()
                .orElse(0);
    }

    public void stop() {
        isStopped = true;
    }

    private void begin() {
        if (timer != null) {
            timer.cancel();
        }
        isDue = false;
        isRunning = true;
        retriesLeft = RETRIES_MAX;
        for (boolean isOnlyForeign : List.of(true, false)) {
            device.fragmentHomes().forEach(home -> passes.add(new Pass(home, isOnlyForeign)));
        }
        nextPass();
    }

    private void nextPass() {
        Pass pass = passes.poll();
        if (pass != null) {
            list(pass, Optional.empty());
            return;
        }
        isRunning = false;
        if (isDue || !coldSeconds.isEmpty()) {
            timer =
                    shard.schedule(
                            isDue ? RETRY_NANOS : COLD_TIMES_PER_SWEEP * coldNanos(),
                            () -> {
                                isDue = true;
                                onView(metadata.state());
                            });
        }
    }

    private long coldNanos() {
        return TimeUnit.SECONDS.toNanos(
                coldSeconds.values().stream().reduce(PoolCoding.COLD_SECONDS_DEFAULT, Math::min));
    }

    private void list(Pass pass, Optional<ChunkId> after) {
        if (!isStopped) {
            device.forFragments(pass.home)
                    .chunks(pass.home, after, PAGE, shard, page -> onPage(pass, page));
        }
    }

    private void onPage(Pass pass, List<ChunkId> page) {
        ControlState view = metadata.state();
        Pool pool = view.pools().get(pass.home.pool());
        if (page.isEmpty() || view.recovery().isOpen()) {
            nextPass();
        } else if (pool != null) {
            offer(pass, page, view, pool);
        } else if (view.isPoolDeleted(pass.home.pool())) {
            device.forFragments(pass.home)
                    .write(List.of(new StoreOp.DropGroup(pass.home)), shard, _ -> nextPass());
        } else {
            isDue = true; // The view does not have the pool yet.
            nextPass();
        }
    }

    private void offer(Pass pass, List<ChunkId> page, ControlState view, Pool pool) {
        Predicate<ChunkId> isSkipped =
                fragment -> {
                    VolumeRecord volume = view.volumes().get(fragment.volume());
                    return fragment.equals(Seals.CHUNK)
                            ? pool.coding().isActive()
                            : pass.isOnlyForeign && volume != null && volume.pool() == pool.id();
                };
        TreeMap<PgId, List<ChunkId>> byGroup =
                page.stream()
                        .filter(isSkipped.negate())
                        .collect(
                                Collectors.groupingBy(
                                        fragment ->
                                                Fragment.groupOf(
                                                        pass.home, fragment, pool.striping()),
                                        TreeMap::new,
                                        Collectors.toList()));
        ChunkId last = page.getLast();
        ChunkId cursor =
                isSkipped.test(last)
                        ? new ChunkId(last.volume(), Long.MAX_VALUE, Long.MAX_VALUE)
                        : last;
        long pauseNanos = pass.isOnlyForeign ? 0 : coldNanos() / PAGES_PER_COLD_TIME;
        hasFreed = false;
        offer(
                byGroup,
                () ->
                        shard.schedule(
                                hasFreed ? 0 : pauseNanos, () -> list(pass, Optional.of(cursor))));
    }

    /**
     * A group that does not answer is asked again a few times in each sweep, and then in the next
     * one.
     */
    private void offer(TreeMap<PgId, List<ChunkId>> byGroup, Runnable then) {
        Map.Entry<PgId, List<ChunkId>> next = byGroup.firstEntry();
        PgConfig group =
                next == null ? null : metadata.state().placementGroups().get(next.getKey());
        if (group == null || isStopped) {
            then.run();
            return;
        }
        List<ChunkId> fragments = Objects.requireNonNull(next).getValue();
        client.ask(
                group.primary(),
                id -> new FragmentMessage.Offer(id, device.id(), group.id(), fragments),
                FragmentClient.BACKGROUND_NANOS,
                shard,
                reply -> {
                    if (reply.status() != Status.DONE && retriesLeft-- > 0) {
                        shard.schedule(RETRY_NANOS, () -> offer(byGroup, then));
                    } else {
                        isDue |= reply.status() != Status.DONE && coldSeconds.isEmpty();
                        hasFreed |= reply.digest() > 0;
                        byGroup.remove(group.id());
                        offer(byGroup, then);
                    }
                });
    }
}
