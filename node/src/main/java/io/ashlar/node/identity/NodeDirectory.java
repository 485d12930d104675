package io.ashlar.node.identity;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.files.PrivateDirectory;
import io.ashlar.common.preflight.Contents;
import io.ashlar.common.preflight.NodeIdentity;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The node's metadata directory, locked against other processes and verified to belong to this node
 * and cluster. It holds these {@linkplain StateFile files}: {@code identity} (cluster and node,
 * written once), {@code incarnation} (the last one issued), {@code devices} (each device's last
 * known directory), {@code failed-devices}, and {@code formats} (the active format version, once it
 * is above the baseline).
 */
public final class NodeDirectory implements AutoCloseable {
    /**
     * An incarnation is milliseconds since 1970 followed by these random bits, about 61 bits in
     * all.
     */
    private static final int RANDOM_BITS = 20;

    private static final String DEVICES = "devices";
    private static final String FORMATS = "formats";

    private final Path directory;

    /** Null if it is only inspected. */
    private final @Nullable FileChannel lockChannel;

    /** Maximum stored length of a failure reason. */
    private static final int REASON_MAX = 300;

    private final StateFile identity;
    private final StateFile incarnation;
    private final StateFile devices;
    private final StateFile failures;
    private final StateFile formats;
    private volatile int format = FormatVersion.BASELINE;
    private boolean isNewClaim;

    private NodeDirectory(Path directory, @Nullable FileChannel lockChannel) {
        this.directory = directory;
        this.lockChannel = lockChannel;
        this.identity = new StateFile(directory, Contents.IDENTITY_FILE);
        this.incarnation = new StateFile(directory, "incarnation");
        this.devices = new StateFile(directory, DEVICES);
        this.failures = new StateFile(directory, "failed-devices");
        this.formats = new StateFile(directory, FORMATS);
    }

    /**
     * Locks the directory and checks its identity; an empty one is claimed for this node.
     *
     * @throws OperatorException if it is in use, of another cluster or node, of a newer format
     *     version, or unreadable
     */
    public static NodeDirectory open(Path directory, UUID cluster, NodeId node) {
        FileChannel channel = lock(directory);
        boolean opened = false;
        try {
            NodeDirectory result = new NodeDirectory(directory, channel);
            result.checkFormat();
            result.claim(cluster, node);
            opened = true;
            return result;
        } catch (IOException e) {
            throw StateFile.diskProblem(directory, e);
        } finally {
            if (!opened) {
                closeQuietly(channel);
            }
        }
    }

    /**
     * Makes the checks of {@link #open}, but neither locks nor claims the directory. The result is
     * only for reading.
     *
     * @throws OperatorException if it is of another cluster or node, of a newer format version, or
     *     unreadable
     */
    public static NodeDirectory inspect(Path directory, UUID cluster, NodeId node) {
        NodeDirectory result = new NodeDirectory(directory, null);
        result.checkFormat();
        if (result.identity.exists()) {
            result.checkOwner(cluster, node);
        }
        return result;
    }

    /** Whether another process has opened it. */
    public boolean isInUse() {
        try (FileChannel channel = FileChannel.open(directory.resolve("lock"))) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (IOException _) {
            return false;
        }
    }

    private static FileChannel lock(Path directory) {
        try {
            FileChannel channel =
                    FileChannel.open(
                            directory.resolve("lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            FileLock lock = null;
            try {
                lock = channel.tryLock();
            } catch (OverlappingFileLockException _) {
                // held by this process, which counts as in use too
            }
            if (lock == null) {
                closeQuietly(channel);
                throw OperatorException.start(
                        directory
                                + " is in use by another process; if this node is running, stop it"
                                + " first. Two nodes cannot share a metadataDirectory");
            }
            return channel;
        } catch (IOException e) {
            throw StateFile.diskProblem(directory, e);
        }
    }

    /** The format version that a node has last recorded there. Does not take the lock. */
    public static int storedFormat(Path directory) {
        StateFile formats = new StateFile(directory, FORMATS);
        try {
            return formats.exists()
                    ? Integer.parseInt(formats.read("active"))
                    : FormatVersion.BASELINE;
        } catch (NumberFormatException e) {
            throw formats.damaged("'active' is not a number");
        }
    }

    private void checkFormat() {
        format = storedFormat(directory);
        if (format > Build.CURRENT.newestFormat()) {
            throw OperatorException.start(Build.CURRENT.refusal(format));
        }
    }

    /**
     * Records the cluster's active format version, so that an older build stops before it opens the
     * devices or the Raft log. Does no I/O unless the version has risen.
     */
    public synchronized void noteFormat(int active) {
        if (active > format) {
            formats.write(Map.of("active", Integer.toString(active)));
            format = active;
        }
    }

    /** The format version that {@link #noteFormat} has made durable. Does not block. */
    public FormatVersion format() {
        return FormatVersion.numbered(format);
    }

    private void claim(UUID cluster, NodeId node) throws IOException {
        if (!identity.exists()) {
            PrivateDirectory.restrict(directory);
            Map<String, String> fields = new LinkedHashMap<>();
            fields.put("cluster", cluster.toString());
            fields.put("node", Integer.toString(node.value()));
            identity.write(fields);
            isNewClaim = true;
            return;
        }
        checkOwner(cluster, node);
    }

    private void checkOwner(UUID cluster, NodeId node) {
        var owner = new NodeIdentity(identity.read("cluster"), identity.read("node"));
        Optional<String> conflict = NodeIdentity.of(cluster, node.value()).conflict(owner);
        if (conflict.isPresent()) {
            String key = owner.cluster().equals(cluster.toString()) ? "node" : "cluster";
            throw OperatorException.start(
                    "%s %s; correct '%s', or name another metadataDirectory"
                            .formatted(directory, conflict.get(), key));
        }
    }

    /**
     * Deletes the identity if {@link #open} has just written it. Called when the directory stays
     * unused, since the configuration may be that of another node.
     */
    public void withdrawNewClaim() {
        if (isNewClaim) {
            identity.delete();
        }
    }

    /**
     * Issues the incarnation of this start. It is higher than all earlier ones regardless of the
     * wall clock, and durable on return.
     *
     * @param wallClockMillis milliseconds since 1970
     */
    public long nextIncarnation(long wallClockMillis, RandomSource random) {
        try {
            long last = incarnation.exists() ? Long.parseLong(incarnation.read("last")) : 0;
            long byClock = (wallClockMillis << RANDOM_BITS) | random.nextInt(1 << RANDOM_BITS);
            long next = byClock > last ? byClock : last + 1 + random.nextInt(1 << RANDOM_BITS);
            incarnation.write(Map.of("last", Long.toString(next)));
            return next;
        } catch (NumberFormatException e) {
            throw incarnation.damaged("'last' is not a number");
        }
    }

    /** The directories in which a node last saw its devices. Does not take the lock. */
    public static Set<Path> usedDataDirectories(Path directory) {
        return Set.copyOf(readDevices(new StateFile(directory, DEVICES)).values());
    }

    /** The devices of this node, each with the directory in which it was last seen. */
    public Map<DeviceId, Path> devices() {
        return readDevices(devices);
    }

    private static Map<DeviceId, Path> readDevices(StateFile devices) {
        Map<DeviceId, Path> known = new LinkedHashMap<>();
        try {
            devices.read()
                    .forEach((id, path) ->
                            known.put(new DeviceId(UUID.fromString(id)), Path.of(path)));
        } catch (IllegalArgumentException e) {
            throw devices.damaged("a device's id is not a UUID");
        }
        return known;
    }

    /**
     * Records these devices' directories, replacing other devices in the same ones. Atomic, and
     * durable on return.
     */
    public synchronized void noteDevices(Map<DeviceId, Path> present) {
        Map<DeviceId, Path> known = devices();
        Map<DeviceId, Path> updated = new LinkedHashMap<>(known);
        updated.values().removeIf(present::containsValue);
        updated.putAll(present);
        if (updated.equals(known)) {
            return;
        }
        Map<String, String> fields = new LinkedHashMap<>();
        updated.forEach((id, path) -> fields.put(id.toString(), path.toString()));
        devices.write(fields);
    }

    /**
     * Durably records that a device has failed, so that no later process uses it either: its files
     * may look intact in the page cache and not be on the disk.
     */
    public synchronized void noteFailure(DeviceId device, String reason) {
        if (failureOf(device).isEmpty()) {
            Map<String, String> updated = failures.read();
            String line = reason.lines().findFirst().orElse("");
            updated.put(device.toString(), line.substring(0, Math.min(line.length(), REASON_MAX)));
            failures.write(updated);
        }
    }

    /** The recorded failure of a device, if any. Running out of space does not count. */
    public Optional<String> failureOf(DeviceId device) {
        return Optional.ofNullable(failures.read().get(device.toString()))
                .filter(reason -> !RocksChunkDevice.mayOpenAgainAfter(reason));
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // the lock file has no data
        }
    }

    /** Releases the lock. */
    @Override
    public void close() {
        if (lockChannel != null) {
            closeQuietly(lockChannel);
        }
    }
}
