package io.ashlar.nvme;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.IoError;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.TransportLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What Linux and nvme-cli do to a target under load, at scale, and while it changes. */
class RealHostsTest {
    private static final String SUBSYSTEM = "nqn.2026-11.io.ashlar:test";
    private static final int MIB = 1 << 20;
    private static final int RESPONSE = 0x05;
    private static final int R2T = 0x09;
    private static final byte[] NONE = {};

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final ScriptedVolumes scripted = new ScriptedVolumes(volumes);
    private final TransportLoops loops = TransportLoops.create(2);
    private final MemoryBudget budget = new MemoryBudget(64 * MIB);
    private final VolumeId volume = volumes.add(4 * MIB, 512);
    private final int nsid = (int) volume.value();
    private final List<HostQueue> opened = new ArrayList<>();
    private NvmeTarget target;

    @BeforeEach
    void start() {
        List<InetSocketAddress> any = List.of(new InetSocketAddress("127.0.0.1", 0));
        var config =
                new NvmeTargetConfig(
                        any, any, List.of(), SUBSYSTEM, 2 * MIB, NvmeTargetConfig.CONNECTIONS_MAX);
        target = NvmeTarget.start(config, scripted.service(), budget, loops);
    }

    @AfterEach
    void stop() throws IOException {
        for (HostQueue queue : opened) {
            queue.close();
        }
        target.close();
        loops.close();
        assertThat(budget.used()).isZero();
    }

    private HostQueue open() throws IOException {
        opened.add(new HostQueue(target.portals().getFirst(), false, false));
        return opened.getLast();
    }

    private HostQueue admin(String host) throws IOException {
        HostQueue admin = open();
        assertThat(admin.connect(0, 0xFFFF, SUBSYSTEM, host).status()).isZero();
        assertThat(admin.configure(0x0046_0001).status()).isZero();
        return admin;
    }

    private static ByteBuffer le(HostQueue.Completion completion) {
        assertThat(completion.status()).isZero();
        return ByteBuffer.wrap(completion.data()).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int controllerId(HostQueue admin) throws IOException {
        return le(admin.identify(1, 0)).getShort(78) & 0xFFFF;
    }

    private HostQueue io(HostQueue admin) throws IOException {
        HostQueue queue = open();
        assertThat(queue.connect(1, controllerId(admin), SUBSYSTEM, HostQueue.HOST).status())
                .isZero();
        return queue;
    }

    private static byte[] filled(int bytes, int value) {
        byte[] data = new byte[bytes];
        Arrays.fill(data, (byte) value);
        return data;
    }

    private static int submitWrite(HostQueue queue, int nsid, long block, byte[] data)
            throws IOException {
        return queue.submit(
                HostQueue.entry(0x01, nsid).putLong(40, block).putInt(48, data.length / 512 - 1),
                data,
                0);
    }

    /** The id of the next command that completes, which must have succeeded. */
    private static int nextSuccess(HostQueue queue) throws IOException {
        HostQueue.Pdu pdu = queue.receive();
        assertThat(pdu.type()).isEqualTo(RESPONSE);
        assertThat(pdu.header().getShort(22) >>> 1).as("status").isZero();
        return pdu.header().getShort(20);
    }

    /** Answers an R2T with one PDU, whatever MAXH2CDATA says, as Linux 5.10 does. */
    private static void sendAllAtOnce(HostQueue queue, HostQueue.Pdu r2t, int value)
            throws IOException {
        assertThat(r2t.type()).isEqualTo(R2T);
        ByteBuffer asked = r2t.header();
        ByteBuffer header = HostQueue.header(0x06, 24).put(1, (byte) 0x04);
        header.putShort(8, asked.getShort(8)).putShort(10, asked.getShort(10));
        header.putInt(12, asked.getInt(12)).putInt(16, asked.getInt(16));
        queue.send(header, filled(asked.getInt(16), value));
    }

    @Test
    void anR2tAsksForNoMoreThanOnePduMayCarry() throws IOException {
        HostQueue queue = io(admin(HostQueue.HOST));
        int id = submitWrite(queue, nsid, 0, new byte[MIB]);
        sendAllAtOnce(queue, queue.receive(), 7);
        assertThat(nextSuccess(queue)).isEqualTo(id);
        assertThat(Arrays.copyOf(volumes.contents.get(volume), MIB)).isEqualTo(filled(MIB, 7));
    }

    @Test
    void aSmallWriteSucceedsWhileLargeOnesHoldAllMemory() throws IOException {
        HostQueue queue = io(admin(HostQueue.HOST));
        for (int i = 0; i < 3; i++) {
            submitWrite(queue, nsid, i * 2048L, new byte[MIB]);
        }
        List<HostQueue.Pdu> asked = List.of(queue.receive(), queue.receive());
        int small = submitWrite(queue, nsid, 3 * 2048L, filled(4096, 9));
        assertThat(nextSuccess(queue)).isEqualTo(small);
        assertThat(volumes.contents.get(volume)[3 * MIB]).isEqualTo((byte) 9);

        sendAllAtOnce(queue, asked.get(0), 1);
        sendAllAtOnce(queue, asked.get(1), 1);
        for (int completed = 0; completed < 3; ) {
            HostQueue.Pdu pdu = queue.receive();
            if (pdu.type() == R2T) {
                sendAllAtOnce(queue, pdu, 1);
            } else {
                assertThat(pdu.header().getShort(22) >>> 1).isZero();
                completed++;
            }
        }
    }

    @Test
    void smallWritesProgressWhenOtherHostsHoldTheNodesMemory() throws IOException {
        HostQueue queue = io(admin(HostQueue.HOST));
        MemoryBudget.Share others = budget.share();
        others.take(80 * MIB);
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 30; i++) {
                submitWrite(queue, nsid, i * 16L, filled(8192, round));
            }
            for (int i = 0; i < 30; i++) {
                nextSuccess(queue);
            }
        }
        others.release(80 * MIB);
    }

    @Test
    void commandsWaitForAnOverloadedVolumeAndDelayNoOther() throws IOException {
        int other = (int) volumes.add(MIB, 512).value();
        HostQueue queue = io(admin(HostQueue.HOST));
        scripted.overloaded = volume;
        List<Integer> waiting = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            waiting.add(submitWrite(queue, nsid, i, filled(512, i + 1)));
        }
        int free = submitWrite(queue, other, 0, new byte[512]);
        assertThat(nextSuccess(queue)).isEqualTo(free);

        scripted.overloaded = null;
        List<Integer> completed = new ArrayList<>();
        while (completed.size() < waiting.size()) {
            completed.add(nextSuccess(queue));
        }
        assertThat(completed).containsExactlyInAnyOrderElementsOf(waiting);
        assertThat(volumes.contents.get(volume)[19 * 512]).isEqualTo((byte) 20);
    }

    @Test
    void aWaitingWriteEndsWithItsQueue() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        HostQueue queue = io(admin);
        scripted.overloaded = volume;
        submitWrite(queue, nsid, 0, filled(512, 1));
        assertThat(queue.command(HostQueue.entry(0x7F, 0x08), NONE, 0).status()).isZero();
        scripted.overloaded = null;

        // This write waits for several ticks of a backlog, so the first would have run by then.
        HostQueue next = io(admin);
        scripted.refusalsLeft.set(3);
        assertThat(next.write(nsid, 1, 1, filled(512, 2)).status()).isZero();
        assertThat(volumes.contents.get(volume)[0]).isZero();
    }

    /** Linux opens all sockets of a controller before it sends the first Connect on them. */
    @Test
    void twoHundredFiftySixHostsThatAskFor64QueuesFitAndManyConnectAtOnce() throws IOException {
        connectAtOnce(0, 40);
        for (int host = 40; host < 256; host++) {
            connectAtOnce(host, 1);
        }
        assertThat(target.controllerCount()).isEqualTo(256);
    }

    private void connectAtOnce(int first, int hosts) throws IOException {
        int granted = 4;
        int[] controllers = new int[hosts];
        for (int i = 0; i < hosts; i++) {
            HostQueue admin = admin(HostQueue.HOST + (first + i));
            admin.command(HostQueue.entry(0x09, 0).putInt(40, 0x0F), NONE, 0); // no keep-alives
            ByteBuffer ask = HostQueue.entry(0x09, 0).putInt(40, 0x07).putInt(44, 63 | 63 << 16);
            assertThat(admin.command(ask, NONE, 0).result() & 0xFFFF).isEqualTo(granted - 1);
            controllers[i] = controllerId(admin);
        }
        List<HostQueue> sockets = new ArrayList<>();
        while (sockets.size() < hosts * granted) {
            sockets.add(open());
        }
        for (int i = 0; i < sockets.size(); i++) {
            String host = HostQueue.HOST + (first + i / granted);
            assertThat(
                            sockets.get(i)
                                    .connect(
                                            1 + i % granted,
                                            controllers[i / granted],
                                            SUBSYSTEM,
                                            host)
                                    .status())
                    .isZero();
        }
    }

    @Test
    void aCommandThatCannotRunInTimeEndsWithAPathError() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        admin.command(HostQueue.entry(0x09, 0).putInt(40, 0x0F), NONE, 0); // no keep-alives
        HostQueue queue = io(admin);
        scripted.overloaded = volume;
        submitWrite(queue, nsid, 0, new byte[512]);
        assertThat(queue.receivePatiently().header().getShort(22) >>> 1).isEqualTo(0x300);
    }

    @Test
    void aVolumeThatIsMappedDuringConnectIsListed() throws IOException {
        scripted.beforeAssociate = () -> volumes.add(MIB, 512);
        ByteBuffer list = le(admin(HostQueue.HOST).identify(2, 0));
        assertThat(List.of(list.getInt(0), list.getInt(4))).containsExactly(nsid, nsid + 1);
    }

    @Test
    void aVolumeThatIsUnmappedDuringConnectIsNotListed() throws IOException {
        scripted.beforeAssociate = volumes::unmapAll;
        HostQueue admin = admin(HostQueue.HOST);
        assertThat(le(admin.identify(2, 0)).getInt(0)).isZero();
        assertThat(io(admin).read(nsid, 0, 1, 512).code()).isEqualTo(0x00B);
    }

    @Test
    void aSilentHostLosesItsControllerAfterTheKeepAliveTimeout() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        HostQueue queue = io(admin);
        assertThat(admin.command(HostQueue.entry(0x18, 0), NONE, 0).status()).isZero();
        admin.submit(HostQueue.entry(0x09, 0).putInt(40, 0x0F).putInt(44, 1), NONE, 0);
        assertThat(queue.isClosed()).isTrue();
    }

    /** Linux reads the ANA log before it enables events. */
    @Test
    void aChangeBeforeEventsAreEnabledIsReportedAfterwards() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        volumes.tell(new AssociationEvent.PathsChanged(volume));
        admin.property(0x1C, false);
        admin.property(0x1C, false);
        admin.command(HostQueue.entry(0x09, 0).putInt(40, 0x0B).putInt(44, 0x900), NONE, 0);
        assertThat(admin.command(HostQueue.entry(0x0C, 0), NONE, 0).result()).isEqualTo(0x0C_03_02);
    }

    @Test
    void aResetEndsEventRequests() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        for (int i = 0; i < 4; i++) {
            admin.submit(HostQueue.entry(0x0C, 0), NONE, 0);
        }
        admin.configure(0);
        admin.configure(0x0046_0001);
        admin.command(HostQueue.entry(0x09, 0).putInt(40, 0x0B).putInt(44, 0x900), NONE, 0);
        int fresh = admin.submit(HostQueue.entry(0x0C, 0), NONE, 0);
        volumes.tell(new AssociationEvent.PathsChanged(volume));
        assertThat(nextSuccess(admin)).isEqualTo(fresh);
    }

    /** nvme-cli 2.3 reads the largest log that Identify allows, in pieces of 4 KiB. */
    @Test
    void theAnaLogCanBeReadToItsLargestSize() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        ByteBuffer controller = le(admin.identify(1, 0));
        int largest = 16 + 32 * controller.getInt(348) + 4 * controller.getInt(540);
        for (int offset = 4096; offset < largest; offset += 4096) {
            assertThat(le(anaLog(admin, offset)).array()).containsOnly(0);
        }
        assertThat(anaLog(admin, largest + 4).code()).isEqualTo(0x002);
    }

    private static HostQueue.Completion anaLog(HostQueue admin, int offset) throws IOException {
        return admin.command(
                HostQueue.entry(0x02, -1).putInt(40, 0x0C | 1023 << 16).putInt(48, offset),
                NONE,
                4096);
    }

    @Test
    void theHealthLogHasATemperatureAndCounters() throws IOException {
        HostQueue admin = admin(HostQueue.HOST);
        HostQueue queue = io(admin);
        queue.write(nsid, 0, 2048, new byte[MIB]);
        queue.read(nsid, 0, 1, 512);
        queue.read(nsid, 0, 1, 512);
        volumes.error = IoError.UNRECOVERED_READ;
        queue.read(nsid, 0, 1, 512);
        ByteBuffer log = le(admin.log(0x02, 512));
        assertThat(
                        List.of(
                                log.getLong(32),
                                log.getLong(48),
                                log.getLong(64),
                                log.getLong(80),
                                log.getLong(160)))
                .as("data units read and written, reads, writes, media errors")
                .containsExactly(1L, 3L, 2L, 1L, 1L);
        short warning = le(admin.identify(1, 0)).getShort(266);
        assertThat(log.getShort(1)).isEqualTo((short) 293).isLessThan(warning);
        assertThat(admin.command(HostQueue.entry(0x0A, 0).putInt(40, 0x04), NONE, 0).result())
                .isEqualTo(warning);
    }

    @Test
    void namespacesAreThinProvisioned() throws IOException {
        assertThat(le(admin(HostQueue.HOST).identify(0, nsid)).get(24) & 1).isEqualTo(1);
    }
}
