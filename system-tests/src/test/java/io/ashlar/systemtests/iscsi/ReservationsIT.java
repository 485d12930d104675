package io.ashlar.systemtests.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Reservations of hosts that are connected to different nodes. {@code SgPersistIT} shows that
 * persistent ones survive a restart of all nodes.
 */
@ExtendWith(WithCluster.class)
@Tag("interfaces")
final class ReservationsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int BLOCK_BYTES = 512;
    private static final int BLOCKS = 8;
    private static final int REGISTER = 0;
    private static final int RESERVE = 1;
    private static final int RELEASE = 2;
    private static final int CLEAR = 3;
    private static final int PREEMPT_AND_ABORT = 5;
    private static final int REGISTER_AND_IGNORE = 6;
    private static final int RESERVE_6 = 0x16;
    private static final int RELEASE_6 = 0x17;
    private static final int READ_KEYS = 0;
    private static final int READ_RESERVATION = 1;
    private static final int RESERVATIONS_PREEMPTED = 0x2A03;
    private static final int REGISTRATIONS_PREEMPTED = 0x2A05;
    private static final int MODE_PARAMETERS_CHANGED = 0x2A01;
    private static final int WRITE_PROTECTED = 0x2700;

    /** A host, by one node. */
    private static final class Host implements AutoCloseable {
        private final IscsiSession session;
        private final int lun;
        private final long key;
        private final List<Integer> attentions = new ArrayList<>();

        Host(DevCluster cluster, int node, String name, int lun, long key) throws Exception {
            this.session =
                    IscsiSession.login(
                            SessionOptions.of(cluster.portal(node), cluster.targetName())
                                    .withInitiatorName("iqn.2026-11.io.ashlar:" + name));
            this.lun = lun;
            this.key = key;
        }

        /** Repeats what is BUSY or told of an attention, as initiators do. */
        ScsiResult run(ScsiCommand command) throws Exception {
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (true) {
                ScsiResult result = session.execute(command, PATIENCE);
                boolean isAttention = result.senseKey() == ScsiResult.UNIT_ATTENTION;
                if (isAttention) {
                    attentions.add(result.asc());
                }
                boolean isAgain = isAttention || result.status() == ScsiResult.BUSY;
                if (!isAgain || System.nanoTime() > deadline) {
                    return result;
                }
                if (!isAttention) {
                    Thread.sleep(50);
                }
            }
        }

        ScsiResult out(int action, int type, long reservationKey, long actionKey) throws Exception {
            byte[] list =
                    ByteBuffer.allocate(24).putLong(reservationKey).putLong(actionKey).array();
            byte[] cdb =
                    ByteBuffer.allocate(16)
                            .put((byte) 0x5F)
                            .put((byte) action)
                            .put((byte) type)
                            .putInt(5, list.length)
                            .array();
            return run(new ScsiCommand(lun, cdb, list, 0));
        }

        void good(int action, int type, long reservationKey, long actionKey) throws Exception {
            ScsiResult result = out(action, type, reservationKey, actionKey);
            assertThat(result.isGood()).as("action %s: %s", action, result).isTrue();
        }

        /** Sends a command that has only an operation code. */
        int statusOf(int opcode) throws Exception {
            byte[] cdb = new byte[16];
            cdb[0] = (byte) opcode;
            return run(new ScsiCommand(lun, cdb, new byte[0], 0)).status();
        }

        void register() throws Exception {
            good(REGISTER_AND_IGNORE, 0, 0, key);
        }

        ByteBuffer in(int action) throws Exception {
            byte[] cdb =
                    ByteBuffer.allocate(16)
                            .put((byte) 0x5E)
                            .put((byte) action)
                            .putShort(7, (short) 1024)
                            .array();
            ScsiResult result = run(new ScsiCommand(lun, cdb, new byte[0], 1024));
            assertThat(result.isGood()).as("%s", result).isTrue();
            return ByteBuffer.wrap(result.dataIn());
        }

        boolean reads() throws Exception {
            return isDone(run(ScsiCommand.read(lun, 0, BLOCKS, BLOCK_BYTES)));
        }

        boolean writes(int value) throws Exception {
            byte[] data = new byte[BLOCKS * BLOCK_BYTES];
            Arrays.fill(data, (byte) value);
            return isDone(run(ScsiCommand.write(lun, 0, data, BLOCK_BYTES)));
        }

        /** MODE SELECT (6) of the control page, with SWP or without. */
        void protect(boolean isOn) throws Exception {
            byte[] list = new byte[16];
            list[4] = 0x0A;
            list[5] = 0x0A;
            list[7] = 0x10;
            list[8] = (byte) (isOn ? 0x08 : 0);
            list[9] = 0x40;
            byte[] cdb = {0x15, 0x10, 0, 0, (byte) list.length, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};
            ScsiResult result = run(new ScsiCommand(lun, cdb, list, 0));
            assertThat(result.isGood()).as("%s", result).isTrue();
        }

        /** Asks until it is told: what one host does, others hear of by their next command. */
        void awaitAttention(int code) throws Exception {
            Waiting.until(
                    "%s is told of %04xh".formatted(session, code),
                    PATIENCE,
                    () -> {
                        run(ScsiCommand.testUnitReady(lun));
                        return attentions.contains(code);
                    },
                    () -> "it was told of " + attentions);
        }

        private static boolean isDone(ScsiResult result) {
            assertThat(result.status())
                    .as("%s", result)
                    .isIn(
                            ScsiResult.GOOD,
                            ScsiResult.RESERVATION_CONFLICT,
                            ScsiResult.CHECK_CONDITION);
            if (result.status() == ScsiResult.CHECK_CONDITION) {
                assertThat(result.asc()).as("%s", result).isEqualTo(WRITE_PROTECTED);
            }
            return result.isGood();
        }

        @Override
        public void close() {
            session.close();
        }
    }

    @Test
    void eachTypeHoldsOnEveryNode(DevCluster cluster) throws Exception {
        // Protects F4: what one node answered, all others keep from that moment on.
        int lun = cluster.volume("reserved", "64MiB");
        for (int type : new int[] {1, 3, 5, 6, 7, 8}) {
            try (Host holder = new Host(cluster, 1, "holder", lun, 0xA1);
                    Host registrant = new Host(cluster, 2, "registrant", lun, 0xB2);
                    Host stranger = new Host(cluster, 3, "stranger", lun, 0xC3)) {
                holder.register();
                registrant.register();
                holder.good(RESERVE, type, 0xA1, 0);
                boolean isExclusive = type == 3 || type == 6 || type == 8;
                boolean isShared = type >= 5;
                assertThat(stranger.writes(1)).as("type %s", type).isFalse();
                assertThat(stranger.reads()).as("type %s", type).isEqualTo(!isExclusive);
                assertThat(registrant.writes(2)).as("type %s", type).isEqualTo(isShared);
                assertThat(registrant.reads())
                        .as("type %s", type)
                        .isEqualTo(isShared || !isExclusive);
                assertThat(holder.writes(3)).isTrue();
                assertThat(holder.reads()).isTrue();
                assertThat(stranger.in(READ_RESERVATION).get(21)).isEqualTo((byte) type);
                holder.good(RELEASE, type, 0xA1, 0);
                assertThat(stranger.writes(4)).isTrue();
                registrant.good(CLEAR, 0, 0xB2, 0);
                assertThat(stranger.in(READ_KEYS).getInt(4)).isZero();
                assertThat(holder.reads()).isTrue();
            }
        }
    }

    @Test
    void reserve6HoldsOnEveryNodeUntilReleaseResetOrDisconnect(DevCluster cluster)
            throws Exception {
        // Protects hosts that lock a whole volume, as ESXi does without COMPARE AND WRITE.
        int lun = cluster.volume("reserve6", "64MiB");
        try (Host first = new Host(cluster, 1, "first", lun, 0);
                Host second = new Host(cluster, 2, "second", lun, 0)) {
            assertThat(first.statusOf(RESERVE_6)).isEqualTo(ScsiResult.GOOD);
            for (int owner = 1; owner <= DevCluster.NODES; owner++) {
                cluster.own(owner, "reserve6");
                assertReserved(first, second);
            }
            assertThat(first.statusOf(RELEASE_6)).isEqualTo(ScsiResult.GOOD);
            assertThat(second.statusOf(RESERVE_6)).isEqualTo(ScsiResult.GOOD);
            assertReserved(second, first);

            first.session.reset(lun, PATIENCE);
            assertThat(first.statusOf(RESERVE_6)).isEqualTo(ScsiResult.GOOD);
            assertReserved(first, second);

            first.session.close();
            Waiting.until(
                    "the reservation ends with its session", PATIENCE, () -> second.writes(3));
        }
    }

    private static void assertReserved(Host holder, Host other) throws Exception {
        // A RELEASE from another host succeeds and has no effect.
        assertThat(other.statusOf(RELEASE_6)).isEqualTo(ScsiResult.GOOD);
        assertThat(other.statusOf(RESERVE_6)).isEqualTo(ScsiResult.RESERVATION_CONFLICT);
        assertThat(other.writes(1)).isFalse();
        assertThat(other.reads()).isFalse();
        assertThat(holder.writes(2)).isTrue();
        assertThat(holder.reads()).isTrue();
    }

    @Test
    void aVolumeThatOneHostProtectsIsWrittenByNone(DevCluster cluster) throws Exception {
        // Protects who relies on SWP: it holds by every node, at every owner, and is told.
        int lun = cluster.volume("protected", "64MiB");
        try (Host keeper = new Host(cluster, 1, "keeper", lun, 0xA1);
                Host other = new Host(cluster, 2, "other", lun, 0xB2)) {
            assertThat(other.writes(1)).isTrue();
            keeper.protect(true);
            assertThat(other.writes(2)).isFalse();
            assertThat(keeper.writes(3)).isFalse();
            assertThat(other.reads()).isTrue();
            cluster.own(3, "protected");
            assertThat(other.writes(4)).isFalse();
            other.awaitAttention(MODE_PARAMETERS_CHANGED);
            assertThat(keeper.attentions).doesNotContain(MODE_PARAMETERS_CHANGED);
            other.protect(false);
            assertThat(keeper.writes(5)).isTrue();
            keeper.protect(true);
            cluster.api(1).change("DELETE", "/v1/volumes/protected/write-protection", "");
            // The owner may hear of it a moment later.
            Waiting.until("the volume is writable again", PATIENCE, () -> other.writes(6));
        }
    }

    @Test
    void whoIsPreemptedIsShutOutAndTold(DevCluster cluster) throws Exception {
        // Protects fencing by hosts: after the answer nothing of the preempted takes effect.
        int lun = cluster.volume("preempted", "64MiB");
        try (Host holder = new Host(cluster, 2, "holder", lun, 0xA1);
                Host other = new Host(cluster, 3, "other", lun, 0xB2)) {
            holder.register();
            other.register();
            other.good(RESERVE, 5, 0xB2, 0);
            assertThat(holder.writes(1)).isTrue();
            holder.good(PREEMPT_AND_ABORT, 5, 0xA1, 0xB2);
            assertThat(other.writes(2)).isFalse();
            other.awaitAttention(REGISTRATIONS_PREEMPTED);
            assertThat(other.out(RESERVE, 5, 0xB2, 0).status())
                    .isEqualTo(ScsiResult.RESERVATION_CONFLICT);
            cluster.own(3, "preempted");
            assertThat(other.writes(3)).isFalse();
            assertThat(holder.writes(4)).isTrue();
            other.good(REGISTER, 0, 0, 0xB2);
            assertThat(other.writes(5)).isTrue();
            holder.good(CLEAR, 0, 0xA1, 0);
            other.awaitAttention(RESERVATIONS_PREEMPTED);
        }
    }
}
