package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.ReplicatedStateMachine;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.wire.EntryCodec;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The traps of Ratis, each as it was met: silent ends, poisoned entries, formatted directories. */
@Tag("cluster")
class RatisEngineIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int SNAPSHOT_ENTRIES = 200;

    /** None that connections come from: other tests make some meanwhile. */
    private static final String IP = "127.71.0.1";

    @TempDir Path directory;
    private final UUID cluster = UUID.randomUUID();
    private final int port = freePort();
    private final ConcurrentLinkedQueue<String> halts = new ConcurrentLinkedQueue<>();
    private final TextMachine machine = new TextMachine();

    @Test
    void anEntryThatCannotBeReadIsKeptOutOfTheLog() {
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            assertThatThrownBy(() -> engine.propose(bytes("poison"), TIMEOUT).join())
                    .hasCauseInstanceOf(EngineException.class)
                    .hasMessageContaining("poison");
            engine.propose(bytes("good"), TIMEOUT).join();
            assertThat(machine.text).isEqualTo("good");
            assertThat(halts).isEmpty();
        }
    }

    @Test
    void anEntryThatCannotBeAppliedEndsTheProcess() {
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            engine.propose(bytes("bomb"), TIMEOUT);
            await().atMost(20, TimeUnit.SECONDS).until(() -> !halts.isEmpty());
            assertThat(halts).hasSize(1).first().asString().contains("bomb");
        }
        assertThat(halts).hasSize(1);
    }

    @Test
    void anOrderlyCloseIsNoHaltAndTheLogIsThereAgain() {
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            engine.propose(bytes("a"), TIMEOUT).join();
            engine.snapshotNow().join();
            engine.propose(bytes("b"), TIMEOUT).join();
        }
        machine.text = "";
        try (RatisEngine engine = start(false)) {
            awaitLeader(engine);
            engine.readBarrier(TIMEOUT).join();
            assertThat(machine.text).isEqualTo("ab");
            assertThat(engine.status().voters()).hasSize(1);
        }
        assertThat(halts).isEmpty();
    }

    @Test
    void theLogIsKeptWhileTheStateCannotBeSaved() {
        machine.isUnsavable = true;
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            propose(engine, SNAPSHOT_ENTRIES + 10);
            assertThat(engine.status().snapshotIndex()).isEqualTo(-1);
            assertThat(machine.saves).as("attempts").hasValue(1);
        }
        machine.text = "";
        try (RatisEngine engine = start(false)) {
            awaitLeader(engine);
            engine.readBarrier(TIMEOUT).join();
            assertThat(machine.text).hasSize(SNAPSHOT_ENTRIES + 10);
            machine.isUnsavable = false;
            propose(engine, RatisStateMachine.SAVE_RETRY_ENTRIES + 1);
            await().atMost(20, TimeUnit.SECONDS).until(() -> engine.status().snapshotIndex() > 0);
        }
        assertThat(halts).isEmpty();
    }

    @Test
    void aLogOfSeveralSegmentsIsPurgedAndReplayed() throws IOException {
        byte[] largest = bytes("L".repeat(EntryCodec.ENTRY_BYTES_MAX));
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            engine.propose(largest, TIMEOUT).join();
            propose(engine, 2 * SNAPSHOT_ENTRIES + 10);
            await().atMost(20, TimeUnit.SECONDS).until(() -> !hasFirstSegment());
            for (int i = 0; i < 3; i++) {
                engine.propose(largest, TIMEOUT).join();
                propose(engine, 1);
            }
            machine.isUnsavable = true; // so that the restart must read these from the log
        }
        String written = machine.text;
        TextMachine replayed = new TextMachine();
        StoredLog.replay(config(false), replayed::apply, replayed::load);
        assertThat(replayed.text.equals(written)).as("the replayed text is the same").isTrue();

        machine.text = "";
        try (RatisEngine engine = start(false)) {
            awaitLeader(engine);
            assertThat(machine.text.equals(written)).as("the text is the same").isTrue();
        }
        assertThat(halts).isEmpty();
    }

    private boolean hasFirstSegment() {
        File segments = directory.resolve("raft/" + cluster + "/current").toFile();
        return Stream.of(segments.list()).anyMatch(name -> name.matches("log_(0-.*|inprogress_0)"));
    }

    private static void propose(RatisEngine engine, int entries) {
        for (int i = 0; i < entries; i++) {
            engine.propose(bytes("a"), TIMEOUT).join();
        }
    }

    @Test
    void aViewMayBeLargerThanOtherMessages() throws IOException {
        machine.text = "v".repeat(40 << 20);
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);

            assertThat(
                            new RemoteLog(config(true))
                                    .viewOf(new Voter(new NodeId(1), IP + ":" + port))
                                    .length)
                    .isEqualTo(40 << 20);
        }
    }

    @Test
    void aLogThatIsGoneIsNotFormattedAgain() throws IOException {
        start(true).close();
        try (Stream<Path> files = Files.walk(directory.resolve("raft"))) {
            for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        assertThatThrownBy(() -> start(true))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("has lost its log");
    }

    @Test
    void aLogWithoutItsIdentityIsNotTaken() throws IOException {
        start(true).close();
        Files.delete(directory.resolve("identity"));
        assertThatThrownBy(() -> start(true))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("not its identity file");
    }

    @Test
    void aDirectoryThatIsInUseIsRefused() {
        try (RatisEngine engine = start(true)) {
            awaitLeader(engine);
            assertThatThrownBy(() -> start(false))
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("is in use by another process");
            engine.propose(bytes("still here"), TIMEOUT).join();
        }
    }

    private RatisEngine start(boolean bootstrap) {
        return RatisEngine.start(config(bootstrap), machine);
    }

    private EngineConfig config(boolean bootstrap) {
        return new EngineConfig(
                new NodeId(1),
                IP + ":" + port,
                cluster,
                directory,
                List.of(new Voter(new NodeId(1), IP + ":" + port)),
                bootstrap,
                new UUID(1, 1),
                new EngineConfig.Timing(
                        Duration.ofMillis(300), Duration.ofMillis(600), SNAPSHOT_ENTRIES, 100),
                halts::add,
                Optional.empty());
    }

    private static void awaitLeader(RatisEngine engine) {
        await().atMost(30, TimeUnit.SECONDS)
                .until(() ->
                        engine.readBarrier(TIMEOUT).handle((_, error) -> error == null).join());
        assertThat(engine.status().role()).isEqualTo(EngineStatus.Role.LEADER);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(IP))) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Appends texts; refuses "poison" at the door, and fails on "bomb". */
    static final class TextMachine implements ReplicatedStateMachine {
        private final AtomicInteger saves = new AtomicInteger();
        private volatile String text = "";
        private volatile boolean isUnsavable;

        @Override
        public void check(ByteBuffer entry) {
            if (StandardCharsets.UTF_8.decode(entry).toString().equals("poison")) {
                throw new WireFormatException("poison");
            }
        }

        @Override
        public void apply(long term, long index, ByteBuffer entry) {
            String word = StandardCharsets.UTF_8.decode(entry).toString();
            if (word.equals("bomb")) {
                throw new WireFormatException("bomb");
            }
            text = text + word;
        }

        @Override
        public byte[] save() {
            saves.incrementAndGet();
            if (isUnsavable) {
                throw new WireFormatException("unsavable");
            }
            return bytes(text);
        }

        @Override
        public byte[] view() {
            return bytes(text);
        }

        @Override
        public void load(byte[] snapshot) {
            text = new String(snapshot, StandardCharsets.UTF_8);
        }
    }
}
