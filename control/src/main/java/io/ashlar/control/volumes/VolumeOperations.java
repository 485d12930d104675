package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Creation;
import io.ashlar.control.core.Labels;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Requests about volumes. */
public record VolumeOperations(
        ControlAccess control,
        ClusterOperations cluster,
        OwnerOperations fences,
        KeyOperations keys,
        Unmapping unmapping) {

    private static final String POOL_DEFAULT = "default";
    private static final String SYNC = "sync";

    private static final int ATTEMPTS = 3;

    /** All volumes, or those with the requested labels. */
    public List<Schemas.Volume> list(@Nullable String labels) {
        List<Schemas.Volume> all = cluster.views(control.current()).volumes();

        return all.stream().filter(volume -> Labels.match(volume.labels(), labels)).toList();
    }

    public Schemas.Volume show(String name) {
        ControlState state = control.current();
        VolumeRecord volume = Lookup.volume(state, name);
        return cluster.views(state).volume(volume, fences.refused(state, volume.id()));
    }

    public Creation.Result<Schemas.Volume> createOrFind(Schemas.CreateVolume request) {
        return Creation.run(request.existOk(), () -> existing(request), () -> create(request));
    }

    private Optional<Schemas.Volume> existing(Schemas.CreateVolume request) {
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

    private static Pool pool(ControlState state, Schemas.CreateVolume request) {
        return Lookup.pool(state, request.pool() == null ? POOL_DEFAULT : request.pool());
    }

    private static int logicalBlockBytes(Schemas.CreateVolume request) {
        return request.logicalBlockBytes() == null ? 512 : request.logicalBlockBytes();
    }

    public Schemas.Volume create(Schemas.CreateVolume request) {
        control.submit(creation(request));
        return show(name(request), carryOver()::ofCreated);
    }

    /** A volume that was just made, with notes on what it lacks. */
    public Schemas.Volume show(String name, Function<VolumeId, List<String>> notes) {
        Schemas.Volume volume = show(name);
        return volume.toBuilder()
                .notes(CarryOver.orNull(notes.apply(new VolumeId(volume.id()))))
                .build();
    }

    public CarryOver carryOver() {
        return new CarryOver(control);
    }

    /** The command that creates the requested volume. */
    public Command creation(Schemas.CreateVolume request) {
        String name = name(request);
        long bytes = bytes(request.size(), request.bytes());
        int chunkBytes = chunkBytes(request);
        int logicalBlockBytes = logicalBlockBytes(request);
        if (logicalBlockBytes != 512 && logicalBlockBytes != Sizes.BLOCK_BYTES) {
            throw ControlException.invalid(
                    "logical blocks of " + logicalBlockBytes + " bytes", "use 512 or 4096");
        }
        ControlState state = control.current();
        Pool pool = pool(state, request);
        AnyHostLun lun = AnyHostLun.of(request.anyHost(), request.lun());
        Durability durability =
                isReplicated(request.durability()) ? Durability.REPLICATED : Durability.SYNC;
        return new VolumeCommand.CreateVolume(
                name,
                pool.name(),
                bytes,
                chunkBytes,
                logicalBlockBytes,
                control.env().random().nextInt(pool.striping().initial()),
                owner(state, pool.id()),
                lun.fixed(),
                lun.isAutomatic(),
                Boolean.TRUE.equals(request.encrypted())
                        ? Optional.of(VolumeKey.create(keys.shared()))
                        : Optional.empty(),
                durability,
                Labels.ofNew(request.labels()).set());
    }

    static boolean isReplicated(@Nullable String durability) {
        if (durability == null || durability.equals(SYNC)) {
            return false;
        }
        if (durability.equals(ClusterViews.REPLICATED)) {
            return true;
        }
        throw ControlException.invalid(
                "there is no durability '" + durability + "'",
                "use sync, or replicated for writes that are acknowledged before they are on"
                        + " stable storage");
    }

    private static String name(Schemas.CreateVolume request) {
        String name = request.name();
        if (name == null || !Projects.isWellFormed(name)) {
            throw ControlException.invalid(
                    name == null ? "'name' is missing" : "'" + name + "' is not a valid name",
                    "give 1 to 63 letters, digits, dots, dashes or underscores, a letter or digit"
                            + " first");
        }
        return name;
    }

    /** The requested size, given either as text or in bytes. */
    public static long bytes(@Nullable String size, @Nullable Long given) {
        if ((size == null) == (given == null)) {
            throw ControlException.invalid(
                    "neither or both of 'size' and 'bytes' are given", "give a size such as 1GiB");
        }
        long bytes;
        try {
            bytes = size != null ? ByteSize.parse(size) : given == null ? 0 : given;
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    String.valueOf(e.getMessage()), "give a size such as 1GiB");
        }
        if (bytes <= 0 || bytes % Sizes.BLOCK_BYTES != 0) {
            throw ControlException.invalid(
                    "a volume of " + bytes + " bytes", "give a positive multiple of 4096 bytes");
        }
        return bytes;
    }

    private static int chunkBytes(Schemas.CreateVolume request) {
        int bytes = request.chunkBytes() == null ? Sizes.CHUNK_BYTES_DEFAULT : request.chunkBytes();
        if (bytes < Sizes.CHUNK_BYTES_MIN
                || bytes > Sizes.CHUNK_BYTES_MAX
                || Integer.bitCount(bytes) != 1) {
            throw ControlException.invalid(
                    "chunks of " + bytes + " bytes", "use a power of two, 64KiB to 16MiB");
        }
        return bytes;
    }

    /**
     * Picks the node with the fewest volumes, preferring healthy nodes, and then those in the site
     * of the pool's primaries.
     */
    public ProcessId owner(ControlState state, int pool) {
        String home = Topology.homeOf(state.pools().get(pool));
        HealthRules health = new HealthRules(state, cluster.answers(state));
        Comparator<NodeRecord> byLoad =
                Comparator.comparing((NodeRecord n) -> !health.isFit(n))
                        .thenComparing(n -> !n.isIn(home))
                        .thenComparing(n -> volumesOf(state, n.id()))
                        .thenComparing(NodeRecord::id);
        return state.nodes().values().stream()
                .filter(NodeRecord::takesVolumes)
                .min(byLoad)
                .orElseThrow(() ->
                        ControlException.unavailable(
                                "no_node", "no node takes volumes", "start or uncordon a node"))
                .process();
    }

    private static long volumesOf(ControlState state, NodeId node) {
        return state.volumes().values().stream().filter(v -> v.owner().node().equals(node)).count();
    }

    /** Grows a volume; hosts get a unit attention (2A/09). The current size is a no-op. */
    public Schemas.Volume resize(String name, Schemas.ResizeVolume request) {
        long bytes = bytes(request.size(), request.bytes());
        change(name, v -> new VolumeCommand.GrowVolume(v.id(), v.bytes(), bytes));
        return show(name);
    }

    /**
     * @param isDeferred whether its snapshots and clones remain
     * @param ifUnmapped whether to refuse if it has a mapping
     */
    public void delete(String name, boolean now, boolean isDeferred, boolean ifUnmapped) {
        ControlAccess.keepingMappings(
                ifUnmapped,
                () -> {
                    if (isDeferred && !needsTrash(name)) {
                        deferDeletion(name);
                    } else {
                        delete(name, now);
                    }
                });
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
            deleteBy(name, VolumeCommand.DeleteVolume::new);
        }
    }

    /** Deletes a volume permanently; its snapshots and clones remain. */
    private void deferDeletion(String name) {
        long millis = control.env().millis();
        deleteBy(name, (id, epoch) -> new VolumeCommand.DeferVolumeDeletion(id, epoch, millis));
    }

    private void deleteBy(String name, BiFunction<VolumeId, Long, Command> command) {
        if (!unmapping.deleteHeld(Lookup.volume(control.current(), name), command)) {
            change(name, v -> command.apply(v.id(), v.accessEpoch()));
        }
    }

    private void trash(String name) {
        long millis = control.env().millis();
        unmapping.run(
                () ->
                        change(
                                name,
                                v ->
                                        new VolumeCommand.TrashVolume(
                                                v.id(), v.accessEpoch(), millis)),
                state -> liveOrLastTrashed(state, name).stream().toList());
    }

    /** A retried deletion finds its volume in the trash, where names need not be unique. */
    private static Optional<VolumeId> liveOrLastTrashed(ControlState state, String name) {
        return Lookup.identified(state, name)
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
    public Schemas.Volume rename(String name, Schemas.RenameVolume request) {
        String wanted =
                ControlException.required(request.name(), "name", "give the volume's new name");
        ControlState before = control.unfiltered();
        change(
                name,
                v ->
                        new VolumeCommand.RenameVolume(
                                v.id(), Lookup.idIn(name).isPresent() ? v.name() : name, wanted));
        return show(wanted, id -> carryOver().ofRenamed(before, id));
    }

    /** Sets labels, and removes those that are null. */
    public Schemas.Volume label(String name, Schemas.LabelVolume request) {
        Labels labels = Labels.ofChange(request.labels());
        change(name, v -> new VolumeCommand.LabelVolume(v.id(), labels.set(), labels.removed()));
        return show(name);
    }

    /** Removes all registrations and the reservation; hosts are notified. */
    public void clearReservations(String name) {
        change(name, new ReservationChange.Erase());
    }

    /** Clears the write protection that any host has set; hosts are notified. */
    public void clearProtection(String name) {
        change(name, new ReservationChange.Unprotect(false));
    }

    private void change(String name, ReservationChange change) {
        change(name, v -> new VolumeCommand.ChangeReservations(v.id(), v.accessEpoch(), change));
    }

    /** Retries at the new access epoch if the owner changes concurrently. */
    public void change(String name, Function<VolumeRecord, Command> command) {
        VolumeRecord volume = Lookup.volume(control.current(), name);
        for (int attempt = 1; ; attempt++) {
            try {
                control.submit(command.apply(volume));
                return;
            } catch (ControlException e) {
                if (!e.is(ControlException.Kind.CONFLICT) || attempt == ATTEMPTS) {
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

    /**
     * Whether a deferred deletion, as Kubernetes and Cinder send it, must go to the trash instead.
     */
    private boolean needsTrash(String name) {
        ControlState state = control.current();
        return state.locks().settings().trashSecondsMin() > 0
                && Lookup.volume(state, name).layers().snapshots().isEmpty();
    }
}
