package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits of what hosts may ask (docs/dev/protocol.md, "Tickets"), on a virtual clock. */
class QosTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final long SECOND = 1_000 * MILLI;
    private static final Percentage EXACT = Percentage.withPercentage(1);

    private FakeWorld world;
    private VolumeId volume;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        volume = world.log.createVolume(16 << 20, world.node(1).self, 0);
        world.start();
        world.run(2 * SECOND);
    }

    private void limit(VolumeId limited, long iops, long bytes, long burst) {
        world.log.apply(new VolumeCommand.LimitVolume(limited, new QosLimits(iops, bytes, burst)));
    }

    private void limitPool(long iops, long bytes) {
        world.log.apply(new ClusterCommand.LimitPool(1, new QosLimits(iops, bytes, 0)));
    }

    /** Protects the promise: what passes is what the limit says, for small and large commands. */
    @ParameterizedTest
    @CsvSource({
        "500, 0, 4096, 1, 500",
        "500, 0, 4096, 32, 500",
        "5000, 0, 4096, 32, 5000",
        "100, 0, 262144, 8, 100",
        "0, 20971520, 262144, 16, 80",
        "0, 20971520, 4096, 64, 5120",
        "1000, 20971520, 262144, 16, 80",
        "100, 0, 1048576, 4, 100"
    })
    @Tag("long")
    void theRateIsTheLimit(long iops, long bytes, int length, int depth, double expected) {
        long unlimited = (long) (5 * expected);
        world.storage.delay = _ -> depth * SECOND / unlimited;
        Load load = new Load(world, 2, "host", Front.read(volume, 0, length), depth);
        assertThat(load.rate(SECOND)).isGreaterThan(2 * expected);
        limit(volume, iops, bytes, 0);
        world.run(SECOND);
        assertThat(load.rate(10 * SECOND)).isCloseTo(expected, EXACT);
        assertThat(load.refused).isZero();
        limit(volume, 0, 0, 0);
        assertThat(load.rate(SECOND)).as("lifted").isGreaterThan(2 * expected);
    }

    /** Protects what a burst is for: what a volume has saved it has at once, and no more. */
    @Test
    void whatWasNotUsedMayBeUsedAtOnce() {
        limit(volume, 100, 0, 5);
        world.run(60 * SECOND);
        Load load = new Load(world, 1, "host", Front.read(volume, 0, 4096), 16);
        assertThat(load.rate(SECOND)).isCloseTo(600, within(20.0));
        assertThat(load.rate(10 * SECOND)).isCloseTo(100, within(2.0));
    }

    /** Protects a host from another one's deep queue: connections take turns. */
    @Test
    void aDeepQueueStarvesNobody() {
        limit(volume, 200, 0, 0);
        Load deep = new Load(world, 1, "a", Front.read(volume, 0, 4096), 128);
        Load shallow = new Load(world, 1, "b", Front.read(volume, 0, 4096), 2);
        world.run(SECOND);
        double rate = shallow.rate(10 * SECOND);
        assertThat(rate).isCloseTo(100, within(5.0));
        assertThat(deep.refused + shallow.refused).isZero();
    }

    /**
     * Protects the age bound: whatever a limit makes of it, no command is issued when it is older
     * than the age bound; what would wait for too long is refused soon.
     */
    @Test
    void nothingIsIssuedThatHasBecomeTooOld() {
        limit(volume, 10, 0, 0);
        Load load = new Load(world, 1, "host", Front.read(volume, 0, 4096), 300);
        assertThat(load.rate(40 * SECOND)).isCloseTo(10, within(0.5));
        assertThat(load.refused).isPositive();
        assertThat(load.longest).isLessThan(9 * SECOND);
    }

    /** Protects aborts: what waits for a limit is dropped at once, and never takes effect. */
    @Test
    void anAbortDropsWhatWaits() {
        Front front = Front.login(world, 2, "host");
        front.sendUntilTaken(Front.write(volume, 0, 4096, 1));
        limit(volume, 10, 0, 0);
        world.run(SECOND);
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            sent.add(front.send(Front.write(volume, 4096L * i, 4096, 2)));
        }
        world.run(10 * MILLI);
        boolean[] isDone = {false};
        long before = world.nanos();
        front.on(() -> front.association.reset(volume, Reset.LOGICAL_UNIT, () -> isDone[0] = true));
        world.runUntil(() -> isDone[0]);
        assertThat(world.nanos() - before).isLessThan(100 * MILLI);
        int applied = world.storage.applied.size();
        world.run(5 * SECOND);
        assertThat(world.storage.applied).hasSize(applied);
        assertThat(sent).allMatch(Sent::isAnswered);
    }

    /** Protects planned moves: nobody waits for a limit to make one, and no command fails by it. */
    @Test
    void aMoveTakesAlongWhatWaits() {
        limit(volume, 50, 0, 0);
        Load load = new Load(world, 3, "host", Front.write(volume, 0, 4096, 1), 64);
        world.run(SECOND);
        for (int target = 2; target <= 3; target++) {
            List<MoveResult> results = new ArrayList<>();
            long before = world.nanos();
            world.node(1)
                    .volumes
                    .moves()
                    .move(volume, new NodeId(target), Runnable::run, results::add);
            world.runUntil(() -> !results.isEmpty());
            assertThat(results.getFirst().code()).isEqualTo(MoveResult.Code.MOVED);
            assertThat(world.nanos() - before).isLessThan(200 * MILLI);
            assertThat(load.rate(10 * SECOND)).isCloseTo(50, within(1.0));
        }
        assertThat(load.refused).isZero();
    }

    /** Protects failover of hosts: a reservation does not wait behind what is limited. */
    @Test
    void aChangeOfReservationsDoesNotWait() {
        limit(volume, 10, 0, 0);
        Load load = new Load(world, 1, "host", Front.read(volume, 0, 4096), 20);
        world.run(SECOND);
        long before = world.nanos();
        Sent change =
                load.front.send(
                        new IoRequest.ChangeReservations(volume, new ReservationChange.Erase()));
        load.front.await(change);
        assertThat(world.nanos() - before).isLessThan(100 * MILLI);
    }

    /** Protects the limit of a pool, whoever owns its volumes, and however load shifts. */
    @Test
    void ownersShareThePoolsLimit() {
        VolumeId second = world.log.createVolume(16 << 20, world.node(2).self, 1);
        VolumeId third = world.log.createVolume(16 << 20, world.node(2).self, 2);
        world.run(SECOND);
        limitPool(1_000, 0);
        Load one = new Load(world, 1, "a", Front.read(volume, 0, 4096), 32);
        world.run(2 * SECOND);
        assertThat(one.rate(10 * SECOND)).isCloseTo(1_000, EXACT);

        Load two = new Load(world, 2, "b", Front.read(second, 0, 4096), 32);
        Load three = new Load(world, 2, "c", Front.read(third, 0, 4096), 4);
        world.run(2 * SECOND);
        long before = one.done + two.done + three.done;
        double share = three.rate(10 * SECOND);
        assertThat((one.done + two.done + three.done - before) / 10.0).isCloseTo(1_000, EXACT);
        assertThat(share)
                .as("each volume that wants more has the same")
                .isCloseTo(333, within(20.0));

        limit(second, 100, 0, 0);
        limit(third, 100, 0, 0);
        world.run(3 * SECOND);
        assertThat(one.rate(10 * SECOND))
                .as("what others may not use")
                .isCloseTo(800, Percentage.withPercentage(3));
        one.isOver = true;
        two.isOver = true;
        three.isOver = true;
    }

    /** Protects a long trim: it is one command, and its parts do not wait one by one. */
    @Test
    void aCommandInPartsWaitsOnce() {
        limit(volume, 10, 0, 0);
        world.run(SECOND);
        Front front = Front.login(world, 1, "host");
        front.sendUntilTaken(Front.read(volume, 0, 512));
        long before = world.nanos();
        front.await(front.send(new IoRequest.Zero(volume, 0, 16 << 20, true)));
        assertThat(world.storage.applied.stream().filter(r -> r instanceof PgRequest.Trim))
                .hasSize(256);
        assertThat(world.nanos() - before).isLessThan(300 * MILLI);
    }
}
