package io.ashlar.node.devices;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.DiskParts;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.ByteSize;
import io.ashlar.common.DeviceId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Reason;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.files.MountTable;
import io.ashlar.common.preflight.Finding;
import io.ashlar.common.preflight.NodeRules;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceLayout.Action;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's devices: one per data directory, or several on a {@linkplain DiskParts large disk}. A
 * device with a failed disk or corrupt contents is left out while the others continue. Its failure
 * is recorded durably, so no later process uses it, and its files stay untouched until an operator
 * replaces it. Thread-safe; all methods block.
 */
public final class DeviceSet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceSet.class);

    private static final class Slot {
        final Path path;
        @Nullable DeviceId id;
        volatile @Nullable ChunkDevice device; // also read without the lock
        @Nullable String failure;
        boolean isAbsent;

        boolean isBusy;

        Slot(Path path) {
            this.path = path;
        }

        /** Empty if it is known to have failed. */
        Optional<ChunkDevice> working() {
            return failure == null ? Optional.ofNullable(device) : Optional.empty();
        }
    }

    private final NodeConfiguration configuration;
    private final NodeDirectory directory;
    private final Admission admission;
    private final MountTable mounts;
    private final int indexFiles;
    private final Clock clock;
    private final RandomSource random;
    private final List<Slot> slots = new CopyOnWriteArrayList<>();

    private final Set<DeviceId> formatted = ConcurrentHashMap.newKeySet();

    /** Pool ids; read by the threads of all devices. */
    private volatile Set<Integer> compressedPools = Set.of();

    private DeviceSet(
            NodeConfiguration configuration,
            NodeDirectory directory,
            Admission admission,
            MountTable mounts,
            int indexFiles,
            Clock clock,
            RandomSource random) {
        this.configuration = configuration;
        this.admission = admission;
        this.mounts = mounts;
        this.directory = directory;
        this.indexFiles = indexFiles;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Opens the working devices and formats new ones, as {@link DeviceLayout} decides.
     *
     * @param indexFiles maximum open files of each device's index
     * @throws OperatorException if a device that is not broken cannot be opened
     */
    public static DeviceSet open(
            NodeConfiguration configuration,
            NodeDirectory directory,
            Admission admission,
            int indexFiles,
            Clock clock,
            RandomSource random) {
        return open(
                configuration, directory, admission, MountTable.SYSTEM, indexFiles, clock, random);
    }

    static DeviceSet open(
            NodeConfiguration configuration,
            NodeDirectory directory,
            Admission admission,
            MountTable mounts,
            int indexFiles,
            Clock clock,
            RandomSource random) {
        DeviceSet devices =
                new DeviceSet(
                        configuration, directory, admission, mounts, indexFiles, clock, random);
        boolean complete = false;
        try {
            devices.openAll();
            complete = true;
            return devices;
        } catch (DeviceException e) {
            throw OperatorException.start(e);
        } finally {
            if (!complete) {
                devices.close();
                directory.withdrawNewClaim();
            }
        }
    }

    /**
     * A device that is in a directory, or should be.
     *
     * @param description the directory, or why the device is not usable
     */
    public record Found(
            DeviceId id, Path directory, Inventory.Condition condition, String description) {
        /** Whether the directory has its files, usable or not. */
        public boolean isPresent() {
            try {
                return RocksChunkDevice.identify(directory).equals(Optional.of(id));
            } catch (DeviceException _) {
                return false;
            }
        }
    }

    /**
     * The devices that {@link #open} would find. Writes nothing.
     *
     * @throws OperatorException if the disks would refuse the start
     */
    public static List<Found> examine(NodeConfiguration configuration, NodeDirectory directory) {
        List<Found> devices = new ArrayList<>();
        try {
            DeviceLayout.plan(directory, configuration, MountTable.SYSTEM, true)
                    .forEach((path, action) -> {
                        if (action instanceof Action.Open) {
                            RocksChunkDevice.checkOwner(
                                    configuration.device(path, new BootTimeClock()));
                        }
                        if (action instanceof Action.Existing existing) {
                            devices.add(found(existing, path));
                        }
                    });
            return devices;
        } catch (DeviceException e) {
            directory.withdrawNewClaim();
            throw OperatorException.start(e);
        }
    }

    private static Found found(Action.Existing action, Path path) {
        return switch (action) {
            case Action.LeaveOut(DeviceId id, String reason) ->
                    new Found(id, path, Inventory.Condition.FAILED, "it has failed: " + reason);
            case Action.Absent(DeviceId id, String reason) ->
                    new Found(id, path, Inventory.Condition.ABSENT, reason);
            default ->
                    new Found(action.device(), path, Inventory.Condition.USABLE, path.toString());
        };
    }

    private void openAll() {
        Map<Path, Action> plan =
                DeviceLayout.plan(directory, configuration, mounts, admission.isFormerNode());
        boolean mayFormat = admission.generation().isPresent();
        plan.values().removeIf(action -> action.formats() && !mayFormat);
        plan.keySet().forEach(path -> slots.add(new Slot(path)));
        // New directories last: opening a device may still refuse the start.
        Map<DeviceId, Path> present = new LinkedHashMap<>();
        for (boolean formats : new boolean[] {false, true}) {
            for (Slot slot : slots) {
                Action action = Objects.requireNonNull(plan.get(slot.path));
                if (action.formats() == formats) {
                    present.put(apply(action, slot), slot.path);
                }
            }
        }
        for (Path path : configuration.deviceDirectories()) {
            if (mayFormat
                    && !plan.containsKey(path)) { // created along with a new disk's first device
                Slot slot = new Slot(path);
                slots.add(slot);
                present.put(open(slot, format(path)), path);
            }
        }
        directory.noteDevices(present);
        configuration.dataDirectories().forEach(this::warnIfPartlyUsed);
    }

    private void warnIfPartlyUsed(Path disk) {
        if (DiskParts.of(disk).size()
                < DiskParts.needed(disk, configuration.limits().deviceBytes())) {
            LOG.warn(
                    "only {} of {} are used; see docs/install.md, \"Large disks\"",
                    ByteSize.format(DiskParts.of(disk).size() * DiskParts.DEVICE_BYTES_MAX),
                    disk);
        }
    }

    private DeviceId apply(Action action, Slot slot) {
        return switch (action) {
            case Action.Existing existing when admission.foreign().containsKey(existing.device()) ->
                    leaveClosed(slot, existing.device());
            case Action.Open(DeviceId id) ->
                    isAdmitted(id)
                            ? open(slot, id)
                            : startWithout(slot, id, mountedLate(slot.path));
            case Action.LeaveOut(DeviceId id, String reason) -> leaveOut(slot, id, reason);
            case Action.OpenWithMovedIndex(DeviceId id, Path index) ->
                    isAdmitted(id)
                            ? open(slot, id, index)
                            : startWithout(slot, id, mountedLate(slot.path));
            case Action.Absent(DeviceId id, String reason) -> startWithout(slot, id, reason);
            case Action.Format() -> open(slot, format(slot.path));
            case Action.FormatConfirmed(Path marker, Optional<DeviceId> replaced) -> {
                replaced.ifPresent(id -> directory.noteFailure(id, "its disk was replaced"));
                delete(marker);
                yield open(slot, format(slot.path));
            }
        };
    }

    private boolean isAdmitted(DeviceId id) {
        return admission.admitted().test(id) || formatted.contains(id);
    }

    private static String mountedLate(Path path) {
        return "the disk in %s was mounted after the node had read its disks; restart the node"
                .formatted(path);
    }

    private DeviceId open(Slot slot, DeviceId id) {
        slot.id = id;
        try {
            slot.device = openDevice(slot.path);
        } catch (DeviceException e) {
            if (!e.isDeviceBroken()) {
                throw e; // the disk works, but is misconfigured
            }
            fail(slot, String.valueOf(e.getMessage()));
        }
        return id;
    }

    /** The index may be an outdated copy, which is no failure of the device. */
    private DeviceId open(Slot slot, DeviceId id, Path index) {
        slot.id = id;
        Path former = IndexLink.target(slot.path).orElseThrow();
        try {
            IndexLink.redirect(slot.path, index);
            try {
                slot.device = openDevice(slot.path);
            } catch (DeviceException e) {
                IndexLink.redirect(slot.path, former);
                return startWithout(
                        slot,
                        id,
                        "its index is missing in %s, and the one in %s is unusable (%s); mount its disk, then restart the node"
                                .formatted(former, index, e.getMessage()));
            }
        } catch (IOException e) {
            return startWithout(
                    slot,
                    id,
                    "the link to its index cannot be changed (%s); check its disk, then restart the node"
                            .formatted(Reason.of(e)));
        }
        LOG.info("the index of {} is now in {}", slot.path, index);
        return id;
    }

    private static DeviceId startWithout(Slot slot, DeviceId id, String reason) {
        slot.id = id;
        slot.failure = reason;
        slot.isAbsent = true;
        LOG.error("starting without device {}: {}", id, reason);
        return id;
    }

    private DeviceId leaveClosed(Slot slot, DeviceId id) {
        slot.id = id;
        slot.failure = "it belongs to another history than the cluster";

        LOG.warn("device {} in {} is foreign, and is not opened", id, slot.path);
        return id;
    }

    private DeviceId leaveOut(Slot slot, DeviceId id, String reason) {
        slot.id = id;
        slot.failure = reason;
        LOG.error(
                "device {} in {} is not used, since it has failed: {}; 'ashlar device replace"
                        + " {} {}' puts a new one in its place",
                id,
                slot.path,
                reason,
                configuration.node().value(),
                id);
        return id;
    }

    private ChunkDevice openDevice(Path path) {
        placeIndex(path);
        return RocksChunkDevice.open(config(path), pool -> compressedPools.contains(pool));
    }

    private void placeIndex(Path path) {
        Optional<Path> wanted = configuration.indexDiskOf(path);

        if (!IndexLink.target(path).map(Path::getParent).equals(wanted)) {
            checkIndexDirectory(path);
        }
        try {
            RocksChunkDevice.placeIndex(config(path), wanted);
        } catch (IOException | WireFormatException e) {
            LOG.error(
                    "the index of {} cannot be moved, and stays where it is: {}",
                    path,
                    e.toString());
        }
    }

    private void checkIndexDirectory(Path path) {
        Optional<String> obstacle =
                configuration
                        .indexDiskOf(path)
                        .flatMap(parent -> DeviceLayout.whyNotFormat(parent, mounts));
        if (obstacle.isPresent()) {
            throw new DeviceException("indexDirectories: " + obstacle.get());
        }
    }

    /** The class of each working device: the configured one, or else the detected one. */
    public synchronized Map<DeviceId, ReportedClass> classes() {
        Map<DeviceId, ReportedClass> classes = new HashMap<>();
        for (Slot slot : slots) {
            ChunkDevice device = slot.device;
            if (slot.failure == null && device != null) {
                DeviceClass configured =
                        configuration.layout().deviceClasses().get(configuration.diskOf(slot.path));
                classes.put(
                        device.id(),
                        new ReportedClass(
                                configured == null ? device.detectedClass() : configured,
                                configured != null));
            }
        }
        return classes;
    }

    /**
     * Sets the pools whose new writes are compressed. Until the first call nothing is, which is
     * harmless.
     */
    public void compress(Set<Integer> pools) {
        compressedPools = Set.copyOf(pools);
    }

    private DeviceConfig config(Path path) {
        return configuration.device(path, clock).withOpenFilesMax(indexFiles);
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw OperatorException.start(
                    file + " cannot be removed: " + Reason.of(e) + "; check the disk and its mode",
                    e);
        }
    }

    private DeviceId format(Path path) {
        DeviceConfig config = config(path);
        checkSpace(path, config.reserveBytes());
        if (configuration.dataDirectories().contains(path)) {
            DiskParts.create(path, configuration.limits().deviceBytes());
        }
        DeviceId device = RocksChunkDevice.format(config, random);
        new StampFile(path).write(Stamp.of(admission.generation().orElseThrow()));
        formatted.add(device);
        LOG.info("formatted {} as device {}", path, device);
        return device;
    }

    private void checkSpace(Path path, long reserveBytes) {
        long freeBytes;
        try {
            freeBytes = Files.getFileStore(path).getUsableSpace();
        } catch (IOException e) {
            throw configuration.refusal(
                    "dataDirectories",
                    path + " is not readable: " + Reason.of(e) + "; check the disk",
                    e);
        }
        Optional<Finding> lack = NodeRules.lackOfSpace(path, freeBytes, reserveBytes);
        if (lack.isPresent()) {
            throw configuration.refusal("dataDirectories", lack.get().line(), null);
        }
    }

    private void fail(Slot slot, String reason) {
        slot.failure = reason;
        if (slot.id != null) {
            directory.noteFailure(slot.id, reason);
        }
        LOG.error("device {} in {} is taken out: {}", slot.id, slot.path, reason);
    }

    /** Takes newly failed devices out of service; returns whether there were any. */
    public synchronized boolean takeOutFailed() {
        boolean any = false;
        for (Slot slot : slots) {
            ChunkDevice device = slot.device;
            if (slot.failure == null && device != null && device.failure().isPresent()) {
                fail(slot, device.failure().get());
                any = true;
            }
        }
        return any;
    }

    /** The devices that are not known to have failed. */
    public synchronized List<ChunkDevice> working() {
        return slots.stream().flatMap(slot -> slot.working().stream()).toList();
    }

    /** Bytes of writes that are queued for the disks. Does not block. */
    public long pendingBytes() {
        long bytes = 0;
        for (Slot slot : slots) {
            ChunkDevice device = slot.device;
            bytes += device == null ? 0 : device.pendingBytes();
        }
        return bytes;
    }

    /** The size of each working device, in bytes. */
    public SequencedMap<DeviceId, Long> capacities() {
        LinkedHashMap<DeviceId, Long> capacities = new LinkedHashMap<>();
        for (ChunkDevice device : working()) {
            capacities.put(device.id(), device.space().sizeBytes());
        }
        return capacities;
    }

    /** All devices, including failed ones. */
    public synchronized List<LocalDevice> all() {
        List<LocalDevice> all = new ArrayList<>();
        for (Slot slot : slots) {
            if (slot.id != null) {
                all.add(
                        new LocalDevice(
                                slot.id,
                                slot.path,
                                slot.working(),
                                Optional.ofNullable(slot.failure),
                                configuration.indexDiskOf(slot.path),
                                Optional.ofNullable(admission.foreign().get(slot.id))));
            }
        }
        return all;
    }

    /**
     * Replaces a failed device with an empty one. The directory's contents are moved aside; a new
     * disk may have been mounted there. Payloads whose index is lost are deleted, since the rebuild
     * needs their space, and so is all of a foreign device.
     *
     * @param mayBeLastCopy whether to keep payloads without an index
     * @throws DeviceException if there is no such device, it works, or the directory cannot be used
     */
    public ChunkDevice replace(DeviceId id, boolean mayBeLastCopy) {
        Slot slot;
        ChunkDevice old;
        boolean isAbsent;
        synchronized (this) {
            slot = failedSlot(id);
            isAbsent = slot.isAbsent;
            slot.isBusy = true;
            old = slot.device;
            slot.device = null;
        }
        // Outside the lock, so that a hung disk does not block status requests.
        try {
            if (old != null) {
                old.close();
            }
            checkDirectory(slot.path, id, isAbsent, mayBeLastCopy);
            if (admission.foreign().containsKey(id)) {
                wipe(slot.path, id);
            }
            ChunkDevice device = replace(slot.path, id, mayBeLastCopy);
            synchronized (this) {
                slot.device = device;
                slot.id = device.id();
                slot.failure = null;
                slot.isAbsent = false;
            }
            LOG.info("device {} in {} takes the place of {}", device.id(), slot.path, id);
            return device;
        } finally {
            synchronized (this) {
                slot.isBusy = false;
            }
        }
    }

    /**
     * Makes the checks of {@link #replace}, and changes nothing.
     *
     * @throws DeviceException as that would
     */
    public void checkReplace(DeviceId id, boolean mayBeLastCopy) {
        Slot slot;
        boolean isAbsent;
        synchronized (this) {
            slot = failedSlot(id);
            isAbsent = slot.isAbsent;
        }
        checkDirectory(slot.path, id, isAbsent, mayBeLastCopy);
    }

    private void checkDirectory(Path path, DeviceId id, boolean isAbsent, boolean mayBeLastCopy) {
        boolean lacksIndex = IndexLink.missingTarget(path).isPresent();
        checkIsNewDisk(path, id, isAbsent && !lacksIndex);
        boolean freesSpace = admission.foreign().containsKey(id) || (lacksIndex && !mayBeLastCopy);
        if (!freesSpace) {
            try {
                checkSpace(path, config(path).reserveBytes());
            } catch (OperatorException e) {
                throw new DeviceException(String.valueOf(e.getMessage()), e);
            }
        }
    }

    private Slot failedSlot(DeviceId id) {
        for (Slot slot : slots) {
            if (id.equals(slot.id)) {
                if (slot.failure == null) {
                    throw new DeviceException("device " + id + " works; it is not replaced");
                }
                if (slot.isBusy) {
                    throw new DeviceException(
                            "device " + id + " is being replaced already; wait for that");
                }
                return slot;
            }
        }
        throw new DeviceException(
                "this node has no device " + id + "; 'ashlar node show' lists its devices");
    }

    /**
     * Completes the replacement of a disk's first device: formats the further parts of a new large
     * disk, and forgets the failed parts of the former disk.
     *
     * @return the new devices
     * @throws DeviceException if a part cannot be formatted
     */
    public List<ChunkDevice> formatPartsBeside(DeviceId first) {
        List<ChunkDevice> added = new ArrayList<>();
        for (LocalDevice local : all()) {
            if (local.id().equals(first)
                    && configuration.dataDirectories().contains(local.directory())) {
                forgetFormerParts(local.directory());
                for (Path path : DiskParts.of(local.directory())) {
                    if (slots.stream().noneMatch(slot -> slot.path.equals(path))) {
                        Slot slot = new Slot(path);
                        ChunkDevice device = formatAndOpen(path);
                        slot.id = device.id();
                        slot.device = device;
                        slots.add(slot);
                        added.add(device);
                    }
                }
            }
        }
        return added;
    }

    private void forgetFormerParts(Path disk) {
        for (Slot slot : slots) {
            synchronized (this) {
                boolean isPart =
                        !slot.path.equals(disk) && configuration.diskOf(slot.path).equals(disk);
                if (!isPart || slot.failure == null || slot.isBusy) {
                    continue;
                }
            }
            ChunkDevice old = slot.device;
            if (isEmpty(slot.path) && slots.remove(slot) && old != null) {
                old.close();
            }
        }
    }

    private static boolean isEmpty(Path path) {
        try (Stream<Path> files = Files.list(path)) {
            return files.findAny().isEmpty();
        } catch (IOException _) {
            return Files.notExists(path);
        }
    }

    /** Refuses a bare mount point, before anything is written or the device is written off. */
    private void checkIsNewDisk(Path path, DeviceId id, boolean isAbsent) {
        Path disk = configuration.diskOf(path);
        if (!disk.equals(path) && Files.notExists(path)) {
            throw new DeviceException(
                    "device %s was a part of the disk in %s; replace the device in that directory"
                            .formatted(id, disk));
        }
        Optional<String> obstacle = DeviceLayout.whyNotFormat(path, mounts);
        if (obstacle.isPresent()) {
            throw new DeviceException(obstacle.get());
        }
        checkIndexDirectory(path);
        checkHoldsNoSoundDevice(path, id, isAbsent);
        if (isAbsent && disk.equals(path) && !mounts.isMountPoint(path)) {
            throw new DeviceException(
                    "%s is not a mount point; mount the new disk there, or %s"
                            .formatted(path, DeviceLayout.howToConfirm(path, id)));
        }
    }

    private ChunkDevice replace(Path path, DeviceId id, boolean mayBeLastCopy) {
        boolean isUseless = !mayBeLastCopy && IndexLink.missingTarget(path).isPresent();
        directory.noteFailure(id, "its disk was replaced");
        Optional<Path> aside = RocksChunkDevice.setAside(path, id);
        if (aside.isPresent() && isUseless) {
            RocksChunkDevice.deletePayloads(aside.get());
            LOG.info("deleted the payloads of device {}, whose index is lost", id);
        } else if (aside.isPresent()) {
            LOG.warn(
                    "what device {} held is in {}; remove it when it is not needed any more",
                    id,
                    aside.get());
        }
        return formatAndOpen(path);
    }

    /** Another disk may have been mounted there, which is only set aside. */
    private void wipe(Path path, DeviceId id) {
        if (!RocksChunkDevice.identify(path).equals(Optional.of(id))) {
            return;
        }
        Optional<Path> index = IndexLink.target(path).filter(Files::isDirectory);
        directory.noteFailure(id, "it was wiped");
        try {
            FileTree.delete(RocksChunkDevice.setAside(path, id).orElseThrow());
            if (index.isPresent()) {
                FileTree.delete(index.get());
            }
        } catch (IOException e) {
            throw new DeviceException(
                    "device %s cannot be wiped (%s); check its disk".formatted(id, Reason.of(e)),
                    e);
        }
        LOG.info("wiped the foreign device {}", id);
    }

    private ChunkDevice formatAndOpen(Path path) {
        try {
            format(path);
        } catch (OperatorException e) {
            throw new DeviceException(String.valueOf(e.getMessage()), e);
        }
        ChunkDevice device = openDevice(path);
        directory.noteDevices(Map.of(device.id(), path));
        return device;
    }

    /** Another disk of this node may have been mounted there since the start. */
    private void checkHoldsNoSoundDevice(Path path, DeviceId replaced, boolean isAbsent) {
        DeviceId present;
        try {
            present = RocksChunkDevice.identify(path).orElse(null);
        } catch (DeviceException _) {
            return; // an unreadable identity is one of the reasons to replace a device
        }
        if (present == null) {
            return;
        }
        if (isAbsent && present.equals(replaced)) {
            throw new DeviceException(
                    "the disk of device %s is back in %s; restart the node to use it"
                            .formatted(replaced, path));
        }
        boolean isWiped = present.equals(replaced) && admission.foreign().containsKey(present);
        if (!isAdmitted(present) && !isWiped && DeviceLayout.isOwn(configuration, path)) {
            throw new DeviceException(mountedLate(path));
        }
        if (!present.equals(replaced)
                && directory.devices().containsKey(present)
                && directory.failureOf(present).isEmpty()) {
            throw new DeviceException(
                    ("%s now holds device %s, which has not failed; mount the new disk there, or"
                                    + " restart the node if disks have changed places")
                            .formatted(path, present));
        }
    }

    @Override
    public synchronized void close() {
        for (Slot slot : slots) {
            if (slot.device != null) {
                slot.device.close();
            }
        }
    }
}
