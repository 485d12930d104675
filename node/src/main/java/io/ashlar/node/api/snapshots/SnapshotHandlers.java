package io.ashlar.node.api.snapshots;

import io.ashlar.api.SnapshotSchemas;
import io.ashlar.api.VolumeSchemas;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.local.LocalNode;
import io.ashlar.node.api.volumes.Creation;
import io.ashlar.node.api.volumes.Labels;
import io.ashlar.node.api.volumes.VolumeHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** Requests about snapshots. */
public final class SnapshotHandlers {
    static final String SAFETY_PREFIX = "before-rollback-";
    private static final DateTimeFormatter SAFETY_NAME =
            DateTimeFormatter.ofPattern("'" + SAFETY_PREFIX + "'yyyyMMdd-HHmmss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** A snapshot with its volume and the state that it was read from. */
    private record Found(ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        SnapshotSchemas.Snapshot view() {
            return SnapshotHandlers.view(state, volume, snapshot);
        }
    }

    private final ControlAccess control;
    private final LocalNode local;

    public SnapshotHandlers(ControlAccess control, LocalNode local) {
        this.control = control;
        this.local = local;
    }

    public void addRoutes(Routes routes) {
        routes.named(
                "/v1/snapshots", this::list, s -> s.volume() + " " + s.created() + " " + s.name());
        routes.add(
                "POST",
                "/v1/snapshots",
                (r, p) -> createOrFind(r.body(SnapshotSchemas.CreateSnapshot.class)));
        String one = "/v1/volumes/{volume}/snapshots/{snapshot}";
        routes.get(one, (r, p) -> ApiResponse.ok(show(p.get("volume"), p.get("snapshot"))));
        routes.add(
                "PATCH",
                one,
                (r, p) ->
                        ApiResponse.ok(
                                change(
                                        p.get("volume"),
                                        p.get("snapshot"),
                                        r.body(SnapshotSchemas.ChangeSnapshot.class))));
        routes.add(
                "DELETE",
                one,
                (r, p) -> {
                    delete(p.get("volume"), p.get("snapshot"), r.flag("defer"));
                    return ApiResponse.empty();
                });
        routes.add(
                "POST",
                one + "/rollback",
                (r, p) ->
                        ApiResponse.ok(
                                rollBack(
                                        p.get("volume"),
                                        p.get("snapshot"),
                                        r.body(SnapshotSchemas.RollBack.class))));
        routes.add(
                "POST",
                "/v1/volumes/{volume}/rewind",
                (r, p) ->
                        ApiResponse.ok(
                                rewind(p.get("volume"), r.body(SnapshotSchemas.Rewind.class))));
        routes.add(
                "PATCH",
                one + "/labels",
                (r, p) ->
                        ApiResponse.ok(
                                label(
                                        p.get("volume"),
                                        p.get("snapshot"),
                                        r.body(VolumeSchemas.LabelVolume.class))));
    }

    /** All snapshots, by volume and age, or those of one volume. */
    List<SnapshotSchemas.Snapshot> list(ApiRequest request) {
        ControlState state = control.current();
        String wanted = request.query("volume");
        String labels = request.query("label");
        String name = request.query("name");
        String id = request.query("id");
        List<VolumeRecord> of =
                wanted == null
                        ? state.volumes().values().stream().filter(v -> !v.isInTrash()).toList()
                        : List.of(VolumeHandlers.withSnapshots(state, wanted));
        return of.stream()
                .flatMap(v ->
                        v.layers().snapshots().values().stream()
                                .filter(s -> name == null || name.equals(s.name()))
                                .filter(s -> Labels.match(s.labels(), labels))
                                .filter(s ->
                                        id == null
                                                || id.equalsIgnoreCase(
                                                        snapshotId(state, v, s).toString()))
                                .map(s -> view(state, v, s)))
                .toList();
    }

    private static SnapshotSchemas.Snapshot view(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        return new SnapshotSchemas.Snapshot(
                VolumeHandlers.reference(volume),
                snapshot.name(),
                snapshotId(state, volume, snapshot),
                snapshot.bytes(),
                Instant.ofEpochMilli(snapshot.millis()).truncatedTo(ChronoUnit.MILLIS).toString(),
                snapshot.isProtected(),
                state.clonesOf(volume.id(), snapshot.layer()).stream()
                        .map(VolumeHandlers::reference)
                        .toList(),
                null,
                volume.identity(),
                snapshot.labels());
    }

    /**
     * Stable and unique, because volume ids and layers are never reused. An imported snapshot keeps
     * its original id.
     */
    public static UUID snapshotId(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        Optional<UUID> origin = state.imports().origin(volume.id(), snapshot.layer());
        if (origin.isPresent()) {
            return origin.get();
        }
        String place = state.clusterId() + "/" + volume.id() + "/" + snapshot.layer();
        return UUID.nameUUIDFromBytes(place.getBytes(StandardCharsets.UTF_8));
    }

    SnapshotSchemas.Snapshot show(String volume, String name) {
        return find(volume, name).view();
    }

    private Found find(String volumeName, String name) {
        return in(control.current(), volumeName, name);
    }

    private static Found in(ControlState state, String volumeName, String name) {
        VolumeRecord volume = VolumeHandlers.withSnapshots(state, volumeName);
        return new Found(state, volume, named(state, volume, name));
    }

    /** Finds a snapshot by its name, or as {@code id:ID}. */
    static SnapshotRecord named(ControlState state, VolumeRecord volume, String name) {
        SnapshotRecord snapshot =
                VolumeHandlers.idIn(name)
                        .flatMap(id ->
                                volume.layers().snapshots().values().stream()
                                        .filter(each -> snapshotId(state, volume, each).equals(id))
                                        .findFirst())
                        .orElseGet(() -> named(volume, name));
        ChangeRequest.auditName(name, snapshot.name());
        return snapshot;
    }

    public static SnapshotRecord named(VolumeRecord volume, String name) {
        return volume.layers()
                .snapshotNamed(name)
                .orElseThrow(() ->
                        ApiException.notFound(
                                "volume " + volume.name() + " has no snapshot '" + name + "'",
                                "list them with 'ashlar snapshot list " + volume.name() + "'"));
    }

    private ApiResponse createOrFind(SnapshotSchemas.CreateSnapshot request) {
        return Creation.run(request.existOk(), () -> existing(request), () -> create(request));
    }

    /** Snapshots of several volumes match only if they were taken together. */
    private Optional<List<SnapshotSchemas.Snapshot>> existing(
            SnapshotSchemas.CreateSnapshot request) {
        String name = request.name();
        List<String> volumes = request.volumes();
        if (name == null || volumes == null || volumes.stream().anyMatch(Objects::isNull)) {
            return Optional.empty();
        }
        ControlState state = control.current();
        List<Found> found = new ArrayList<>();
        for (String each : volumes) {
            VolumeRecord volume = VolumeHandlers.withSnapshots(state, each);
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
    List<SnapshotSchemas.Snapshot> create(SnapshotSchemas.CreateSnapshot request) {
        String name = request.name();
        if (name == null || request.volumes() == null || request.volumes().isEmpty()) {
            throw ApiException.invalid(
                    name == null ? "'name' is missing" : "'volumes' is missing",
                    "name the snapshot, and one volume or more");
        }
        ControlState near = control.newest();
        boolean isKnown = request.volumes().stream().allMatch(v -> near.volumeNamed(v).isPresent());
        ControlState state = isKnown ? near : control.current();
        List<VolumeRecord> of =
                request.volumes().stream().map(v -> VolumeHandlers.named(state, v)).toList();
        long millis = System.currentTimeMillis();
        if (of.stream().map(VolumeRecord::id).distinct().count() < of.size()) {
            throw ApiException.invalid(
                    "a volume is named twice in " + request.volumes(), "name each once");
        }
        Labels labels = Labels.ofNew(request.labels());
        ControlState made =
                change(of, held -> labels.applyTo(Command.TakeSnapshots.at(held, name, millis)));
        if (!haveTheirNames(made, of)) {
            // The local view missed a rename through another node.
            of.forEach(volume -> delete(made, volume.id(), name));
            throw new ApiException(
                    409,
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
                            control.submit(new Command.DeleteSnapshot(id, snapshot.layer())));
        }
    }

    /** Changes the volumes' layers while their owners hold I/O; returns the resulting state. */
    public ControlState change(
            List<VolumeRecord> of, Function<SortedMap<VolumeId, Long>, Command> command) {
        SortedMap<VolumeId, Long> accessEpochs = new TreeMap<>();
        of.forEach(volume -> accessEpochs.put(volume.id(), volume.accessEpoch()));
        if (ChangeRequest.isCurrentDryRun()) {
            control.submit(command.apply(accessEpochs));
            return control.newest();
        }
        control.checkLimits(command.apply(accessEpochs));
        List<VolumeId> ids = of.stream().map(VolumeRecord::id).toList();
        return after(
                control.submitted((asked, done) ->
                        local.snapshots()
                                .change(ids, command.andThen(asked), Runnable::run, done)));
    }

    /**
     * Like {@link #change}, but not as a step of the request: it is not audited, and a retry
     * repeats it.
     */
    public ControlState changeUnaudited(
            VolumeRecord volume, Function<SortedMap<VolumeId, Long>, Command> command) {
        return after(
                control.submittedPlain(done ->
                        local.snapshots()
                                .change(List.of(volume.id()), command, Runnable::run, done)));
    }

    private ControlState after(Outcome.Applied applied) {
        ControlState state = control.newest();
        return state.index() >= applied.index() ? state : control.current();
    }

    /** Renames a snapshot, or changes its protection. */
    SnapshotSchemas.Snapshot change(
            String volume, String name, SnapshotSchemas.ChangeSnapshot request) {
        Found found = find(volume, name);
        SnapshotRecord snapshot = found.snapshot();
        control.submit(
                new Command.ChangeSnapshot(
                        found.volume().id(),
                        snapshot.layer(),
                        Optional.ofNullable(request.name()),
                        Optional.ofNullable(request.isProtected())));
        return show(volume, request.name() == null ? name : request.name());
    }

    /** Deletes a snapshot; its space is reclaimed in the background. */
    void delete(String volume, String name, boolean isDeferred) {
        Found found = find(volume, name);
        VolumeId id = found.volume().id();
        long layer = found.snapshot().layer();
        control.submit(
                isDeferred
                        ? new Command.DeferSnapshotDeletion(id, layer)
                        : new Command.DeleteSnapshot(id, layer));
    }

    /** Sets labels, and removes those that are null. */
    private SnapshotSchemas.Snapshot label(
            String volume, String name, VolumeSchemas.LabelVolume request) {
        Labels labels = Labels.ofChange(request.labels());
        Found found = find(volume, name);
        control.submit(
                new Command.LabelSnapshot(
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
    SnapshotSchemas.Snapshot rollBack(
            String volume, String name, SnapshotSchemas.RollBack request) {
        Found found = find(volume, name);
        VolumeRecord record = VolumeHandlers.named(found.state(), volume);
        long layer = found.snapshot().layer();
        if (Boolean.TRUE.equals(request.discard())) {
            if (request.keep() != null) {
                throw ApiException.invalid(
                        "both 'keep' and 'discard' are given", "give one of them");
            }
            change(
                    List.of(record),
                    held ->
                            new Command.Revert(
                                    record.id(), held.getOrDefault(record.id(), 0L), layer));
            return found.view();
        }
        long millis = System.currentTimeMillis();
        String keep =
                request.keep() == null
                        ? SAFETY_NAME.format(Instant.ofEpochMilli(millis))
                        : request.keep();
        ControlState after =
                change(
                        List.of(record),
                        held ->
                                new Command.RollBack(
                                        record.id(),
                                        held.getOrDefault(record.id(), 0L),
                                        layer,
                                        keep,
                                        millis));
        return in(after, volume, keep).view();
    }

    /** Rolls a volume back to the newest snapshot of what its hosts saw at a given time. */
    SnapshotSchemas.Rewound rewind(String name, SnapshotSchemas.Rewind request) {
        Instant to;
        try {
            to = Instant.parse(request.to() == null ? "" : request.to());
        } catch (DateTimeParseException e) {
            throw ApiException.invalid(
                    "'to' is not a time: " + request.to(),
                    "write for example 2026-12-17T10:00:00Z");
        }
        ControlState state = control.current();
        SnapshotRecord newest = RewindTarget.snapshot(VolumeHandlers.named(state, name), to);
        String kept =
                rollBack(name, newest.name(), new SnapshotSchemas.RollBack(null, null)).name();
        return new SnapshotSchemas.Rewound(
                newest.name(), Instant.ofEpochMilli(newest.millis()).toString(), kept);
    }
}
