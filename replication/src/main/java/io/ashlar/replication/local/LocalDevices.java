package io.ashlar.replication.local;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.device.DevicePlacement;
import io.ashlar.replication.split.SplitAll;
import io.ashlar.replication.split.SplitDevice;
import io.ashlar.replication.split.SplitOrder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A node's devices as its groups use them, and the opening of a replica on one. Thread-safe. */
public final class LocalDevices {
    /** Includes devices added since the start, and failed ones. */
    private final List<SplitDevice> devices = new CopyOnWriteArrayList<>();

    final SplitOrder splitOrder = new SplitOrder(devices);
    final DevicePlacement placement;
    private final PgRules rules;
    private final Executor loader;

    /**
     * @param loader runs tasks that may block on a hung disk
     */
    public LocalDevices(NodeId self, PgRules rules, Executor loader, Predicate<DeviceId> isSlow) {
        this.rules = rules;
        this.loader = loader;
        this.placement = new DevicePlacement(self, this::openBeside, isSlow);
    }

    /** Blocks while it reads the device. */
    public void add(ChunkDevice disk) {
        SplitDevice device = new SplitDevice(disk);
        device.resumeDeletions(loader);
        placement.add(device);
        devices.add(device);
    }

    /** See {@link DevicePlacement#avoid}. */
    public void avoid(Predicate<DeviceId> isFailing) {
        placement.avoid(isFailing);
    }

    /** A live view of all devices, including failed ones. */
    public List<ChunkDevice> all() {
        return Collections.unmodifiableList(devices);
    }

    boolean hasFailed() {
        for (ChunkDevice device : devices) {
            if (device.failure().isPresent()) {
                return true;
            }
        }
        return false;
    }

    public List<ChunkDevice> working() {
        return all().stream().filter(device -> device.failure().isEmpty()).toList();
    }

    /** Whether a selected, working device is deleting a replica chunk by chunk. */
    public boolean isDeletingReplicas(Predicate<DeviceId> isSelected) {
        return devices.stream()
                .filter(each -> isSelected.test(each.id()))
                .anyMatch(each -> each.failure().isEmpty() && each.isDeleting());
    }

    /** Whether a device may have data of a group. */
    public boolean mayHave(DeviceId device, PgId pg) {
        return placement.holders(pg).stream().anyMatch(holder -> holder.id().equals(device));
    }

    /** The free space of the fullest local device; 0 if one accepts no writes. */
    public int freePercent() {
        int least = 100;
        for (ChunkDevice device : devices) {
            if (device.failure().isEmpty()) {
                Space space = device.space();
                int percent = Math.clamp((long) space.freePercent(), 1, 100);
                least = Math.min(least, space.writable() ? percent : 0);
            }
        }
        return least;
    }

    public Optional<SplitDevice> device(DeviceId id) {
        return devices.stream().filter(device -> device.id().equals(id)).findFirst();
    }

    /** Any device, for a group that has no working one and must still resign. */
    Optional<SplitDevice> any() {
        return devices.stream().findFirst();
    }

    /**
     * Splits a group's replicas if its pool has been split since they were stored.
     *
     * @param pool null if it is deleted
     * @param done called on the loader, with whether the group can be loaded
     */
    void open(PgId pg, SplitDevice device, @Nullable Pool pool, Consumer<Boolean> done) {
        if (pool == null || device.failure().isPresent()) {
            loader.execute(() -> done.accept(true));
            return;
        }
        List<SplitDevice> others = rules.has(Rule.SPLIT_STALE_REPLICAS) ? devices : List.of();
        SplitAll split = new SplitAll(pg, pool.striping(), loader, placement::noteStored);
        loader.execute(() -> split.open(device, others, done));
    }

    /** Completes at once: the device has no replica from before a split, and deletes none. */
    private boolean openBeside(PgId pg, ChunkDevice other, Striping striping) {
        Optional<SplitDevice> device = device(other.id()).filter(each -> !each.isDeleting());
        device.ifPresent(each -> each.open(pg, striping, loader, _ -> {}));
        return device.isPresent();
    }

    /** The working devices that accept no writes. */
    public List<DeviceId> full() {
        return working().stream()
                .filter(device -> !device.space().writable())
                .map(ChunkDevice::id)
                .toList();
    }

    /** The working devices that take no more background writes. */
    public List<DeviceId> withoutHeadroom() {
        return working().stream()
                .filter(device -> !device.space().hasHeadroom())
                .map(ChunkDevice::id)
                .toList();
    }
}
