package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.rules.SnapshotRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import io.ashlar.metadata.volumes.rules.TrashRules;
import io.ashlar.metadata.volumes.rules.VolumeRules;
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
public class MirrorEdit {
    /** Makes the edit of a command. */
    @FunctionalInterface
    public interface Factory {
        MirrorEdit begin(Step step, Command command, Mirror mirror);
    }

    final Mirror before;
    final Mirror.Draft next;
    private final Command command;
    private final Step first;
    private ControlState state;

    protected MirrorEdit(Step step, Command command, Mirror mirror) {
        this.command = command;
        before = mirror;
        next = new Mirror.Draft(mirror);
        first = step;
        state = step.state();
        next.extras.formerCopies.keySet().retainAll(MirrorQueries.unclaimedCopies(state, mirror));
        next.extras.sharedSnapshots.forEach(
                (id, layers) -> layers.retainAll(volume(id).layers().snapshots().keySet()));
    }

    protected LockBook locks() {
        return state.locks();
    }

    ControlState state() {
        return state;
    }

    Step step() {
        return first.on(state);
    }

    VolumeRecord volume(VolumeId id) {
        return state.volume(id);
    }

    void require(boolean condition, Reason reason, String problem) {
        if (!condition) {
            throw new Rejection(reason, "mirror " + before.name() + ": " + problem);
        }
    }

    /** Requires that the mirror stays within a bound of {@link MirrorLimits}. */
    protected void requireRoom(boolean condition, Reason reason, String problem) {
        require(condition, reason, problem);
    }

    void requireCurrent(boolean condition) {
        require(condition, Reason.IN_USE, "it has changed meanwhile; try again");
    }

    void requireRole(Role... roles) {
        require(
                List.of(roles).contains(before.role()),
                Reason.IN_USE,
                "this cluster's role is "
                        + before.role().label()
                        + "; run this where the role is "
                        + roles[0].label());
    }

    /** Continues from that state, under the constraints of all commands. */
    void setState(ControlState candidate) {
        accept(constrained(command, candidate));
    }

    /** Continues from the result of another rule. */
    void accept(Result result) {
        state = result.state();
    }

    /**
     * @param equivalent the command whose limits apply, where those of a mirror's do not
     */
    Result constrained(Command equivalent, ControlState candidate) {
        // Another instance of the book marks it as the mirror's own change.
        return first.machine()
                .constrain(
                        step(),
                        equivalent,
                        step().applied(candidate.withMirrors(candidate.mirrors().with(before))));
    }

    /** Continues from that state, unless a constraint refuses it. */
    boolean tryState(ControlState candidate) {
        Result result = step().attempt(_ -> constrained(command, candidate));
        state = result.state();
        return result.outcome() instanceof Outcome.Applied;
    }

    /** Freezes the volumes as a new point. */
    void addPoint(UUID id, long millis, Set<VolumeId> volumes, boolean isAbandoned) {
        require(before.point(id).isEmpty(), Reason.EXISTS, "the point exists already; try again");
        requireRoom(
                next.points.size() < MirrorLimits.POINTS_MAX,
                Reason.IN_USE,
                "moves between pools hold back too many points; wait until they have finished");
        String name =
                (isAbandoned ? MirrorPoint.RESYNC_PREFIX : MirrorPoint.PREFIX)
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
            Refusals.requireNoImport(step(), volume);
            LayerChecks.checkNewSnapshot(step(), volume, own, volumes.size());
            layers.put(each, volume.layer());
            frozen.add(volume.withLayers(volume.layers().frozen(own, volume.bytes(), millis)));
        }
        state = state.withVolumes(frozen);
        next.points.add(new MirrorPoint(id, millis, layers, isAbandoned));
    }

    /** Deletes the oldest points. One that a pool move needs waits for the next time. */
    void retire(int count) {
        retire(next.points.subList(0, Math.max(0, count)));
    }

    void retire(List<MirrorPoint> points) {
        for (MirrorPoint point : List.copyOf(points)) {
            if (!MirrorQueries.isNeededByPoolMove(state, point)) {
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
        if (snapshot != null && snapshot.name().startsWith(MirrorPoint.PREFIX)) {
            deleteUnlessInUse(id, snapshot.layer());
        }
    }

    void deleteUnlessInUse(VolumeId id, long layer) {
        if (!state.mappingBook().snapshotViews().containsValue(new MappingBook.Source(id, layer))
                && !state.locks().isLocked(id, layer)) {
            var deletion = new SnapshotCommand.DeferSnapshotDeletion(id, layer);
            accept(step().attempt(step -> SnapshotRules.deferDeletion(step, deletion)));
        }
    }

    /**
     * Opens an import on top of a snapshot, or of nothing. The volume gets durability sync, since a
     * transfer does not repeat acknowledged writes.
     */
    void beginImport(VolumeId id, UUID stream, long bytes, @Nullable SnapshotRecord base) {
        SnapshotRecord newest = newestSnapshot(id);
        if (newest != null) {
            // Checked now, so that a promotion can always return to it.
            LayerChecks.checkDepth(step(), volume(id).name(), newest.layers(id));
        }
        if (base != null) {
            LayerChecks.checkDepth(step(), volume(id).name(), base.layers(id));
        }
        Long displaced = next.extras.displaced.remove(id);
        if (base == null
                || (displaced == null ? !base.equals(newest) : base.layer() != displaced)) {
            revert(id, base);
        }
        VolumeRecord volume = volume(id);
        ImportRecord running = new ImportRecord(stream, base == null ? 0 : base.layer(), true, 0);
        state =
                state.withVolume(
                                volume.withBytes(bytes)
                                        .withTraits(
                                                volume.traits().withDurability(Durability.SYNC)))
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
        next.extras.isStalled = false;
        return written;
    }

    /** Returns the volumes that a transfer was writing to the newest complete point. */
    void cancelTransfer() {
        endTransfer().forEach(id -> revert(id, newestSnapshot(id)));
    }

    /** Does the same for the volumes that have just received a user's snapshot. */
    void returnToNewestPoint() {
        next.extras.displaced.keySet().forEach(id -> revert(id, newestSnapshot(id)));
        next.extras.displaced.clear();
    }

    private @Nullable SnapshotRecord newestSnapshot(VolumeId id) {
        return next.points.isEmpty() ? null : next.points.getLast().snapshotOf(volume(id));
    }

    private void revert(VolumeId id, @Nullable SnapshotRecord to) {
        VolumeRecord volume = volume(id);
        state =
                state.withVolume(
                        to == null
                                ? volume.withLayers(volume.layers().formatted())
                                : volume.withBytes(to.bytes())
                                        .withLayers(volume.layers().opened().rolledBack(id, to)));
    }

    void add(VolumeId id, UUID key) {
        step().liveVolume(id);
        String name = state.nameOf(id);
        require(
                !state.mirrors().byVolume().containsKey(id),
                Reason.IN_USE,
                name + " is in another mirror; take it out of that one first");
        require(
                !state.isIncomplete(id),
                Reason.IN_USE,
                name + " is being imported or restored; wait until it is complete");
        require(
                !state.mappingBook().snapshotViews().containsKey(id),
                Reason.INVALID,
                name + " is a mapped snapshot; mirror a clone of it");
        requireCurrent(!next.volumes.containsValue(key));
        next.volumes.put(id, key);
    }

    /** Records the volumes' present attributes as those of the newest point. */
    protected void recordAttributes() {
        next.extras.attributes.clear();
        next.volumes
                .keySet()
                .forEach(id ->
                        next.extras.attributes.put(
                                id, MirrorQueries.attributes(state, volume(id))));
    }

    /** Whether the volume is a copy that was never complete. */
    boolean hasNoData(VolumeId id) {
        return before.role() == Role.DESTINATION
                && !before.isRecovered()
                && !before.extras().waiting().contains(id)
                && volume(id).layers().snapshots().isEmpty();
    }

    /** Takes all other volumes out of the mirror. A copy that was never complete is deleted. */
    void retainVolumes(Set<VolumeId> kept) {
        for (VolumeId id : List.copyOf(next.volumes.keySet())) {
            if (!kept.contains(id)) {
                boolean isEmpty = hasNoData(id);
                next.points.forEach(point -> deleteSnapshot(point, id));
                next.points.replaceAll(point -> point.without(id));
                next.volumes.remove(id);
                if (isEmpty) {
                    var deletion = new VolumeCommand.DeleteVolume(id, volume(id).accessEpoch());
                    accept(step().attempt(step -> VolumeRules.delete(step, deletion)));
                }
            }
        }
    }

    /**
     * Like {@link #retainVolumes}, where no operator of this cluster has asked for it. The peer may
     * be serving those volumes, so the copies lose their mappings.
     */
    void dropCopies(Set<VolumeId> kept) {
        Set<VolumeId> dropped = new TreeSet<>(next.volumes.keySet());
        dropped.removeAll(kept);
        retainVolumes(kept);
        for (VolumeId id : dropped) {
            VolumeRecord copy = state.volumes().get(id);
            if (copy != null) {
                keepAsFormerCopy(copy);
            }
        }
        while (next.extras.formerCopies.size() > MirrorLimits.FORMER_COPIES_MAX) {
            next.extras.formerCopies.pollFirstEntry();
        }
    }

    protected void keepAsFormerCopy(VolumeRecord copy) {
        state = TrashRules.withoutMappings(state, copy).withVolume(copy.withAnyHostLun(-1));
        next.extras.formerCopies.put(copy.id(), copy.name());
    }

    /** Drops the copies that have never been complete, and are not among these. */
    protected void dropIncompleteCopies(Set<VolumeId> kept) {
        dropCopies(kept);
    }

    /** Only a worker's points are conditional on the revision. */
    protected void recordRequest(UUID point) {
        requireRoom(
                next.extras.requested.size() < MirrorLimits.REQUESTED_MAX,
                Reason.IN_USE,
                MirrorRules.TOO_MANY_POINTS);
        next.extras.requested.add(point);
    }

    protected void inheritMismatch(String mismatch) {
        next.extras.inheritedMismatch = mismatch;
    }

    protected void prepareResync() {
        MirrorExtras.Draft extras = next.extras;
        if (before.role() != Role.DESTINATION) {
            // The first point from the peer shows which of them it actually has.
            extras.waiting.addAll(before.unconfirmedVolumes());
            recordAttributes();
        }
        if (before.isRecovered() || !extras.inheritedMismatch.isEmpty()) {
            MirrorSnapshotRules.setAside(this);
        }
        // The peer may never have had them, so their absence there must not delete them.
        extras.sharedSnapshots.clear();
        extras.requested.clear();
        retire(next.points.size() - Limits.MIRROR_POINTS_MAX);
    }
}
