package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.time.WallClock;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entries of a node's metadata directory that a rejoin or a recovery changes. Failures are
 * thrown as {@link OperatorException}.
 */
public record MetadataFiles(Path directory) {
    private static final Pattern SUCCESSOR = Pattern.compile("(\\d{1,18}) (\\d{1,5}) (\\S+)");

    /**
     * A generation that the node waits for.
     *
     * @param founder a node of it
     */
    record Successor(long generation, Optional<Voter> founder) {}

    public Path raft() {
        return directory.resolve("raft");
    }

    /**
     * Written by {@code ashlar node rejoin}, or by a node that went back in time; deleted when the
     * node has registered.
     */
    Path rejoinMarker() {
        return directory.resolve("rejoin");
    }

    private Path supersededMarker() {
        return directory.resolve("superseded");
    }

    /** The first state of a new generation, from {@code ashlar recovery start}. */
    Path recoveredState() {
        return directory.resolve("recovered-state");
    }

    /** Gives the file to the node's user. */
    void writeRecoveredState(ControlState state) {
        change(() -> {
            byte[] bytes = RecoveryFiles.encode(new StateExport(state, 0, 0));
            DurableFile.write(recoveredState(), bytes, DurableFile.PRIVATE);
            Files.getFileAttributeView(
                            recoveredState(),
                            FileOwnerAttributeView.class,
                            LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(directory));
        });
    }

    boolean mustRejoin() {
        return Files.exists(rejoinMarker()) || Files.exists(supersededMarker());
    }

    /** From now on the node starts only to rejoin, in that generation or a later one. */
    void supersede(long generation, Voter founder) {
        write(
                supersededMarker(),
                generation + " " + founder.node().value() + " " + founder.raftAddress());
    }

    /** A marker without contents stands for any recovery. */
    Optional<Successor> superseded() {
        Matcher text = SUCCESSOR.matcher(read(supersededMarker()));
        if (!text.matches()) {
            return Optional.of(new Successor(1, Optional.empty()))
                    .filter(_ -> Files.exists(supersededMarker()));
        }
        var founder = new Voter(new NodeId(Integer.parseInt(text.group(2))), text.group(3));
        return Optional.of(new Successor(Long.parseLong(text.group(1)), Optional.of(founder)));
    }

    void deleteMarkers() {
        delete(rejoinMarker());
        delete(supersededMarker());
    }

    /** The timeline of a device that is foreign to its own generation. */
    Optional<Timeline> divergence(DeviceId device, long generation) {
        return Optional.of(ControlPlaneRepair.timelineIn(divergenceDirectory(device, generation)))
                .filter(stored -> !stored.equals(Timeline.NONE))
                .map(Timeline::ended);
    }

    private Path divergenceDirectory(DeviceId device, long generation) {
        return directory.resolve("diverged-" + generation + "-" + device);
    }

    /** Timelines are trimmed, so a divergence would not be detected for ever without this. */
    void noteDivergence(Inventory.Device device) {
        Path record = divergenceDirectory(device.id(), device.stamp().generation());
        change(() ->
                ControlPlaneRepair.storeTimeline(
                        Files.createDirectories(record), device.timeline()));
    }

    /** Leaves no Raft directory. The former one is kept. */
    void setRaftAside() {
        Path aside = directory.resolve("raft.before-" + WallClock.system().millis());
        if (Files.exists(raft())) {
            change(() -> Files.move(raft(), aside, StandardCopyOption.ATOMIC_MOVE));
        }
        delete(directory.resolve(NodeConfiguration.BOOTSTRAP_MARKER));
    }

    /** Empty if the marker does not exist. */
    String read(Path marker) {
        try {
            return Files.exists(marker) ? Files.readString(marker) : "";
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void write(Path marker, String text) {
        change(() ->
                DurableFile.write(
                        marker, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE));
    }

    void delete(Path file) {
        change(() -> Files.deleteIfExists(file));
    }

    interface Change {
        void run() throws IOException;
    }

    /** Also fsyncs the directory. */
    void change(Change change) {
        try {
            change.run();
            DurableFile.fsyncDirectory(directory);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private OperatorException failure(IOException e) {
        return OperatorException.start(
                directory + " cannot be used: " + Reason.of(e) + "; check its disk and mode", e);
    }
}
