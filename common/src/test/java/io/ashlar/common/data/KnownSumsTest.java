package io.ashlar.common.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checksums that are put together instead of computed anew equal those that are. */
final class KnownSumsTest {
    private static final int SECTORS = 40;
    private static final int BYTES = SECTORS * Sizes.SECTOR_BYTES;

    private static byte[] random(RandomSource random) {
        byte[] data = new byte[BYTES];
        for (int i = 0; i < BYTES; i++) {
            data[i] = (byte) random.nextInt(256);
        }
        return data;
    }

    /** Protects every digest and block checksum of data that comes in segments of any length. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void whatArrivesInSegmentsIsKnownBySectors(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        for (int round = 0; round < 100; round++) {
            byte[] data = random(random);
            ArrivalSums sums = new ArrivalSums(0);
            for (int at = 0; at < BYTES; ) {
                int bytes = Math.min(BYTES - at, 1 + random.nextInt(1 << (1 + random.nextInt(13))));
                sums = sums.resized(at + bytes);
                assertThat(sums.add(data, at, bytes)).isEqualTo(Crc32c.of(data, at, bytes));
                at += bytes;
            }
            int from = random.nextInt(SECTORS);
            int bytes = Sizes.SECTOR_BYTES * random.nextInt(SECTORS + 1 - from);
            Payload part = Payload.of(data, sums).slice(Sizes.SECTOR_BYTES * from, bytes);
            assertThat(part.knownCrc32c(0, bytes)).isEqualTo(part.crc32c(0, bytes));
        }
    }

    /** Protects digests of what is read: any segment of any range, known or not. */
    @ParameterizedTest
    @ValueSource(longs = {5, 6})
    void whatIsReadIsKnownByPieces(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        for (int round = 0; round < 2_000; round++) {
            byte[] data = random(random);
            int offset = random.nextInt(100);
            int position = Sizes.SECTOR_BYTES * random.nextInt(9);
            int length = 1 + random.nextInt(BYTES - offset);
            Payload plain = Payload.of(data).slice(offset, length);
            int head = position % Sizes.BLOCK_BYTES;
            int[] sums = new int[(head + length + Sizes.BLOCK_BYTES - 1) / Sizes.BLOCK_BYTES];
            for (int i = 0, at = 0; i < sums.length; i++) {
                int end = Math.min(length, (i + 1) * Sizes.BLOCK_BYTES - head);
                sums[i] = plain.crc32c(at, end - at);
                at = end;
            }
            KnownSums known = new PieceSums(offset, length, position, sums);
            assertThat(known.covers(offset, length)).isTrue();
            int from = Math.max(0, Sizes.BLOCK_BYTES * random.nextInt(5) - head);
            int bytes =
                    random.nextInt(2) == 0
                            ? length - from
                            : Math.min(length - from, Sizes.BLOCK_BYTES * random.nextInt(3));
            if (bytes >= 0) {
                assertThat(plain.with(known).knownCrc32c(from, bytes))
                        .isEqualTo(plain.crc32c(from, bytes));
            }
        }
    }

    /** Protects what is made of parts: of any length, empty ones too. */
    @Test
    void checksumsOfNeighboursCombine() {
        RandomSource random = RandomSource.seeded(7);
        byte[] data = random(random);
        for (int round = 0; round < 1_000; round++) {
            int cut = random.nextInt(BYTES + 1);
            int rest = BYTES - cut;
            assertThat(Crc32c.combine(Crc32c.of(data, 0, cut), Crc32c.of(data, cut, rest), rest))
                    .isEqualTo(Crc32c.of(data, 0, BYTES));
        }
    }
}
