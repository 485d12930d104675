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
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** The timeline of a device that is foreign to its own generation; otherwise it is empty. */
    Timeline divergence(DeviceId device, long generation) {
        return ControlPlaneRepair.timelineIn(divergenceDirectory(device, generation));
    }

    private Path divergenceDirectory(DeviceId device, long generation) {
        return directory.resolve("diverged-" + generation + "-" + device);
    }

    /** Timelines are trimmed, so a divergence would not be detected for ever without this. */
    void noteDivergence(Inventory.Device device) {
        try {
            Path record = divergenceDirectory(device.id(), device.stamp().generation());
            ControlPlaneRepair.storeTimeline(Files.createDirectories(record), device.timeline());
            DurableFile.fsyncDirectory(directory);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    boolean hasDiverged(Inventory.Device device, long generation) {
        return Files.exists(divergenceDirectory(device.id(), generation));
    }

    /** Leaves no Raft directory. The former one is kept. */
    void setRaftAside() {
        try {
            if (Files.exists(raft())) {
                Files.move(
                        raft(),
                        directory.resolve("raft.before-" + WallClock.system().millis()),
                        StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw failure(e);
        }
        delete(directory.resolve(NodeConfiguration.BOOTSTRAP_MARKER));
    }

    /** Empty if the marker does not exist. */
    String read(Path marker) {
        try {
            return Files.exists(marker)
                    ? Files.readString(marker, StandardCharsets.ISO_8859_1)
                    : "";
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void write(Path marker, String text) {
        try {
            DurableFile.write(
                    marker, text.getBytes(StandardCharsets.ISO_8859_1), DurableFile.PRIVATE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Also fsyncs the directory, and with it earlier renames. */
    void delete(Path file) {
        try {
            Files.deleteIfExists(file);
            DurableFile.fsyncDirectory(directory);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    OperatorException failure(IOException e) {
        return OperatorException.start(
                directory + " cannot be written: " + Reason.of(e) + "; check its disk and mode", e);
    }
}
