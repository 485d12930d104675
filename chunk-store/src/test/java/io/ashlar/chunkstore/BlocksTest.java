package io.ashlar.chunkstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BlocksTest {
    @Test
    void verificationDoesNotTrustTheChecksumsOfTheArrival() {
        byte[] bytes = new byte[2 * Sizes.BLOCK_BYTES];
        new SplittableRandom(3).nextBytes(bytes);
        ArrivalSums sums = new ArrivalSums(bytes.length);
        sums.add(bytes, 0, bytes.length);
        Blocks blocks = Blocks.checksummed(Payload.of(bytes, sums));

        bytes[Sizes.BLOCK_BYTES + 1] ^= 1;

        assertThat(blocks.firstMismatch()).isEqualTo(1);
    }

    /** Protects merged blocks: their checksums are those of what they must be, not of what is. */
    @Test
    void theChecksumOfAMergedBlockIsMadeOfItsParts() {
        SplittableRandom random = new SplittableRandom(3);
        byte[] old = new byte[3 * Sizes.BLOCK_BYTES];
        random.nextBytes(old);
        Blocks blocks = Blocks.checksummed(Payload.of(old));
        for (int round = 0; round < 1_000; round++) {
            int from = Sizes.SECTOR_BYTES * random.nextInt(24);
            int room = Sizes.BLOCK_BYTES - from % Sizes.BLOCK_BYTES;
            byte[] part = new byte[Sizes.SECTOR_BYTES * (1 + random.nextInt(room / 512))];
            random.nextBytes(part);
            byte[] merged = old.clone();
            System.arraycopy(part, 0, merged, from, part.length);
            int block = from / Sizes.BLOCK_BYTES;
            assertThat(blocks.checksumWith(from, part.length, Crc32c.of(part, 0, part.length)))
                    .isEqualTo(Blocks.checksummed(Payload.of(merged)).checksums()[block]);
        }
    }
}
