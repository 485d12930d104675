package io.ashlar.simulation.workload;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ExternalBase;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A workload on volumes that no host uses. It writes, discards, snapshots, clones, rolls back,
 * formats, grows, shrinks, compares and deletes, one operation at a time per volume, while faults
 * are injected. An in-memory model therefore gives the expected contents of every volume and
 * snapshot (docs/protocol.md, "Layers").
 */
public final class CloneWorkload {
    /** The workload's access to the cluster. */
    public interface Ground {
        ControlState newest();

        /** Some running process; null if there is none. */
        @Nullable Tools tools();

        /** Applies a command at once. */
        Outcome submit(Command command);
    }

    /** A process through which the workload reads and writes. */
    public record Tools(SimProcess process, BlockGroups groups, Shard shard) {}

    /** A region of a volume, in its newest layer or in a snapshot's. */
    private record Place(long layer, int region) {}

    private static final class Volume {
        /** Sends all requests of one access epoch, as an owner does; null at first. */
        @Nullable Tools tools;

        final VolumeId id;

        /**
         * The value of each region of each chunk; {@link #ANYTHING} where no member has it intact.
         */
        long[] values;

        /** The values at each frozen layer. */
        final SortedMap<Long, long[]> snapshots = new TreeMap<>();

        /** Regions to verify before any other operation. */
        final Deque<Place> toSee = new ArrayDeque<>();

        /** The region whose newest write has an unknown outcome, or -1. */
        int doubtful = -1;

        /** The value of that write. */
        long perhaps;

        /** Counts the requests, so that a late reply is recognized. */
        long turn;

        boolean isBusy;

        /** Whether only its snapshots are left, after a deferred deletion. */
        boolean isDeleted;

        /** Whether all regions were queued for a check after its fill. */
        boolean isChecked;

        Volume(VolumeId id, long[] values) {
            this.id = id;
            this.values = values;
        }
    }

    private static final int VOLUMES_MAX = 5;
    private static final int SNAPSHOTS_MAX = 4;
    private static final int CHUNKS_MAX = 3;
    private static final long ANYTHING = -1;
    private static final int REGIONS = Region.ofChunk(new VolumeId(1), 0).size();
    private static final long GAP_NANOS = 300 * SimWorld.MILLI;
    private static final long LOOK_NANOS = 500 * SimWorld.MILLI;

    private final SimWorld world;
    private final SimRandom random;
    private final Ground ground;
    private final String pool;
    private final int chunkBytes;
    private final boolean restores;
    private final List<Volume> volumes = new ArrayList<>();

    /** Above all values that hosts write, so that the two cannot be confused. */
    private long lastValue = 1L << 32;

    private int names;
    private boolean working = true;

    public CloneWorkload(
            SimWorld world, Ground ground, String pool, int chunkBytes, boolean restores) {
        this.world = world;
        this.random = world.random().split();
        this.ground = ground;
        this.pool = pool;
        this.chunkBytes = chunkBytes;
        this.restores = restores;
    }

    public void start() {
        world.after(random.skewed(SimWorld.MILLI, GAP_NANOS), this::work);
    }

    public void setWorking(boolean working) {
        this.working = working;
    }

    private void work() {
        if (working && volumes.isEmpty()) {
            create();
        }
        if (!volumes.isEmpty()) {
            Volume volume = random.pick(volumes);
            if (!volume.isBusy) {
                next(volume);
            }
        }
        start();
    }

    private void next(Volume volume) {
        if (volume.doubtful >= 0) {
            see(volume, new Place(record(volume).layer(), volume.doubtful));
        } else if (!volume.toSee.isEmpty()) {
            see(volume, volume.toSee.remove());
        } else if (working) {
            choose(volume);
        }
    }

    private void choose(Volume volume) {
        if (volume.isDeleted) {
            chooseForDeleted(volume);
            return;
        }
        if (restores && random.chance(0.5)) {
            chooseForRestores(volume);
            return;
        }
        int choice = random.nextInt(132);
        if (choice >= 100) {
            chooseLater(volume, choice - 100);
        } else if (choice < 30) {
            write(volume, random.nextInt(volume.values.length));
        } else if (choice < 38) {
            discard(volume, random.nextInt(volume.values.length));
        } else if (choice < 50) {
            see(volume, somewhere(volume));
        } else if (choice < 64) {
            take(volume);
        } else if (choice < 67) {
            rollBack(volume);
        } else if (choice < 71) {
            format(volume);
        } else if (choice < 82) {
            graft(volume);
        } else if (choice < 90) {
            flatten(volume);
        } else if (choice < 93) {
            grow(volume);
        } else if (choice < 95) {
            shrink(volume);
        } else if (choice < 98) {
            deleteSnapshot(volume);
        } else {
            delete(volume);
        }
    }

    /** The operations that a cluster at format version 1 refuses, and diffs. */
    private void chooseLater(Volume volume, int choice) {
        if (choice < 12) {
            diff(volume);
        } else if (choice < 21) {
            deleteSnapshot(volume, Command.DeferSnapshotDeletion::new);
        } else if (choice < 26) {
            revert(volume);
        } else if (choice < 29) {
            cloneDirectly(volume);
        } else {
            deferDeletion(volume);
        }
        purgeDeleted();
    }

    /**
     * Keeps replacing filled volumes by new ones with a base, and checks each before its deletion.
     */
    private void chooseForRestores(Volume volume) {
        if (volumes.size() < VOLUMES_MAX) {
            createWithBase();
        } else if (ground.newest().backups().bases().containsKey(volume.id)) {
            discard(volume, random.nextInt(volume.values.length));
            if (!volume.isBusy) {
                see(volume, somewhere(volume));
            }
        } else if (!volume.isChecked) {
            volume.isChecked = true;
            volume.toSee.addAll(places(volume));
        } else if (!deleteSnapshot(volume)) {
            delete(volume);
        }
    }

    private void chooseForDeleted(Volume volume) {
        switch (random.nextInt(4)) {
            case 0 -> see(volume, somewhere(volume));
            case 1 -> graft(volume);
            default -> deleteSnapshot(volume, Command.DeferSnapshotDeletion::new);
        }
    }

    private VolumeRecord record(Volume volume) {
        VolumeRecord record = ground.newest().volumes().get(volume.id);
        if (record == null) {
            throw new Violation("layers", volume.id + " is gone, and nobody deleted it");
        }
        return record;
    }

    // ---- layers

    private void create() {
        ProcessId owner = someProcess();
        if (owner == null) {
            return;
        }
        if (ground.submit(creation(owner, 1)) instanceof Outcome.Applied applied) {
            volumes.add(new Volume(new VolumeId(applied.value()), new long[REGIONS]));
        }
    }

    private Command creation(ProcessId owner, int chunks) {
        var plain =
                new Command.CreateVolume(
                        name(),
                        pool,
                        (long) chunks * chunkBytes,
                        chunkBytes,
                        512,
                        base(),
                        owner,
                        -1);
        return names % 2 == 0 ? new Command.CreateEncryptedVolume(plain, SimKeys.VOLUME) : plain;
    }

    /**
     * Writes at once. If that covers the base's only data, the fill relies on a write that may be
     * lost.
     */
    private void createWithBase() {
        ProcessId owner = someProcess();
        if (owner == null) {
            return;
        }
        int chunks = 1 + random.nextInt(CHUNKS_MAX);
        long[] values = new long[chunks * REGIONS];
        int written = random.nextInt(values.length);
        int regions = random.chance(0.5) ? 1 << written : random.nextInt(1 << values.length);
        ExternalBase base = SimImages.base(regions, (long) chunks * chunkBytes);
        Arrays.setAll(values, index -> SimImages.value(base, index));
        var stamp = new JobStamp(owner.node(), 0, true);
        if (ground.submit(new Command.CreateWithBase(creation(owner, chunks), base, stamp))
                instanceof Outcome.Applied applied) {
            world.trace("volume %s gets %s", applied.value(), base);
            volumes.add(new Volume(new VolumeId(applied.value()), values));
            write(volumes.getLast(), written);
        }
    }

    /** Not 0 if there is a choice, since chunk 0 of base 0 stays in group 0 at every split. */
    private int base() {
        return ground.newest().poolNamed(pool).orElseThrow().striping().initial() - 1;
    }

    private String name() {
        return "graft" + ++names;
    }

    private @Nullable ProcessId someProcess() {
        Tools tools = ground.tools();
        return tools == null ? null : tools.process().id();
    }

    private void take(Volume volume) {
        VolumeRecord before = record(volume);
        if (volume.snapshots.size() < SNAPSHOTS_MAX
                && isApplied(
                        new Command.TakeSnapshots(
                                List.of(
                                        new Command.TakeSnapshots.Part(
                                                volume.id, before.accessEpoch())),
                                name(),
                                0))) {
            volume.snapshots.put(before.layer(), volume.values.clone());
        }
    }

    private void rollBack(Volume volume) {
        VolumeRecord before = record(volume);
        if (volume.snapshots.isEmpty() || volume.snapshots.size() >= SNAPSHOTS_MAX) {
            return;
        }
        long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
        if (isApplied(new Command.RollBack(volume.id, before.accessEpoch(), layer, name(), 0))) {
            volume.snapshots.put(before.layer(), volume.values);
            restore(volume, layer);
        }
    }

    private void revert(Volume volume) {
        if (!volume.snapshots.isEmpty()) {
            long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
            if (isApplied(new Command.Revert(volume.id, record(volume).accessEpoch(), layer))) {
                restore(volume, layer);
            }
        }
    }

    private static void restore(Volume volume, long layer) {
        long[] then = volume.snapshots.getOrDefault(layer, new long[0]);
        volume.values = Arrays.copyOf(then, Math.max(then.length, volume.values.length));
    }

    private void cloneDirectly(Volume volume) {
        ProcessId owner = someProcess();
        VolumeRecord source = record(volume);
        if (volumes.size() >= VOLUMES_MAX || owner == null) {
            return;
        }
        addClone(
                new Command.CreateClone(
                        name(),
                        volume.id,
                        0,
                        source.accessEpoch(),
                        source.identity(),
                        0,
                        owner,
                        -1,
                        false,
                        new TreeMap<>()),
                volume.values);
    }

    private void addClone(Command clone, long[] values) {
        if (ground.submit(clone) instanceof Outcome.Applied applied) {
            world.trace("%s becomes %s", clone, applied.value());
            volumes.add(new Volume(new VolumeId(applied.value()), values.clone()));
        }
    }

    private void format(Volume volume) {
        VolumeRecord before = record(volume);
        if (isApplied(new Command.FormatVolume(volume.id, before.accessEpoch(), before.layer()))) {
            volume.values = new long[volume.values.length];
        }
    }

    private void graft(Volume volume) {
        ProcessId owner = someProcess();
        if (volume.snapshots.isEmpty() || volumes.size() >= VOLUMES_MAX || owner == null) {
            return;
        }
        long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
        long[] values = volume.snapshots.getOrDefault(layer, new long[0]);
        addClone(new Command.CloneVolume(name(), volume.id, layer, owner, -1), values);
    }

    /**
     * Prefers a clone with one inherited region, and writes there during the flatten: the write
     * that the flatten finds may then be lost with its primary.
     */
    private void flatten(Volume any) {
        Volume volume =
                volumes.stream()
                        .filter(each ->
                                !each.isBusy
                                        && !each.isDeleted
                                        && each.doubtful < 0
                                        && !record(each).layers().below().isEmpty()
                                        && shown(each).length == 1)
                        .findFirst()
                        .orElse(any);
        int[] shown = shown(volume);
        JobKind kind = new JobKind.Flatten(volume.id, record(volume).layers().since());
        if (isApplied(new Command.StartJob(kind, new JobStamp(new NodeId(1), 0, true)))) {
            write(volume, shown.length == 0 ? 0 : shown[random.nextInt(shown.length)]);
        }
    }

    /** The regions of a volume that are not zero. */
    private static int[] shown(Volume volume) {
        return IntStream.range(0, volume.values.length)
                .filter(i -> volume.values[i] != 0)
                .toArray();
    }

    private void grow(Volume volume) {
        long bytes = record(volume).bytes();
        if (bytes < (long) CHUNKS_MAX * chunkBytes
                && isApplied(new Command.GrowVolume(volume.id, bytes, bytes + chunkBytes))) {
            volume.values = Arrays.copyOf(volume.values, volume.values.length + REGIONS);
        }
    }

    /** Shrinks to the end of a region, and then grows to the end of its chunk again. */
    private void shrink(Volume volume) {
        VolumeRecord before = record(volume);
        Region last = region(volume, random.nextInt(volume.values.length));
        long bytes = last.chunk() * chunkBytes + last.end();
        boolean isKept = volume.snapshots.size() < SNAPSHOTS_MAX && random.chance(0.5);
        if (bytes % Sizes.BLOCK_BYTES != 0
                || bytes >= before.bytes()
                || !isApplied(
                        new Command.ShrinkVolume(
                                volume.id,
                                before.accessEpoch(),
                                before.bytes(),
                                bytes,
                                isKept ? name() : "",
                                0))) {
            return;
        }
        if (isKept) {
            volume.snapshots.put(before.layer(), volume.values);
        }
        int chunks = (int) last.chunk() + 1;
        volume.values = Arrays.copyOf(volume.values, chunks * REGIONS);
        for (int index = 0; index < volume.values.length; index++) {
            Region region = region(volume, index);
            if (region.chunk() * chunkBytes + region.end() > bytes) {
                volume.values[index] = 0;
            }
        }
        long whole = (long) chunks * chunkBytes;
        if (whole > bytes && !isApplied(new Command.GrowVolume(volume.id, bytes, whole))) {
            throw new Violation("layers", volume.id + " does not grow any more");
        }
    }

    private boolean deleteSnapshot(Volume volume) {
        return deleteSnapshot(volume, Command.DeleteSnapshot::new);
    }

    private boolean deleteSnapshot(Volume volume, BiFunction<VolumeId, Long, Command> command) {
        if (volume.snapshots.isEmpty()) {
            return false;
        }
        long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
        boolean isDeleted = isApplied(command.apply(volume.id, layer));
        if (isDeleted) {
            volume.snapshots.remove(layer);
            forgetIfGone(volume);
        }
        return isDeleted;
    }

    private void deferDeletion(Volume volume) {
        if (isApplied(
                new Command.DeferVolumeDeletion(volume.id, record(volume).accessEpoch(), 0))) {
            volume.isDeleted = true;
            forgetIfGone(volume);
        }
    }

    private void forgetIfGone(Volume volume) {
        if (volume.isDeleted && volume.snapshots.isEmpty()) {
            volumes.remove(volume);
        }
    }

    /** Tries to purge every deleted volume; the state machine must refuse those that are needed. */
    private boolean purgeDeleted() {
        boolean isAnyPurged = false;
        for (VolumeRecord each : ground.newest().volumes().values()) {
            isAnyPurged |= each.isDeleted() && isApplied(new Command.PurgeVolume(each.id(), 0));
        }
        return isAnyPurged;
    }

    private boolean delete(Volume volume) {
        boolean isDeleted =
                isApplied(new Command.DeleteVolume(volume.id, record(volume).accessEpoch()));
        if (isDeleted) {
            volumes.remove(volume);
        }
        return isDeleted;
    }

    /** Whether the command was applied; a rejection because of dependents is correct. */
    private boolean isApplied(Command command) {
        Outcome outcome = ground.submit(command);
        world.trace("%s: %s", command, outcome);
        return outcome instanceof Outcome.Applied;
    }

    // ---- contents

    private void write(Volume volume, int index) {
        Region region = region(volume, index);
        long value = ++lastValue;
        byte[] bytes = new byte[region.length()];
        region.fill(ByteBuffer.wrap(bytes), value);
        Payload data = Payload.of(bytes);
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

    private void discard(Volume volume, int index) {
        Region region = region(volume, index);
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

    private void change(Volume volume, int index, long value, PgRequest request) {
        volume.doubtful = index;
        volume.perhaps = value;
        submit(
                volume,
                request,
                reply -> {
                    if (reply instanceof PgReply.Done) {
                        volume.values[index] = value;
                        volume.doubtful = -1;
                    } else {
                        checkReply(request, reply);
                    }
                });
    }

    private void see(Volume volume, Place place) {
        VolumeRecord record = record(volume);
        boolean isNewest = place.layer() == record.layer();
        long[] values = isNewest ? volume.values : volume.snapshots.get(place.layer());
        if (values == null) {
            return; // deleted meanwhile
        }
        int index = place.region();
        Region region = region(volume, index);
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

    private void diff(Volume volume) {
        if (volume.snapshots.size() < 2) {
            take(volume);
            return;
        }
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
    private void submit(Volume volume, PgRequest request, Consumer<PgReply> done) {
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
                            }
                        });
        watch(volume, turn, tools.process());
    }

    /** A dead process's request may still arrive, so older access epochs are fenced. */
    private void watch(Volume volume, long turn, SimProcess process) {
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

    private void shutOut(Volume volume) {
        Tools tools = ground.tools();
        VolumeRecord record = record(volume);
        if (tools == null
                || !isApplied(
                        new Command.TakeOwnership(
                                volume.id, record.accessEpoch(), tools.process().id()))) {
            world.after(LOOK_NANOS, () -> shutOut(volume));
            return;
        }
        volume.tools = tools;
        Deque<PgId> groups = new ArrayDeque<>(groups(volume));
        shutOut(volume, groups);
    }

    private void shutOut(Volume volume, Deque<PgId> groups) {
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

    private TreeSet<PgId> groups(Volume volume) {
        TreeSet<PgId> groups = new TreeSet<>();
        for (int index = 0; index < volume.values.length; index += REGIONS) {
            groups.add(group(record(volume), region(volume, index)));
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

    private static Region region(Volume volume, int index) {
        return Region.ofChunk(volume.id, index / REGIONS).get(index % REGIONS);
    }

    private static ChunkId chunk(long layer, Region region) {
        return new ChunkId(region.volume(), layer, region.chunk());
    }

    private Place somewhere(Volume volume) {
        List<Place> places = places(volume);
        return random.pick(places);
    }

    private List<Place> places(Volume volume) {
        List<Place> places = new ArrayList<>();
        for (int index = 0; !volume.isDeleted && index < volume.values.length; index++) {
            places.add(new Place(record(volume).layer(), index));
        }
        volume.snapshots.forEach((layer, values) -> {
            for (int index = 0; index < values.length; index++) {
                places.add(new Place(layer, index));
            }
        });
        return places;
    }

    // ---- final checks

    /** Queues a check of every region; nothing is changed meanwhile. */
    public void lookAtAll() {
        volumes.forEach(volume -> volume.toSee.addAll(places(volume)));
    }

    /** Whether all checks and fills are done, and no request is in flight. */
    public boolean isAtRest() {
        return ground.newest().backups().bases().isEmpty()
                && volumes.stream()
                        .allMatch(volume ->
                                !volume.isBusy && volume.toSee.isEmpty() && volume.doubtful < 0);
    }

    /** Deletes everything, clones before their parents. */
    public void deleteAll() {
        while (!volumes.isEmpty()) {
            boolean isLess = false;
            for (Volume volume : List.copyOf(volumes)) {
                isLess |= deleteSnapshot(volume) || (!volume.isDeleted && delete(volume));
            }
            isLess |= purgeDeleted();
            if (!isLess) {
                throw new Violation("layers", "nothing can be deleted of " + ground.newest());
            }
        }
    }
}
