package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Data that is corrupted in memory after its arrival from a host is not written. */
final class CorruptedWriteTest {
    private static final long SEED = 51;

    /** An owner on the primary's node passes the data on with the checksums of its arrival. */
    @ParameterizedTest
    @CsvSource({"4096, false", "512, false", "4096, true"})
    void thePrimaryRejectsItFromAnOwnerOnAnyNode(int bytes, boolean isOrWrite) {
        SimulatedCluster cluster = IdleCluster.ofThreeNodes(SEED);
        ScriptedVolume volume = new ScriptedVolume(cluster, 1, 16 * Sizes.BLOCK_BYTES);
        PgConfig group = cluster.newest().placementGroups().get(volume.groupOf(0));
        Payload old = volume.write(group.primary(), 0);

        for (NodeId owner : group.members().keySet()) {
            PgRequest request = corrupted(volume.writeOf(0), bytes, isOrWrite);

            assertThat(volume.submit(owner, request)).isInstanceOf(PgReply.Damaged.class);
            assertThat(volume.read(owner, 0))
                    .isInstanceOfSatisfying(
                            PgReply.Done.class, read -> assertThat(read.data()).isEqualTo(old));
        }
    }

    private static PgRequest corrupted(PgRequest.Write like, int bytes, boolean isOrWrite) {
        byte[] array = new byte[bytes];
        Arrays.fill(array, (byte) 8);
        ArrivalSums sums = new ArrivalSums(bytes);
        int[] checksums = {sums.add(array, 0, bytes)};
        array[100] ^= 0x40;
        Payload data = Payload.of(array, sums);
        return isOrWrite
                ? new PgRequest.OrWrite(
                        like.pg(), like.accessEpoch(), like.chunk(), 0, data, checksums)
                : new PgRequest.Write(
                        like.pg(), like.accessEpoch(), like.chunk(), 0, data, checksums);
    }
}
