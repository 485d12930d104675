package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much is copied to a node that returns with its disks intact. */
@ExtendWith(WithCluster.class)
@Tag("cluster")
final class ShortOutageIT {
    private static final int VOLUME_BYTES = 64 << 20;
    private static final int STRIDE_BYTES = 256 << 10;
    private static final int BLOCK_BYTES = 4096;

    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest(name = "killed: {0}")
    @ValueSource(booleans = {false, true})
    void onlyTheMissedBlocksAreCopied(boolean isKilled, DevCluster cluster) throws Exception {
        // Protects restarts: every chunk changes, so copying changed chunks would copy the volume.
        int lun = cluster.volume("outage", Integer.toString(VOLUME_BYTES));
        try (MultipathClient host = cluster.host("outage", lun, MultipathOptions.DEFAULT, 1, 2)) {
            writeEachStride(host, 0, STRIDE_BYTES);
            // A group's last write is copied too if the node has not recorded its commit.
            writeEachStride(host, 0, BLOCK_BYTES);
            cluster.awaitHealthy();
            double before = cluster.copiedBytes(1, 2);
            if (isKilled) {
                cluster.killNode(3);
            } else {
                cluster.stopNode(3);
            }
            double missed = writeEachStride(host, STRIDE_BYTES / 2, 2 * BLOCK_BYTES);
            cluster.startNode(3);
            cluster.awaitHealthy();

            double copied = cluster.copiedBytes(1, 2, 3) - before;
            System.out.printf(
                    "missed %.0f of %d bytes, copied %.0f%n", missed, VOLUME_BYTES, copied);
            assertThat(copied).as("bytes copied").isBetween(missed, 1.5 * missed);
        }
        cluster.assertReplicasEqual();
    }

    /** Returns the number of bytes written. */
    private long writeEachStride(MultipathClient host, int offset, int length) throws Exception {
        long written = 0;
        for (int position = offset; position < VOLUME_BYTES; position += STRIDE_BYTES) {
            byte[] data = new byte[length];
            random.nextBytes(data);
            host.write(position / host.blockBytes(), data);
            written += length;
        }
        return written;
    }
}
