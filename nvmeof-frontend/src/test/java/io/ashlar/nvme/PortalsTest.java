package io.ashlar.nvme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ashlar.common.NodeId;
import io.ashlar.volume.Portal;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.TransportLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node with an IPv4 and an IPv6 portal. */
class PortalsTest {
    private static final String SUBSYSTEM = "nqn.2026-11.io.ashlar:test";
    private static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";
    private static final int ANY_CONTROLLER = 0xFFFF;
    private static final int ENABLE = 0x0046_0001;
    private static final int CONNECTIONS_MAX = 4;
    private static final int ENTRY_BYTES = 1024;
    private static final List<InetSocketAddress> BOTH =
            List.of(new InetSocketAddress("127.0.0.1", 0), new InetSocketAddress("::1", 0));

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final TransportLoops loops = TransportLoops.create(2);
    private final NvmeTarget target =
            NvmeTarget.start(
                    new NvmeTargetConfig(
                            BOTH, BOTH, List.of(), SUBSYSTEM, 1 << 24, CONNECTIONS_MAX),
                    volumes,
                    new MemoryBudget(1 << 26),
                    loops);
    private final List<HostQueue> queues = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (HostQueue queue : queues) {
            queue.close();
        }
        target.close();
        loops.close();
    }

    private HostQueue open(InetSocketAddress address) throws IOException {
        queues.add(new HostQueue(address, false, false));
        return queues.getLast();
    }

    private HostQueue admin(InetSocketAddress address, String subsystem) throws IOException {
        HostQueue admin = open(address);
        assertThat(admin.connect(0, ANY_CONTROLLER, subsystem, HostQueue.HOST).status()).isZero();
        assertThat(admin.configure(ENABLE).status()).isZero();
        return admin;
    }

    /** Protects multipathing: Linux refuses a second controller with the same CNTLID. */
    @Test
    void eachPortalGivesAControllerOfItsOwn() throws IOException {
        int nsid = (int) volumes.add(1 << 20, 512).value();
        List<Integer> ids = new ArrayList<>();
        List<HostQueue> paths = new ArrayList<>();
        for (InetSocketAddress portal : target.portals()) {
            ids.add(
                    littleEndian(admin(portal, SUBSYSTEM).identify(1, 0).data()).getShort(78)
                            & 0xFFFF);
            paths.add(open(portal));
            assertThat(
                            paths.getLast()
                                    .connect(1, ids.getLast(), SUBSYSTEM, HostQueue.HOST)
                                    .status())
                    .isZero();
        }
        assertThat(ids).hasSize(2).doesNotHaveDuplicates();
        byte[] data = new byte[512];
        Arrays.fill(data, (byte) 7);
        assertThat(paths.getFirst().write(nsid, 3, 1, data).status()).isZero();
        assertThat(paths.getLast().read(nsid, 3, 1, data.length).data()).isEqualTo(data);
    }

    /** Protects discovery: ADRFAM, PORTID, TRADDR without brackets, and TRSVCID of each entry. */
    @Test
    void theDiscoveryLogListsEveryPortal() throws IOException {
        volumes.portals =
                List.of(
                        new Portal(new NodeId(1), "192.0.2.1", 4420),
                        new Portal(new NodeId(1), "2001:db8::1", 4421),
                        new Portal(new NodeId(2), "192.0.2.2", 4420));
        for (InetSocketAddress address : target.discoveryAddresses()) {
            ByteBuffer log =
                    littleEndian(admin(address, DISCOVERY).log(0x70, 4 * ENTRY_BYTES).data());
            List<String> entries = new ArrayList<>();
            for (int i = 1; i <= log.getLong(8); i++) {
                int at = i * ENTRY_BYTES;
                entries.add(
                        "%s %s %s %s"
                                .formatted(
                                        log.get(at + 1),
                                        log.getShort(at + 4),
                                        text(log, at + 512, 256),
                                        text(log, at + 32, 32)));
            }
            assertThat(entries)
                    .containsExactly(
                            "1 1 192.0.2.1 4420", "2 1 2001:db8::1 4421", "1 2 192.0.2.2 4420");
        }
    }

    /** Protects the node's file descriptors: a second portal does not double the limit. */
    @Test
    void theConnectionLimitCountsAllPortals() throws IOException {
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            admin(target.portals().get(i % 2), SUBSYSTEM);
        }
        for (InetSocketAddress portal : target.portals()) {
            assertThatIOException().isThrownBy(() -> open(portal));
        }
    }

    private static ByteBuffer littleEndian(byte[] data) {
        return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String text(ByteBuffer data, int at, int bytes) {
        return new String(data.array(), at, bytes, StandardCharsets.US_ASCII).trim();
    }
}
