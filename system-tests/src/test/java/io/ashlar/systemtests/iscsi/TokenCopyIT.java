package io.ashlar.systemtests.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.WithCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Copies by token (ODX) between volumes of real processes. A program that somebody else wrote does
 * the same in {@code ScsiToolsIT}.
 */
@ExtendWith(WithCluster.class)
@Tag("interfaces")
final class TokenCopyIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int BLOCK_BYTES = 512;
    private static final int MIB = 1 << 20;

    /** What one write of the tests takes. */
    private static final int STEP = 4 * MIB;

    private static final int COPIED = 64 * MIB;
    private static final int POPULATE = 0x10;
    private static final int WRITE = 0x11;
    private static final int LIST_ID = 0x107;
    private static final int DATA_UNDERRUN = 0x0D04;

    /** A host, by one node. */
    private static final class Host implements AutoCloseable {
        private final IscsiSession session;

        Host(DevCluster cluster, int node, String name) throws Exception {
            this.session =
                    IscsiSession.login(
                            SessionOptions.of(cluster.portal(node), cluster.targetName())
                                    .withInitiatorName("iqn.2026-11.io.ashlar:" + name));
        }

        /** Repeats what is BUSY or told of an attention, as initiators do. */
        ScsiResult run(ScsiCommand command) throws Exception {
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (true) {
                ScsiResult result = session.execute(command, PATIENCE);
                boolean isBusy = result.status() == ScsiResult.BUSY;
                boolean isAgain = isBusy || result.senseKey() == ScsiResult.UNIT_ATTENTION;
                if (!isAgain || System.nanoTime() > deadline) {
                    return result;
                }
                if (isBusy) {
                    Thread.sleep(50);
                }
            }
        }

        /** Fills bytes with numbers that follow from where they are, and from {@code seed}. */
        void fill(int lun, int from, int bytes, int seed) throws Exception {
            for (int at = from; at < from + bytes; at += STEP) {
                ScsiResult result =
                        run(
                                ScsiCommand.write(
                                        lun,
                                        at / BLOCK_BYTES,
                                        contents(at, STEP, seed),
                                        BLOCK_BYTES));
                assertThat(result.isGood()).as("%s", result).isTrue();
            }
        }

        byte[] read(int lun, int from, int bytes) throws Exception {
            ScsiResult result =
                    run(
                            ScsiCommand.read(
                                    lun, from / BLOCK_BYTES, bytes / BLOCK_BYTES, BLOCK_BYTES));
            assertThat(result.isGood()).as("%s", result).isTrue();
            return result.dataIn();
        }

        ScsiResult token(int lun, int action, byte[] list) throws Exception {
            byte[] cdb =
                    ByteBuffer.allocate(16)
                            .put((byte) 0x83)
                            .put((byte) action)
                            .putInt(6, LIST_ID)
                            .putInt(10, list.length)
                            .array();
            return run(new ScsiCommand(lun, cdb, list, 0));
        }

        ByteBuffer information(int lun) throws Exception {
            byte[] cdb =
                    ByteBuffer.allocate(16)
                            .put((byte) 0x84)
                            .put((byte) 0x07)
                            .putInt(2, LIST_ID)
                            .putInt(10, 1024)
                            .array();
            ScsiResult result = run(new ScsiCommand(lun, cdb, new byte[0], 1024));
            assertThat(result.isGood()).as("%s", result).isTrue();
            return ByteBuffer.wrap(result.dataIn());
        }

        /** A token for two ranges that follow each other, the second one first. */
        byte[] populate(int lun, int bytes) throws Exception {
            int half = bytes / 2 / BLOCK_BYTES;
            ByteBuffer list = ByteBuffer.allocate(48);
            list.putShort((short) 46).putShort(14, (short) 32);
            list.position(16).putLong(half).putInt(half).putInt(0).putLong(0).putInt(half);
            ScsiResult result = token(lun, POPULATE, list.array());
            assertThat(result.isGood()).as("%s", result).isTrue();
            ByteBuffer told = information(lun);
            assertThat(told.getInt(32)).as("length of the token's descriptor").isEqualTo(514);
            return Arrays.copyOfRange(told.array(), 38, 550);
        }

        /** Copies all of it, by as many commands as it takes; their number. */
        int copy(int lun, byte[] token, int bytes) throws Exception {
            long blocks = bytes / BLOCK_BYTES;
            int commands = 0;
            for (long done = 0; done < blocks; commands++) {
                ByteBuffer list = ByteBuffer.allocate(552);
                list.putShort((short) 550).position(8).putLong(done).put(token);
                list.position(534).putShort((short) 16).putLong(done).putInt((int) (blocks - done));
                ScsiResult result = token(lun, WRITE, list.array());
                boolean isPart = result.asc() == DATA_UNDERRUN;
                assertThat(result.isGood() || isPart).as("%s", result).isTrue();
                long written = information(lun).getLong(16);
                assertThat(written).isPositive();
                assertThat(result.isGood()).isEqualTo(done + written == blocks);
                done += written;
            }
            return commands;
        }

        @Override
        public void close() {
            session.close();
        }
    }

    private static byte[] contents(int from, int bytes, int seed) {
        ByteBuffer data = ByteBuffer.allocate(bytes);
        for (int at = from; data.hasRemaining(); at += 8) {
            data.putInt(at).putInt(seed);
        }
        return data.array();
    }

    private static void check(Host host, int lun, int seed) throws Exception {
        for (int at = 0; at < COPIED; at += STEP) {
            int from = (at + COPIED / 2) % COPIED;
            assertThat(Arrays.equals(host.read(lun, at, STEP), contents(from, STEP, seed)))
                    .as("what was copied to %s", at)
                    .isTrue();
        }
    }

    @Test
    void aCopyHasWhatWasThereWhenItsTokenWasMade(DevCluster cluster) throws Exception {
        // Protects files that are copied while they are in use.
        int source = cluster.volume("token-from", "128MiB");
        int target = cluster.volume("token-to", "128MiB");
        cluster.own(1, "token-from");
        cluster.own(2, "token-to");
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger rounds = new AtomicInteger();
        try (Host host = new Host(cluster, 3, "copier");
                Host writer = new Host(cluster, 1, "writer")) {
            host.fill(source, 0, COPIED, 7);
            byte[] token = host.populate(source, COPIED);
            writer.fill(source, 0, STEP, 100);
            Thread overwriting =
                    Thread.ofPlatform()
                            .start(() -> {
                                try {
                                    while (!isOver.get()) {
                                        writer.fill(
                                                source, 0, COPIED, 100 + rounds.incrementAndGet());
                                    }
                                } catch (Exception e) {
                                    throw new IllegalStateException("the host cannot write", e);
                                }
                            });
            long begun = System.nanoTime();
            int commands = host.copy(target, token, COPIED);
            long millis = (System.nanoTime() - begun) / 1_000_000;
            isOver.set(true);
            overwriting.join(PATIENCE);
            assertThat(rounds.get()).isPositive();
            check(host, target, 7);
            System.out.printf(
                    "64 MiB copied by token in %d ms by %d commands, under a host's writes%n",
                    millis, commands);
            assertThat(cluster.ashlarJson(1, "snapshot", "list", "token-from").size())
                    .as("snapshots that an administrator sees")
                    .isZero();
        }
    }

    @Test
    void aTokenOutlivesTheNodeThatMadeIt(DevCluster cluster) throws Exception {
        // Protects long copies from the failure of any node.
        int source = cluster.volume("survivor-from", "128MiB");
        int target = cluster.volume("survivor-to", "128MiB");
        cluster.own(3, "survivor-from");
        cluster.own(1, "survivor-to");
        byte[] token;
        try (Host host = new Host(cluster, 3, "first")) {
            host.fill(source, 0, COPIED, 8);
            token = host.populate(source, COPIED);
            host.fill(source, 0, COPIED, 9);
        }
        cluster.killNode(3);
        try (Host host = new Host(cluster, 1, "second")) {
            host.copy(target, token, COPIED);
            check(host, target, 8);
            assertThat(Arrays.equals(host.read(source, 0, STEP), contents(0, STEP, 9))).isTrue();
        } finally {
            cluster.startNode(3);
            cluster.awaitHealthy();
        }
        cluster.assertReplicasEqual();
    }
}
