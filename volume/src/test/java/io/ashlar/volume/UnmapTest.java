package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * F6: once an unmap is confirmed, no command of the host takes effect. Node 1 owns the volume, the
 * host that is unmapped uses node 2, and the other host and the administrator use node 3.
 */
class UnmapTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final long FOREVER = 1_000_000_000 * MILLI;

    private FakeWorld world;
    private VolumeId volume;
    private Front leaving;
    private Front staying;

    @BeforeEach
    void start() {
        start(FenceRules.ALL);
    }

    private void start(FenceRules rules) {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), rules);
        volume = world.log.createVolume(1 << 20, world.node(1).self, -1);
        world.log.map("leaving", volume, 0);
        world.log.map("staying", volume, 0);
        world.start();
        world.run(2_000 * MILLI);
        leaving = Front.login(world, 2, "leaving");
        staying = Front.login(world, 3, "staying");
        assertThat(leaving.sendUntilTaken(write(1)).result).isEqualTo(IoResult.DONE);
        assertThat(staying.sendUntilTaken(write(1)).result).isEqualTo(IoResult.DONE);
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private int value() {
        return world.storage.chunk(new ChunkId(volume, 1, 0))[0];
    }

    private void delayWrites(long nanos) {
        world.storage.delay = request -> request instanceof PgRequest.Write ? nanos : MILLI / 10;
    }

    private CompletableFuture<Boolean> unmap() {
        world.log.unmap("leaving");
        var fenced = new CompletableFuture<Boolean>();
        world.node(3)
                .volumes
                .fencing()
                .fenceUnmapped(volume, Duration.ofSeconds(10), Runnable::run, fenced::complete);
        return fenced;
    }

    private boolean await(CompletableFuture<Boolean> fenced) {
        world.runUntil(fenced::isDone);
        return fenced.join();
    }

    @Test
    void aStaleIngressGivesNoAccess() {
        world.node(2).metadata.lagNanos = FOREVER;
        assertThat(await(unmap())).isTrue();
        for (IoRequest request :
                List.of(
                        write(2),
                        Front.read(volume, 0, 4096),
                        new IoRequest.Zero(volume, 0, 4096, true),
                        new IoRequest.Flush(volume),
                        new IoRequest.Format(volume))) {
            assertThat(leaving.sendUntilTaken(request).result)
                    .as("%s", request)
                    .isEqualTo(new IoResult.Failed(IoError.NO_SUCH_VOLUME));
        }
        assertThat(value()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStaleOwnerDoesNotConfirm(boolean hasRule) {
        start(hasRule ? FenceRules.ALL : FenceRules.without(Rule.UNMAP_READ_INDEX));
        world.node(1).metadata.lagNanos = FOREVER;
        assertThat(await(unmap())).isEqualTo(!hasRule);
    }

    @Test
    void theNextOwnerConfirmsInPlaceOfAStaleOne() {
        world.node(1).metadata.lagNanos = FOREVER;
        Front atOwner = Front.login(world, 1, "leaving");
        var fenced = unmap();
        world.run(1_000 * MILLI);
        world.log.move(volume, world.node(3).self);
        assertThat(await(fenced)).isTrue();
        assertThat(atOwner.await(atOwner.send(write(2))).error()).isEqualTo(IoError.FENCED);
        assertThat(value()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWriteInFlightIsAwaitedAndOneBehindItIsDropped(boolean hasRule) {
        start(hasRule ? FenceRules.ALL : FenceRules.without(Rule.UNMAP_DRAIN));
        delayWrites(3_000 * MILLI);
        leaving.send(write(7));
        leaving.send(write(8));
        world.run(500 * MILLI);
        assertThat(await(unmap())).isTrue();
        assertThat(value()).isEqualTo(hasRule ? 7 : 1);
        world.run(7_000 * MILLI);
        assertThat(value()).isEqualTo(hasRule ? 7 : 8);
    }

    @Test
    void aWriteThatItsGroupRefusesIsNotRetried() {
        delayWrites(1_000 * MILLI);
        world.storage.answer = _ -> new PgReply.Busy("too few replicas");
        Sent write = leaving.send(write(7));
        world.run(500 * MILLI);
        assertThat(await(unmap())).isTrue();
        world.storage.answer = _ -> null;
        assertThat(leaving.await(write).error()).isEqualTo(IoError.NO_SUCH_VOLUME);
        assertThat(value()).isEqualTo(1);
    }

    @Test
    void otherHostsAreNeitherAwaitedNorDisturbed() {
        delayWrites(3_000 * MILLI);
        Sent write = staying.send(write(7));
        world.run(500 * MILLI);
        assertThat(await(unmap())).isTrue();
        assertThat(write.isAnswered()).isFalse();
        assertThat(staying.await(write).result).isEqualTo(IoResult.DONE);
    }

    @Test
    void aNewHostWaitsForAnOwnerThatHasNotSeenItsMapping() {
        Front fresh = Front.login(world, 3, "fresh");
        world.run(2_000 * MILLI);
        world.node(1).metadata.lagNanos = 2_000 * MILLI;
        world.log.map("fresh", volume, 0);
        world.run(MILLI);
        assertThat(world.node(1).metadata.state().mappingsOf("fresh")).isEmpty();
        assertThat(fresh.await(fresh.send(write(5))).result).isEqualTo(IoResult.DONE);
    }

    @Test
    void aResetByAnUnmappedHostDoesNotReachOthers() {
        world.node(2).metadata.lagNanos = FOREVER;
        assertThat(await(unmap())).isTrue();
        delayWrites(1_000 * MILLI);
        staying.send(write(7));
        Sent behind = staying.send(write(8));
        var reset = new CompletableFuture<Boolean>();
        leaving.on(() ->
                leaving.association.reset(volume, Reset.LOGICAL_UNIT, () -> reset.complete(true)));
        await(reset);
        assertThat(staying.await(behind).result).isEqualTo(IoResult.DONE);
        assertThat(staying.events).noneMatch(event -> event.startsWith("reset"));
    }

    @Test
    void aCopyTokenIsNotIssuedForDataFrozenAfterTheUnmap() {
        world.lateCommands = 1;
        world.lateNanosMin = 40 * MILLI;
        world.lateNanos = 3_000 * MILLI;
        Sent token =
                leaving.send(new IoRequest.TakeCopyPoint(volume, List.of(new ByteRange(0, 4096))));
        world.run(20 * MILLI);
        world.lateCommands = 0;
        world.log.unmap("leaving");
        assertThat(leaving.await(token).error()).isEqualTo(IoError.NO_SUCH_VOLUME);
    }
}
