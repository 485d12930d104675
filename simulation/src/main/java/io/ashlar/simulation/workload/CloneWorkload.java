package io.ashlar.simulation.workload;

import static io.ashlar.simulation.workload.ModelVolume.REGIONS;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.ModelVolume.Place;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A workload on volumes that no host uses. It writes, discards, snapshots, clones, rolls back,
 * formats, grows, shrinks, compares and deletes, one operation at a time per volume, while faults
 * are injected. An in-memory model therefore gives the expected contents of every volume and
 * snapshot (docs/dev/protocol.md, "Layers").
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

    /** The operations that a run favours. */
    public enum Focus {
        NONE,
        /** Volumes with external bases. */
        RESTORES,
        /** Flattens of clones whose sources have changed, under continuous I/O. */
        FLATTENS
    }

    /** A process through which the workload reads and writes. */
    public record Tools(SimProcess process, BlockGroups groups, Shard shard) {}

    private static final int VOLUMES_MAX = 5;
    private static final int SNAPSHOTS_MAX = 4;
    private static final int CHUNKS_MAX = 3;

    private static final long GAP_NANOS = 300 * SimWorld.MILLI;

    /** How long a clone is read and written without a pause, once its flatten has started. */
    private static final long WATCH_NANOS = SimWorld.SECOND;

    private final SimWorld world;
    private final SimRandom random;
    private final Ground ground;

    private final int chunkBytes;
    private final Focus focus;
    private final boolean isCached;
    private final ModelRequests requests;

    /** Until when each volume gets its next request at once. */
    private final Map<VolumeId, Long> watchedNanos = new TreeMap<>();

    private final List<ModelVolume> volumes = new ArrayList<>();

    private int names;
    private boolean working = true;

    /**
     * @param isCached whether most of its volumes have replicated durability
     */
    public CloneWorkload(
            SimWorld world, Ground ground, int chunkBytes, Focus focus, boolean isCached) {
        this.world = world;
        this.random = world.random().split();
        this.ground = ground;

        this.chunkBytes = chunkBytes;
        this.focus = focus;
        this.isCached = isCached;
        this.requests = new ModelRequests(world, random, ground, this::onIdle);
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
            ModelVolume volume = random.pick(volumes);
            if (!volume.isBusy && !isMoving(volume)) {
                next(volume);
            }
        }
        start();
    }

    private void next(ModelVolume volume) {
        if (volume.doubtful >= 0) {
            if (!volume.needsFlush || !isWatched(volume)) {
                requests.resolve(volume);
            }
        } else if (!volume.toSee.isEmpty()) {
            requests.see(volume, volume.toSee.remove());
        } else if (working) {
            choose(volume);
        }
    }

    private boolean isWatched(ModelVolume volume) {
        return working && world.nowNanos() < watchedNanos.getOrDefault(volume.id, 0L);
    }

    /** Keeps a request in flight, so that one spans the end of the flatten. */
    private void onIdle(ModelVolume volume) {
        if (!isWatched(volume) || volume.doubtful >= 0) {
            return;
        }
        int index = random.nextInt(volume.values.length);
        if (random.chance(0.02)) {
            requests.write(volume, index);
        } else {
            requests.see(volume, new Place(record(volume).layer(), index));
        }
    }

    /** A move's barrier does not drain this workload's requests, so none is sent meanwhile. */
    private boolean isMoving(ModelVolume volume) {
        return PoolMoves.of(ground.newest(), volume.id).isPresent();
    }

    /** The volumes that may be moved to another pool now, or are being moved. */
    public List<VolumeId> movable() {
        return volumes.stream()
                .filter(volume -> volume.isSettled() && !volume.isDeleted)
                .map(volume -> volume.id)
                .toList();
    }

    private void choose(ModelVolume volume) {
        if (volume.isDeleted) {
            chooseForDeleted(volume);
            return;
        }
        if (focus == Focus.RESTORES && random.chance(0.5)) {
            chooseForRestores(volume);
            return;
        }
        if (focus == Focus.FLATTENS && random.chance(0.9)) {
            chooseForFlattens(volume);
            return;
        }
        if (pool().coding().isActive() && random.chance(0.25)) {
            chooseForStripes(volume);
            return;
        }
        int choice = random.nextInt(132);
        if (choice >= 100) {
            chooseLater(volume, choice - 100);
        } else if (choice < 30) {
            requests.write(volume, random.nextInt(volume.values.length));
        } else if (choice < 38) {
            requests.discard(volume, random.nextInt(volume.values.length));
        } else if (choice < 50) {
            requests.see(volume, somewhere(volume));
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

    /** Diffs, deferred deletions, reverts and direct clones. */
    private void chooseLater(ModelVolume volume, int choice) {
        if (choice < 12 && volume.snapshots.size() < 2) {
            take(volume);
        } else if (choice < 12) {
            requests.diff(volume);
        } else if (choice < 21) {
            deleteSnapshot(volume, SnapshotCommand.DeferSnapshotDeletion::new);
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
    private void chooseForRestores(ModelVolume volume) {
        if (volumes.size() < VOLUMES_MAX) {
            createWithBase();
        } else if (ground.newest().backups().bases().containsKey(volume.id)) {
            requests.discard(volume, random.nextInt(volume.values.length));
            if (!volume.isBusy) {
                requests.see(volume, somewhere(volume));
            }
        } else if (!volume.isChecked) {
            volume.isChecked = true;
            volume.toSee.addAll(volume.places(ground.newest()));
        } else if (!deleteSnapshot(volume)) {
            delete(volume);
        }
    }

    /**
     * Clones a new volume, writes to the source and freezes it, flattens the clone, and deletes
     * both. The end of the flatten lets the source's later writes be merged into its first layer.
     */
    private void chooseForFlattens(ModelVolume volume) {
        VolumeLayers layers = record(volume).layers();
        boolean hasClones = !ground.newest().clonesOf(volume.id, 0).isEmpty();
        int written = shown(volume).length;
        if (layers.newest() == ChunkId.FIRST_LAYER && written > 0) {
            cloneDirectly(volume);
        } else if (layers.newest() == ChunkId.FIRST_LAYER
                || (hasClones && written < REGIONS / 2 + 1)) {
            requests.write(volume, random.nextInt(volume.values.length));
        } else if (hasClones) {
            if (volume.snapshots.isEmpty()) {
                take(volume);
            }
        } else if (!layers.below().isEmpty()) {
            if (ground.newest().volumes().get(layers.below().getFirst().volume())
                            instanceof VolumeRecord source
                    && !source.layers().snapshots().isEmpty()) {
                flatten(volume);
            }
        } else if (volumes.stream().anyMatch(this::isWatched)) {
            create();
        } else if (!volume.isChecked) {
            volume.isChecked = true;
            volume.toSee.add(somewhere(volume));
        } else if (!deleteSnapshot(volume)) {
            delete(volume);
        }
    }

    /** Fills stripes with the one region that is large enough for that, and reads them. */
    private void chooseForStripes(ModelVolume volume) {
        switch (random.nextInt(4)) {
            case 0 ->
                    isApplied(new VolumeCommand.OpenLayer(volume.id, record(volume).accessEpoch()));
            case 1 ->
                    requests.write(
                            volume,
                            (1 + random.nextInt(volume.values.length / REGIONS)) * REGIONS - 1);
            default ->
                    volume.toSee.addAll(
                            volume.places(ground.newest()).stream()
                                    .filter(_ -> random.chance(0.2))
                                    .toList());
        }
    }

    private void chooseForDeleted(ModelVolume volume) {
        switch (random.nextInt(4)) {
            case 0 -> requests.see(volume, somewhere(volume));
            case 1 -> graft(volume);
            default -> deleteSnapshot(volume, SnapshotCommand.DeferSnapshotDeletion::new);
        }
    }

    private VolumeRecord record(ModelVolume volume) {
        return volume.record(ground.newest());
    }

    private Place somewhere(ModelVolume volume) {
        return random.pick(volume.places(ground.newest()));
    }

    // ---- layers

    private void create() {
        ProcessId owner = someProcess();
        if (owner == null || volumes.size() >= VOLUMES_MAX) {
            return;
        }
        if (ground.submit(creation(owner, 1)) instanceof Outcome.Applied applied) {
            volumes.add(new ModelVolume(new VolumeId(applied.value()), new long[REGIONS]));
        }
    }

    private Command creation(ProcessId owner, int chunks) {
        var plain =
                new VolumeCommand.CreateVolume(
                        name(),
                        pool().name(),
                        (long) chunks * chunkBytes,
                        chunkBytes,
                        512,
                        base(),
                        owner,
                        -1);
        var creation = names % 2 == 0 ? plain.encrypted(SimKeys.VOLUME) : plain;
        return isCached && random.chance(0.8)
                ? creation.withDurability(Durability.REPLICATED)
                : creation;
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
        if (ground.submit(new BackupCommand.CreateWithBase(creation(owner, chunks), base, stamp))
                instanceof Outcome.Applied applied) {
            world.trace("volume %s gets %s", applied.value(), base);
            volumes.add(new ModelVolume(new VolumeId(applied.value()), values));
            requests.write(volumes.getLast(), written);
        }
    }

    /** Not 0 if there is a choice, since chunk 0 of base 0 stays in group 0 at every split. */
    private int base() {
        return pool().striping().initial() - 1;
    }

    /** The first pool may have been deleted after all its volumes had moved. */
    private Pool pool() {
        return ground.newest().pools().firstEntry().getValue();
    }

    private String name() {
        return "graft" + ++names;
    }

    private @Nullable ProcessId someProcess() {
        Tools tools = ground.tools();
        return tools == null ? null : tools.process().id();
    }

    private void take(ModelVolume volume) {
        VolumeRecord before = record(volume);
        if (volume.snapshots.size() < SNAPSHOTS_MAX
                && isApplied(
                        new SnapshotCommand.TakeSnapshots(
                                List.of(
                                        new SnapshotCommand.TakeSnapshots.Part(
                                                volume.id, before.accessEpoch())),
                                name(),
                                0))) {
            volume.snapshots.put(before.layer(), volume.values.clone());
        }
    }

    private void rollBack(ModelVolume volume) {
        VolumeRecord before = record(volume);
        if (volume.snapshots.isEmpty() || volume.snapshots.size() >= SNAPSHOTS_MAX) {
            return;
        }
        long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
        if (isApplied(
                new SnapshotCommand.RollBack(volume.id, before.accessEpoch(), layer, name(), 0))) {
            volume.snapshots.put(before.layer(), volume.values);
            restore(volume, layer);
        }
    }

    private void revert(ModelVolume volume) {
        if (!volume.snapshots.isEmpty()) {
            long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
            if (isApplied(
                    new SnapshotCommand.Revert(volume.id, record(volume).accessEpoch(), layer))) {
                restore(volume, layer);
            }
        }
    }

    private static void restore(ModelVolume volume, long layer) {
        long[] then = volume.snapshots.getOrDefault(layer, new long[0]);
        volume.values = Arrays.copyOf(then, Math.max(then.length, volume.values.length));
    }

    private void cloneDirectly(ModelVolume volume) {
        ProcessId owner = someProcess();
        VolumeRecord source = record(volume);
        if (volumes.size() >= VOLUMES_MAX || owner == null) {
            return;
        }
        addClone(
                new SnapshotCommand.CreateClone(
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
            volumes.add(new ModelVolume(new VolumeId(applied.value()), values.clone()));
        }
    }

    private void format(ModelVolume volume) {
        VolumeRecord before = record(volume);
        if (isApplied(
                new SnapshotCommand.FormatVolume(
                        volume.id, before.accessEpoch(), before.layer()))) {
            volume.values = new long[volume.values.length];
        }
    }

    private void graft(ModelVolume volume) {
        ProcessId owner = someProcess();
        if (volume.snapshots.isEmpty() || volumes.size() >= VOLUMES_MAX || owner == null) {
            return;
        }
        long layer = random.pick(List.copyOf(volume.snapshots.keySet()));
        long[] values = volume.snapshots.getOrDefault(layer, new long[0]);
        addClone(new SnapshotCommand.CloneVolume(name(), volume.id, layer, owner, -1), values);
    }

    /**
     * Prefers a clone with one inherited region, and writes there during the flatten: the write
     * that the flatten finds may then be lost with its primary.
     */
    private void flatten(ModelVolume any) {
        ModelVolume volume =
                volumes.stream()
                        .filter(each ->
                                each.isSettled()
                                        && !each.isDeleted
                                        && !isMoving(each)
                                        && !record(each).layers().below().isEmpty()
                                        && shown(each).length == 1)
                        .findFirst()
                        .orElse(any);
        int[] shown = shown(volume);
        JobKind kind = new JobKind.Flatten(volume.id, record(volume).layers().since());
        if (isApplied(new JobCommand.StartJob(kind, new JobStamp(new NodeId(1), 0, true)))) {
            if (focus == Focus.FLATTENS) {
                watchedNanos.put(volume.id, world.nowNanos() + WATCH_NANOS);
            }
            requests.write(volume, shown.length == 0 ? 0 : shown[random.nextInt(shown.length)]);
        }
    }

    /** The regions of a volume that are not zero. */
    private static int[] shown(ModelVolume volume) {
        return IntStream.range(0, volume.values.length)
                .filter(i -> volume.values[i] != 0)
                .toArray();
    }

    private void grow(ModelVolume volume) {
        long bytes = record(volume).bytes();
        if (bytes < (long) CHUNKS_MAX * chunkBytes
                && isApplied(new VolumeCommand.GrowVolume(volume.id, bytes, bytes + chunkBytes))) {
            volume.values = Arrays.copyOf(volume.values, volume.values.length + REGIONS);
        }
    }

    /** Shrinks to the end of a region, and then grows to the end of its chunk again. */
    private void shrink(ModelVolume volume) {
        VolumeRecord before = record(volume);
        Region last = volume.region(random.nextInt(volume.values.length));
        long bytes = last.chunk() * chunkBytes + last.end();
        boolean isKept = volume.snapshots.size() < SNAPSHOTS_MAX && random.chance(0.5);
        if (bytes % Sizes.BLOCK_BYTES != 0
                || bytes >= before.bytes()
                || !isApplied(
                        new VolumeCommand.ShrinkVolume(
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
            Region region = volume.region(index);
            if (region.chunk() * chunkBytes + region.end() > bytes) {
                volume.values[index] = 0;
            }
        }
        long whole = (long) chunks * chunkBytes;
        if (whole > bytes && !isApplied(new VolumeCommand.GrowVolume(volume.id, bytes, whole))) {
            throw new Violation("layers", volume.id + " does not grow any more");
        }
    }

    private boolean deleteSnapshot(ModelVolume volume) {
        return deleteSnapshot(volume, SnapshotCommand.DeleteSnapshot::new);
    }

    private boolean deleteSnapshot(
            ModelVolume volume, BiFunction<VolumeId, Long, Command> command) {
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

    private void deferDeletion(ModelVolume volume) {
        if (isApplied(
                new VolumeCommand.DeferVolumeDeletion(
                        volume.id, record(volume).accessEpoch(), 0))) {
            volume.isDeleted = true;
            forgetIfGone(volume);
        }
    }

    private void forgetIfGone(ModelVolume volume) {
        if (volume.isDeleted && volume.snapshots.isEmpty()) {
            volumes.remove(volume);
        }
    }

    /** Tries to purge every deleted volume; the state machine must refuse those that are needed. */
    private boolean purgeDeleted() {
        boolean isAnyPurged = false;
        for (VolumeRecord each : ground.newest().volumes().values()) {
            isAnyPurged |=
                    each.isDeleted() && isApplied(new VolumeCommand.PurgeVolume(each.id(), 0));
        }
        return isAnyPurged;
    }

    private boolean delete(ModelVolume volume) {
        boolean isDeleted =
                isApplied(new VolumeCommand.DeleteVolume(volume.id, record(volume).accessEpoch()));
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

    /** Accepts whatever a volume and its snapshots contain when they are read next. */
    public void forgetContents(VolumeId id) {
        for (ModelVolume volume : volumes) {
            if (volume.id.equals(id)) {
                Arrays.fill(volume.values, ModelVolume.ANYTHING);
                volume.snapshots
                        .values()
                        .forEach(values -> Arrays.fill(values, ModelVolume.ANYTHING));
            }
        }
    }

    // ---- final checks

    /** Queues a check of every region; nothing is changed meanwhile. */
    public void lookAtAll() {
        volumes.forEach(volume -> volume.toSee.addAll(volume.places(ground.newest())));
    }

    /** Whether all checks and fills are done, and no request is in flight. */
    public boolean isAtRest() {
        return ground.newest().backups().bases().isEmpty()
                && volumes.stream()
                        .allMatch(volume -> volume.isSettled() && volume.toSee.isEmpty());
    }

    /** Deletes everything, clones before their parents. */
    public void deleteAll() {
        while (!volumes.isEmpty()) {
            boolean isLess = false;
            for (ModelVolume volume : List.copyOf(volumes)) {
                isLess |= deleteSnapshot(volume) || (!volume.isDeleted && delete(volume));
            }
            isLess |= purgeDeleted();
            if (!isLess) {
                throw new Violation("layers", "nothing can be deleted of " + ground.newest());
            }
        }
    }
}
