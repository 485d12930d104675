package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.engine.ReplicatedStateMachine;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that gets the state from its leader deletes the one that it had, and the log with it. Here
 * the power goes, or the process ends, at each point of that.
 */
class ReceivedSnapshotsTest {
    @TempDir Path directory;
    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final List<String> failures = new ArrayList<>();
    private Path root = Path.of("");
    private Path arriving = Path.of("");

    @BeforeEach
    void receive() throws IOException {
        root = Files.createDirectories(directory.resolve("group"));
        Path snapshots = Files.createDirectories(root.resolve("sm"));
        write(snapshots, "snapshot.1_10", "old");
        for (Path file : list(snapshots)) {
            disk.sync(file);
        }
        disk.sync(snapshots);
        disk.sync(root);
    }

    @Test
    void theReceivedStateOutlivesAPowerCutRightAfterTheFormerOneIsDeleted() throws IOException {
        // Protects a node's whole control state: the log that led to it goes at the same time.
        Machine machine = new Machine();
        RatisStateMachine running = start(root, machine);
        assertThat(machine.state).isEqualTo("old");
        arrive("new");
        running.pause();
        replaceAsRatisDoes();
        assertThat(stateAfter(disk.cut(root, directory.resolve("cut")))).isEqualTo("new");
    }

    @Test
    void theReceivedStateOutlivesAPowerCutWhenItIsLoaded() throws IOException {
        Machine machine = new Machine();
        RatisStateMachine running = start(root, machine);
        arrive("new");
        running.pause();
        replaceAsRatisDoes();
        running.reinitialize();
        assertThat(machine.state).isEqualTo("new");
        assertThat(list(root.resolve("received"))).as("second names").isEmpty();
        assertThat(stateAfter(disk.cut(root, directory.resolve("cut")))).isEqualTo("new");
    }

    @Test
    void aProcessThatEndsWhileNothingIsInPlaceFindsTheReceivedState() throws IOException {
        // Between its two renames Ratis has no directory of snapshots at all.
        RatisStateMachine running = start(root, new Machine());
        arrive("new");
        running.pause();
        Files.move(root.resolve("sm"), root.resolve("sm.tmp"));
        assertThat(stateAfter(root)).isEqualTo("new");
        assertThat(failures).isEmpty();
    }

    @Test
    void whatHasNotArrivedWholeIsNotTaken() throws IOException {
        RatisStateMachine running = start(root, new Machine());
        arrive("ne");
        Files.delete(MD5FileUtil.getDigestFileForFile(snapshot(arriving).toFile()).toPath());
        running.pause();
        assertThat(stateAfter(root)).isEqualTo("old");
    }

    private void arrive(String state) throws IOException {
        arriving = Files.createDirectories(root.resolve("tmp").resolve("snapshot-request"));
        write(arriving, snapshot(arriving).getFileName().toString(), state);
    }

    private static Path snapshot(Path in) {
        return in.resolve("snapshot.1_50");
    }

    private void replaceAsRatisDoes() throws IOException {
        Path former = Files.move(root.resolve("sm"), root.resolve("sm.tmp"));
        Files.move(arriving, root.resolve("sm"));
        delete(former);
    }

    private String stateAfter(Path restarted) throws IOException {
        Machine machine = new Machine();
        start(restarted, machine);
        return machine.state;
    }

    private static void write(Path in, String name, String state) throws IOException {
        Path file = Files.writeString(in.resolve(name), state);
        MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
    }

    private static List<Path> list(Path of) throws IOException {
        if (!Files.isDirectory(of)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(of)) {
            return entries.toList();
        }
    }

    private static void delete(Path tree) throws IOException {
        for (Path entry : list(tree)) {
            delete(entry);
        }
        Files.delete(tree);
    }

    private RatisStateMachine start(Path at, Machine machine) throws IOException {
        RatisStateMachine started =
                new RatisStateMachine(
                        machine, -1, _ -> Optional.empty(), () -> {}, failures::add, _ -> {}, disk);
        RaftServer server =
                (RaftServer)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {RaftServer.class},
                                (_, method, _) ->
                                        method.getName().equals("getId")
                                                ? RaftPeerId.valueOf("node1")
                                                : null);
        Path current = Files.createDirectories(at.resolve("current"));
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
        try (RaftStorage storage =
                RaftStorage.newBuilder()
                        .setDirectory(at.toFile())
                        .setOption(StartupOption.RECOVER)
                        .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                        .build()) {
            storage.initialize();
            started.initialize(server, RaftGroupId.valueOf(new UUID(1, 1)), storage);
        }
        return started;
    }

    /**
     * Forgets at a power cut what was not synced: contents of files, and names in directories. What
     * was deleted is gone, synced or not.
     */
    private static final class ForgetfulDisk implements ReceivedSnapshots.Disk {
        private final Map<Object, byte[]> contents = new HashMap<>();
        private final Map<Object, Map<String, Object>> names = new HashMap<>();

        @Override
        public void sync(Path path) throws IOException {
            if (Files.isDirectory(path)) {
                Map<String, Object> entries = new TreeMap<>();
                for (Path entry : list(path)) {
                    entries.put(entry.getFileName().toString(), key(entry));
                }
                names.put(key(path), entries);
            } else {
                contents.put(key(path), Files.readAllBytes(path));
            }
        }

        Path cut(Path from, Path to) throws IOException {
            Files.createDirectories(to);
            Map<String, Object> synced = names.getOrDefault(key(from), Map.of());
            for (Path entry : list(from)) {
                String name = entry.getFileName().toString();
                if (!key(entry).equals(synced.get(name))) {
                    continue;
                }
                if (Files.isDirectory(entry)) {
                    cut(entry, to.resolve(name));
                } else {
                    Files.write(to.resolve(name), contents.getOrDefault(key(entry), new byte[0]));
                }
            }
            return to;
        }

        /** Names the file, whatever it is called. */
        private static Object key(Path path) throws IOException {
            return Files.getAttribute(path, "unix:ino");
        }
    }

    /** Its state is what was loaded. */
    private static final class Machine implements ReplicatedStateMachine {
        private String state = "";

        @Override
        public void check(ByteBuffer entry) {}

        @Override
        public void apply(long term, long index, ByteBuffer entry) {}

        @Override
        public byte[] save() {
            return state.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public void load(byte[] snapshot) {
            state = new String(snapshot, StandardCharsets.UTF_8);
        }
    }
}
