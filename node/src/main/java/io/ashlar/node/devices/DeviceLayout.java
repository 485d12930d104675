package io.ashlar.node.devices;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.Directories;
import io.ashlar.common.files.MountTable;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at start what to do with each data directory. A device is known by the identity on its
 * disk, so disks may change mount points. The path at which a device was last seen is only used to
 * match a directory without a readable identity to a device.
 *
 * <p>Examines all directories together and writes nothing, so a refused start changes nothing.
 */
final class DeviceLayout {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceLayout.class);

    /**
     * Prefix of a marker file, followed by a device's id: the operator confirms that the directory
     * is a new disk. A node cannot tell that from the mount point of a disk that is not mounted.
     */
    private static final String REPLACES = DataDirectory.REPLACES_PREFIX;

    /** The same, for whichever device was there. */
    private static final String REPLACES_UNKNOWN = DataDirectory.NEW_DISK_MARKER;

    private static final String RESTART = ", then restart the node";

    /** The action for one directory. */
    sealed interface Action {
        /** It holds a device, or is matched to one. */
        sealed interface Existing extends Action {
            DeviceId device();
        }

        /** It holds this device. */
        record Open(DeviceId device) implements Existing {}

        /** It holds this device, and the disk of its index has another mount point. */
        record OpenWithMovedIndex(DeviceId device, Path index) implements Existing {}

        /** It holds, or is matched to, an unusable device. */
        record LeaveOut(DeviceId device, String reason) implements Existing {}

        /**
         * It is matched to a device that has not failed, but is not mounted or not accessible.
         * Nothing is written there, and a later start uses the device again.
         *
         * @param reason includes the remedy
         */
        record Absent(DeviceId device, String reason) implements Existing {}

        /** It is new, and no device is missing. */
        record Format() implements Action {}

        /**
         * The operator has confirmed that it is a new disk.
         *
         * @param replaced the device that is gone for good, unless it has only moved
         */
        record FormatConfirmed(Path marker, Optional<DeviceId> replaced) implements Action {}

        default boolean formats() {
            return this instanceof Format || this instanceof FormatConfirmed;
        }
    }

    private final NodeDirectory directory;
    private final NodeConfiguration configuration;
    private final List<Path> paths;
    private final MountTable mounts;
    private final boolean isFormerNode;
    private final Map<DeviceId, Path> lastSeen;
    private final Map<DeviceId, Path> found = new LinkedHashMap<>();
    private final Map<Path, DeviceException> unreadable = new HashMap<>();
    private final Map<Path, Action> actions = new HashMap<>();

    /** Known devices that were not found, and are not yet matched to a directory. */
    private final List<DeviceId> missing = new ArrayList<>();

    private DeviceLayout(
            NodeDirectory directory,
            NodeConfiguration configuration,
            MountTable mounts,
            boolean isFormerNode) {
        this.isFormerNode = isFormerNode;
        this.directory = directory;
        this.mounts = mounts;
        this.configuration = configuration;
        this.paths = configuration.deviceDirectories();
        this.lastSeen = directory.devices();
    }

    /**
     * Returns an action for each device directory, in their order.
     *
     * @param isFormerNode see {@link Admission}
     * @throws OperatorException if a new directory may be a bare mount point, or a disk is there
     *     twice
     * @throws DeviceException if an identity cannot be read, and no known device is missing
     */
    static SequencedMap<Path, Action> plan(
            NodeDirectory directory,
            NodeConfiguration configuration,
            MountTable mounts,
            boolean isFormerNode) {
        return new DeviceLayout(directory, configuration, mounts, isFormerNode).plan();
    }

    private SequencedMap<Path, Action> plan() {
        paths.forEach(this::identify);
        lastSeen.keySet().stream().filter(id -> !found.containsKey(id)).forEach(missing::add);
        // A failed device that was taken out of the configuration is expected nowhere.
        missing.removeIf(id -> hasFailed(id) && !isConfigured(id));
        // The first part of a large disk stands for the whole disk.
        missing.removeIf(id -> isPart(lastSeen.get(id)) && !isConfigured(id));
        missing.sort(Comparator.comparing(this::hasFailed).thenComparing(id -> !isConfigured(id)));

        // From the strongest evidence to the weakest.
        found.forEach(this::planFound);
        undecided().forEach(this::planConfirmed);
        undecided().forEach(this::planByPath);
        undecided().stream().filter(path -> !isPart(path)).forEach(this::planRest);
        undecided().forEach(this::planNewPart);

        for (DeviceId id : missing) {
            LOG.warn("device {}, last seen in {}, is in no data directory", id, lastSeen.get(id));
        }
        SequencedMap<Path, Action> plan = new LinkedHashMap<>();
        paths.forEach(path -> plan.put(path, actions.get(path)));
        return plan;
    }

    private void identify(Path path) {
        try {
            RocksChunkDevice.identify(path).ifPresent(id -> noteFound(id, path));
        } catch (DeviceException e) {
            unreadable.put(path, e);
        }
    }

    private void noteFound(DeviceId id, Path path) {
        Path other = found.putIfAbsent(id, path);
        if (other != null) {
            throw OperatorException.start(
                    ("%s and %s both hold device %s; one disk is mounted twice, or one is a copy:"
                                    + " mount each disk once, and leave out the copy")
                            .formatted(other, path, id));
        }
    }

    private void planFound(DeviceId id, Path path) {
        Optional<DeviceId> former = lastSeenIn(path).filter(missing::contains);
        if (!lastSeen.containsKey(id)
                && former.isPresent()
                && hasFailed(former.get())
                && !isOwn(configuration, path)) {
            // A used disk in place of a failed one waits for 'device replace', as an empty one
            // does.
            standFor(path, former.get());
            return;
        }
        actions.put(
                path,
                directory
                        .failureOf(id)
                        .<Action>map(reason -> new Action.LeaveOut(id, reason))
                        .orElseGet(() -> openIfWritable(id, path)));
    }

    /** Whether the device in a directory is of this cluster and node. */
    static boolean isOwn(NodeConfiguration configuration, Path path) {
        try {
            RocksChunkDevice.checkOwner(configuration.device(path, new BootTimeClock()));
            return true;
        } catch (DeviceException _) {
            return false;
        }
    }

    /** A read-only file system is how ext4 reacts to a failing disk; a wrong mode is a mistake. */
    private Action openIfWritable(DeviceId id, Path path) {
        Optional<Path> moved = IndexLink.movedTarget(path, configuration.indexDiskOf(path));
        if (moved.isPresent() && Directories.problem(path).isEmpty()) {
            return new Action.OpenWithMovedIndex(id, moved.get());
        }
        Optional<Path> index = IndexLink.missingTarget(path);
        if (index.isPresent()) {
            return new Action.Absent(
                    id,
                    "its index and journal are missing in %s; mount that disk%s, or replace the device if that disk is lost"
                            .formatted(index.get(), RESTART));
        }
        Path indexDirectory = IndexLink.directory(path);
        Optional<String> problem =
                Directories.problem(path).or(() -> Directories.problem(indexDirectory));
        if (problem.isEmpty()) {
            return new Action.Open(id);
        }
        if (Directories.isReadOnly(path) || Directories.isReadOnly(indexDirectory)) {
            return new Action.Absent(id, problem.get() + RESTART);
        }
        throw OperatorException.configuration(problem.get());
    }

    private void planConfirmed(Path path) {
        if (unreadable.containsKey(path) || whyNotFormat(path, mounts).isPresent()) {
            return;
        }
        Path unknown = path.resolve(REPLACES_UNKNOWN);
        if (Files.exists(unknown)) {
            Optional<DeviceId> former = lastSeenIn(path).filter(missing::contains);
            former.ifPresent(missing::remove);
            actions.put(
                    path,
                    new Action.FormatConfirmed(
                            unknown, former.filter(id -> !id.equals(placeholder(path)))));
            return;
        }
        for (DeviceId id : lastSeen.keySet()) {
            if (Files.exists(marker(path, id))) {
                Optional<DeviceId> replaced =
                        missing.remove(id) ? Optional.of(id) : Optional.empty();
                actions.put(path, new Action.FormatConfirmed(marker(path, id), replaced));
                return;
            }
        }
    }

    private void planByPath(Path path) {
        lastSeenIn(path).filter(missing::contains).ifPresent(id -> standFor(path, id));
    }

    /** Stands for the device that a directory may have had, on a node that has lost its list. */
    private DeviceId placeholder(Path path) {
        return new DeviceId(
                UUID.nameUUIDFromBytes(
                        (configuration.node() + " " + path).getBytes(StandardCharsets.UTF_8)));
    }

    private void planRest(Path path) {
        if (!missing.isEmpty()) {
            standFor(path, missing.getFirst());
            return;
        }
        DeviceException problem = unreadable.get(path);
        if (problem != null) {
            throw problem;
        }
        if (isFormerNode && lastSeen.isEmpty()) {
            actions.put(
                    path, new Action.Absent(placeholder(path), whyAbsent(path, placeholder(path))));
            return;
        }
        Optional<DeviceId> moved = lastSeenIn(path);
        if (moved.isPresent()) {
            throw OperatorException.start(
                    ("%s is empty, and its former device %s is now in another directory; mount a disk there, or remove"
                                    + " the directory from dataDirectories; %s")
                            .formatted(path, moved.get(), howToConfirm(path, moved.get())));
        }
        Optional<String> obstacle =
                whyNotFormat(path, mounts).or(this::absentDevice).or(() -> bareMountPoint(path));
        if (obstacle.isPresent()) {
            throw OperatorException.start(path + " is not formatted: " + obstacle.get());
        }
        actions.put(path, new Action.Format());
    }

    /** A reinstalled server has lost the list of its devices, and its fstab may lack a disk. */
    private Optional<String> bareMountPoint(Path path) {
        return lastSeen.isEmpty()
                        && !mounts.isMountPoint(path)
                        && found.values().stream().anyMatch(mounts::isMountPoint)
                ? Optional.of(
                        "it is not a mount point, and this node has lost the list of its devices;"
                                + " mount its disk, or remove it from dataDirectories until then; "
                                + howToConfirm(path.resolve(REPLACES_UNKNOWN)))
                : Optional.empty();
    }

    /** A part's directory is on its disk, so it cannot be a bare mount point. */
    private void planNewPart(Path path) {
        DeviceException problem = unreadable.get(path);
        if (problem != null) {
            throw problem;
        }
        actions.put(path, new Action.Format());
    }

    private boolean isPart(@Nullable Path path) {
        return path != null && !configuration.diskOf(path).equals(path);
    }

    /** An absent disk may be meant for any empty directory. */
    private Optional<String> absentDevice() {
        return paths.stream()
                .map(actions::get)
                .filter(Action.Absent.class::isInstance)
                .map(action -> ((Action.Absent) action).device())
                .findFirst()
                .map(id ->
                        "device "
                                + id
                                + " is missing; mount or replace its disk before you add another");
    }

    /** Returns the problem and its remedy if no device may be created in the directory. */
    static Optional<String> whyNotFormat(Path path, MountTable mounts) {
        return mounts.missingMount(path).or(() -> Directories.problem(path));
    }

    /**
     * Matches a directory to a missing device. That is a guess, so it is never recorded as a
     * failure: the device is used again if its disk reappears.
     */
    private void standFor(Path path, DeviceId id) {
        missing.remove(id);
        Optional<String> failure = directory.failureOf(id);
        DeviceException problem = unreadable.get(path);
        if (failure.isPresent()) {
            actions.put(path, new Action.LeaveOut(id, failure.get()));
        } else if (problem == null) {
            actions.put(path, new Action.Absent(id, whyAbsent(path, id)));
        } else if (problem.isDeviceBroken()) {
            actions.put(path, new Action.LeaveOut(id, String.valueOf(problem.getMessage())));
        } else if (problem.getCause() instanceof IOException cause
                && !(cause instanceof AccessDeniedException)) {
            String reason = "%s cannot be read (%s); check its disk";
            actions.put(
                    path,
                    new Action.Absent(id, reason.formatted(path, Reason.of(cause)) + RESTART));
        } else {
            throw problem;
        }
    }

    private String whyAbsent(Path path, DeviceId id) {
        Optional<String> missingMount = mounts.missingMount(path);
        if (missingMount.isPresent()) {
            return missingMount.get() + RESTART;
        }
        Optional<String> problem = Directories.problem(path);
        if (problem.isPresent()) {
            return "its disk is not mounted or not accessible: " + problem.get() + RESTART;
        }
        // Unlike the marker file, the command refuses to give up a last copy.
        String replacement =
                mounts.isMountPoint(path)
                        ? "if it is a new disk, run 'ashlar device replace'"
                        : howToConfirm(path, id);
        return "%s is empty; mount its disk%s; %s".formatted(path, RESTART, replacement);
    }

    /** The advice for an operator whose empty directory is a new disk. Ends with a command. */
    static String howToConfirm(Path path, DeviceId id) {
        return howToConfirm(marker(path, id));
    }

    private static String howToConfirm(Path marker) {
        String quoted = marker.toString().replace("'", "'\\''");
        return "if it is a new disk, confirm that before the next start: touch '" + quoted + "'";
    }

    /**
     * Directories without an action. Those that held a device come first, as the likelier match for
     * a missing one.
     */
    private List<Path> undecided() {
        return paths.stream()
                .filter(path -> !actions.containsKey(path))
                .sorted(Comparator.comparing(path -> !lastSeen.containsValue(path)))
                .toList();
    }

    private Optional<DeviceId> lastSeenIn(Path path) {
        return lastSeen.keySet().stream().filter(id -> path.equals(lastSeen.get(id))).findFirst();
    }

    private boolean hasFailed(DeviceId id) {
        return directory.failureOf(id).isPresent();
    }

    private boolean isConfigured(DeviceId id) {
        return paths.contains(lastSeen.get(id));
    }

    private static Path marker(Path path, DeviceId id) {
        return path.resolve(REPLACES + id);
    }
}
