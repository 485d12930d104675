package io.ashlar.control.snapshots;

import io.ashlar.api.Schemas;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Creation;
import io.ashlar.control.core.Labels;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Requests about snapshots. */
public record SnapshotOperations(ControlAccess control, Barriers barriers) {
    static final String SAFETY_PREFIX = "before-rollback-";
    private static final DateTimeFormatter SAFETY_NAME =
            DateTimeFormatter.ofPattern("'" + SAFETY_PREFIX + "'yyyyMMdd-HHmmss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** A snapshot with its volume and the state that it was read from. */
    private record Found(ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        Schemas.Snapshot view() {
            return SnapshotOperations.view(state, volume, snapshot);
        }
    }

    /** All snapshots, by volume and age, or those of one volume. */
    public List<Schemas.Snapshot> list(
            @Nullable String wanted,
            @Nullable String labels,
            @Nullable String name,
            @Nullable String id) {
        ControlState state = control.current();

        List<VolumeRecord> of =
                wanted == null
                        ? state.volumes().values().stream().filter(v -> !v.isInTrash()).toList()
                        : List.of(Lookup.withSnapshots(state, wanted));
        return of.stream()
                .flatMap(v ->
                        v.layers().snapshots().values().stream()
                                .filter(s -> name == null || name.equals(s.name()))
                                .filter(s -> Labels.match(s.labels(), labels))
                                .filter(s ->
                                        id == null
                                                || id.equalsIgnoreCase(
                                                        Lookup.snapshotId(state, v, s).toString()))
                                .map(s -> view(state, v, s)))
                .toList();
    }

    private static Schemas.Snapshot view(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        Deadline lock = state.locks().of(volume.id()).get(snapshot.layer());
        return new Schemas.Snapshot(
                Lookup.reference(volume),
                snapshot.name(),
                Lookup.snapshotId(state, volume, snapshot),
                snapshot.bytes(),
                Instant.ofEpochMilli(snapshot.millis()).truncatedTo(ChronoUnit.MILLIS).toString(),
                snapshot.isProtected(),
                state.clonesOf(volume.id(), snapshot.layer()).stream()
                        .map(Lookup::reference)
                        .toList(),
                null,
                volume.identity(),
                snapshot.labels(),
                lock == null ? null : lock.date());
    }

    public Schemas.Snapshot show(String volume, String name) {
        return find(volume, name).view();
    }

    private Found find(String volumeName, String name) {
        return in(control.current(), volumeName, name);
    }

    private static Found in(ControlState state, String volumeName, String name) {
        VolumeRecord volume = Lookup.withSnapshots(state, volumeName);
        return new Found(state, volume, Lookup.snapshot(state, volume, name));
    }

    public Creation.Result<List<Schemas.Snapshot>> createOrFind(Schemas.CreateSnapshot request) {
        return Creation.run(request.existOk(), () -> existing(request), () -> create(request));
    }

    /** Snapshots of several volumes match only if they were taken together. */
    private Optional<List<Schemas.Snapshot>> existing(Schemas.CreateSnapshot request) {
        String name = request.name();
        List<String> volumes = request.volumes();
        if (name == null || volumes == null || volumes.stream().anyMatch(Objects::isNull)) {
            return Optional.empty();
        }
        ControlState state = control.current();
        List<Found> found = new ArrayList<>();
        for (String each : volumes) {
            VolumeRecord volume = Lookup.withSnapshots(state, each);
            volume.layers()
                    .snapshotNamed(name)
                    .ifPresent(snapshot -> found.add(new Found(state, volume, snapshot)));
        }
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Labels labels = Labels.ofNew(request.labels());
        long times = found.stream().map(each -> each.snapshot().millis()).distinct().count();
        new Creation()
                .compare("its volumes", found.size() == volumes.size() && times == 1)
                .compare(
                        "labels",
                        found.stream().allMatch(each -> labels.areIn(each.snapshot().labels())))
                .requireMatch("snapshot " + name);
        return Optional.of(found.stream().map(Found::view).toList());
    }

    /** Snapshots all named volumes atomically. */
    List<Schemas.Snapshot> create(Schemas.CreateSnapshot request) {
        String name = request.name();
        if (name == null || request.volumes() == null || request.volumes().isEmpty()) {
            throw ControlException.invalid(
                    name == null ? "'name' is missing" : "'volumes' is missing",
                    "name the snapshot, and one volume or more");
        }
        ControlState near = control.newest();
        boolean isKnown = request.volumes().stream().allMatch(v -> near.volumeNamed(v).isPresent());
        ControlState state = isKnown ? near : control.current();
        List<VolumeRecord> of =
                request.volumes().stream().map(v -> Lookup.volume(state, v)).toList();
        long millis = control.env().millis();
        if (of.stream().map(VolumeRecord::id).distinct().count() < of.size()) {
            throw ControlException.invalid(
                    "a volume is named twice in " + request.volumes(), "name each once");
        }
        Labels labels = Labels.ofNew(request.labels());
        ControlState made =
                barriers.change(
                        of,
                        held ->
                                labels.applyTo(
                                        SnapshotCommand.TakeSnapshots.at(held, name, millis)));
        if (!haveTheirNames(made, of)) {
            // The local view missed a rename through another node.
            of.forEach(volume -> delete(made, volume.id(), name));
            throw ControlException.conflict(
                    "stale",
                    "one of " + request.volumes() + " was renamed meanwhile",
                    "look at 'ashlar volume list', and take the snapshot again");
        }
        return of.stream().map(volume -> in(made, volume.name(), name).view()).toList();
    }

    private static boolean haveTheirNames(ControlState state, List<VolumeRecord> volumes) {
        return volumes.stream()
                .allMatch(volume ->
                        state.volumeNamed(volume.name())
                                .filter(now -> now.id().equals(volume.id()))
                                .isPresent());
    }

    private void delete(ControlState state, VolumeId id, String name) {
        VolumeRecord volume = state.volumes().get(id);
        if (volume != null) {
            volume.layers()
                    .snapshotNamed(name)
                    .ifPresent(snapshot ->
                            control.submit(
                                    new SnapshotCommand.DeleteSnapshot(id, snapshot.layer())));
        }
    }

    /** Renames a snapshot, or changes its protection. */
    public Schemas.Snapshot change(String volume, String name, Schemas.ChangeSnapshot request) {
        Found found = find(volume, name);
        SnapshotRecord snapshot = found.snapshot();
        control.submit(
                new SnapshotCommand.ChangeSnapshot(
                        found.volume().id(),
                        snapshot.layer(),
                        Optional.ofNullable(request.name()),
                        Optional.ofNullable(request.isProtected())));
        return show(volume, request.name() == null ? name : request.name());
    }

    /** Locks a snapshot, or extends its lock. */
    public Schemas.Snapshot lock(String volume, String name, Schemas.LockSnapshot request) {
        long now = control.env().millis();
        Long seconds = request.seconds();
        if ((seconds == null) == (request.until() == null)) {
            throw ControlException.invalid(
                    "a lock needs either 'seconds' or 'until'", "give one of them");
        }
        long until =
                seconds != null
                        ? now + Math.clamp(seconds, 0, Integer.MAX_VALUE) * 1000L
                        : Timestamps.parse(request.until(), "until");
        Found found = find(volume, name);
        control.submit(
                new LockCommand.LockSnapshot(
                        found.volume().id(), found.snapshot().layer(), now, until));
        return show(volume, name);
    }

    /** Deletes a snapshot; its space is reclaimed in the background. */
    public void delete(String volume, String name, boolean isDeferred) {
        Found found = find(volume, name);
        VolumeId id = found.volume().id();
        long layer = found.snapshot().layer();
        control.submit(
                isDeferred
                        ? new SnapshotCommand.DeferSnapshotDeletion(id, layer)
                        : new SnapshotCommand.DeleteSnapshot(id, layer));
    }

    /** Sets labels, and removes those that are null. */
    public Schemas.Snapshot label(String volume, String name, Schemas.LabelVolume request) {
        Labels labels = Labels.ofChange(request.labels());
        Found found = find(volume, name);
        control.submit(
                new SnapshotCommand.LabelSnapshot(
                        found.volume().id(),
                        found.snapshot().layer(),
                        labels.set(),
                        labels.removed()));
        return show(volume, name);
    }

    /**
     * Rolls a volume back; returns the snapshot of its former contents, or the target if they are
     * discarded.
     */
    public Schemas.Snapshot rollBack(String volume, String name, Schemas.RollBack request) {
        Found found = find(volume, name);
        VolumeRecord record = Lookup.volume(found.state(), volume);
        long layer = found.snapshot().layer();
        if (Boolean.TRUE.equals(request.discard())) {
            if (request.keep() != null) {
                throw ControlException.invalid(
                        "both 'keep' and 'discard' are given", "give one of them");
            }
            barriers.change(record, epoch -> new SnapshotCommand.Revert(record.id(), epoch, layer));
            return found.view();
        }
        long millis = control.env().millis();
        String keep =
                request.keep() == null
                        ? SAFETY_NAME.format(Instant.ofEpochMilli(millis))
                        : request.keep();
        ControlState after =
                barriers.change(
                        record,
                        epoch ->
                                new SnapshotCommand.RollBack(
                                        record.id(), epoch, layer, keep, millis));
        return in(after, volume, keep).view();
    }

    /** Rolls a volume back to the newest snapshot of what its hosts saw at a given time. */
    public Schemas.Rewound rewind(String name, Schemas.Rewind request) {
        Instant to = Instant.ofEpochMilli(Timestamps.parse(String.valueOf(request.to()), "to"));
        ControlState state = control.current();
        SnapshotRecord newest = RewindTarget.snapshot(Lookup.volume(state, name), to);
        String kept = rollBack(name, newest.name(), new Schemas.RollBack(null, null)).name();
        return new Schemas.Rewound(
                newest.name(), Instant.ofEpochMilli(newest.millis()).toString(), kept);
    }
}
