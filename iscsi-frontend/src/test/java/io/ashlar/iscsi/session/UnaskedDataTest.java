package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.time.WallClock;
import io.ashlar.iscsi.RamVolumeService;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.DataInPdu;
import io.ashlar.iscsi.pdu.NopOutPdu;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.RejectPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.memory.MemoryBudget;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Data that initiators send without being asked: whoever logs in can do that, proved or not. */
final class UnaskedDataTest {
    private static final int FIRST_BURST = 16_384;
    private static final int BUSY = 8;
    private static final int TASK_SET_FULL = 0x28;
    private static final byte[] NONE = new byte[0];
    private static final byte[] BLOCK = new byte[512];
    private static final String WRITE_1 = "2a 00 00000000 00 0001 00";
    private static final String WRITE_32 = "2a 00 00000000 00 0020 00";
    private static final String WRITE_64 = "2a 00 00000000 00 0040 00";
    private static final String READ_1 = "28 00 00000000 00 0001 00";

    private final ManualShard shard = new ManualShard();
    private final RamVolumeService volumes = Initiator.volumes();

    private TargetContext target(long budgetBytes) {
        return new TargetContext(
                Initiator.TARGET,
                volumes,
                Initiator.LIMITS,
                Initiator.LOGIN,
                new SessionRegistry(),
                new MemoryBudget(budgetBytes),
                Nonces.system(),
                WallClock.system(),
                SessionRules.ALL);
    }

    private Initiator session(TargetContext target, String... keys) {
        return Initiator.loggedIn(target, shard, keys);
    }

    /** Protects the heap: headers of writes to nowhere hold nothing, however much they announce. */
    @Test
    void writesToAUnitThatIsNotThereHoldNoMemory() {
        TargetContext target = target(1);
        Initiator initiator = session(target, "InitialR2T", "No");
        initiator.unit = 5;
        int task = initiator.command(WRITE_32, FIRST_BURST, false, true, false, BLOCK);
        assertThat(initiator.answers).isEmpty();
        initiator.dataOut(task, Bhs.RESERVED_TAG, 0, 512, true, BLOCK);
        Initiator.Answer answer = initiator.answers.peek();
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isEqualTo(2);
        assertThat(answer.data()[2 + 12]).isEqualTo((byte) 0x25);
        assertThat(target.budget().used()).isZero();
    }

    /** Protects the heap: each write that may send unasked is charged when its header comes. */
    @Test
    void memoryForUnaskedDataIsCountedUntilTheEnd() {
        TargetContext target = target(1 << 24);
        Initiator initiator = session(target, "InitialR2T", "No");
        int first = initiator.command(WRITE_32, FIRST_BURST, false, true, false, NONE);
        int second = initiator.command(WRITE_64, 2 * FIRST_BURST, false, true, false, NONE);
        assertThat(target.budget().used()).isEqualTo(3 * FIRST_BURST);
        initiator.dataOut(first, Bhs.RESERVED_TAG, 0, 0, true, new byte[FIRST_BURST]);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isZero();
        initiator.dataOut(second, Bhs.RESERVED_TAG, 0, 0, true, new byte[FIRST_BURST]);
        R2tPdu rest = initiator.next(R2tPdu.class);
        assertThat(target.budget().used()).isEqualTo(2 * FIRST_BURST);
        initiator.dataOut(
                second, rest.targetTransferTag(), 0, FIRST_BURST, true, new byte[FIRST_BURST]);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isZero();
        assertThat(target.budget().used()).isZero();
    }

    /** Protects data on a full node: a write without room ends as such, and writes nothing. */
    @Test
    void aWriteWithoutRoomIsTakenBackWhole() {
        TargetContext target = target(FIRST_BURST);
        Initiator initiator = session(target, "InitialR2T", "No");
        int first = initiator.command(WRITE_32, FIRST_BURST, false, true, false, NONE);
        byte[] ones = new byte[512];
        Arrays.fill(ones, (byte) 1);
        initiator.command(WRITE_1, 512, false, true, ones);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isEqualTo(TASK_SET_FULL);
        initiator.abort(first, 0);
        initiator.answers.clear();
        initiator.command(READ_1, 512, true, false, NONE);
        assertThat(initiator.answers.peek().data()).isEqualTo(BLOCK);
        initiator.next(DataInPdu.class);

        Initiator other = session(target(1), "InitialR2T", "No");
        other.command(WRITE_1, 512, false, true, ones);
        assertThat(other.next(ScsiResponsePdu.class).status()).isEqualTo(BUSY);
    }

    /** Protects the heap: a status that waits for the rest of the data keeps none of it. */
    @Test
    void dataBehindAnErrorIsNotKept() {
        TargetContext target = target(1 << 24);
        Initiator initiator = session(target, "InitialR2T", "No");
        String beyondTheEnd = "2a 00 7fffffff 00 0020 00";
        int task = initiator.command(beyondTheEnd, FIRST_BURST, false, true, false, BLOCK);
        assertThat(initiator.answers).isEmpty();
        assertThat(target.budget().used()).isZero();
        initiator.dataOut(task, Bhs.RESERVED_TAG, 0, 512, true, BLOCK);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isEqualTo(2);
    }

    /** Protects the check of digests: data that nobody keeps is read and checked all the same. */
    @Test
    void digestsOfDataThatIsNotKeptAreChecked() {
        Initiator initiator = session(target(1 << 24), "DataDigest", "CRC32C");
        initiator.unit = 5;
        initiator.command(WRITE_1, 512, false, true, new byte[510]);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isEqualTo(2);
        initiator.garbleNextDigest();
        initiator.command(WRITE_1, 512, false, true, BLOCK);
        assertThat(initiator.next(RejectPdu.class).reason()).isEqualTo(RejectPdu.DATA_DIGEST_ERROR);
    }

    /** Protects the heap: pings that come ahead of their turn wait with a little data only. */
    @Test
    void pingsCannotPileUpData() {
        Initiator initiator = session(target(1 << 24));
        for (int i = 1; i <= 4; i++) {
            assertThat(initiator.closed).isFalse();
            initiator.send(
                    new NopOutPdu(false, 0, 900 + i, Bhs.RESERVED_TAG, initiator.cmdSn + i, 0),
                    new byte[20_000]);
        }
        assertThat(initiator.closed).isTrue();
    }
}
