package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A node's directories and devices, locked and open, while the node does not run. */
public final class StoppedNode implements AutoCloseable {
    private final NodeConfiguration configuration;
    private final NodeDirectory directory;
    private final MetadataFiles files;
    private final Consumer<String> warnings;
    private final List<ChunkDevice> devices = new ArrayList<>();
    private boolean hasBegun;

    /**
     * @param nativeDirectory for RocksDB's library
     * @throws OperatorException if the node runs, or a disk is not its own
     */
    public StoppedNode(
            NodeConfiguration configuration, Path nativeDirectory, Consumer<String> warnings) {
        this.configuration = configuration;
        this.warnings = warnings;
        this.files = new MetadataFiles(configuration.metadataDirectory());
        this.directory = configuration.openDirectory();
        try {
            configuration.deviceDirectories().forEach(path -> open(path, nativeDirectory));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Whether a node has the Raft log of a founded cluster, or else a state export in a format
     * version that is too old to serve.
     *
     * @throws OperatorException if the node runs
     */
    public static boolean mayHaveOldState(NodeConfiguration configuration) {
        ControlPlaneRepair repair =
                repair(configuration, new MetadataFiles(configuration.metadataDirectory()).raft());
        if (repair.storedGeneration().isEmpty()) {
            return ExportDirectory.newestOf(configuration)
                    .filter(export -> export.state().versions().isTooOldToServe())
                    .isPresent();
        }
        try (NodeDirectory locked = configuration.openDirectory()) {
            locked.withdrawNewClaim();
            return repair.readLog().isPresent();
        } catch (IOException _) {
            return true; // the engine reports a damaged log when it starts
        }
    }

    private void open(Path path, Path nativeDirectory) {
        try {
            Optional<DeviceId> id = RocksChunkDevice.identify(path);
            Optional<String> failure = id.flatMap(directory::failureOf);
            Optional<Path> lostIndex = IndexLink.missingTarget(path);
            if (id.isEmpty()) {
                warnings.accept(path + " holds no device; is its disk mounted?");
            } else if (failure.isPresent()) {
                warnings.accept(
                        "the device in "
                                + path
                                + " is left out, since it has failed: "
                                + failure.get());
            } else if (lostIndex.isPresent()) {
                warnings.accept(
                        "the device in %s is left out, since its index is missing in %s; is that disk mounted?"
                                .formatted(path, lostIndex.get()));
            } else {
                DeviceConfig config =
                        configuration
                                .device(path, new BootTimeClock())
                                .withNativeDirectory(nativeDirectory);
                devices.add(RocksChunkDevice.open(config, _ -> false));
            }
        } catch (DeviceException e) {
            if (!e.isDeviceBroken()) {
                throw OperatorException.start(e);
            }
            warnings.accept("the device in " + path + " is left out: " + e.getMessage());
        }
    }

    public Survey survey() {
        LinkedHashMap<DeviceId, Long> sizes = new LinkedHashMap<>();
        List<Survey.Replica> replicas = new ArrayList<>();
        for (ChunkDevice device : devices) {
            sizes.put(device.id(), device.space().sizeBytes());
            replicas.addAll(new StoredReplicas(device).survey());
        }
        Optional<StateExport> export = ExportDirectory.newestOf(configuration);
        return new Survey(
                configuration.cluster(),
                configuration.record(0, new UUID(0, 0), sizes),
                key(),
                log(),
                export,
                export.filter(this::isOutdated).isPresent(),
                replicas);
    }

    /** Describes the administrative changes on these disks that a survey would hide. */
    public Optional<String> unsurveyedChanges() {
        DiskExports exports = exports();
        return FormerExport.changesMissingIn(exports.newest(), exports);
    }

    DiskExports exports() {
        return DiskExports.read(
                configuration, devices.stream().map(ChunkDevice::id).collect(Collectors.toSet()));
    }

    /** One disk that has this export, and no sign of a later state, is enough. */
    private boolean isOutdated(StateExport export) {
        return configuration.dataDirectories().stream()
                .map(ExportDirectory::new)
                .filter(disk ->
                        disk.newest(configuration.cluster())
                                .filter(own -> StateExport.BY_AGE.compare(own, export) == 0)
                                .isPresent())
                .allMatch(disk -> disk.isOutdated(export));
    }

    private String key() {
        return configuration.security() instanceof Security.Tls tls
                ? new TlsDirectory(tls.directory())
                        .findNodeKeys()
                        .map(keys -> NodeIdentity.fingerprint(keys.getPublic()))
                        .orElse("")
                : "";
    }

    private Optional<StateExport> log() {
        try {
            // A witness has no disks whose logs could show that its Raft log is outdated.
            if (configuration.layout().isWitness() && Files.exists(files.rejoinMarker())) {
                throw new IOException(
                        "this witness has not rejoined yet, so the log may be an earlier image");
            }
            ControlPlaneRepair repair = repair(configuration, files.raft());
            Optional<StateExport> log = repair.readLog();
            if (log.isPresent()
                    && log.get().state().timeline().divergesFrom(repair.storedTimeline())) {
                throw new IOException("a leader of another history has overwritten it");
            }
            return log;
        } catch (IOException e) {
            warnings.accept("the Raft log in " + files.raft() + " is left out: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Makes this node the only voter of a new generation, which begins with this state. */
    void begin(ControlState state) {
        hasBegun = true;
        try {
            Path draft = files.directory().resolve("raft.draft-" + state.recovery().generation());
            repair(configuration, draft).createLog(state);
            files.setRaftAside();
            Files.move(draft, files.raft(), StandardCopyOption.ATOMIC_MOVE);
            files.delete(files.rejoinMarker());
            files.delete(files.supersededMarker());
        } catch (IOException e) {
            throw files.failure(e);
        }
        devices.forEach(device -> new StoredReplicas(device).adopt(state));
    }

    private static ControlPlaneRepair repair(NodeConfiguration configuration, Path raft) {
        MetadataConfig config =
                new MetadataConfig(
                        configuration.node(),
                        configuration.cluster(),
                        raft,
                        configuration.addresses().raft().toString(),
                        List.of(),
                        false,
                        BootId.read(),
                        MetadataConfig.Timing.DEFAULT,
                        _ -> {},
                        Optional.empty());
        return new ControlPlaneRepair(config, List.of());
    }

    @Override
    public void close() {
        devices.forEach(ChunkDevice::close);
        try (directory) {
            if (!hasBegun) {
                directory.withdrawNewClaim();
            }
        }
    }
}
