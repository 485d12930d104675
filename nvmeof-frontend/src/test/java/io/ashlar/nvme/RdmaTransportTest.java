package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.blocks;
import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.ConnectedHost.le;
import static io.ashlar.nvme.MemoryTarget.SUBSYSTEM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.nvme.controller.ControllerLimits;
import io.ashlar.nvme.controller.Controllers;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.rdma.BufferPool;
import io.ashlar.nvme.rdma.Handshake;
import io.ashlar.nvme.rdma.QueueLayout;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The RDMA transport, with the schedules and malformed input that Linux does not produce. */
class RdmaTransportTest {
    private static final int IN_CAPSULE = 0x01;
    private static final int KEYED = 0x40;
    private static final int INVALIDATE = 0x4F;
    private static final int MIB = 1 << 20;
    private static final int POOL_BUFFERS = 3;
    private static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final VolumeId volume = volumes.add(2 * MIB, 512);
    private final int nsid = (int) volume.value();
    private final ManualShard shard = new ManualShard();
    private final MemoryBudget budget = new MemoryBudget(64 * MIB);
    private final BufferPool pool =
            new BufferPool(RdmaHostQueue.region((long) POOL_BUFFERS * BufferPool.BUFFER_BYTES));
    private final TargetContext target =
            new TargetContext(
                    TransportType.RDMA,
                    SUBSYSTEM,
                    "1",
                    volumes,
                    new ControllerLimits(64, 4, 4096, MIB, 4 * MIB, 10),
                    new Controllers(),
                    budget,
                    Nonces.system());
    private final List<RdmaHostQueue> queues = new ArrayList<>();
    private int controller;

    @AfterEach
    void allMemoryIsReleased() {
        queues.forEach(queue -> queue.connection.onFailed("end of the test"));
        shard.run();
        assertThat(budget.used()).isZero();
    }

    private RdmaHostQueue.Response connect(int queueId, String subsystem) {
        queues.add(new RdmaHostQueue(target, pool, shard));
        ByteBuffer entry =
                HostQueue.entry(0x7F, 0x01)
                        .putShort(42, (short) queueId)
                        .putShort(44, (short) (RdmaHostQueue.ENTRIES - 1));
        byte[] data =
                HostQueue.connectData(
                        queueId == 0 ? 0xFFFF : controller, subsystem, HostQueue.HOST);
        return queues.getLast().command(entry, queueId == 0 ? INVALIDATE : IN_CAPSULE, data);
    }

    private RdmaHostQueue admin(String subsystem) {
        controller = (int) connect(0, subsystem).result();
        ByteBuffer enable = HostQueue.entry(0x7F, 0x00).putInt(44, 0x14).putInt(48, 0x0046_0001);
        assertThat(queues.getLast().command(enable, KEYED, NONE).status()).isZero();
        return queues.getLast();
    }

    private RdmaHostQueue io() {
        admin(SUBSYSTEM);
        assertThat(connect(1, SUBSYSTEM).status()).isZero();
        return queues.getLast();
    }

    private void writeAndRead(RdmaHostQueue io, int sglType, int bytes) {
        byte[] written = new byte[bytes];
        new Random(bytes).nextBytes(written);
        byte[] read = new byte[bytes];
        assertThat(io.command(blocks(0x01, nsid, 3, bytes / 512), sglType, written).status())
                .isZero();
        assertThat(io.command(blocks(0x02, nsid, 3, bytes / 512), INVALIDATE, read).status())
                .isZero();
        assertThat(read).isEqualTo(written);
    }

    /** Also protects that a key is invalidated exactly if the host asks for it. */
    @ParameterizedTest
    @CsvSource({
        "0x01, 512",
        "0x01, 4096",
        "0x40, 4608",
        "0x4F, 65536",
        "0x4F, 66048",
        "0x4F, 1048576"
    })
    void dataSurvivesARoundTrip(int sglType, int bytes) {
        RdmaHostQueue io = io();
        writeAndRead(io, sglType, bytes);
        assertThat(io.memory).hasSize(sglType == KEYED ? 1 : 0);
    }

    /** Its buffers return only when the device can no longer write to them. */
    @Test
    void aStalledHostThatHoldsThePoolBlocksNoOther() {
        RdmaHostQueue stalled = io();
        RdmaHostQueue other = io();
        assertThat(readsInFlight(stalled)).isEqualTo(1 + POOL_BUFFERS);
        writeAndRead(other, INVALIDATE, MIB);

        stalled.connection.onFailed("retries exceeded");
        assertThat(readsInFlight(other)).isEqualTo(1);
        other.settle();
        stalled.onDestroyed.run();
        assertThat(readsInFlight(other)).isEqualTo(1 + POOL_BUFFERS);
    }

    private int readsInFlight(RdmaHostQueue queue) {
        queue.submit(blocks(0x01, nsid, 0, MIB / 512), INVALIDATE, new byte[MIB]);
        queue.runTarget();
        return queue.requests.size();
    }

    /**
     * Later polls must not make a waiting write look new. A stamp here is the number of its poll.
     */
    @ParameterizedTest
    @ValueSource(ints = {IN_CAPSULE, INVALIDATE})
    void aWaitingCapsuleKeepsTheStampOfItsPoll(int sglType) {
        RdmaHostQueue io = io();
        io.submit(blocks(0x01, nsid, 0, 1), IN_CAPSULE, filled(512, 1));
        io.runTarget();
        io.connection.pauseReading(true);
        io.submit(blocks(0x01, nsid, 0, 1), sglType, filled(512, 2));
        io.settle();
        assertThat(volumes.stamps).hasSize(1);

        io.connection.pauseReading(false);
        io.settle();
        assertThat(volumes.stamps.get(1)).isEqualTo(volumes.stamps.get(0) + 1);
    }

    /** The Write's data arrives before the Compare's. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0, 7", "1, 0x285, 0x009, 0"})
    void fusedCommandsCompareAndWrite(
            int expected, int compareStatus, int writeStatus, byte stored) {
        RdmaHostQueue io = io();
        int compare =
                io.submit(
                        blocks(0x05, nsid, 0, 1).put(1, (byte) 1),
                        INVALIDATE,
                        filled(512, expected));
        assertThat(
                        io.command(
                                        blocks(0x01, nsid, 0, 1).put(1, (byte) 2),
                                        IN_CAPSULE,
                                        filled(512, 7))
                                .status())
                .isEqualTo(writeStatus);
        assertThat(io.responses.get(compare).status()).isEqualTo(compareStatus);
        assertThat(volumes.contents.get(volume)[0]).isEqualTo(stored);
    }

    /** A read without a key has nowhere to put its data, and must not succeed. */
    @Test
    void aReadNeedsAKeyedDescriptor() {
        assertThat(io().command(blocks(0x02, nsid, 0, 1), IN_CAPSULE, new byte[512]).status())
                .isEqualTo(0x11);
    }

    /** Protects the bound on queued responses, and the decoder from a buffer's stale bytes. */
    @Test
    void protocolViolationsEndTheConnection() {
        RdmaHostQueue truncated = io();
        truncated.send(new byte[63]);
        truncated.settle();
        assertThat(truncated.onDestroyed).isNotNull();

        RdmaHostQueue flooding = io();
        for (int i = 0; i <= 2 * RdmaHostQueue.ENTRIES; i++) {
            flooding.submit(blocks(0x02, nsid, 0, 1), KEYED, new byte[512]);
            flooding.runTarget();
        }
        shard.advance(TimeUnit.SECONDS.toNanos(2));
        assertThat(flooding.onDestroyed).isNotNull();
    }

    /** The response must leave before the queue pair is destroyed. */
    @Test
    void disconnectIsAnswered() {
        RdmaHostQueue io = io();
        assertThat(io.command(HostQueue.entry(0x7F, 0x08), KEYED, NONE).status()).isZero();
        assertThat(io.onDestroyed).isNotNull();
    }

    /** RDMA would bypass the host's encryption. */
    @Test
    void aHostWithATlsKeyIsRefusedAndDiscoversOnlyTcp() {
        assertThat(discoveredTransports()).containsExactly(1, 3, 3);
        var key = Optional.of(NvmeKey.generate(NvmeKey.Kind.TLS, Nonces.system()));
        volumes.keys.put(HostQueue.HOST, new NvmeKeys(Optional.empty(), Optional.empty(), key));
        assertThat(discoveredTransports()).containsExactly(3, 3);
        assertThat(connect(0, SUBSYSTEM).status()).isEqualTo(0x184);
    }

    private List<Integer> discoveredTransports() {
        byte[] log = new byte[4096];
        admin(DISCOVERY)
                .command(HostQueue.entry(0x02, -1).putInt(40, 0x70 | 1023 << 16), INVALIDATE, log);
        return IntStream.rangeClosed(1, le(log).getInt(8))
                .mapToObj(i -> (int) log[i * 1024])
                .toList();
    }

    /** A valid request gets its queue size, and each invalid field its status. */
    @ParameterizedTest
    @CsvSource({
        "0000010040003f00, 1, 64",
        "0000, 1, 1",
        "0100010040003f00, 1, 2",
        "0000010080007f00, 1, 4",
        "0000010000003f00, 1, 5",
        "0000010040003f00, 0, 7"
    })
    void privateDataIsChecked(String request, int readDepth, short field) {
        Handshake answer =
                Handshake.answer(HexFormat.of().parseHex(request), readDepth, target.limits());
        assertThat(answer instanceof Handshake.Accept).isEqualTo(field == 64);
        assertThat(le(answer.encode()).getShort(2)).isEqualTo(field);
    }

    /** SPDK uses the I/O queues' capsule size for its admin commands too. */
    @Test
    void anAdminQueueReceivesFullCapsules() {
        var answer =
                Handshake.answer(HexFormat.of().parseHex("0000000020001f00"), 1, target.limits());
        assertThat(answer).isEqualTo(new Handshake.Accept(new QueueLayout(32, 4096)));
    }
}
