package io.ashlar.replication.service;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.recovery.StoredSplits;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.split.SplitDevice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** Offline access to the replicas on a device, for a recovery. All methods block. */
public final class StoredReplicas {
    private static final int PAGE = 4096;

    private final SplitDevice device;

    /** Callbacks, which the waiting thread runs. */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    public StoredReplicas(ChunkDevice device) {
        this.device = new SplitDevice(device);
    }

    /** The end of each group's log, without its layers. */
    public List<Survey.Replica> logs() {
        return describe(_ -> List.of());
    }

    /**
     * Like {@link #logs}, with the layers. This lists every chunk.
     *
     * @param isListed whether the fragments on a device will be available
     */
    public List<Survey.Replica> survey(Predicate<DeviceId> isListed) {
        return describe(group -> layers(group, isListed));
    }

    private List<Survey.Replica> describe(Function<PgId, List<Survey.Layer>> layers) {
        List<Survey.Replica> replicas = new ArrayList<>();
        for (PgId group : new TreeSet<>(device.groups())) {
            GroupContents contents = device.load(group);
            List<LogEntry> log = contents.log();
            replicas.add(
                    new Survey.Replica(
                            group,
                            device.id(),
                            log.isEmpty() ? 0 : log.getLast().epoch(),
                            log.isEmpty() ? 0 : log.getLast().sequence(),
                            contents.committed(),
                            LearnState.decode(contents.state()) != null,
                            layers.apply(group),
                            device.storedGroupCount(group).orElse(0)));
        }
        return replicas;
    }

    private List<Survey.Layer> layers(PgId group, Predicate<DeviceId> isListed) {
        Map<ChunkId, Survey.Layer> layers = new TreeMap<>();
        Optional<ChunkId> after = Optional.empty();
        while (true) {
            var page = new CompletableFuture<List<ChunkId>>();
            device.chunks(group, after, PAGE, tasks::add, page::complete);
            List<ChunkId> chunks = await(page);
            for (ChunkId chunk : chunks) {
                add(layers, new Survey.Layer(chunk.volume(), chunk.layer(), chunk.index(), false));
                for (Stripe stripe :
                        chunk.isStripeMap() ? stripes(group, chunk) : List.<Stripe>of()) {
                    long left =
                            stripe.fragments().stream()
                                    .map(Fragment::device)
                                    .filter(isListed)
                                    .count();
                    boolean isLost = !stripe.isTombstone() && left < stripe.code().data();
                    for (Stripe.Extent extent : stripe.extents()) {
                        add(
                                layers,
                                new Survey.Layer(
                                        chunk.volume(), extent.layer(), chunk.index(), isLost));
                    }
                }
            }
            if (chunks.size() < PAGE) {
                return List.copyOf(layers.values());
            }
            after = Optional.of(chunks.getLast());
        }
    }

    /** Chunks come in the order of their indexes, so the last one of a layer is its highest. */
    private static void add(Map<ChunkId, Survey.Layer> layers, Survey.Layer layer) {
        layers.merge(
                new ChunkId(layer.volume(), layer.layer(), 0),
                layer,
                (a, b) ->
                        new Survey.Layer(
                                b.volume(),
                                b.layer(),
                                b.lastChunk(),
                                a.lacksFragments() || b.lacksFragments()));
    }

    /** None if this replica's map is damaged or incomplete. */
    private List<Stripe> stripes(PgId group, ChunkId map) {
        var layers = new CompletableFuture<ChunkLayers>();
        device.layers(group, map.volume(), map.index(), tasks::add, layers::complete);
        int blocks = await(layers).above().getOrDefault(map.layer(), new BitSet()).length();
        var read = new CompletableFuture<ReadResult>();
        device.read(group, new BlockRange(map, 0, Math.max(1, blocks)), tasks::add, read::complete);
        return await(read) instanceof ReadResult.Ok(Blocks found)
                ? StripeMapCodec.decode(found.data()).orElse(StripeMap.EMPTY).stripes()
                : List.of();
    }

    /**
     * Adapts the replicas to the state of a recovered cluster, before the node starts in it.
     *
     * @throws DeviceException if the device is full or has failed
     */
    public void adopt(ControlState state) {
        device.resumeDeletions(tasks::add);
        runUntil(() -> !device.isDeleting());
        // A learner is split first, since it may be promoted in only some of its groups.
        for (Survey.Replica replica : logs()) {
            Pool pool = state.pools().get(replica.group().pool());
            if (pool != null && replica.isLearning()) {
                var isOpen = new CompletableFuture<Boolean>();
                device.open(replica.group(), pool.striping(), tasks::add, isOpen::complete);
                check(await(isOpen));
            }
        }
        promoteLearners(state);
        discardNewer(state);
    }

    /**
     * Gives up the writes that the cluster lacks. Such a replica keeps its chunks but not its log,
     * so that its catch-up compares every chunk.
     */
    public void discardNewer(ControlState state) {
        for (Survey.Replica replica : logs()) {
            PgId id = replica.group();
            if (isNewer(replica, state)) {
                write(
                        List.of(
                                new StoreOp.ReplaceLog(id, List.of()),
                                new StoreOp.Committed(id, 0),
                                new StoreOp.PutState(
                                        id, LearnState.encode(LearnState.INCOMPLETE))));
            }
        }
    }

    /** A replica that a group still depends on is left unchanged. */
    private boolean isNewer(Survey.Replica replica, ControlState state) {
        List<PgConfig> groups =
                StoredSplits.splitReplicas(List.of(replica), state).stream()
                        .map(each -> state.placementGroups().get(each.group()))
                        .filter(Objects::nonNull)
                        .toList();
        boolean isMember =
                groups.stream()
                        .flatMap(group -> group.members().values().stream())
                        .anyMatch(member -> member.device().equals(device.id()));
        return !isMember
                && groups.stream()
                        .anyMatch(group ->
                                replica.isGivenUpBy(state.recovery())
                                        || group.restarts()
                                                .exceededBy(replica.epoch(), replica.committed())
                                                .isPresent());
    }

    /**
     * Ends the catch-up of each replica that a recovery has made a member, for want of a better
     * one. Its log names blocks that it lacks, so the log is replaced by an entry that no other
     * replica has: every learner then compares all chunks.
     *
     * @param state in which such a group has had no primary since the recovery
     */
    private void promoteLearners(ControlState state) {
        for (Survey.Replica replica : logs()) {
            PgId id = replica.group();
            PgConfig group = state.placementGroups().get(id);
            if (replica.isLearning()
                    && group != null
                    && group.epoch() == state.recovery().epoch()
                    && group.members().values().stream()
                            .anyMatch(member -> member.device().equals(device.id()))) {
                long sequence = Math.max(replica.sequence(), replica.committed()) + 2;
                // Volume ids are assigned upwards, so this range is of no volume.
                BlockRange nowhere =
                        new BlockRange(
                                new ChunkId(new VolumeId(Long.MAX_VALUE), ChunkId.FIRST_LAYER, 0),
                                0,
                                1);
                write(
                        List.of(
                                new StoreOp.ReplaceLog(
                                        id,
                                        List.of(
                                                new LogEntry(
                                                        group.epoch(),
                                                        sequence,
                                                        LogEntry.Kind.FORCE,
                                                        nowhere))),
                                new StoreOp.Committed(id, sequence),
                                new StoreOp.PutState(id, LearnState.encode(null))));
            }
        }
    }

    private void write(List<StoreOp> ops) {
        var result = new CompletableFuture<WriteResult>();
        device.write(ops, tasks::add, result::complete);
        check(await(result) instanceof WriteResult.Durable);
    }

    private void check(boolean isStored) {
        if (!isStored) {
            throw new DeviceException(
                    "device "
                            + device.id()
                            + " is full or has failed; free space on it, and try again");
        }
    }

    private <T> T await(CompletableFuture<T> answer) {
        runUntil(answer::isDone);
        return answer.join();
    }

    /** Polls for a failure, because a failed device never calls back. */
    private void runUntil(BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            Runnable task;
            try {
                task = tasks.poll(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new DeviceException("interrupted while using device " + device.id(), e);
            }
            Optional<String> failure = device.failure();
            if (task != null) {
                task.run();
            } else if (failure.isPresent()) {
                throw new DeviceException(
                        "device " + device.id() + " has failed: " + failure.get());
            }
        }
    }
}
