package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies by the cluster, of contents as they were when they were asked for (ADR 15). */
class CopyPointTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final int CHUNK = FakeLog.CHUNK_BYTES;

    private FakeWorld world;
    private VolumeId one;
    private VolumeId two;
    private Front front;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        one = world.log.createVolume(8L * CHUNK, world.node(1).self, 0);
        two = world.log.createVolume(8L * CHUNK, world.node(2).self, 1);
        world.start();
        world.run(2_000 * MILLI);
        front = Front.login(world, 3, "host");
    }

    private Sent take(VolumeId volume, long offset, long bytes) {
        return front.send(
                new IoRequest.TakeCopyPoint(volume, List.of(new ByteRange(offset, bytes))));
    }

    private CopyPoint taken(VolumeId volume, long offset, long bytes) {
        Sent sent = front.await(take(volume, offset, bytes));
        assertThat(sent.result).isInstanceOf(IoResult.CopyPointTaken.class);
        return ((IoResult.CopyPointTaken) sent.result).point();
    }

    private void write(VolumeId volume, long offset, int bytes, int value) {
        assertThat(front.await(front.send(Front.write(volume, offset, bytes, value))).result)
                .isEqualTo(IoResult.DONE);
    }

    private IoResult copy(CopyPoint point, long from, long to, int bytes) {
        return front.await(
                        front.send(
                                new IoRequest.WriteCopy(
                                        two,
                                        to,
                                        bytes,
                                        point,
                                        List.of(new ByteRange(from, bytes)))))
                .result;
    }

    private byte[] written(long offset, int bytes) {
        byte[] chunk = world.storage.chunk(new ChunkId(two, 1, offset / CHUNK));
        int at = (int) (offset % CHUNK);
        return Arrays.copyOfRange(chunk, at, at + bytes);
    }

    private static byte[] filled(int bytes, int value) {
        byte[] data = new byte[bytes];
        Arrays.fill(data, (byte) value);
        return data;
    }

    /** Protects a copy from whatever is written to its source once the host has its token. */
    @ParameterizedTest
    @CsvSource({"0, 0, 8192", "4096, 512, 4096", "512, 4096, 1024", "512, 512, 7680"})
    void aCopyHasWhatWasThereWhenItWasAskedFor(long from, long to, int bytes) {
        write(one, 0, 16_384, 7);
        CopyPoint point = taken(one, from, bytes);
        write(one, 0, 16_384, 8);
        write(two, 0, 16_384, 1);
        assertThat(copy(point, from, to, bytes)).isEqualTo(IoResult.DONE);
        assertThat(written(to, bytes)).isEqualTo(filled(bytes, 7));
        assertThat(written(to + bytes, 512)).isEqualTo(filled(512, 1));
    }

    /** Protects the control plane: a long copy asks for thousands of tokens. */
    @Test
    void whatStandsStillIsKeptOnce() {
        write(one, 0, 4096, 7);
        CopyPoint first = taken(one, 0, 4096);
        for (int chunk = 0; chunk < 8; chunk++) {
            assertThat(taken(one, (long) chunk * CHUNK, CHUNK)).isEqualTo(first);
        }
        write(one, 5L * CHUNK, 4096, 1);
        assertThat(taken(one, 0, 5L * CHUNK)).as("written elsewhere").isEqualTo(first);
        CopyPoint second = taken(one, 5L * CHUNK + 8192, 4096);
        assertThat(second.number()).isGreaterThan(first.number());
        assertThat(taken(one, 0, 8L * CHUNK)).isEqualTo(second);
        assertThat(world.newest().volumes().get(one).layer()).isEqualTo(3);
    }

    /** Protects many copies that begin at once, while the volume is written: each has it all. */
    @Test
    void copiesThatBeginTogetherShareWhatIsLateEnoughForThem() {
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            write(one, 0, 4096, i + 1);
            sent.add(take(one, 0, 4096));
        }
        for (int i = 0; i < sent.size(); i++) {
            Sent each = front.await(sent.get(i));
            CopyPoint point = ((IoResult.CopyPointTaken) each.result).point();
            assertThat(copy(point, 0, 0, 4096)).isEqualTo(IoResult.DONE);
            assertThat(written(0, 1)[0]).as("copy %s", i).isGreaterThanOrEqualTo((byte) (i + 1));
        }
    }

    /** Protects a new owner, which does not know what was written before it. */
    @Test
    void anotherOwnerKeepsAnew() {
        CopyPoint first = taken(one, 0, 4096);
        world.log.apply(new VolumeCommand.TakeOwnership(one, 1, world.node(2).self));
        world.run(1_000 * MILLI);
        front.sendUntilTaken(Front.write(one, 0, 4096, 3));
        CopyPoint second = taken(one, 0, 4096);
        assertThat(second.number()).isGreaterThan(first.number());
    }

    /** Protects a host that comes too late: it gets an error, and not what is there now. */
    @Test
    void whatIsOverCannotBeCopied() {
        write(one, 0, 4096, 7);
        CopyPoint point = taken(one, 0, 4096);
        world.log.apply(new SnapshotCommand.EndCopyPoint(one, point.number(), false));
        world.run(100 * MILLI);
        assertThat(copy(point, 0, 0, 4096))
                .isEqualTo(new IoResult.Failed(IoError.COPY_POINT_EXPIRED));
        assertThat(found(point.number())).singleElement().matches(CopyPoint::isExpired);
        world.log.apply(new SnapshotCommand.EndCopyPoint(one, point.number(), true));
        assertThat(found(point.number())).isEmpty();
        assertThat(taken(one, 0, 4096).number()).isGreaterThan(point.number());
    }

    private List<CopyPoint> found(long number) {
        List<CopyPoint> found = new ArrayList<>();
        boolean[] isDone = new boolean[1];
        front.on(() ->
                front.association.copyPoint(
                        one,
                        number,
                        point -> {
                            point.ifPresent(found::add);
                            isDone[0] = true;
                        }));
        world.runUntil(() -> isDone[0]);
        return found;
    }

    /** Protects who loses a disk: nobody can make a token from what is stored. */
    @Test
    void theKeyBehindTokensIsSealedWhereverItIsKept() {
        ClusterKeys keys = ClusterKeys.of(List.of(Secret.of("k".repeat(ClusterKeys.KEY_BYTES))));
        world.nodes.values().forEach(node -> node.keys = keys);
        CopyPoint point = taken(one, 0, 4096);
        CopyPointKey kept =
                world.newest().volumes().get(one).layers().copyPoints().get(point.number()).key();
        assertThat(kept).isInstanceOf(CopyPointKey.Closed.class);
        assertThat(kept.open(keys, one)).contains(point.key());
        assertThat(kept.open(keys, two)).isEmpty();
        assertThat(found(point.number())).containsExactly(point);
        world.node(3).keys = ClusterKeys.NONE;
        assertThat(found(point.number())).as("by a node without the key").isEmpty();
    }

    /** Protects thin volumes: zeros are unmapped where they are copied to. */
    @Test
    void zerosTakeNoSpace() {
        CopyPoint point = taken(one, 0, 8192);
        assertThat(copy(point, 0, 0, 8192)).isEqualTo(IoResult.DONE);
        assertThat(world.storage.applied).anyMatch(PgRequest.Trim.class::isInstance);
        assertThat(world.storage.applied).noneMatch(PgRequest.Write.class::isInstance);
    }

    /** Protects the destination after an abort: what was being read is not written any more. */
    @Test
    void anAbortedCopyWritesNothing() {
        write(one, 0, 4096, 7);
        CopyPoint point = taken(one, 0, 4096);
        world.storage.delay = r -> r instanceof PgRequest.ReadSnapshot ? 500 * MILLI : MILLI / 10;
        Sent copy =
                front.send(
                        new IoRequest.WriteCopy(
                                two, 0, 4096, point, List.of(new ByteRange(0, 4096))));
        world.run(50 * MILLI);
        boolean[] isDone = new boolean[1];
        front.on(() -> front.association.abort(copy.number, () -> isDone[0] = true));
        world.runUntil(() -> isDone[0]);
        assertThat(copy.result).isEqualTo(new IoResult.Failed(IoError.ABORTED));
        world.run(2_000 * MILLI);
        assertThat(written(0, 4096)).isEqualTo(new byte[4096]);
    }

    /** Protects data that is read from a damaged copy: the host hears of it, nothing is written. */
    @Test
    void dataThatCannotBeReadIsAnError() {
        CopyPoint point = taken(one, 0, 4096);
        world.storage.answer =
                r ->
                        r instanceof PgRequest.ReadSnapshot
                                ? new io.ashlar.replication.PgReply.Unrecovered("test")
                                : null;
        assertThat(copy(point, 0, 0, 4096))
                .isEqualTo(new IoResult.Failed(IoError.UNRECOVERED_READ));
        assertThat(Payload.of(written(0, 4096)).isZero()).isTrue();
    }
}
