package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.iscsi.RamVolumeService;
import io.ashlar.iscsi.login.TextKeys;
import io.ashlar.iscsi.pdu.AsyncMessagePdu;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.DataInPdu;
import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.iscsi.pdu.LogoutResponsePdu;
import io.ashlar.iscsi.pdu.NopInPdu;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.ScsiCommandPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.pdu.TaskManagementResponsePdu;
import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.iscsi.session.Initiator.Answer;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.AssociationEvent;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions with several connections, RFC 7143: who may join, what is shared, and how each ends. */
final class MultiConnectionTest {
    private static final long MILLISECOND = 1_000_000;
    private static final byte[] NONE = new byte[0];
    private static final String TEST_UNIT_READY = "00";
    private static final String READ_8 = "28 00 00000000 00 0008 00";
    private static final String WRITE_8 = "2a 00 00000000 00 0008 00";
    private static final int COMPLETE = TaskManagementResponsePdu.FUNCTION_COMPLETE;

    private final ManualShard shard = new ManualShard();
    private final RamVolumeService volumes = Initiator.volumes();
    private final TargetContext target = Initiator.target(volumes);
    private Initiator first;
    private Initiator second;

    @BeforeEach
    void logIn() {
        first = Initiator.loggedIn(target, shard, "MaxConnections", "3", "InitialR2T", "Yes");
        second = first.further(target, 1);
        assertThat(status(second.login())).isZero();
    }

    private static int status(Answer answer) {
        return ((LoginResponsePdu) answer.pdu()).status();
    }

    private static byte[] filled(int value) {
        byte[] data = new byte[4096];
        Arrays.fill(data, (byte) value);
        return data;
    }

    /** Sends a command of the session by one of its connections. */
    private int command(Initiator by, String cdb, boolean read, boolean write, byte[] data) {
        by.cmdSn = nextCmdSn();
        int tag = by.command(cdb, read || write ? 4096 : 0, read, write, data);
        first.cmdSn = by.cmdSn;
        second.cmdSn = by.cmdSn;
        return tag;
    }

    private int nextCmdSn() {
        return first.cmdSn;
    }

    private byte[] contents() {
        volumes.delayNanos(0);
        command(first, READ_8, true, false, NONE);
        byte[] data = first.answers.peekLast().data();
        first.answers.clear();
        return data;
    }

    private void logout(Initiator by, int reason, int cid) {
        by.send(new LogoutRequestPdu(true, reason, 900, cid, nextCmdSn(), 0), NONE);
    }

    // ---- logins

    /** Protects initiators: a further connection knows where the session is, and has its keys. */
    @Test
    void aFurtherConnectionJoinsTheSession() {
        Initiator third = first.further(target, 7);
        Answer answer =
                third.login("MaxBurstLength", "512", "HeaderDigest", "None", "MaxConnections", "9");
        LoginResponsePdu response = (LoginResponsePdu) answer.pdu();
        assertThat(response.tsih()).isEqualTo(first.tsih);
        assertThat(response.statSn()).isEqualTo(1);
        assertThat(response.expCmdSn()).isEqualTo(first.cmdSn);
        assertThat(response.maxCmdSn()).isEqualTo(first.cmdSn + 7);
        assertThat(answer.text())
                .contains("MaxBurstLength=Irrelevant\0")
                .contains("MaxConnections=Irrelevant\0")
                .contains("HeaderDigest=None\0");
        assertThat(target.sessions().size()).isEqualTo(1);
    }

    /** Protects from a window that is not the session's: only the last answer tells of it. */
    @Test
    void aLoginInStepsTellsOfNoWindowBeforeItsEnd() {
        Initiator third = first.further(target, 7);
        Answer step = third.loginStep(0, 1, true, false, TextKeys.format(third.identity()));
        LoginResponsePdu response = (LoginResponsePdu) step.pdu();
        assertThat(response.tsih()).isEqualTo(first.tsih);
        assertThat(response.maxCmdSn()).isLessThan(response.expCmdSn() - 1);
        assertThat(status(third.loginStep(1, 3, true, false, NONE))).isZero();
    }

    /** Protects sessions from strangers, and initiators from a connection that leads nowhere. */
    @Test
    void refusesWhatCannotJoin() {
        Initiator unknown = first.further(target, 5);
        unknown.tsih++;
        assertThat(status(unknown.login())).isEqualTo(0x020A);
        Initiator stranger = first.further(target, 5);
        stranger.host = "iqn.2026-11.test:other";
        assertThat(status(stranger.login())).isEqualTo(0x020A);
        Initiator otherPort = first.further(target, 5);
        otherPort.isid++;
        assertThat(status(otherPort.login())).isEqualTo(0x020A);
        Initiator discovery = first.further(target, 5);
        Map<String, String> keys = discovery.identity();
        keys.put("SessionType", "Discovery");
        assertThat(status(discovery.loginStep(1, 3, true, false, TextKeys.format(keys))))
                .isEqualTo(0x0208);
        assertThat(status(first.further(target, 2).login())).isZero();
        assertThat(status(first.further(target, 3).login())).isEqualTo(0x0206);
        assertThat(first.closed || second.closed).isFalse();
    }

    /** Protects from more than was asked for: without the key there is one connection. */
    @Test
    void aSessionHasOneConnectionUnlessMoreWereAgreedOn() {
        Initiator single = new Initiator(target, shard);
        single.isid++;
        single.login();
        assertThat(status(single.further(target, 1).login())).isEqualTo(0x0206);
        assertThat(single.closed).isFalse();
    }

    /**
     * Protects data: a connection with the CID of another takes its place, and the login is
     * answered when nothing of that can take effect any more.
     */
    @Test
    void theSameCidReplacesTheConnectionAndNothingElse() {
        volumes.delayNanos(MILLISECOND);
        command(first, READ_8, true, false, NONE);
        command(second, WRITE_8, false, true, filled(5));
        Initiator again = second.further(target, 1);
        assertThat(status(again.login())).isZero();
        assertThat(second.closed).isTrue();
        shard.advance(10 * MILLISECOND);
        assertThat(second.answers).isEmpty();
        assertThat(first.next(DataInPdu.class).withStatus()).isTrue();
        assertThat(contents()).isEqualTo(new byte[4096]);
        assertThat(again.closed).isFalse();
    }

    /** Protects data: a login with TSIH 0 replaces the session, with all that it has. */
    @Test
    void aNewSessionReplacesAllConnections() {
        Initiator again = new Initiator(target, shard);
        assertThat(status(again.login())).isZero();
        assertThat(first.closed && second.closed).isTrue();
        assertThat(again.closed).isFalse();
        assertThat(target.sessions().size()).isEqualTo(1);
    }

    // ---- commands

    /** Protects the order of commands: their CmdSN counts, not the connection that is faster. */
    @Test
    void commandsBeginInOrderOverAllConnections() {
        int base = nextCmdSn();
        second.commandWith(base + 1, READ_8, 4096, true, false, true, NONE);
        second.commandWith(base + 2, WRITE_8, 4096, false, true, true, filled(2));
        assertThat(second.answers).isEmpty();
        first.commandWith(base, WRITE_8, 4096, false, true, true, filled(1));
        assertThat(first.next(ScsiResponsePdu.class).expCmdSn()).isEqualTo(base + 3);
        assertThat(second.answers.peek().data()).isEqualTo(filled(1));
        assertThat(second.next(DataInPdu.class).statSn()).isEqualTo(2);
        assertThat(second.next(ScsiResponsePdu.class).statSn()).isEqualTo(3);
    }

    /** Protects contents: data counts only on the connection of its command, which asks for it. */
    @Test
    void dataGoesByTheConnectionOfItsCommand() {
        int task = command(second, WRITE_8, false, true, NONE);
        assertThat(first.answers).isEmpty();
        R2tPdu r2t = second.next(R2tPdu.class);
        first.dataOut(task, r2t.targetTransferTag(), 0, 0, true, filled(9));
        assertThat(first.answers).isEmpty();
        second.dataOut(task, r2t.targetTransferTag(), 0, 0, true, filled(3));
        assertThat(second.next(ScsiResponsePdu.class).status()).isZero();
        assertThat(contents()).isEqualTo(filled(3));
    }

    /** Protects hosts: an I_T nexus is told once, by whichever connection asks first. */
    @Test
    void aUnitAttentionIsToldOncePerNexus() {
        volumes.tellAll(new AssociationEvent.VolumesChanged());
        shard.run();
        command(second, TEST_UNIT_READY, false, false, NONE);
        assertThat(second.next(ScsiResponsePdu.class).status()).isEqualTo(2);
        command(first, TEST_UNIT_READY, false, false, NONE);
        assertThat(first.next(ScsiResponsePdu.class).status()).isZero();
    }

    /** Protects liveness: each connection is asked for itself, and ends alone. */
    @Test
    void eachConnectionMustGiveSignsOfLife() {
        for (int i = 0; i <= 10; i++) {
            second.machine.step(new Event.Tick());
        }
        assertThat(second.next(NopInPdu.class).targetTransferTag()).isNotEqualTo(-1);
        assertThat(second.closed).isTrue();
        assertThat(first.closed).isFalse();
        command(first, TEST_UNIT_READY, false, false, NONE);
        assertThat(first.next(ScsiResponsePdu.class).status()).isZero();
    }

    /**
     * Protects COMPARE AND WRITE: that a host has an answer is known by the connection that gave
     * it. Unknown, the same command by another one would count as its repetition (ADR 9).
     */
    @Test
    void aComparisonWaitsUntilAnswersOfOthersAreConfirmed() {
        command(second, READ_8, true, false, NONE);
        assertThat(second.next(DataInPdu.class).statSn()).isEqualTo(2);
        first.cmdSn = nextCmdSn();
        first.command("89 00 0000000000000000 000000 01 00 00", 1024, false, true, new byte[1024]);
        assertThat(first.answers).isEmpty();
        confirm(second, 3);
        assertThat(first.next(ScsiResponsePdu.class).status()).isZero();
    }

    // ---- the end of connections

    /** Protects the others: with a connection its own tasks end, and the last takes the session. */
    @Test
    void aLostConnectionEndsItsOwnTasks() {
        volumes.delayNanos(MILLISECOND);
        command(second, WRITE_8, false, true, filled(5));
        command(first, READ_8, true, false, NONE);
        second.machine.step(new Event.TransportLost("test"));
        shard.advance(MILLISECOND);
        assertThat(first.answers.peek().data()).isEqualTo(new byte[4096]);
        assertThat(first.next(DataInPdu.class).withStatus()).isTrue();
        assertThat(target.sessions().size()).isEqualTo(1);
        first.machine.step(new Event.TransportLost("test"));
        shard.advance(MILLISECOND);
        assertThat(target.sessions().size()).isZero();
        assertThat(volumes.isUnused()).isTrue();
        assertThat(target.budget().used()).isZero();
    }

    /** Protects memory: half a command that is lost with its connection is not missed later. */
    @Test
    void halfACommandGoesWithItsConnection() {
        ByteBuf half = immediate(second, WRITE_8, filled(5));
        second.sendBytes(half.readSlice(1000), true);
        second.machine.step(new Event.TransportLost("cut"));
        shard.run();
        assertThat(target.budget().used()).isZero();
        volumes.delayNanos(MILLISECOND);
        for (int i = 0; i <= Initiator.LIMITS.immediateCommandsMax(); i++) {
            first.sendBytes(immediate(first, READ_8, NONE), true);
        }
        assertThat(first.answers).hasSize(1); // one more than there may be
    }

    private int immediateTag = 500;

    private ByteBuf immediate(Initiator by, String cdb, byte[] data) {
        boolean isWrite = data.length > 0;
        byte[] bytes = Arrays.copyOf(java.util.HexFormat.of().parseHex(cdb.replace(" ", "")), 16);
        return Initiator.bytes(
                new ScsiCommandPdu(
                        true,
                        true,
                        !isWrite,
                        isWrite,
                        1,
                        0,
                        immediateTag++,
                        4096,
                        by.cmdSn,
                        0,
                        bytes),
                data);
    }

    /**
     * Protects data: what a host repeats by another connection begins when the lost one's commands
     * can take no effect any more, whether it waits for an answer or not.
     */
    @Test
    void nothingBeginsWhileALostConnectionIsFenced() {
        volumes.delayNanos(MILLISECOND);
        command(second, WRITE_8, false, true, filled(5));
        second.machine.step(new Event.TransportLost("test"));
        int tag = 77;
        first.sendBytes(
                Initiator.bytes(
                        new ScsiCommandPdu(
                                false,
                                true,
                                false,
                                false,
                                1,
                                0,
                                tag,
                                0,
                                first.cmdSn++,
                                0,
                                new byte[16]),
                        NONE),
                true);
        assertThat(first.answers).isEmpty();
        shard.run();
        assertThat(first.next(ScsiResponsePdu.class).initiatorTaskTag()).isEqualTo(tag);
    }

    /** Protects reason 1: the connection that is named ends, be it this one or another. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLogoutOfOneConnectionLeavesTheOther(int cid) {
        volumes.delayNanos(MILLISECOND);
        command(second, WRITE_8, false, true, filled(5));
        logout(second, LogoutRequestPdu.CLOSE_CONNECTION, cid);
        assertThat(second.next(LogoutResponsePdu.class).response())
                .isEqualTo(LogoutResponsePdu.CLOSED);
        assertThat(first.closed).isEqualTo(cid == 0);
        assertThat(second.closed).isEqualTo(cid == 1);
        assertThat(target.sessions().size()).isEqualTo(1);
        logout(second, LogoutRequestPdu.CLOSE_CONNECTION, 42);
        if (cid == 0) {
            assertThat(second.next(LogoutResponsePdu.class).response())
                    .isEqualTo(LogoutResponsePdu.CID_NOT_FOUND);
        }
    }

    /** Protects reason 0: the whole session ends, and is answered where it was asked for. */
    @Test
    void aLogoutOfTheSessionEndsAllConnections() {
        logout(second, LogoutRequestPdu.CLOSE_SESSION, 0);
        assertThat(second.next(LogoutResponsePdu.class).response()).isZero();
        assertThat(first.closed && second.closed).isTrue();
        assertThat(first.answers).isEmpty();
        assertThat(target.sessions().size()).isZero();
        assertThat(volumes.isUnused()).isTrue();
    }

    /** Protects hosts at a shutdown: each connection tells that all end. */
    @Test
    void allConnectionsTellOfAShutdown() {
        first.machine.step(new Event.Shutdown());
        second.machine.step(new Event.Shutdown());
        for (Initiator each : new Initiator[] {first, second}) {
            assertThat(each.next(AsyncMessagePdu.class).event())
                    .isEqualTo(AsyncMessagePdu.WILL_DROP_ALL_CONNECTIONS);
            assertThat(each.answers).isEmpty();
            assertThat(each.closed).isTrue();
        }
    }

    /** Protects the session from one bad connection, which is told that it goes alone. */
    @Test
    void aBrokenConnectionIsDroppedAlone() {
        second.send(
                new io.ashlar.iscsi.pdu.LoginRequestPdu(
                        true, false, 1, 3, 0, 0, 1, 0, 1, 0, second.cmdSn, 0),
                NONE);
        second.answers.remove(); // the Reject
        AsyncMessagePdu message = second.next(AsyncMessagePdu.class);
        assertThat(message.event()).isEqualTo(AsyncMessagePdu.WILL_DROP_CONNECTION);
        assertThat(message.parameter1()).isEqualTo(1);
        assertThat(second.closed).isTrue();
        assertThat(first.closed).isFalse();
    }

    // ---- task management

    /** Protects F1: an abort finds its task wherever it came in. */
    @Test
    void abortsATaskOfAnotherConnection() {
        volumes.delayNanos(MILLISECOND);
        int task = command(second, WRITE_8, false, true, filled(5));
        second.expStatSn = 2;
        first.abort(task, nextCmdSn() - 1);
        confirm(second, 2);
        assertThat(first.next(TaskManagementResponsePdu.class).response()).isEqualTo(COMPLETE);
        shard.advance(10 * MILLISECOND);
        assertThat(second.answers).isEmpty();
        assertThat(contents()).isEqualTo(new byte[4096]);
    }

    /** Answers the ping by which a connection is asked whether its host has all statuses. */
    private static void confirm(Initiator by, int expStatSn) {
        by.expStatSn = expStatSn;
        NopInPdu ping = by.next(NopInPdu.class);
        by.answerPing(ping.targetTransferTag());
    }

    /**
     * Protects initiators: an abort that overtakes its command on another connection makes it void,
     * also when half of it is there.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void anAbortTakesThePlaceOfACommandOnItsWay(int arrived) {
        int number = nextCmdSn();
        ByteBuf bytes =
                Initiator.bytes(
                        new ScsiCommandPdu(
                                false,
                                true,
                                false,
                                true,
                                1,
                                0,
                                88,
                                4096,
                                number,
                                2,
                                Arrays.copyOf(
                                        java.util.HexFormat.of().parseHex(WRITE_8.replace(" ", "")),
                                        16)),
                        filled(5));
        second.sendBytes(bytes.readSlice(arrived), true);
        first.cmdSn = number + 1;
        first.abort(88, number);
        if (arrived == 0) {
            confirm(second, 2);
        }
        assertThat(first.next(TaskManagementResponsePdu.class).response()).isEqualTo(COMPLETE);
        second.sendBytes(bytes, true);
        shard.run();
        assertThat(second.answers).isEmpty();
        assertThat(target.budget().used()).isZero();
        assertThat(contents()).isEqualTo(new byte[4096]);
    }

    /** Protects section 4.2.3.3: what was sent before an ABORT TASK SET is waited for, and ends. */
    @Test
    void anAbortOfTheTaskSetWaitsForWhatOthersBringLate() {
        volumes.delayNanos(MILLISECOND);
        int late = nextCmdSn();
        first.cmdSn = late + 1;
        first.manage(TaskManagementRequestPdu.ABORT_TASK_SET, 0, Bhs.RESERVED_TAG);
        // what was sent after it may be here before
        second.commandWith(late + 1, READ_8, 4096, true, false, true, NONE);
        assertThat(first.answers).isEmpty();
        second.expStatSn = 2;
        second.commandWith(late, WRITE_8, 4096, false, true, true, filled(5));
        assertThat(first.next(TaskManagementResponsePdu.class).response()).isEqualTo(COMPLETE);
        shard.advance(10 * MILLISECOND);
        assertThat(second.answers.peek().data()).isEqualTo(new byte[4096]);
        assertThat(second.next(DataInPdu.class).withStatus()).isTrue();
        assertThat(second.answers).isEmpty();
    }

    /** Protects from waiting for ever: what a lost connection had not brought does not come. */
    @Test
    void nobodyWaitsForCommandsOfAConnectionThatIsLost() {
        first.cmdSn++;
        first.resetUnit();
        assertThat(first.answers).isEmpty();
        second.machine.step(new Event.TransportLost("test"));
        shard.run();
        assertThat(first.next(TaskManagementResponsePdu.class).response()).isEqualTo(COMPLETE);
    }

    /**
     * Protects initiators from answers to what has ended: statuses that went by another connection
     * have arrived before a task management function is answered (section 4.2.2.4).
     */
    @Test
    void anAnswerToAResetComesAfterAllStatuses() {
        command(second, READ_8, true, false, NONE);
        assertThat(second.next(DataInPdu.class).statSn()).isEqualTo(2);
        first.resetUnit();
        assertThat(first.answers).isEmpty();
        confirm(second, 3);
        assertThat(first.next(TaskManagementResponsePdu.class).response()).isEqualTo(COMPLETE);
    }
}
