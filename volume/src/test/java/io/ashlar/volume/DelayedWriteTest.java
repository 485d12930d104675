package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A write that the network delivers after its host has abandoned the path never overwrites newer
 * data (docs/dev/protocol.md, "Changes of path" and "Paths through one node").
 */
class DelayedWriteTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final int OLD = 1;
    private static final int NEW = 2;

    private FakeWorld world;
    private VolumeId volume;

    private void start(FenceRules rules) {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), rules);
        volume = world.log.createVolume(16 << 20, world.node(1).self, 0);
        world.start();
        world.run(2_000 * MILLI);
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private int value() {
        return world.storage.chunk(new ChunkId(volume, 1, 0))[0];
    }

    private Front session(int node, int number) {
        Front front = new Front(world, node, "host", number);
        world.runUntil(() -> front.association != null);
        return front;
    }

    /** The socket stays empty for a while, so that whatever arrives next gets a fresh ticket. */
    private void idle(Front front, int seconds) {
        for (int i = 0; i < seconds; i++) {
            world.run(1_000 * MILLI);
            front.on(() -> front.connection.received(0, true));
        }
    }

    /** The host abandons one path with OLD on it, and writes OLD and NEW on the other. */
    private void deliverLate(Front abandoned, Front other) {
        abandoned.isAnswering = false;
        assertThat(other.sendUntilTaken(write(OLD)).result).isEqualTo(IoResult.DONE);
        assertThat(other.sendUntilTaken(write(NEW)).result).isEqualTo(IoResult.DONE);
        idle(abandoned, 3);
        abandoned.send(write(OLD));
        world.run(15_000 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "false,true", "true,false"})
    void anNvmeWriteWithAFreshTicketIsStillRefused(boolean hasEvents, boolean hasRule) {
        start(hasRule ? FenceRules.ALL : FenceRules.without(Rule.ROUND_TRIP));
        Front first = Front.connect(world, 1, "host");
        first.hasEvents = hasEvents;
        deliverLate(first, Front.connect(world, 2, "host"));
        assertThat(value()).isEqualTo(hasRule ? NEW : OLD);
    }

    /** A new owner knows nothing of the writes on the other path. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void alsoAfterTheOwnerHasChanged(boolean hasEvents) {
        start(FenceRules.ALL);
        Front first = Front.connect(world, 3, "host");
        first.hasEvents = hasEvents;
        first.isAnswering = false;
        Front second = Front.connect(world, 2, "host");
        second.sendUntilTaken(write(NEW));
        world.log.move(volume, world.node(2).self);
        idle(first, 3);
        first.send(write(OLD));
        world.run(15_000 * MILLI);
        assertThat(value()).isEqualTo(NEW);
    }

    @Test
    void anNvmeHostWithEventsChangesItsPathWithoutAnError() {
        start(FenceRules.ALL);
        List<Front> paths =
                List.of(Front.connect(world, 2, "host"), Front.connect(world, 3, "host"));
        paths.forEach(path -> path.hasEvents = true);
        for (int i = 1; i <= 10; i++) {
            Front path = paths.get(i % 2);
            assertThat(path.await(path.send(write(i))).result).isEqualTo(IoResult.DONE);
        }
        assertThat(value()).isEqualTo(10);
    }

    /** Its round trip stays valid after the tickets of that time are forgotten. */
    @Test
    void anNvmeHostWithoutEventsIsNeverRefusedOnItsOnlyPath() {
        start(FenceRules.ALL);
        Front only = Front.connect(world, 2, "host");
        idle(only, 200);
        assertThat(only.await(only.send(write(NEW))).result).isEqualTo(IoResult.DONE);
    }

    @ParameterizedTest
    @CsvSource({"iscsi,true", "events,true", "plain,true", "iscsi,false", "events,false"})
    void aWriteOnAnotherPathToTheSameNodeIsFenced(String kind, boolean hasRule) {
        start(hasRule ? FenceRules.ALL : FenceRules.without(Rule.SAME_NODE_ORDER));
        boolean isIscsi = kind.equals("iscsi");
        Front first = isIscsi ? session(2, 1) : Front.connect(world, 2, "host", 1);
        Front second = isIscsi ? session(2, 2) : Front.connect(world, 2, "host", 2);
        first.hasEvents = kind.equals("events");
        deliverLate(first, second);
        assertThat(value()).isEqualTo(hasRule ? NEW : OLD);
    }

    @Test
    void theOtherPathMayHaveEndedMeanwhile() {
        start(FenceRules.ALL);
        Front first = session(1, 1);
        first.isAnswering = false;
        Front second = session(1, 2);
        second.await(second.send(write(NEW)));
        second.on(() -> second.association.close(() -> {}));
        idle(first, 2);
        assertThat(first.await(first.send(write(OLD))).error()).isEqualTo(IoError.FENCED);
        assertThat(value()).isEqualTo(NEW);
    }

    @Test
    void aBlockIsStillProtectedAfterManyWritesToOthers() {
        start(FenceRules.ALL);
        Front first = session(1, 1);
        first.isAnswering = false;
        Front second = session(1, 2);
        second.await(second.send(write(NEW)));
        for (int block = 1; block <= 1_100; block++) {
            second.await(second.send(Front.write(volume, 4096L * block, 4096, 7)));
        }
        idle(first, 2);
        assertThat(first.await(first.send(write(OLD))).error()).isEqualTo(IoError.FENCED);
        assertThat(value()).isEqualTo(NEW);
    }

    @Test
    void anAbortOnOnePathCoversTheCopyOnTheOther() {
        start(FenceRules.ALL);
        Front first = session(1, 1);
        first.isAnswering = false;
        Front second = session(1, 2);
        second.await(second.send(Front.write(volume, 8192, 4096, 7)));
        boolean[] isAborted = {false};
        second.on(() -> second.association.abortUnsubmitted(volume, () -> isAborted[0] = true));
        world.runUntil(() -> isAborted[0]);
        idle(first, 2);
        assertThat(first.await(first.send(write(OLD))).error()).isEqualTo(IoError.FENCED);
        assertThat(value()).isZero();
    }

    /** Dual-fabric hosts use both paths at once; that must cost neither pings nor waiting. */
    @Test
    void writesToDifferentBlocksRunOnBothPathsAtOnce() {
        start(FenceRules.ALL);
        List<Front> paths = List.of(session(1, 1), session(1, 2));
        world.storage.delay = request -> request instanceof PgRequest.Write ? 50 * MILLI : 1;
        List<Sent> sent = new ArrayList<>();
        for (int block = 0; block < 100; block++) {
            sent.add(paths.get(block % 2).send(Front.write(volume, 4096L * block, 4096, 7)));
        }
        world.run(90 * MILLI);
        assertThat(sent).extracting(each -> each.result).containsOnly(IoResult.DONE);
        assertThat(paths).extracting(path -> path.pinged).containsOnly(0);
    }

    @Test
    void aBusyPathDoesNotStarveTheOtherOnOneBlock() {
        start(FenceRules.ALL);
        Front busy = session(1, 1);
        Front slow = session(1, 2);
        slow.pingNanos = 20 * MILLI;
        busy.await(busy.send(write(OLD)));
        Sent waiting = slow.send(write(NEW));
        for (int i = 0; i < 100 && !waiting.isAnswered(); i++) {
            busy.send(write(OLD));
            world.run(2 * MILLI);
        }
        assertThat(waiting.result).isEqualTo(IoResult.DONE);
    }
}
