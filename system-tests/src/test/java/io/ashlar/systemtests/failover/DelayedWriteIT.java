package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.PendingCommand;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.StallingLink;
import io.ashlar.systemtests.nvme.NvmeController;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A host abandons a path with a write of OLD on it, and writes OLD and then NEW on another. When
 * the network delivers the first write after all, NEW stays.
 */
@ExtendWith(WithCluster.class)
@Tag("failover")
final class DelayedWriteIT {
    private static final String VOLUME = "delayed";
    private static final int BYTES = 4096;
    private static final int BLOCK_BYTES = 512;
    private static final byte[] OLD = filled('o');
    private static final byte[] NEW = filled('n');
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Long enough for a fresh ticket on the idle path, and below the age bound. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private static byte[] filled(char value) {
        byte[] data = new byte[BYTES];
        Arrays.fill(data, (byte) value);
        return data;
    }

    @ParameterizedTest
    @CsvSource({"2,0", "1,0", "1,2000"})
    void overNvme(int otherNode, int sentBytes, DevCluster cluster) throws Exception {
        cluster.volume(VOLUME, "16MiB");
        int namespace = cluster.api(1).volume(VOLUME).path("id").asInt();
        String subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        String host = "nqn.2026-11.io.ashlar:delayed-" + otherNode + "-" + sentBytes;
        try (NvmeController first = new NvmeController(cluster.nvmePort(1), subsystem, host);
                NvmeController second =
                        new NvmeController(cluster.nvmePort(otherNode), subsystem, host)) {
            first.write(namespace, 0, filled('0'));
            NvmeController.DelayedWrite delayed = first.delayWrite(namespace, 0, OLD, sentBytes);
            second.write(namespace, 0, OLD);
            second.write(namespace, 0, NEW);
            Thread.sleep(DELAY);
            int status = delayed.deliver();
            assertThat(second.read(namespace, 0, BYTES)).isEqualTo(NEW);
            assertThat(status).isEqualTo(NvmeController.PATH_ERROR);

            // The path serves a host that turns out to be alive.
            first.write(namespace, 0, filled('1'));
            assertThat(second.read(namespace, 0, BYTES)).isEqualTo(filled('1'));
        }
    }

    @Test
    void overTwoIscsiSessionsWithOneNode(DevCluster cluster) throws Exception {
        int lun = cluster.volume(VOLUME, "16MiB");
        SessionOptions direct =
                SessionOptions.of(cluster.portal(1), cluster.targetName())
                        .withInitiatorName(SessionOptions.INITIATOR_NAME + ":delayed");
        try (StallingLink link = new StallingLink(cluster.portal(1));
                IscsiSession second = IscsiSession.login(direct.withIsidQualifier(2))) {
            try (IscsiSession first = IscsiSession.login(direct.withPortal(link.address()))) {
                write(first, lun, filled('0'));
                link.stall();
                PendingCommand delayed =
                        first.start(ScsiCommand.write(lun, 0, OLD, BLOCK_BYTES), TIMEOUT);
                write(second, lun, OLD);
                assertThat(delayed.isDone()).isFalse();
            }
            write(second, lun, NEW);
            link.resume();
            Thread.sleep(DELAY); // nothing tells a host what became of a write that it abandoned
            ScsiCommand read = ScsiCommand.read(lun, 0, BYTES / BLOCK_BYTES, BLOCK_BYTES);
            assertThat(second.execute(read, TIMEOUT).dataIn()).isEqualTo(NEW);
        }
    }

    private static void write(IscsiSession session, int lun, byte[] data) throws Exception {
        ScsiResult result;
        do {
            result = session.execute(ScsiCommand.write(lun, 0, data, BLOCK_BYTES), TIMEOUT);
        } while (result.senseKey() == ScsiResult.UNIT_ATTENTION
                || result.status() == ScsiResult.BUSY);
        assertThat(result.isGood()).as("%s", result).isTrue();
    }
}
