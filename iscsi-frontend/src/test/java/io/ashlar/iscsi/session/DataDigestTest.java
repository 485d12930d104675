package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.RejectPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.IoRequest;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a host's data digests are good for beyond the wire. */
final class DataDigestTest {
    private static final int BLOCK_BYTES = 512;

    private final ManualShard shard = new ManualShard();
    private final StampRecorder volumes = new StampRecorder(Initiator.volumes());
    private final byte[] data = new byte[64 * BLOCK_BYTES];

    private Initiator session(String firstBurst) {
        RandomSource random = RandomSource.seeded(1);
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) random.nextInt(256);
        }
        return Initiator.loggedIn(
                Initiator.target(volumes),
                shard,
                "DataDigest",
                "CRC32C",
                "FirstBurstLength",
                firstBurst);
    }

    /**
     * Protects data between wire and disk: the checksums that travel with it are made in the pass
     * that checks its digests, so a bit that flips afterwards does not fit them.
     */
    @ParameterizedTest
    @CsvSource({"4096, 8192", "1020, 3004", "512, 32256"})
    void checksumsAreOfWhatTheDigestsCovered(int immediate, int segment) {
        Initiator initiator = session("4096");
        int task =
                initiator.command(
                        "2a 00 00000003 00 0040 00",
                        data.length,
                        false,
                        true,
                        Arrays.copyOf(data, immediate));
        R2tPdu r2t = initiator.next(R2tPdu.class);
        int dataSn = 0;
        for (int at = immediate; at < data.length; at += segment) {
            int end = Math.min(data.length, at + segment);
            initiator.dataOut(
                    task,
                    r2t.targetTransferTag(),
                    dataSn++,
                    at,
                    end == data.length,
                    Arrays.copyOfRange(data, at, end));
        }
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isZero();
        Payload written = ((IoRequest.Write) volumes.requests.getLast()).data();
        assertThat(written.toByteArray()).isEqualTo(data);
        written.array()[written.offset() + 5_000] ^= 1;
        for (int at = 0; at < data.length; at += 8 * BLOCK_BYTES) {
            int before = Crc32c.of(data, at, 8 * BLOCK_BYTES);
            assertThat(written.knownCrc32c(at, 8 * BLOCK_BYTES)).isEqualTo(before);
            assertThat(written.crc32c(at, 8 * BLOCK_BYTES) == before).isEqualTo(at != 4_096);
        }
    }

    /** Protects WRITE SAME: its one block is stored with the checksum that it came with. */
    @Test
    void aBlockThatIsRepeatedKeepsItsChecksum() {
        Initiator initiator = session("4096");
        byte[] block = Arrays.copyOf(data, BLOCK_BYTES);
        initiator.command("41 00 00000000 00 0010 00", BLOCK_BYTES, false, true, block);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isZero();
        Payload written = ((IoRequest.Write) volumes.requests.getLast()).data();
        written.array()[BLOCK_BYTES + 7] ^= 1;
        int sum = Crc32c.of(block, 0, BLOCK_BYTES);
        for (int at = 0; at < 16 * BLOCK_BYTES; at += BLOCK_BYTES) {
            assertThat(written.knownCrc32c(at, BLOCK_BYTES)).isEqualTo(sum);
        }
    }

    /** Protects data: what does not fit its digest is rejected, and nothing of it is written. */
    @Test
    void whatDoesNotFitItsDigestIsNotWritten() {
        Initiator initiator = session("4096");
        int task = initiator.command("2a 00 00000000 00 0008 00", 4096, false, true, new byte[0]);
        R2tPdu r2t = initiator.next(R2tPdu.class);
        volumes.requests.clear();
        initiator.garbleNextDigest();
        initiator.dataOut(
                task, r2t.targetTransferTag(), 0, 0, true, Arrays.copyOf(data, 8 * BLOCK_BYTES));
        assertThat(initiator.next(RejectPdu.class).reason()).isEqualTo(RejectPdu.DATA_DIGEST_ERROR);
        assertThat(initiator.next(ScsiResponsePdu.class).status()).isEqualTo(2);
        assertThat(volumes.requests).isEmpty();
    }
}
