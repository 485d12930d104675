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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fused Compare and Write, as PDUs. */
class FusedCommandsTest {
    private static final int COMPARE = 0x05;
    private static final int WRITE = 0x01;
    private static final int BLOCK = 3;
    private static final int FAILED_FUSED = 0x009;
    private static final int MISSING_FUSED = 0x00A;
    private static final byte[] OLD = filled(512, 0);
    private static final byte[] NEW = filled(512, 7);

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final VolumeId volume = volumes.add(4 << 20, 512);
    private final int nsid = (int) volume.value();
    private final MemoryTarget target = new MemoryTarget(volumes);
    private ConnectedHost host;

    @BeforeEach
    void start() throws IOException {
        host = target.connect(1);
    }

    @AfterEach
    void stop() throws IOException {
        target.close();
    }

    private void compare(int id, byte[] data, boolean isInCapsule) throws IOException {
        host.send(blocks(COMPARE, nsid, BLOCK, 1), id, 1, data, isInCapsule);
    }

    private void write(int id, byte[] data, boolean isInCapsule) throws IOException {
        host.send(blocks(WRITE, nsid, BLOCK, 1), id, 2, data, isInCapsule);
    }

    private byte[] stored() throws IOException {
        return host.io.read(nsid, BLOCK, 1, 512).data();
    }

    @Test
    void identifyStatesTheOperationAndItsUnit() throws IOException {
        ByteBuffer controller = le(host.admin.identify(1, 0).data());
        assertThat(controller.getShort(522)).isEqualTo((short) 1);
        assertThat(controller.getShort(532)).isZero();
        assertThat(le(host.admin.identify(0, nsid).data()).getShort(38)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "false,true", "true,false", "false,false"})
    void thePairIsOneRequest(boolean isFirstInCapsule, boolean isSecondInCapsule)
            throws IOException {
        compare(101, OLD, isFirstInCapsule);
        write(102, NEW, isSecondInCapsule);
        ByteBuffer first = isFirstInCapsule ? null : host.awaitR2t();
        if (!isSecondInCapsule) {
            host.transfer(host.awaitR2t(), NEW);
        }
        if (first != null) {
            host.transfer(first, OLD);
        }
        host.expect(101, 0);
        host.expect(102, 0);
        assertThat(volumes.requests).singleElement().isInstanceOf(IoRequest.CompareAndWrite.class);
        assertThat(stored()).isEqualTo(NEW);
    }

    @Test
    void aMiscompareAbortsTheWrite() throws IOException {
        compare(101, filled(512, 1), true);
        write(102, NEW, true);
        host.expect(101, 0x285);
        host.expect(102, FAILED_FUSED);
        assertThat(stored()).isEqualTo(OLD);
    }

    @Test
    void aPathErrorIsReportedForBoth() throws IOException {
        volumes.error = IoError.FENCED;
        compare(101, OLD, true);
        write(102, NEW, true);
        host.expect(101, 0x300);
        host.expect(102, 0x300);
    }

    @Test
    void aCommandWithoutItsPartnerIsAborted() throws IOException {
        write(101, NEW, true);
        host.expect(101, MISSING_FUSED);
        compare(102, OLD, true);
        host.send(HostQueue.entry(0x00, nsid), 103, 0, NONE, false);
        host.expect(102, MISSING_FUSED);
        host.expect(103, 0);
        assertThat(stored()).isEqualTo(OLD);
        compare(104, OLD, true);
        compare(105, OLD, true);
        write(106, NEW, true);
        host.expect(104, MISSING_FUSED);
        host.expect(105, 0);
        host.expect(106, 0);
    }

    @Test
    void anInvalidCommandFailsItsPartner() throws IOException {
        host.send(blocks(COMPARE, nsid, BLOCK, 2), 101, 1, filled(1024, 0), true);
        host.send(blocks(WRITE, nsid, BLOCK, 2), 102, 2, filled(1024, 7), true);
        host.expect(101, 0x014);
        host.expect(102, FAILED_FUSED);
        host.send(blocks(WRITE, nsid, BLOCK, 1), 101, 1, NEW, true);
        write(102, NEW, true);
        host.expect(101, 0x002);
        host.expect(102, FAILED_FUSED);
        compare(101, OLD, true);
        host.send(blocks(WRITE, nsid, BLOCK + 1, 1), 102, 2, NEW, true);
        host.expect(102, 0x002);
        host.expect(101, FAILED_FUSED);
        // The Compare is completed only after the data that was asked for.
        compare(101, OLD, false);
        write(102, filled(256, 7), true);
        ByteBuffer r2t = host.awaitR2t();
        host.expect(102, 0x00F);
        host.transfer(r2t, OLD);
        host.expect(101, FAILED_FUSED);
        host.send(blocks(WRITE, nsid, BLOCK, 1), 101, 3, NEW, true);
        host.expect(101, 0x002);
        assertThat(volumes.requests).isEmpty();
    }

    /** A large Verify waits for all the credit, and the Compare's data waits behind that. */
    @Test
    void thePairHoldsNoCreditWhileItWaits() throws IOException {
        host.send(blocks(WRITE, nsid, 0, 1), 100, 0, OLD, false);
        ByteBuffer small = host.awaitR2t();
        host.send(blocks(0x0C, nsid, 0, 2048), 101, 0, NONE, false);
        compare(102, OLD, false);
        write(103, NEW, true);
        host.transfer(small, OLD);
        host.expect(100, 0);
        host.expect(101, 0);
        host.transfer(host.awaitR2t(), OLD);
        host.expect(102, 0);
        host.expect(103, 0);
        assertThat(stored()).isEqualTo(NEW);
    }

    @Test
    void reuseOfTheCommandIdConfirmsTheCompletion() throws IOException {
        compare(101, OLD, true);
        write(102, NEW, true);
        host.expect(101, 0);
        host.expect(102, 0);
        assertThat(stored()).isEqualTo(NEW);
        assertThat(volumes.delivered).isEmpty();
        host.send(HostQueue.entry(0x00, nsid), 102, 0, NONE, false);
        host.expect(102, 0);
        assertThat(volumes.delivered).containsExactly(1L);
    }
}
