package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.blocks;
import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.ConnectedHost.le;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verify and Copy, as PDUs. */
class VerifyAndCopyTest {
    private static final int MIB = 1 << 20;

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final VolumeId volume = volumes.add(4 * MIB, 512);
    private final int nsid = (int) volume.value();
    private final byte[] contents = volumes.contents.get(volume);
    private final MemoryTarget target = new MemoryTarget(volumes);
    private ConnectedHost host;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(contents);
        host = target.connect(1);
    }

    @AfterEach
    void stop() throws IOException {
        target.close();
    }

    private int verify(long first, int count) throws IOException {
        HostQueue.Completion done = host.io.command(blocks(0x0C, nsid, first, count), NONE, 0);
        assertThat(done.data()).isEmpty();
        return done.code();
    }

    /** Ranges are pairs of first block and count. */
    private static byte[] list(long... ranges) {
        ByteBuffer list = le(new byte[16 * ranges.length]);
        for (int i = 0; i < ranges.length; i += 2) {
            list.putLong(16 * i + 8, ranges[i]).putShort(16 * i + 16, (short) (ranges[i + 1] - 1));
        }
        return list.array();
    }

    private int copy(long destination, long... ranges) throws IOException {
        return host.io
                .command(blocks(0x19, nsid, destination, ranges.length / 2), list(ranges), 0)
                .code();
    }

    @Test
    void identifyStatesTheCommandsAndTheirLimits() throws IOException {
        ByteBuffer controller = le(host.admin.identify(1, 0).data());
        assertThat(controller.getShort(520) & 0x180).isEqualTo(0x180);
        assertThat(controller.getShort(534)).isEqualTo((short) 1);
        ByteBuffer namespace = le(host.admin.identify(0, nsid).data());
        assertThat(namespace.getShort(74)).isEqualTo((short) 2048);
        assertThat(namespace.getInt(76)).isEqualTo(2048);
        assertThat(namespace.get(80)).isEqualTo((byte) 127);
        ByteBuffer effects = le(host.admin.log(0x05, 4096).data());
        assertThat(effects.getInt(1024 + 4 * 0x0C)).isEqualTo(1);
        assertThat(effects.getInt(1024 + 4 * 0x19)).isEqualTo(3);
    }

    @Test
    void verifyReadsItsWholeRange() throws IOException {
        assertThat(verify(1, 4097)).isZero();
        assertThat(volumes.requests)
                .containsExactly(
                        new IoRequest.Read(volume, 512, MIB),
                        new IoRequest.Read(volume, 512 + MIB, MIB),
                        new IoRequest.Read(volume, 512 + 2 * MIB, 512));
        assertThat(verify(8191, 2)).isEqualTo(0x080);
        volumes.error = IoError.UNRECOVERED_READ;
        assertThat(verify(0, 1)).isEqualTo(0x281);
    }

    @Test
    void copyConcatenatesItsRanges() throws IOException {
        byte[] expected = contents.clone();
        System.arraycopy(contents, 9 * 512, expected, 100 * 512, 3 * 512);
        System.arraycopy(contents, 512, expected, 103 * 512, 512);
        assertThat(copy(100, 9, 3, 1, 1)).isZero();
        assertThat(Arrays.mismatch(contents, expected)).isEqualTo(-1);
    }

    /** The list's credit must be returned, or the data would never fit. */
    @Test
    void theLargestCopyFitsTheCreditWithItsListOutsideTheCapsule() throws IOException {
        byte[] list = list(0, 2048);
        ByteBuffer forced = blocks(0x19, nsid, 4096, 1).putInt(48, 1 << 30);
        host.send(forced, 1, 0, list, false);
        host.transfer(host.awaitR2t(), list);
        host.expect(1, 0);
        assertThat(Arrays.mismatch(contents, 0, MIB, contents, 2 * MIB, 3 * MIB)).isEqualTo(-1);
        assertThat(((IoRequest.Write) volumes.requests.getLast()).forceUnitAccess()).isTrue();
    }

    @Test
    void aCopyThatFailsWritesNothing() throws IOException {
        assertThat(copy(4096, 0, 2049)).isEqualTo(0x183);
        assertThat(copy(4096, 0, 2048, 0, 1)).isEqualTo(0x183);
        assertThat(host.io.command(blocks(0x19, nsid, 9, 129), filled(129 * 32, 0), 0).code())
                .isEqualTo(0x183);
        assertThat(copy(100, 0, 1, 8191, 2)).isEqualTo(0x080);
        assertThat(copy(100, -1, 1)).isEqualTo(0x080);
        assertThat(copy(8191, 0, 2)).isEqualTo(0x080);
        assertThat(copy(3, 0, 4)).isEqualTo(0x187);
        ByteBuffer otherFormat = blocks(0x19, nsid, 9, 1).putInt(48, 1 << 8);
        assertThat(host.io.command(otherFormat, list(0, 1), 0).code()).isEqualTo(0x002);
        assertThat(host.io.command(blocks(0x19, nsid, 9, 2), list(0, 1), 0).code())
                .isEqualTo(0x00F);
        volumes.error = IoError.UNRECOVERED_READ;
        assertThat(copy(4, 0, 4)).isEqualTo(0x281);
        assertThat(volumes.requests).noneMatch(IoRequest.Write.class::isInstance);
    }
}
