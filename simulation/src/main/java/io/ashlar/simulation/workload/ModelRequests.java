package io.ashlar.simulation.workload;

import static io.ashlar.simulation.workload.ModelVolume.ANYTHING;
import static io.ashlar.simulation.workload.ModelVolume.REGIONS;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.CloneWorkload.Ground;
import io.ashlar.simulation.workload.CloneWorkload.Tools;
import io.ashlar.simulation.workload.ModelVolume.Place;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Sends a {@link ModelVolume}'s requests to its groups, and checks the replies against it. */
final class ModelRequests {
    private static final long LOOK_NANOS = 500 * SimWorld.MILLI;

    private final SimWorld world;
    private final SimRandom random;
    private final Ground ground;
    private final Consumer<ModelVolume> onIdle;

    /** Above all values that hosts write, so that the two cannot be confused. */
    private long lastValue = 1L << 32;

    /**
     * @param onIdle called after each reply that leaves the volume without a request
     */
    ModelRequests(SimWorld world, SimRandom random, Ground ground, Consumer<ModelVolume> onIdle) {
        this.world = world;
        this.random = random;
        this.ground = ground;
        this.onIdle = onIdle;
    }

    /** Takes the next step towards knowing the outcome of the newest write. */
    void resolve(ModelVolume volume) {
        VolumeRecord record = record(volume);
        if (!volume.needsFlush) {
            see(volume, new Place(record.layer(), volume.doubtful));
            return;
        }
        PgId group = group(record, volume.region(volume.doubtful));
        submit(
                volume,
                new PgRequest.Force(group, volume.id, record.accessEpoch()),
                reply ->
                        volume.needsFlush =
                                !(reply instanceof PgReply.Done)
                                        || !group.equals(
                                                group(
                                                        record(volume),
                                                        volume.region(volume.doubtful))));
    }

    void write(ModelVolume volume, int index) {
        Region region = volume.region(index);
        long value = ++lastValue;
        Payload data = Region.contents(List.of(region), value);
        VolumeRecord record = record(volume);
        change(
                volume,
                index,
                value,
                new PgRequest.Write(
                        group(record, region),
                        record.accessEpoch(),
                        chunk(record.layer(), region),
                        region.offset(),
                        data,
                        Region.checksums(region.offset(), data)));
    }

    void discard(ModelVolume volume, int index) {
        Region region = volume.region(index);
        if (region.length() % Sizes.BLOCK_BYTES != 0) {
            return;
        }
        VolumeRecord record = record(volume);
        BlockRange range =
                new BlockRange(
                        chunk(record.layer(), region),
                        region.offset() / Sizes.BLOCK_BYTES,
                        region.length() / Sizes.BLOCK_BYTES);
        change(
                volume,
                index,
                0,
                new PgRequest.Trim(group(record, region), record.accessEpoch(), range));
    }

    private void change(ModelVolume volume, int index, long value, PgRequest request) {
        volume.doubtful = index;
        volume.perhaps = value;
        volume.needsFlush = record(volume).traits().durability() == Durability.REPLICATED;
        submit(
                volume,
                request,
                reply -> {
                    if (reply instanceof PgReply.Done && !volume.needsFlush) {
                        volume.values[index] = value;
                        volume.doubtful = -1;
                    } else {
                        checkReply(request, reply);
                    }
                });
    }

    void see(ModelVolume volume, Place place) {
        VolumeRecord record = record(volume);
        boolean isNewest = place.layer() == record.layer();
        long[] values = isNewest ? volume.values : volume.snapshots.get(place.layer());
        if (values == null) {
            return; // deleted meanwhile
        }
        int index = place.region();
        Region region = volume.region(index);
        ChunkId chunk = chunk(place.layer(), region);
        PgId group = group(record, region);
        PgRequest request =
                isNewest
                        ? new PgRequest.Read(
                                group,
                                record.accessEpoch(),
                                chunk,
                                region.offset(),
                                region.length())
                        : new PgRequest.ReadSnapshot(
                                group, chunk, region.offset(), region.length());
        submit(
                volume,
                request,
                reply -> {
                    boolean isDoubtful = isNewest && volume.doubtful == index;
                    if (reply instanceof PgReply.Done(Payload data, _)) {
                        long value = region.value(data, 0);
                        boolean isRight =
                                value == values[index]
                                        || values[index] == ANYTHING
                                        || (isDoubtful && value == volume.perhaps);
                        if (!isRight) {
                            throw new Violation(
                                    "layers",
                                    "%s shows %s at %s, and not %s; layers %s"
                                            .formatted(
                                                    chunk,
                                                    value,
                                                    region.register(),
                                                    values[index],
                                                    record.layers()));
                        }
                        values[index] = value;
                    } else if (reply instanceof PgReply.Unrecovered) {
                        values[index] = ANYTHING;
                    } else {
                        checkReply(request, reply);
                        return;
                    }
                    if (isDoubtful) {
                        volume.doubtful = -1;
                    }
                });
    }

    /** Compares two of at least two snapshots. */
    void diff(ModelVolume volume) {
        List<Long> layers = new ArrayList<>(volume.snapshots.keySet());
        long newer = layers.remove(random.nextInt(layers.size()));
        long older = random.pick(layers);
        long[] now = volume.snapshots.getOrDefault(newer, new long[0]);
        long[] before = Arrays.copyOf(volume.snapshots.getOrDefault(older, now), now.length);
        int index = random.nextInt(now.length / REGIONS);
        BitSet differing = new BitSet();
        for (int i = 0; i < REGIONS; i++) {
            int at = index * REGIONS + i;
            differing.set(
                    i, now[at] != before[at] && now[at] != ANYTHING && before[at] != ANYTHING);
        }
        List<Region> regions = Region.ofChunk(volume.id, index);
        PgRequest request =
                new PgRequest.ListChanges(
                        group(record(volume), regions.getFirst()),
                        new ChunkId(volume.id, newer, index),
                        1,
                        Optional.of(new ChunkId(volume.id, older, index)));
        submit(
                volume,
                request,
                reply -> {
                    if (reply instanceof PgReply.Done(Payload page, _)) {
                        DiffCheck.check(request, ChunkPage.decode(page), regions, differing);
                    } else {
                        checkReply(request, reply);
                    }
                });
    }

    private static void checkReply(PgRequest request, PgReply reply) {
        if (reply instanceof PgReply.Refused || reply instanceof PgReply.Damaged) {
            throw new Violation("answer", request + " got " + reply);
        }
    }

    /**
     * @param done called with the answer, unless the process dies
     */
    private void submit(ModelVolume volume, PgRequest request, Consumer<PgReply> done) {
        Tools tools = volume.tools == null ? ground.tools() : volume.tools;
        if (tools == null) {
            return;
        }
        volume.tools = tools;
        if (!tools.process().isAlive()) {
            volume.isBusy = true;
            volume.turn++;
            shutOut(volume);
            return;
        }
        volume.isBusy = true;
        long turn = ++volume.turn;
        tools.groups()
                .submit(
                        request,
                        tools.shard(),
                        reply -> {
                            if (volume.turn == turn) {
                                volume.isBusy = false;
                                done.accept(reply);
                                if (!volume.isBusy) {
                                    onIdle.accept(volume);
                                }
                            }
                        });
        watch(volume, turn, tools.process());
    }

    /** A dead process's request may still arrive, so older access epochs are fenced. */
    private void watch(ModelVolume volume, long turn, SimProcess process) {
        world.after(
                LOOK_NANOS,
                () -> {
                    if (volume.turn != turn || !volume.isBusy) {
                        return;
                    }
                    if (process.isAlive()) {
                        watch(volume, turn, process);
                    } else {
                        volume.turn++;
                        shutOut(volume);
                    }
                });
    }

    private void shutOut(ModelVolume volume) {
        Tools tools = ground.tools();
        long epoch = record(volume).accessEpoch();
        if (tools == null
                || !(ground.submit(
                                new VolumeCommand.TakeOwnership(
                                        volume.id, epoch, tools.process().id()))
                        instanceof Outcome.Applied)) {
            world.after(LOOK_NANOS, () -> shutOut(volume));
            return;
        }
        world.trace("%s is fenced at access epoch %s", volume.id, epoch + 1);
        volume.tools = tools;
        Deque<PgId> groups = new ArrayDeque<>(groups(volume));
        shutOut(volume, groups);
    }

    private void shutOut(ModelVolume volume, Deque<PgId> groups) {
        PgId group = groups.poll();
        if (group == null) {
            volume.isBusy = false;
            return;
        }
        submit(
                volume,
                new PgRequest.Fence(group, volume.id, record(volume).accessEpoch()),
                reply -> {
                    if (!(reply instanceof PgReply.Installed)) {
                        groups.add(group);
                    }
                    volume.isBusy = true;
                    shutOut(volume, groups);
                });
    }

    // ---- regions

    private TreeSet<PgId> groups(ModelVolume volume) {
        TreeSet<PgId> groups = new TreeSet<>();
        for (int index = 0; index < volume.values.length; index += REGIONS) {
            groups.add(group(record(volume), volume.region(index)));
        }
        return groups;
    }

    private PgId group(VolumeRecord record, Region region) {
        Pool of = ground.newest().pools().get(record.pool());
        if (of == null) {
            throw new IllegalStateException("no pool of " + record);
        }
        return record.placementGroup(region.chunk(), of);
    }

    private static ChunkId chunk(long layer, Region region) {
        return new ChunkId(region.volume(), layer, region.chunk());
    }

    private VolumeRecord record(ModelVolume volume) {
        return volume.record(ground.newest());
    }
}
