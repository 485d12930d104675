package io.ashlar.node.api.volumes;

import io.ashlar.api.VolumeSchemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.access.KeyHandlers;
import io.ashlar.node.api.cluster.ClusterHandlers;
import io.ashlar.node.api.cluster.ClusterViews;
import io.ashlar.node.api.cluster.HealthRules;
import io.ashlar.node.api.hosts.Unmapping;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Requests about volumes. */
public final class VolumeHandlers {

    private static final String POOL_DEFAULT = "default";
    private static final String SYNC = "sync";
    public static final String REPLICATED = "replicated";
    private static final int ATTEMPTS = 3;

    /** Precedes a volume's identity or a snapshot's id, in place of a name. */
    public static final String ID = "id:";

    private static final Pattern ID_REFERENCE =
            Pattern.compile(ID + "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})");

    private final ControlAccess control;
    private final ClusterHandlers cluster;
    private final FenceHandlers fences;
    private final KeyHandlers keys;
    private final Unmapping unmapping;
    private final RandomSource random;

    public VolumeHandlers(
            ControlAccess control,
            ClusterHandlers cluster,
            FenceHandlers fences,
            KeyHandlers keys,
            Unmapping unmapping,
            RandomSource random) {
        this.control = control;
        this.cluster = cluster;
        this.fences = fences;
        this.keys = keys;
        this.unmapping = unmapping;
        this.random = random;
    }

    public void addRoutes(Routes routes) {
        routes.numbered("/v1/volumes", this::list, VolumeSchemas.Volume::id);
        routes.add(
                "POST",
                "/v1/volumes",
                (r, p) -> createOrFind(r.body(VolumeSchemas.CreateVolume.class)));
        routes.get("/v1/volumes/{volume}", (r, p) -> ApiResponse.ok(show(p.get("volume"))));
        routes.add(
                "DELETE",
                "/v1/volumes/{volume}",
                (r, p) -> {
                    ControlAccess.keepingMappings(
                            r.flag("ifUnmapped"),
                            () -> {
                                if (r.flag("defer")) {
                                    deferDeletion(p.get("volume"));
                                } else {
                                    delete(p.get("volume"), r.flag("now"));
                                }
                            });
                    return ApiResponse.empty();
                });
        routes.add(
                "DELETE",
                "/v1/volumes/{volume}/reservations",
                (r, p) -> {
                    clearReservations(p.get("volume"));
                    return ApiResponse.empty();
                });
        routes.add(
                "DELETE",
                "/v1/volumes/{volume}/write-protection",
                (r, p) -> {
                    clearProtection(p.get("volume"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/volumes/{volume}/name",
                (r, p) ->
                        ApiResponse.ok(
                                rename(p.get("volume"), r.body(VolumeSchemas.RenameVolume.class))));
        routes.add(
                "PATCH",
                "/v1/volumes/{volume}/labels",
                (r, p) ->
                        ApiResponse.ok(
                                label(p.get("volume"), r.body(VolumeSchemas.LabelVolume.class))));
    }

    /** All volumes, or those with the requested labels. */
    List<VolumeSchemas.Volume> list(ApiRequest request) {
        List<VolumeSchemas.Volume> all = cluster.views(control.current()).volumes();
        String labels = request.query("label");
        return all.stream().filter(volume -> Labels.match(volume.labels(), labels)).toList();
    }

    public VolumeSchemas.Volume show(String name) {
        ControlState state = control.current();
        VolumeRecord volume = named(state, name);
        return cluster.views(state).volume(volume, fences.refused(state, volume.id()));
    }

    /** Returns the UUID in {@code id:UUID}; empty for a name. */
    public static Optional<UUID> idIn(String reference) {
        Matcher matcher = ID_REFERENCE.matcher(reference);
        return matcher.matches()
                ? Optional.of(UUID.fromString(matcher.group(1)))
                : Optional.empty();
    }

    private static Optional<VolumeRecord> identified(ControlState state, String reference) {
        Optional<VolumeRecord> found =
                idIn(reference)
                        .flatMap(id ->
                                state.volumes().values().stream()
                                        .filter(v -> v.identity().equals(id))
                                        .findFirst());
        found.ifPresent(volume -> ChangeRequest.auditName(reference, volume.name()));
        return found;
    }

    /** How requests refer to a volume: a deleted one has no name. */
    public static String reference(VolumeRecord volume) {
        return volume.isDeleted() ? ID + volume.identity() : volume.name();
    }

    /** Like {@link #named}, but also finds a deleted volume that is kept for its snapshots. */
    public static VolumeRecord withSnapshots(ControlState state, String name) {
        return identified(state, name)
                .filter(VolumeRecord::isDeleted)
                .orElseGet(() -> named(state, name));
    }

    /** Finds a volume that is in use, by its name or as {@code id:IDENTITY}. */
    public static VolumeRecord named(ControlState state, String name) {
        return identified(state, name)
                .filter(volume -> !volume.isTrashed())
                .or(() -> state.volumeNamed(name))
                .orElseThrow(() ->
                        ApiException.notFound(
                                "there is no volume '" + name + "'",
                                "list the volumes with 'ashlar volume list'"));
    }

    private ApiResponse createOrFind(VolumeSchemas.CreateVolume request) {
        return Creation.run(request.existOk(), () -> existing(request), () -> create(request));
    }

    private Optional<VolumeSchemas.Volume> existing(VolumeSchemas.CreateVolume request) {
        ControlState state = control.current();
        String name = name(request);
        VolumeRecord volume = state.volumeNamed(name).orElse(null);
        if (volume == null) {
            return Optional.empty();
        }
        boolean isReplicated = volume.traits().durability() == Durability.REPLICATED;
        new Creation()
                .compare("size", volume.bytes() == bytes(request.size(), request.bytes()))
                .compare("pool", volume.pool() == pool(state, request).id())
                .compare("chunk size", volume.chunkBytes() == chunkBytes(request))
                .compare("block size", volume.logicalBlockBytes() == logicalBlockBytes(request))
                .compare(
                        "encryption",
                        volume.key().isPresent() == Boolean.TRUE.equals(request.encrypted()))
                .compare("durability", isReplicated == isReplicated(request.durability()))
                .compare(
                        "its LUN for every host",
                        AnyHostLun.of(request.anyHost(), request.lun()).isMetBy(volume))
                .compare("labels", Labels.ofNew(request.labels()).areIn(volume.traits().labels()))
                .compare("being a clone", volume.traits().origin().isEmpty())
                .requireMatch("volume " + name);
        return Optional.of(show(name));
    }

    private static Pool pool(ControlState state, VolumeSchemas.CreateVolume request) {
        return pool(state, request.pool() == null ? POOL_DEFAULT : request.pool());
    }

    private static int logicalBlockBytes(VolumeSchemas.CreateVolume request) {
        return request.logicalBlockBytes() == null ? 512 : request.logicalBlockBytes();
    }

    public VolumeSchemas.Volume create(VolumeSchemas.CreateVolume request) {
        control.submit(creation(request));
        return show(name(request));
    }

    /** The command that creates the requested volume. */
    public Command creation(VolumeSchemas.CreateVolume request) {
        String name = name(request);
        long bytes = bytes(request.size(), request.bytes());
        int chunkBytes = chunkBytes(request);
        int logicalBlockBytes = logicalBlockBytes(request);
        if (logicalBlockBytes != 512 && logicalBlockBytes != Sizes.BLOCK_BYTES) {
            throw ApiException.invalid(
                    "logical blocks of " + logicalBlockBytes + " bytes", "use 512 or 4096");
        }
        ControlState state = control.current();
        Pool pool = pool(state, request);
        AnyHostLun lun = AnyHostLun.of(request.anyHost(), request.lun());
        Command.CreateVolume plain =
                new Command.CreateVolume(
                        name,
                        pool.name(),
                        bytes,
                        chunkBytes,
                        logicalBlockBytes,
                        random.nextInt(pool.striping().initial()),
                        owner(state),
                        lun.fixed());
        boolean isReplicated = isReplicated(request.durability());
        Command create =
                Boolean.TRUE.equals(request.encrypted())
                        ? new Command.CreateEncryptedVolume(plain, VolumeKey.create(keys.shared()))
                        : plain;
        return Labels.ofNew(request.labels())
                .applyTo(
                        lun.assign(
                                isReplicated
                                        ? new Command.CreateReplicatedVolume(create)
                                        : create));
    }

    static boolean isReplicated(@Nullable String durability) {
        if (durability == null || durability.equals(SYNC)) {
            return false;
        }
        if (durability.equals(REPLICATED)) {
            return true;
        }
        throw ApiException.invalid(
                "there is no durability '" + durability + "'",
                "use sync, or replicated for writes that are acknowledged before they are on"
                        + " stable storage");
    }

    private static String name(VolumeSchemas.CreateVolume request) {
        String name = request.name();
        if (name == null || !Projects.isWellFormed(name)) {
            throw ApiException.invalid(
                    name == null ? "'name' is missing" : "'" + name + "' is not a valid name",
                    "give 1 to 63 letters, digits, dots, dashes or underscores, a letter or digit"
                            + " first");
        }
        return name;
    }

    /** The requested size, given either as text or in bytes. */
    public static long bytes(@Nullable String size, @Nullable Long given) {
        if ((size == null) == (given == null)) {
            throw ApiException.invalid(
                    "neither or both of 'size' and 'bytes' are given", "give a size such as 1GiB");
        }
        long bytes;
        try {
            bytes = size != null ? ByteSize.parse(size) : given == null ? 0 : given;
        } catch (IllegalArgumentException e) {
            throw ApiException.invalid(String.valueOf(e.getMessage()), "give a size such as 1GiB");
        }
        if (bytes <= 0 || bytes % Sizes.BLOCK_BYTES != 0) {
            throw ApiException.invalid(
                    "a volume of " + bytes + " bytes", "give a positive multiple of 4096 bytes");
        }
        return bytes;
    }

    private static int chunkBytes(VolumeSchemas.CreateVolume request) {
        int bytes = request.chunkBytes() == null ? Sizes.CHUNK_BYTES_DEFAULT : request.chunkBytes();
        if (bytes < Sizes.CHUNK_BYTES_MIN
                || bytes > Sizes.CHUNK_BYTES_MAX
                || Integer.bitCount(bytes) != 1) {
            throw ApiException.invalid(
                    "chunks of " + bytes + " bytes", "use a power of two, 64KiB to 16MiB");
        }
        return bytes;
    }

    public static Pool pool(ControlState state, String name) {
        return state.poolNamed(name)
                .orElseThrow(() ->
                        state.pools().isEmpty()
                                ? new ApiException(
                                        503,
                                        "not_founded",
                                        "the cluster has no pool yet",
                                        "wait until all voters have started")
                                : ApiException.notFound(
                                        "there is no pool '" + name + "'",
                                        "list the pools with 'ashlar pool list'"));
    }

    /** Picks the node with the fewest volumes, preferring healthy nodes. */
    public ProcessId owner(ControlState state) {
        HealthRules health = new HealthRules(state, cluster.answers(state));
        Comparator<NodeRecord> byLoad =
                Comparator.comparing((NodeRecord n) -> !health.isFit(n))
                        .thenComparing(n -> volumesOf(state, n.id()))
                        .thenComparing(NodeRecord::id);
        return state.nodes().values().stream()
                .filter(n -> n.adminState() == NodeRecord.AdminState.ACTIVE)
                .min(byLoad)
                .orElseThrow(() ->
                        new ApiException(
                                503,
                                "no_node",
                                "no node takes volumes",
                                "start or uncordon a node"))
                .process();
    }

    private static long volumesOf(ControlState state, NodeId node) {
        return state.volumes().values().stream().filter(v -> v.owner().node().equals(node)).count();
    }

    /** Grows a volume; hosts get a unit attention (2A/09). The current size is a no-op. */
    public VolumeSchemas.Volume resize(String name, VolumeSchemas.ResizeVolume request) {
        long bytes = bytes(request.size(), request.bytes());
        change(name, v -> new Command.GrowVolume(v.id(), v.bytes(), bytes));
        return show(name);
    }

    /**
     * Moves a volume to the trash, or deletes it permanently on request or if the trash is
     * disabled.
     */
    public void delete(String name, boolean now) {
        ControlState state = control.current();
        if (!now && !state.settings().trash().isZero()) {
            trash(name);
        } else {
            deleteBy(name, Command.DeleteVolume::new);
        }
    }

    /** Deletes a volume permanently; its snapshots and clones remain. */
    private void deferDeletion(String name) {
        long millis = System.currentTimeMillis();
        deleteBy(name, (id, epoch) -> new Command.DeferVolumeDeletion(id, epoch, millis));
    }

    private void deleteBy(String name, BiFunction<VolumeId, Long, Command> command) {
        if (!unmapping.deleteHeld(named(control.current(), name), command)) {
            change(name, v -> command.apply(v.id(), v.accessEpoch()));
        }
    }

    private void trash(String name) {
        long millis = System.currentTimeMillis();
        unmapping.run(
                () -> change(name, v -> new Command.TrashVolume(v.id(), v.accessEpoch(), millis)),
                state -> liveOrLastTrashed(state, name).stream().toList());
    }

    /** A retried deletion finds its volume in the trash, where names need not be unique. */
    private static Optional<VolumeId> liveOrLastTrashed(ControlState state, String name) {
        return identified(state, name)
                .or(() -> state.volumeNamed(name))
                .or(() ->
                        state.volumes().values().stream()
                                .filter(volume -> volume.name().equals(name))
                                .max(
                                        Comparator.comparingLong(volume ->
                                                volume.traits().trashed().orElseThrow().millis())))
                .map(VolumeRecord::id);
    }

    /** Renames a volume; hosts are not affected. */
    VolumeSchemas.Volume rename(String name, VolumeSchemas.RenameVolume request) {
        String wanted = request.name();
        if (wanted == null) {
            throw ApiException.invalid("'name' is missing", "give the volume's new name");
        }
        change(
                name,
                v ->
                        new Command.RenameVolume(
                                v.id(), idIn(name).isPresent() ? v.name() : name, wanted));
        return show(wanted);
    }

    /** Sets labels, and removes those that are null. */
    VolumeSchemas.Volume label(String name, VolumeSchemas.LabelVolume request) {
        Labels labels = Labels.ofChange(request.labels());
        change(name, v -> new Command.LabelVolume(v.id(), labels.set(), labels.removed()));
        return show(name);
    }

    /** Removes all registrations and the reservation; hosts are notified. */
    void clearReservations(String name) {
        change(name, new ReservationChange.Erase());
    }

    /** Clears the write protection that any host has set; hosts are notified. */
    void clearProtection(String name) {
        change(name, new ReservationChange.Unprotect(false));
    }

    private void change(String name, ReservationChange change) {
        change(name, v -> new Command.ChangeReservations(v.id(), v.accessEpoch(), change));
    }

    /** Retries at the new access epoch if the owner changes concurrently. */
    public void change(String name, Function<VolumeRecord, Command> command) {
        VolumeRecord volume = named(control.current(), name);
        for (int attempt = 1; ; attempt++) {
            try {
                control.submit(command.apply(volume));
                return;
            } catch (ApiException e) {
                if (e.status() != 409 || attempt == ATTEMPTS) {
                    throw e;
                }
                VolumeRecord now = control.current().volumes().get(volume.id());
                if (now == null) {
                    throw e;
                }
                volume = now;
            }
        }
    }

    /** Views that need no health data, and so query no nodes. */
    public static ClusterViews plain(ControlState state) {
        return new ClusterViews(state, Map.of(), Set.of());
    }
}
