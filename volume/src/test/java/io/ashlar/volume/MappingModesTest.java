package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.rules.FenceRules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Read-only mappings and fenced hosts hold at the owner, whatever the ingress believes. Node 1 owns
 * the volume, the restricted host uses node 2, and the writer uses node 3.
 */
class MappingModesTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final long FOREVER = 1_000_000_000 * MILLI;
    private static final String HOST = "restricted";

    private FakeWorld world;
    private VolumeId volume;
    private Front restricted;
    private Front writer;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        volume = world.log.createVolume(1 << 20, world.node(1).self, -1);
        world.log.host(new HostRecord(HOST));
        world.log.map(HOST, volume, 0);
        world.log.map("writer", volume, 0);
        world.start();
        world.run(2_000 * MILLI);
        restricted = Front.login(world, 2, HOST);
        writer = Front.login(world, 3, "writer");
        assertThat(restricted.sendUntilTaken(write(1)).result).isEqualTo(IoResult.DONE);
        assertThat(writer.sendUntilTaken(write(1)).result).isEqualTo(IoResult.DONE);
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private int value() {
        return world.storage.chunk(new ChunkId(volume, 1, 0))[0];
    }

    private void remapReadOnly() {
        world.log.apply(new HostCommand.UnmapVolume(HOST, volume));
        world.log.apply(
                FakeLog.assumingDetached(
                        new HostCommand.MapWithMode(
                                MappingTarget.host(HOST),
                                volume,
                                0,
                                new MappingMode(true, false),
                                false)));
    }

    private void fence() {
        var fenced = new CompletableFuture<Boolean>();
        world.node(3)
                .volumes
                .fencing()
                .fenceUnmapped(volume, Duration.ofSeconds(10), Runnable::run, fenced::complete);
        world.runUntil(fenced::isDone);
        assertThat(fenced.join()).isTrue();
    }

    private CopyPoint copyPoint(Front front, VolumeId of) {
        IoResult taken =
                front.sendUntilTaken(
                                new IoRequest.TakeCopyPoint(of, List.of(new ByteRange(0, 4096))))
                        .result;
        world.run(500 * MILLI);
        return ((IoResult.CopyPointTaken) taken).point();
    }

    private static IoRequest copy(CopyPoint from, VolumeId to) {
        return new IoRequest.WriteCopy(to, 4096, 4096, from, List.of(new ByteRange(0, 4096)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadOnlyHostChangesNothing(boolean isIngressStale) {
        CopyPoint point = copyPoint(restricted, volume);
        if (isIngressStale) {
            world.node(2).metadata.lagNanos = FOREVER;
        }
        remapReadOnly();
        fence();
        world.run(500 * MILLI);
        Payload block = Payload.zeros(512);
        Nexus nexus = new Nexus(restricted.association.id().initiatorPort(), 2);
        for (IoRequest request :
                List.of(
                        write(2),
                        new IoRequest.OrWrite(volume, 0, block),
                        new IoRequest.CompareAndWrite(volume, 0, block, block),
                        new IoRequest.Zero(volume, 0, 8192, true),
                        new IoRequest.Zero(volume, 0, 512, false),
                        new IoRequest.Format(volume),
                        copy(point, volume),
                        new IoRequest.ChangeReservations(
                                volume, new ReservationChange.Protect(nexus, true)),
                        new IoRequest.ChangeReservations(
                                volume, new ReservationChange.Clear(nexus, 1)))) {
            assertThat(restricted.sendUntilTaken(request).error())
                    .as("%s", request)
                    .isEqualTo(IoError.READ_ONLY);
        }
        assertThat(restricted.sendUntilTaken(Front.read(volume, 0, 4096)).result)
                .isInstanceOf(IoResult.Done.class);
        assertThat(restricted.sendUntilTaken(new IoRequest.Flush(volume)).result)
                .isEqualTo(IoResult.DONE);
        assertThat(writer.sendUntilTaken(write(3)).result).isEqualTo(IoResult.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesInFlightAreDrainedBeforeTheAnswer(boolean isFence) {
        world.storage.delay =
                request -> request instanceof PgRequest.Write ? 3_000 * MILLI : MILLI / 10;
        restricted.send(write(7));
        restricted.send(write(8));
        world.run(500 * MILLI);
        if (isFence) {
            world.log.apply(new HostCommand.FenceHost(HOST, true));
        } else {
            remapReadOnly();
        }
        fence();
        assertThat(value()).isEqualTo(7);
        world.run(10_000 * MILLI);
        assertThat(value()).isEqualTo(7);
    }

    @Test
    void aFencedHostHasNoAccessThroughAStaleIngressUntilItIsUnfenced() {
        world.node(2).metadata.lagNanos = FOREVER;
        world.log.apply(new HostCommand.FenceHost(HOST, true));
        fence();
        for (IoRequest request : List.of(write(2), Front.read(volume, 0, 4096))) {
            assertThat(restricted.sendUntilTaken(request).error())
                    .isEqualTo(IoError.NO_SUCH_VOLUME);
        }
        world.log.apply(FakeLog.assumingDetached(new HostCommand.FenceHost(HOST, false)));
        assertThat(restricted.sendUntilTaken(write(3)).result).isEqualTo(IoResult.DONE);
        assertThat(value()).isEqualTo(3);
    }

    @Test
    void aCopyTokenDoesNotCrossProjects() {
        VolumeId other = world.log.createVolume(1 << 20, world.node(1).self, -1);
        world.log.map(HOST, other, 1);
        world.log.apply(new HostCommand.UnmapVolume(HOST, volume));
        world.run(2_000 * MILLI);
        IoRequest copy = copy(copyPoint(writer, volume), other);
        assertThat(restricted.sendUntilTaken(copy).result).isEqualTo(IoResult.DONE);

        world.log.apply(
                new ProjectCommand.CreateProject("acme", new ProjectAmounts(1 << 20, 1, 0, 0)));
        world.log.apply(
                new VolumeCommand.RenameVolume(
                        other, world.log.newest().volumes().get(other).name(), "acme:db"));
        world.run(500 * MILLI);
        assertThat(restricted.sendUntilTaken(copy).error()).isEqualTo(IoError.COPY_POINT_EXPIRED);
    }
}
