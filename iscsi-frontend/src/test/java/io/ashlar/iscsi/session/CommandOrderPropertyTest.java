package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import io.ashlar.iscsi.pdu.DataInPdu;
import io.ashlar.iscsi.session.Initiator.Answer;
import io.ashlar.testsupport.ManualShard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of one session that reach the target by several connections, each at its own pace. */
final class CommandOrderPropertyTest {
    private static final int SESSIONS = 100;
    private static final int BATCHES = 20;
    private static final int WINDOW = Initiator.LIMITS.commandWindow();
    private static final int BLOCK_BYTES = 512;
    private static final String WRITE = "2a 00 00000000 00 0001 00";
    private static final String READ = "28 00 00000000 00 0001 00";

    /**
     * Protects contents: however connections race, a read finds what the write before it in the
     * order of CmdSN has left, and is answered by its own connection.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void commandsTakeEffectInTheOrderOfTheirNumbers(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        for (int round = 0; round < SESSIONS; round++) {
            ManualShard shard = new ManualShard();
            TargetContext target = Initiator.target(Initiator.volumes());
            List<Initiator> connections = new ArrayList<>();
            connections.add(Initiator.loggedIn(target, shard, "MaxConnections", "4"));
            int further = 1 + random.nextInt(3);
            for (int cid = 1; cid <= further; cid++) {
                Initiator connection = connections.getFirst().further(target, cid);
                connection.login();
                connections.add(connection);
            }
            int cmdSn = connections.getFirst().cmdSn;
            byte value = 0;
            for (int batch = 0; batch < BATCHES; batch++) {
                value = run(random, connections, cmdSn, value, "seed " + seed + " round " + round);
                cmdSn += WINDOW;
            }
        }
    }

    /** A whole window, in any order; returns what is in the block after it. */
    private static byte run(
            RandomSource random, List<Initiator> connections, int cmdSn, byte before, String name) {
        byte[] left = new byte[WINDOW];
        boolean[] isWrite = new boolean[WINDOW];
        List<Integer> order = new ArrayList<>();
        byte value = before;
        for (int i = 0; i < WINDOW; i++) {
            isWrite[i] = random.nextInt(2) == 0;
            value = isWrite[i] ? (byte) (value + 1) : value;
            left[i] = value;
            order.add(random.nextInt(order.size() + 1), i);
        }
        Map<Integer, Initiator> senders = new HashMap<>();
        Map<Integer, Byte> reads = new HashMap<>();
        for (int i : order) {
            Initiator by = connections.get(random.nextInt(connections.size()));
            byte[] data = new byte[isWrite[i] ? BLOCK_BYTES : 0];
            Arrays.fill(data, left[i]);
            int tag =
                    by.commandWith(
                            cmdSn + i,
                            isWrite[i] ? WRITE : READ,
                            BLOCK_BYTES,
                            !isWrite[i],
                            isWrite[i],
                            true,
                            data);
            senders.put(tag, by);
            if (!isWrite[i]) {
                reads.put(tag, left[i]);
            }
        }
        int answered = 0;
        for (Initiator connection : connections) {
            for (Answer answer : connection.answers) {
                answered++;
                if (answer.pdu() instanceof DataInPdu in) {
                    assertThat(senders.get(in.initiatorTaskTag())).as(name).isSameAs(connection);
                    assertThat(answer.data()[0])
                            .as(name)
                            .isEqualTo(reads.get(in.initiatorTaskTag()));
                }
            }
            connection.answers.clear();
        }
        assertThat(answered).as(name).isEqualTo(WINDOW);
        return value;
    }
}
