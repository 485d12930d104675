package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.iscsi.RamVolumeService;
import io.ashlar.iscsi.pdu.DataInPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.pdu.TaskManagementResponsePdu;
import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.testsupport.ManualShard;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Copies that go on when their command has its status (IMMED), SPC-4 section 5.17.4.3. */
class BackgroundCopyTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int BLOCK = 512;
    private static final int IN_BACKGROUND = 0x12;

    private final ManualShard shard = new ManualShard();
    private final RamVolumeService volumes = Initiator.volumes();
    private final TargetContext target = Initiator.target(volumes);
    private final Initiator initiator = Initiator.loggedIn(target, shard);
    private byte[] token = {};

    @BeforeEach
    void makeToken() {
        byte[] data = new byte[BLOCK];
        Arrays.fill(data, (byte) 7);
        assertThat(write("2a 00 00000000 00 0001 00", data)).isZero();
        ByteBuffer list = ByteBuffer.allocate(48);
        list.putShort((short) 46).position(14).putShort((short) 32);
        list.putLong(0).putInt(1).putInt(0).putLong(1).putInt(1);
        assertThat(write("83 10 00000000 00000001 00000030 00 00", list.array())).isZero();
        token = Arrays.copyOfRange(information(1), 38, 550);
    }

    private int write(String cdb, byte[] data) {
        initiator.command(cdb, data.length, false, true, data);
        return initiator.next(ScsiResponsePdu.class).status();
    }

    private byte[] information(int listId) {
        initiator.command(
                "84 07 %08x 00000000 00000400 00 00".formatted(listId),
                1024,
                true,
                false,
                new byte[0]);
        Initiator.Answer answer = initiator.answers.poll();
        assertThat(answer.pdu()).isInstanceOf(DataInPdu.class);
        return answer.data();
    }

    private byte[] read(int lba) {
        initiator.command("28 00 %08x 00 0001 00".formatted(lba), BLOCK, true, false, new byte[0]);
        return initiator.answers.poll().data();
    }

    /** Two blocks to two places, by one I/O after the other, a second each. */
    private void copyInBackground() {
        volumes.delayNanos(SECOND);
        initiator.command("83 11 00000000 00000002 00000238 00 00", 568, false, true, twoBlocks());
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isZero();
    }

    private byte[] twoBlocks() {
        ByteBuffer list = ByteBuffer.allocate(568);
        list.putShort((short) 566).put((byte) 1).position(16).put(token);
        list.position(534).putShort((short) 32).putLong(100).putInt(1).putInt(0).putLong(200);
        return list.putInt(1).array();
    }

    /** Protects hosts that ask how far it is, and memory, which it holds until it is done. */
    @Test
    void itGoesOnBehindItsStatus() {
        copyInBackground();
        assertThat(information(2)[5]).isEqualTo((byte) IN_BACKGROUND);
        assertThat(target.budget().used()).isPositive();
        shard.advance(SECOND);
        assertThat(ByteBuffer.wrap(information(2)).getLong(16)).isEqualTo(1);
        shard.advance(SECOND);
        assertThat(information(2)[5]).isEqualTo((byte) 1);
        assertThat(target.budget().used()).isZero();
        assertThat(initiator.answers).as("no second status").isEmpty();
        volumes.delayNanos(0);
        assertThat(read(100)[0]).isEqualTo((byte) 7);
    }

    /** Protects what a host writes by its next session: nothing of the last one comes after it. */
    @Test
    void itEndsWithItsConnection() {
        copyInBackground();
        initiator.machine.step(new Event.TransportLost("cut"));
        shard.advance(5 * SECOND);
        assertThat(target.budget().used()).isZero();
        assertThat(volumes.isUnused()).isTrue();
        volumes.delayNanos(0);
        Initiator next = Initiator.loggedIn(target, shard);
        next.command("28 00 00000064 00 0001 00", BLOCK, true, false, new byte[0]);
        assertThat(next.answers.poll().data()).isEqualTo(new byte[BLOCK]);
    }

    /** Protects who resets its nexus: the answer comes when nothing more is written. */
    @Test
    void aResetOfItsNexusEndsItBeforeTheAnswer() {
        Initiator other = new Initiator(target, shard);
        other.isid++;
        other.login("iSCSIProtocolLevel", "2");
        other.command("00", 0, false, false, new byte[0]);
        other.answers.clear();
        volumes.delayNanos(SECOND);
        other.command("83 11 00000000 00000002 00000238 00 00", 568, false, true, twoBlocks());
        assertThat(other.next(ScsiResponsePdu.class).status()).isZero();
        other.manage(TaskManagementRequestPdu.I_T_NEXUS_RESET, 0, -1);
        shard.advance(SECOND);
        assertThat(other.next(TaskManagementResponsePdu.class).response()).isZero();
        shard.advance(5 * SECOND);
        volumes.delayNanos(0);
        assertThat(read(200)).isEqualTo(new byte[BLOCK]);
    }

    /** Protects who resets a unit to get rid of what is under way there. */
    @Test
    void aResetEndsIt() {
        copyInBackground();
        initiator.manage(TaskManagementRequestPdu.LOGICAL_UNIT_RESET, 0, -1);
        shard.run();
        assertThat(initiator.next(TaskManagementResponsePdu.class).response()).isZero();
        shard.advance(5 * SECOND);
        assertThat(target.budget().used()).isZero();
        volumes.delayNanos(0);
        initiator.command("00", 0, false, false, new byte[0]); // tells of the reset
        initiator.answers.clear();
        assertThat(read(100)).isEqualTo(new byte[BLOCK]);
        initiator.command("84 07 00000002 00000000 00000400 00 00", 1024, true, false, new byte[0]);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).as("forgotten").isEqualTo(2);
    }
}
