package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Volumes stand still while their layers change (docs/dev/protocol.md, "Barriers"). */
class BarrierTest {
    private static final long MILLI = FakeWorld.MILLI;

    private FakeWorld world;
    private VolumeId one;
    private VolumeId two;
    private final List<Outcome> outcomes = new ArrayList<>();

    @BeforeEach
    void start() {
        start(FenceRules.ALL);
    }

    private void start(FenceRules rules) {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), rules);
        one = world.log.createVolume(1 << 20, world.node(1).self, 0);
        two = world.log.createVolume(1 << 20, world.node(2).self, 1);
        world.start();
        world.run(2_000 * MILLI);
    }

    private VolumeRecord record(VolumeId volume) {
        return world.newest().volumes().get(volume);
    }

    private void take(String name, VolumeId... volumes) {
        world.node(3)
                .volumes
                .snapshots()
                .change(
                        List.of(volumes),
                        held -> SnapshotCommand.TakeSnapshots.at(held, name, 0),
                        Runnable::run,
                        outcomes::add);
    }

    private Outcome outcome() {
        world.runUntil(() -> !outcomes.isEmpty());
        return outcomes.removeFirst();
    }

    /** Hosts notice a pause at most, and what they wrote lies on the right side of the snapshot. */
    @Test
    void aSnapshotOfTwoVolumesFailsNoCommand() {
        Front front = Front.login(world, 3, "host");
        world.storage.delay = r -> r instanceof PgRequest.Write ? 25 * MILLI : MILLI / 10;
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            if (i == 20) {
                take("both", one, two);
            }
            sent.add(front.send(Front.write(i % 2 == 0 ? one : two, 8192L * (i % 8), 4096, i)));
            sent.add(front.send(Front.read(one, 4096, 4096)));
            world.run(5 * MILLI);
        }
        world.runUntil(() -> sent.stream().allMatch(Sent::isAnswered));
        assertThat(outcome()).isInstanceOf(Outcome.Applied.class);
        assertThat(sent.stream().map(s -> s.result)).hasOnlyElementsOfType(IoResult.Done.class);
        assertThat(record(one).layer()).isEqualTo(2);
        assertThat(record(two).layer()).isEqualTo(2);
        assertThat(record(one).accessEpoch()).isEqualTo(1);
        assertThat(layersWritten()).isSorted().contains(1L, 2L);
    }

    /** In the order in which they were executed. */
    private List<Long> layersWritten() {
        return world.storage.applied.stream()
                .filter(PgRequest.Write.class::isInstance)
                .map(write -> ((PgRequest.Write) write).chunk().layer())
                .toList();
    }

    /** One that cannot be made must hold nobody up. */
    @Test
    void afterARefusalHostsGoOnAtOnce() {
        Front front = Front.login(world, 1, "host");
        take("same", one);
        assertThat(outcome()).isInstanceOf(Outcome.Applied.class);
        take("same", one, two);
        assertThat(outcome()).isInstanceOf(Outcome.Rejected.class);
        Sent write = front.send(Front.write(one, 0, 4096, 5));
        world.run(50 * MILLI);
        assertThat(write.result).isEqualTo(IoResult.DONE);
        assertThat(world.storage.chunk(new ChunkId(one, 2, 0))[0]).isEqualTo((byte) 5);
        assertThat(record(two).layer()).isEqualTo(1);
    }

    /** While a write is undecided nobody knows on which side of the snapshot it would be. */
    @Test
    void aWriteThatIsUndecidedKeepsAVolumeFromBeingFrozen() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(Front.write(one, 0, 4096, 1)));
        world.storage.delay = r -> r instanceof PgRequest.Write ? 3_000 * MILLI : MILLI / 10;
        Sent slow = front.send(Front.write(one, 0, 4096, 2));
        world.run(5 * MILLI);
        take("slow", one);
        world.run(2_000 * MILLI);
        assertThat(record(one).layer()).isEqualTo(1);
        front.await(slow);
        assertThat(slow.result).isEqualTo(IoResult.DONE);
        assertThat(outcome()).isInstanceOf(Outcome.Applied.class);
        assertThat(world.storage.chunk(new ChunkId(one, 1, 0))[0]).isEqualTo((byte) 2);
    }

    /** Protects hosts of a volume from what happens to another that is in the same group. */
    @Test
    void whoWaitsForAnotherVolumeOfAGroupIsServedHalfOfTheTime() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(Front.write(one, 0, 4096, 1)));
        world.storage.delay =
                r ->
                        r instanceof PgRequest.Write write && write.volume().equals(two)
                                ? 20_000 * MILLI
                                : MILLI / 10;
        front.send(Front.write(two, 0, 4096, 2));
        world.run(5 * MILLI);
        take("both", one, two);
        int prompt = 0;
        for (int i = 0; i < 1000; i++) {
            Sent write = front.send(Front.write(one, 4096, 4096, i));
            world.run(5 * MILLI);
            prompt += write.isAnswered() ? 1 : 0;
        }
        assertThat(prompt).as("of 1000 that were not held").isGreaterThan(450);
        assertThat(outcome()).isInstanceOf(Outcome.Rejected.class);
    }

    /**
     * A write that is held while its volume becomes smaller. Without the rule it would be done
     * beyond the end, and show when the volume grows again.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatWaitedWhileAVolumeBecameSmallerIsNotDoneBeyondItsEnd(boolean isSeen) {
        start(isSeen ? FenceRules.ALL : FenceRules.without(Rule.SHRINK_SEEN));
        Front front = Front.login(world, 1, "host");
        world.storage.delay = r -> r instanceof PgRequest.Write ? 100 * MILLI : MILLI / 10;
        Sent before = front.send(Front.write(one, 512 << 10, 4096, 1));
        world.run(5 * MILLI);
        shrink(one, 8192);
        world.run(20 * MILLI);
        Sent held = front.send(Front.write(one, 512 << 10, 4096, 2));
        Sent inside = front.send(Front.write(one, 4096, 4096, 3));
        assertThat(outcome()).isInstanceOf(Outcome.Applied.class);
        world.runUntil(() -> held.isAnswered() && inside.isAnswered());
        assertThat(before.result).isEqualTo(IoResult.DONE);
        assertThat(inside.result).isEqualTo(IoResult.DONE);
        assertThat(held.result)
                .isEqualTo(isSeen ? new IoResult.Failed(IoError.FENCED) : IoResult.DONE);
        assertThat(front.await(front.send(Front.read(one, 8192, 4096))).result)
                .isEqualTo(new IoResult.Failed(IoError.OUT_OF_RANGE));
        assertThat(record(one).bytes()).isEqualTo(8192);
    }

    private void shrink(VolumeId volume, long bytes) {
        long present = record(volume).bytes();
        world.node(3)
                .volumes
                .snapshots()
                .change(
                        List.of(volume),
                        held ->
                                FakeLog.assumingDetached(
                                        new VolumeCommand.ShrinkVolume(
                                                volume,
                                                held.getOrDefault(volume, 0L),
                                                present,
                                                bytes,
                                                "",
                                                0)),
                        Runnable::run,
                        outcomes::add);
    }

    /**
     * The command comes late, when hosts could not wait any longer. Without the rule a volume would
     * be frozen while they write to it.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateCommandFreezesNothing(boolean hasOutcome) {
        start(hasOutcome ? FenceRules.ALL : FenceRules.without(Rule.BARRIER_OUTCOME));
        Front front = Front.login(world, 1, "host");
        front.await(front.send(Front.write(one, 0, 4096, 1)));
        world.lateCommands = 1;
        world.lateNanosMin = 3_000 * MILLI;
        take("late", one);
        world.run(100 * MILLI);
        world.lateCommands = 0;
        Sent held = front.send(Front.write(one, 0, 4096, 2));
        world.run(1_500 * MILLI);
        assertThat(held.isAnswered()).isTrue();
        assertThat(front.sendUntilTaken(Front.write(one, 0, 4096, 3)).result)
                .isEqualTo(IoResult.DONE);
        world.run(10_000 * MILLI);
        assertThat(record(one).layer()).isEqualTo(hasOutcome ? 1 : 2);
    }
}
