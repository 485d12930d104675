package io.ashlar.metadata.command;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.MappingBook;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.MirrorPoint;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The changes that one command makes to a mirror and to the layers of its volumes. */
final class MirrorEdit {
    /** A snapshot is deleted with its point only if its name still starts like this. */
    private static final String POINT_PREFIX = "mirror-";

    private static final String RESYNC_PREFIX = "before-resync-";

    /** Abandons the command. */
    static final class Refusal extends Exception {
        private final Reason reason;

        Refusal(Reason reason, String message) {
            super(message, null, false, false);
            this.reason = reason;
        }

        Result toResult(Step step) {
            return step.rejected(reason, String.valueOf(getMessage()));
        }
    }

    final Mirror before;
    final Mirror.Draft next;
    private final long index;
    private ControlState state;

    MirrorEdit(Step step, Mirror mirror) {
        before = mirror;
        next = new Mirror.Draft(mirror);
        index = step.index();
        state = step.state();
    }

    Step step() {
        return new Step(state, index);
    }

    VolumeRecord volume(VolumeId id) {
        return VolumeRules.present(state, id);
    }

    /** Continues from the result of another rule; null stands for no objection. */
    void accept(@Nullable Result result) throws Refusal {
        if (result != null) {
            if (result.outcome() instanceof Outcome.Rejected rejected) {
                throw new Refusal(rejected.reason(), rejected.message());
            }
            state = result.state();
        }
    }

    void require(boolean condition, Reason reason, String problem) throws Refusal {
        if (!condition) {
            throw new Refusal(reason, "mirror " + before.name() + ": " + problem);
        }
    }

    /** Freezes the volumes as a new point. */
    void addPoint(UUID id, long millis, Set<VolumeId> volumes, boolean isAbandoned) throws Refusal {
        require(before.point(id).isEmpty(), Reason.EXISTS, "the point exists already; try again");
        String name =
                (isAbandoned ? RESYNC_PREFIX : POINT_PREFIX)
                        + HexFormat.of().toHexDigits(id.getLeastSignificantBits(), 12);
        SortedMap<VolumeId, Long> layers = new TreeMap<>();
        List<VolumeRecord> frozen = new ArrayList<>();
        for (VolumeId each : volumes) {
            VolumeRecord volume = volume(each);
            // A point can arrive twice, and its first snapshot may have been kept.
            String own =
                    volume.layers().snapshotNamed(name).isEmpty()
                            ? name
                            : name + "-" + volume.layer();
            accept(ImportRules.importInProgress(step(), volume));
            accept(SnapshotRules.refusal(step(), volume, own, volumes.size()));
            layers.put(each, volume.layer());
            frozen.add(volume.with(volume.layers().frozen(own, volume.bytes(), millis)));
        }
        state = state.withVolumes(frozen);
        next.points.add(new MirrorPoint(id, millis, layers, isAbandoned));
    }

    /** Deletes the oldest points. One that a pool move needs waits for the next time. */
    void retire(int count) {
        for (MirrorPoint point : List.copyOf(next.points.subList(0, Math.max(0, count)))) {
            if (point.layers().entrySet().stream()
                    .noneMatch(each -> PoolMoves.needs(state, each.getKey(), each.getValue()))) {
                point.layers().keySet().forEach(volume -> deleteSnapshot(point, volume));
                next.points.remove(point);
            }
        }
    }

    void forgetPoints() {
        next.points.forEach(
                point -> point.layers().keySet().forEach(volume -> deleteSnapshot(point, volume)));
        next.points.clear();
    }

    /** Keeps a snapshot that the user has renamed, protected or mapped. */
    private void deleteSnapshot(MirrorPoint point, VolumeId id) {
        SnapshotRecord snapshot = point.snapshotOf(volume(id));
        if (snapshot != null
                && snapshot.name().startsWith(POINT_PREFIX)
                && !state.mappingBook()
                        .snapshotViews()
                        .containsValue(new MappingBook.Source(id, snapshot.layer()))) {
            state =
                    SnapshotRules.deferDeletion(
                                    step(), new Command.DeferSnapshotDeletion(id, snapshot.layer()))
                            .state();
        }
    }

    /**
     * Opens an import on top of a snapshot, or of nothing. The volume gets durability sync, since a
     * transfer does not repeat acknowledged writes.
     */
    void beginImport(VolumeId id, UUID stream, long bytes, @Nullable SnapshotRecord base)
            throws Refusal {
        SnapshotRecord newest = newestSnapshot(id);
        if (newest != null) {
            // Checked now, so that a promotion can always return to it.
            accept(SnapshotRules.tooDeep(step(), volume(id).name(), newest.layers(id)));
        }
        if (base != null) {
            accept(SnapshotRules.tooDeep(step(), volume(id).name(), base.layers(id)));
        }
        if (base == null || !base.equals(newest)) {
            revert(id, base);
        }
        VolumeRecord volume = volume(id);
        ImportRecord running = new ImportRecord(stream, base == null ? 0 : base.layer(), true, 0);
        state =
                state.withVolume(
                                volume.withBytes(bytes).with(volume.traits().with(Durability.SYNC)))
                        .withImports(state.imports().with(id, running));
    }

    /** Returns the volumes that the transfer, if any, was writing. */
    SortedSet<VolumeId> endTransfer() {
        SortedSet<VolumeId> written = new TreeSet<>();
        for (VolumeId id : next.volumes.keySet()) {
            if (next.transfer.isPresent() && state.imports().running().containsKey(id)) {
                written.add(id);
                state = state.withImports(state.imports().ended(id));
            }
        }
        next.transfer = Optional.empty();
        return written;
    }

    /** Returns all volumes to the newest complete point. */
    void cancelTransfer() {
        endTransfer().forEach(id -> revert(id, newestSnapshot(id)));
    }

    private @Nullable SnapshotRecord newestSnapshot(VolumeId id) {
        return next.points.isEmpty() ? null : next.points.getLast().snapshotOf(volume(id));
    }

    private void revert(VolumeId id, @Nullable SnapshotRecord to) {
        VolumeRecord volume = volume(id);
        state =
                state.withVolume(
                        to == null
                                ? volume.with(volume.layers().formatted())
                                : volume.withBytes(to.bytes())
                                        .with(volume.layers().opened().rolledBack(id, to)));
    }

    /** Takes all other volumes out of the mirror. A copy that was never complete is deleted. */
    void retainVolumes(Set<VolumeId> kept) {
        for (VolumeId id : List.copyOf(next.volumes.keySet())) {
            if (!kept.contains(id)) {
                VolumeRecord volume = volume(id);
                next.points.forEach(point -> deleteSnapshot(point, id));
                next.points.replaceAll(point -> point.without(id));
                next.volumes.remove(id);
                if (before.role() == Mirror.Role.DESTINATION
                        && !before.isRecovered()
                        && volume.layers().snapshots().isEmpty()) {
                    state =
                            VolumeRules.delete(
                                            step(),
                                            new Command.DeleteVolume(id, volume.accessEpoch()))
                                    .state();
                }
            }
        }
    }
}
