package io.ashlar.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes to volumes and administers them at random, and keeps a model of their contents. */
final class RandomAdministrator {
    static final int CHUNK_BYTES = Sizes.CHUNK_BYTES_DEFAULT;

    /** A slot is one of the first blocks of a chunk; no others are written. */
    static final int SLOTS_PER_CHUNK = 2;

    private static final int VOLUMES_MAX = 5;
    private static final int GROUPS_MAX = 16;
    private static final JobStamp STAMP = new JobStamp(new NodeId(1), 0, true);
    private static final List<Action> FREQUENT =
            List.of(
                    Action.WRITE,
                    Action.WRITE,
                    Action.WRITE,
                    Action.MOVE,
                    Action.MOVE,
                    Action.SPLIT,
                    Action.SHRINK_AND_GROW,
                    Action.ROTATE_SNAPSHOT);

    enum Action {
        WRITE,
        TRIM,
        CREATE,
        CLONE,
        DELETE,
        SNAPSHOT,
        DELETE_SNAPSHOT,
        ROLL_BACK,
        GROW,
        SHRINK,
        MOVE,
        /** What becomes of a move while a node is down: it waits for the node's replicas. */
        CANCEL_MOVE,
        FLATTEN,
        SPLIT,
        /** Hides the last slot by a shrink, grows again, and writes to the last chunk. */
        SHRINK_AND_GROW,
        /** Takes a snapshot and deletes it, as a schedule does; the layers are then merged. */
        ROTATE_SNAPSHOT
    }

    static final class Model {
        /** The values of the slots that are not zero. */
        SortedMap<Integer, Long> slots = new TreeMap<>();

        final Map<Long, SortedMap<Integer, Long>> snapshots = new TreeMap<>();

        /** What was done to it since {@link #forgetActions}. */
        final Set<Action> actions = EnumSet.noneOf(Action.class);
    }

    final SortedMap<VolumeId, Model> volumes = new TreeMap<>();
    private final RecoverableCluster cluster;
    private final SimRandom random;
    private long counter;

    RandomAdministrator(RecoverableCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random().split();
    }

    void forgetActions() {
        volumes.values().forEach(model -> model.actions.clear());
    }

    void work(int count) {
        for (int i = 0; i < count; i++) {
            if (volumes.isEmpty()) {
                create();
            }
            VolumeId id = random.pick(List.copyOf(volumes.keySet()));
            Action action = random.pick(random.chance(0.5) ? FREQUENT : List.of(Action.values()));
            work(action == Action.MOVE && !areAllUp() ? Action.CANCEL_MOVE : action, id);
        }
    }

    private boolean areAllUp() {
        return cluster.nodes.stream().allMatch(RecoverableNode::isUp);
    }

    void work(Action action, VolumeId id) {
        Model model = volumes.get(id);
        if (perform(action, id, model) && action != Action.CREATE && action != Action.CLONE) {
            model.actions.add(action);
            cluster.note("%s %s", action, id);
        }
    }

    private VolumeRecord record(VolumeId id) {
        return cluster.state().volumes().get(id);
    }

    private boolean perform(Action action, VolumeId id, Model model) {
        VolumeRecord volume = record(id);
        long epoch = volume.accessEpoch();
        List<SnapshotRecord> snapshots = List.copyOf(volume.layers().snapshots().values());
        SnapshotRecord snapshot = snapshots.isEmpty() ? null : random.pick(snapshots);
        return switch (action) {
            case WRITE -> {
                for (int i = 0; i < 3; i++) {
                    write(id, model);
                }
                yield true;
            }
            case TRIM -> trim(id, model);
            case CREATE -> volumes.size() < VOLUMES_MAX && create();
            case CLONE -> snapshot != null && volumes.size() < VOLUMES_MAX && clone(id, snapshot);
            case DELETE ->
                    applies(new VolumeCommand.DeleteVolume(id, epoch))
                            && volumes.remove(id) != null;
            case SNAPSHOT ->
                    freezes(
                            volume,
                            SnapshotCommand.TakeSnapshots.at(
                                    new TreeMap<>(Map.of(id, epoch)), name(), 0));
            case DELETE_SNAPSHOT ->
                    snapshot != null
                            && applies(new SnapshotCommand.DeleteSnapshot(id, snapshot.layer()));
            case ROLL_BACK -> snapshot != null && rollBack(volume, snapshot, model);
            case GROW ->
                    applies(
                            new VolumeCommand.GrowVolume(
                                    id, volume.bytes(), volume.bytes() + CHUNK_BYTES));
            case SHRINK -> volume.chunkCount() > 1 && shrink(volume, model);
            case MOVE -> move(id) && (random.chance(0.5) || move(id));
            case CANCEL_MOVE -> !areAllUp() && cancelMove(id);
            case FLATTEN -> flatten(volume);
            case SPLIT -> split(cluster.state().pools().get(volume.pool()));
            case SHRINK_AND_GROW -> shrinkAndGrow(volume, model);
            case ROTATE_SNAPSHOT -> rotateSnapshot(volume, model);
        };
    }

    /** A backup may also lack the end of an upgrade. */
    private void finalizeUpgrade() {
        cluster.administer(new ClusterCommand.FinalizeUpgrade(FormatVersion.NEWEST.number()));
    }

    private boolean shrinkAndGrow(VolumeRecord volume, Model model) {
        VolumeId id = volume.id();
        int last = (int) volume.chunkCount() * SLOTS_PER_CHUNK - 1;
        long bytes = volume.bytes() - CHUNK_BYTES + offsetOf(last);
        write(id, model, last - 1);
        if (!applies(
                new VolumeCommand.ShrinkVolume(
                        id, volume.accessEpoch(), volume.bytes(), bytes, "", 0))) {
            return false;
        }
        model.slots.remove(last);
        model.actions.addAll(List.of(Action.SHRINK, Action.GROW));
        cluster.administer(new VolumeCommand.GrowVolume(id, bytes, volume.bytes()));
        if (random.chance(0.8)) {
            write(id, model, last);
        }
        return true;
    }

    private boolean rotateSnapshot(VolumeRecord volume, Model model) {
        finalizeUpgrade();
        boolean isTaken = perform(Action.SNAPSHOT, volume.id(), model);
        model.actions.add(Action.SNAPSHOT);
        cluster.administer(new SnapshotCommand.DeleteSnapshot(volume.id(), volume.layer()));
        cluster.world.runFor(2 * SimWorld.SECOND);
        return isTaken;
    }

    private boolean split(Pool pool) {
        finalizeUpgrade();
        return pool.pgCount() < GROUPS_MAX
                && applies(new ClusterCommand.SplitPool(pool.id(), 2 * pool.pgCount()));
    }

    private String name() {
        return "n" + ++counter;
    }

    private boolean applies(Command command) {
        return cluster.administer(command) instanceof Outcome.Applied;
    }

    private boolean freezes(VolumeRecord volume, Command command) {
        Model model = volumes.get(volume.id());
        model.snapshots.put(volume.layer(), new TreeMap<>(model.slots));
        return applies(command);
    }

    boolean create() {
        Pool pool = random.pick(List.copyOf(cluster.state().pools().values()));
        Command create =
                new VolumeCommand.CreateVolume(
                        name(),
                        pool.name(),
                        4L * CHUNK_BYTES,
                        CHUNK_BYTES,
                        512,
                        random.nextInt(pool.striping().initial()),
                        cluster.anyProcess(),
                        -1);
        return add(create, Action.CREATE, new TreeMap<>());
    }

    private boolean clone(VolumeId source, SnapshotRecord snapshot) {
        return add(
                new SnapshotCommand.CloneVolume(
                        name(), source, snapshot.layer(), cluster.anyProcess(), -1),
                Action.CLONE,
                volumes.get(source).snapshots.get(snapshot.layer()));
    }

    private boolean add(Command command, Action action, SortedMap<Integer, Long> slots) {
        if (!(cluster.administer(command) instanceof Outcome.Applied applied)) {
            return false;
        }
        VolumeId id = new VolumeId(applied.value());
        Model model = new Model();
        model.slots.putAll(slots);
        model.actions.add(action);
        volumes.put(id, model);
        cluster.note("%s %s %s", action, id, record(id).layers().below());
        return true;
    }

    private boolean rollBack(VolumeRecord volume, SnapshotRecord to, Model model) {
        if (!freezes(
                volume,
                new SnapshotCommand.RollBack(
                        volume.id(), volume.accessEpoch(), to.layer(), name(), 0))) {
            return false;
        }
        model.slots = new TreeMap<>(model.snapshots.get(to.layer()));
        if (to.bytes() > volume.bytes()) {
            model.actions.add(Action.GROW);
        }
        return true;
    }

    private boolean shrink(VolumeRecord volume, Model model) {
        long bytes = volume.bytes() - CHUNK_BYTES;
        if (!applies(
                new VolumeCommand.ShrinkVolume(
                        volume.id(), volume.accessEpoch(), volume.bytes(), bytes, "", 0))) {
            return false;
        }
        model.slots.tailMap((int) (bytes / CHUNK_BYTES) * SLOTS_PER_CHUNK).clear();
        return true;
    }

    private Outcome startMove(VolumeId id) {
        Pool to = cluster.state().pools().get(3 - record(id).pool());
        var move = JobKind.MovePool.to(id, to.id(), random.nextInt(to.striping().initial()));
        return cluster.administer(new JobCommand.StartJob(move, STAMP));
    }

    private boolean move(VolumeId id) {
        int from = record(id).pool();
        if (!(startMove(id) instanceof Outcome.Applied applied)) {
            return false;
        }
        cluster.await("the move of " + id, () -> record(id).pool() != from);
        // No control loop runs here, so the job and its copy points are ended by hand.
        JobRecord job = cluster.state().jobs().all().get(applied.value());
        cluster.apply(
                new JobCommand.AdvanceJob(
                        job.id(),
                        job.index(),
                        JobRecord.State.DONE,
                        job.done(),
                        job.total(),
                        "",
                        STAMP));
        endCopyPoints(id);
        return true;
    }

    private boolean cancelMove(VolumeId id) {
        int from = record(id).pool();
        if (!(startMove(id) instanceof Outcome.Applied applied)) {
            return false;
        }
        cluster.world.runFor(3 * SimWorld.SECOND);
        assertThat(record(id).pool()).as("the pool of %s while a node is down", id).isEqualTo(from);
        cluster.administer(new JobCommand.ChangeJob(applied.value(), Wish.CANCEL, STAMP));
        endCopyPoints(id);
        return true;
    }

    private void endCopyPoints(VolumeId id) {
        record(id)
                .layers()
                .copyPoints()
                .keySet()
                .forEach(layer -> cluster.apply(new SnapshotCommand.EndCopyPoint(id, layer, true)));
        cluster.world.runFor(SimWorld.SECOND);
    }

    private boolean flatten(VolumeRecord volume) {
        var flatten = new JobKind.Flatten(volume.id(), volume.layers().since());
        if (!applies(new JobCommand.StartJob(flatten, STAMP))) {
            return false;
        }
        cluster.await("flattening", () -> record(volume.id()).layers().below().isEmpty());
        return true;
    }

    private PgId groupOf(VolumeRecord volume, int slot) {
        return volume.placementGroup(
                slot / SLOTS_PER_CHUNK, cluster.state().pools().get(volume.pool()));
    }

    private static int offsetOf(int slot) {
        return slot % SLOTS_PER_CHUNK * Sizes.BLOCK_BYTES;
    }

    private int randomSlot(VolumeId id) {
        return random.nextInt((int) record(id).chunkCount() * SLOTS_PER_CHUNK);
    }

    void write(VolumeId id, Model model) {
        write(id, model, randomSlot(id));
    }

    private void write(VolumeId id, Model model, int slot) {
        Payload data =
                Payload.of(ByteBuffer.allocate(Sizes.BLOCK_BYTES).putLong(++counter).array());
        cluster.request(() -> {
            VolumeRecord volume = record(id);
            return new PgRequest.Write(
                    groupOf(volume, slot),
                    volume.accessEpoch(),
                    volume.chunk(slot / SLOTS_PER_CHUNK),
                    offsetOf(slot),
                    data,
                    Blocks.checksummed(data).checksums());
        });
        model.slots.put(slot, counter);
    }

    private boolean trim(VolumeId id, Model model) {
        int slot = randomSlot(id);
        cluster.request(() -> {
            VolumeRecord volume = record(id);
            var range =
                    new BlockRange(volume.chunk(slot / SLOTS_PER_CHUNK), slot % SLOTS_PER_CHUNK, 1);
            return new PgRequest.Trim(groupOf(volume, slot), volume.accessEpoch(), range);
        });
        model.slots.remove(slot);
        return true;
    }

    /** The values of a volume's slots that are not zero. */
    SortedMap<Integer, Long> read(VolumeId id) {
        SortedMap<Integer, Long> slots = new TreeMap<>();
        for (int i = 0; i < record(id).chunkCount() * SLOTS_PER_CHUNK; i++) {
            int slot = i;
            Payload data =
                    cluster.request(
                                    () -> {
                                        VolumeRecord volume = record(id);
                                        return new PgRequest.Read(
                                                groupOf(volume, slot),
                                                volume.accessEpoch(),
                                                volume.chunk(slot / SLOTS_PER_CHUNK),
                                                offsetOf(slot),
                                                Sizes.BLOCK_BYTES);
                                    })
                            .data();
            long value = ByteBuffer.wrap(data.toByteArray()).getLong();
            if (value != 0) {
                slots.put(slot, value);
            }
        }
        return slots;
    }
}
