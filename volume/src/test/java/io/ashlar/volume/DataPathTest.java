package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a host writes it reads, by the owner's node and by others. */
class DataPathTest {
    private static final int BYTES = 16 << 20;

    private FakeWorld world;
    private VolumeId volume;

    @BeforeEach
    void start() {
        start(VolumeSettings.defaults());
    }

    private void start(VolumeSettings settings) {
        world = new FakeWorld(1, 3, settings, FenceRules.ALL);
        volume = world.log.createVolume(BYTES, world.node(1).self, 0);
        world.start();
        world.run(2_000 * FakeWorld.MILLI);
    }

    /** Random writes, set bits, zeros and reads of any alignment equal an array. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void equalsAnArray(int node) {
        Front front = Front.login(world, node, "host");
        SplittableRandom random = new SplittableRandom(5);
        byte[] model = new byte[BYTES];
        for (int i = 0; i < 120; i++) {
            int length = 512 * (1 + random.nextInt(i % 10 == 0 ? 4096 : 300));
            int offset = 512 * random.nextInt((BYTES - length) / 512 / (i % 2 == 0 ? 1 : 20));
            switch (random.nextInt(4)) {
                case 0 -> {
                    byte[] data = new byte[length];
                    random.nextBytes(data);
                    System.arraycopy(data, 0, model, offset, length);
                    assertThat(
                                    front.await(
                                                    front.send(
                                                            new IoRequest.Write(
                                                                    volume,
                                                                    offset,
                                                                    Payload.of(data),
                                                                    false)))
                                            .result)
                            .isEqualTo(IoResult.DONE);
                }
                case 1 -> {
                    byte[] bits = new byte[length];
                    random.nextBytes(bits);
                    for (int at = 0; at < length; at++) {
                        model[offset + at] |= bits[at];
                    }
                    Sent or = front.send(new IoRequest.OrWrite(volume, offset, Payload.of(bits)));
                    assertThat(front.await(or).result).isEqualTo(IoResult.DONE);
                }
                case 2 -> {
                    Arrays.fill(model, offset, offset + length, (byte) 0);
                    Sent zero =
                            front.send(
                                    new IoRequest.Zero(
                                            volume, offset, length, random.nextInt(2) == 0));
                    assertThat(front.await(zero).result).isEqualTo(IoResult.DONE);
                }
                default -> {
                    Sent read = front.await(front.send(Front.read(volume, offset, length)));
                    assertThat(read.data())
                            .isEqualTo(Arrays.copyOfRange(model, offset, offset + length));
                }
            }
        }
    }

    /** The longest transfer passes, in parts that fit between nodes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void movesTheLongestTransfer(int node) {
        Front front = Front.login(world, node, "host");
        int length = IoRequest.TRANSFER_BYTES_MAX;
        byte[] data = new byte[length];
        new SplittableRandom(2).nextBytes(data);
        IoRequest write = new IoRequest.Write(volume, 1024, Payload.of(data), true);
        assertThat(front.await(front.send(write)).result).isEqualTo(IoResult.DONE);
        Sent read = front.await(front.send(Front.read(volume, 1024, length)));
        assertThat(read.data()).isEqualTo(data);
    }

    /** A bit that flips after the host's digest was checked is not stored; the host may repeat. */
    @Test
    void whatIsDamagedOnItsWayIsNotWritten() {
        Front front = Front.login(world, 2, "host");
        byte[] data = new byte[9 * 512];
        ArrivalSums sums = new ArrivalSums(data.length);
        sums.add(data, 0, data.length);
        IoRequest write = new IoRequest.Write(volume, 512, Payload.of(data, sums), false);
        data[4_321] = 1;
        assertThat(front.await(front.send(write)).result)
                .isEqualTo(new IoResult.Failed(IoError.FENCED));
        data[4_321] = 0;
        assertThat(front.await(front.send(write)).result).isEqualTo(IoResult.DONE);
    }

    /** What front ends promise to be one step is one request, of reads beside it, too. */
    @Test
    void anAlignedStretchIsOneRequest() {
        Front front = Front.login(world, 2, "host");
        int stretch = world.node(2).volumes.service().volumes("host").get(0).atomicBytes();
        assertThat(stretch).isPositive();
        for (int offset = stretch / 2; offset < 3 * stretch; offset += stretch / 2) {
            int bytes = stretch / 2;
            world.storage.applied.clear();
            front.await(front.sendUntilTaken(Front.write(volume, offset, bytes, 1)));
            assertThat(world.storage.applied).hasSize(1);
        }
        world.storage.applied.clear();
        front.await(front.send(Front.read(volume, stretch / 2, 2 * stretch)));
        assertThat(world.storage.applied)
                .allMatch(request ->
                        request instanceof PgRequest.Read read
                                && read.offset() / stretch
                                        == (read.offset() + read.length() - 1) / stretch);
    }

    /** A zeroed volume is trimmed chunk by chunk, and only edges of blocks are written. */
    @Test
    void zeroesInWholeBlocks() {
        Front front = Front.login(world, 1, "host");
        world.storage.applied.clear();
        Sent zero = front.send(new IoRequest.Zero(volume, 512, BYTES - 1024, true));
        assertThat(front.await(zero).result).isEqualTo(IoResult.DONE);
        long writes =
                world.storage.applied.stream().filter(r -> r instanceof PgRequest.Write).count();
        long trims =
                world.storage.applied.stream().filter(r -> r instanceof PgRequest.Trim).count();
        assertThat(writes).isEqualTo(2);
        assertThat(trims).isEqualTo(BYTES / FakeLog.CHUNK_BYTES);
    }

    @Test
    void refusesWhatLiesOutside() {
        Front front = Front.login(world, 2, "host");
        assertThat(front.await(front.send(Front.read(volume, BYTES - 512, 1024))).error())
                .isEqualTo(IoError.OUT_OF_RANGE);
        assertThat(front.await(front.send(Front.read(volume, -512, 512))).error())
                .isEqualTo(IoError.OUT_OF_RANGE);
        assertThat(front.await(front.send(Front.read(new VolumeId(99), 0, 512))).error())
                .isEqualTo(IoError.NO_SUCH_VOLUME);
        VolumeId hidden = world.log.createVolume(BYTES, world.node(1).self, -1);
        world.run(FakeWorld.MILLI);
        assertThat(front.await(front.send(Front.read(hidden, 0, 512))).error())
                .isEqualTo(IoError.NO_SUCH_VOLUME);
    }

    /** Errors of placement groups keep their meaning on the way through the owner. */
    @Test
    void carriesErrors() {
        Front front = Front.login(world, 2, "host");
        world.storage.answer = _ -> new PgReply.Unrecovered("test");
        assertThat(front.await(front.send(Front.read(volume, 0, 512))).error())
                .isEqualTo(IoError.UNRECOVERED_READ);
        assertThat(front.await(front.send(Front.write(volume, 0, 512, 1))).error())
                .isEqualTo(IoError.WRITE_FAULT);
        world.storage.answer = _ -> new PgReply.OutOfSpace();
        assertThat(front.await(front.send(Front.write(volume, 0, 512, 1))).error())
                .isEqualTo(IoError.OUT_OF_SPACE);
    }

    /** Data that was damaged on its way is never given to a host. */
    @Test
    void verifiesDataWhereItLeaves() {
        Front front = Front.login(world, 1, "host");
        world.storage.answer =
                request ->
                        request instanceof PgRequest.Read
                                ? new PgReply.Done(Payload.zeros(512), new int[] {12345})
                                : null;
        assertThat(front.await(front.send(Front.read(volume, 0, 512))).error())
                .isEqualTo(IoError.FENCED);
    }

    private List<Sent> sendLargeReads(Front front, int count) {
        return Stream.generate(
                        () -> front.send(Front.read(volume, 0, IoRequest.TRANSFER_BYTES_MAX)))
                .limit(count)
                .toList();
    }

    /** Records the bytes of the reads that the owner issues. */
    private AtomicLong countIssuedBytes() {
        AtomicLong bytes = new AtomicLong();
        world.storage.onSubmit =
                request ->
                        bytes.addAndGet(request instanceof PgRequest.Read read ? read.length() : 0);
        return bytes;
    }

    /** Commands beyond the volume's limit wait, and another host is not behind all of them. */
    @Test
    void commandsBeyondTheLimitWaitInTurns() {
        Front front = Front.login(world, 1, "host");
        Front other = Front.login(world, 1, "other");
        world.storage.delay = _ -> 100 * FakeWorld.MILLI;
        AtomicLong issued = countIssuedBytes();
        List<Sent> reads = sendLargeReads(front, 40);
        world.run(50 * FakeWorld.MILLI);
        assertThat(issued)
                .hasPositiveValue()
                .hasValueLessThanOrEqualTo(world.settings.volumeBytesMax());

        assertThat(other.await(other.send(Front.read(volume, 0, 512))).result)
                .isInstanceOf(IoResult.Done.class);
        assertThat(reads.getLast().result).isNull();
        assertThat(reads).allMatch(read -> front.await(read).result instanceof IoResult.Done);
    }

    /** A slow volume fails no read, however long its queue is. */
    @Test
    void readsWaitBeyondTheAgeBoundWhileTheVolumeMakesProgress() {
        Front front = Front.login(world, 1, "host");
        world.storage.delay = _ -> 1_000 * FakeWorld.MILLI;
        List<Sent> reads = sendLargeReads(front, 50);
        assertThat(reads).allMatch(read -> front.await(read).result instanceof IoResult.Done);
    }

    /** A command does not wait forever, and nothing is left counted afterwards. */
    @Test
    void aCommandThatWaitsForAStuckVolumeIsReturned() {
        Front front = Front.login(world, 1, "host");
        world.storage.delay = _ -> 10_000 * FakeWorld.MILLI;
        Sent last = sendLargeReads(front, 20).getLast();
        assertThat(front.await(last).error()).isEqualTo(IoError.OVERLOADED);
        world.storage.delay = _ -> FakeWorld.MILLI;
        world.run(30_000 * FakeWorld.MILLI);
        Sent again = front.sendUntilTaken(Front.read(volume, 0, IoRequest.TRANSFER_BYTES_MAX));
        assertThat(again.result).isInstanceOf(IoResult.Done.class);
    }

    /** A write that waits for memory must not take effect after its session has ended. */
    @Test
    void aWaitingWriteEndsWithItsConnection() {
        Front reader = Front.login(world, 1, "reader");
        Front writer = Front.login(world, 1, "writer");
        world.storage.delay = _ -> 100 * FakeWorld.MILLI;
        sendLargeReads(reader, 20);
        Sent write = writer.send(Front.write(volume, 0, 512, 1));
        world.run(10 * FakeWorld.MILLI);
        writer.on(() -> writer.connection.closed(() -> {}));
        world.run(2_000 * FakeWorld.MILLI);
        assertThat(write.error()).isEqualTo(IoError.ABORTED);
        assertThat(world.storage.applied).noneMatch(PgRequest.Write.class::isInstance);
    }

    /** An owner reads no faster than its link to the ingress sends, and serves other nodes. */
    @Test
    void readsWaitForASlowLinkToTheirIngress() {
        int budget = 32 << 20;
        start(VolumeSettings.defaults().withBytesMax(budget));
        Front slow = Front.login(world, 2, "slow");
        Front other = Front.login(world, 3, "other");
        world.node(1).transport.stall(Lane.DATA, new NodeId(2), 1_000 * FakeWorld.MILLI);
        AtomicLong issued = countIssuedBytes();
        List<Sent> reads = sendLargeReads(slow, 4);
        world.run(500 * FakeWorld.MILLI);
        assertThat(issued).hasPositiveValue().hasValueLessThanOrEqualTo(budget / 4);

        assertThat(other.await(sendLargeReads(other, 1).getFirst()).result)
                .isInstanceOf(IoResult.Done.class);
        assertThat(reads).allMatch(read -> read.result == null);
        assertThat(reads).allMatch(read -> slow.await(read).result instanceof IoResult.Done);
    }
}
