package io.ashlar.chunkstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** What an encrypted volume stores says nothing of its contents, and replicas can compare it. */
class BlockCipherTest {
    private static final int BLOCKS = 5;
    private static final byte[] KEY = "0123456789abcdef".repeat(4).getBytes(StandardCharsets.UTF_8);
    private final BlockCipher cipher = BlockCipher.of(Secret.of(KEY));

    private static BlockRange range(long volume, long layer, long chunk, int first) {
        return new BlockRange(new ChunkId(new VolumeId(volume), layer, chunk), first, BLOCKS);
    }

    /** The third is zeros, the fifth is absent. */
    private static Blocks plain() {
        byte[] data = new byte[BLOCKS * Sizes.BLOCK_BYTES];
        Arrays.fill(data, 0, 2 * Sizes.BLOCK_BYTES, (byte) 7);
        Arrays.fill(data, 3 * Sizes.BLOCK_BYTES, 4 * Sizes.BLOCK_BYTES, (byte) 7);
        Blocks blocks = Blocks.checksummed(Payload.of(data));
        int[] checksums = blocks.checksums().clone();
        checksums[4] = Blocks.ABSENT;
        return new Blocks(blocks.data(), checksums);
    }

    private static Payload block(Blocks blocks, int number) {
        return blocks.data().slice(number * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
    }

    /** Protects layers and space: what is not there, and what is all zeros, stays that. */
    @Test
    void blocksComeBackAndZerosAndAbsentOnesStaySo() {
        BlockRange range = range(1, 1, 3, 9);
        Blocks stored = cipher.seal(range, plain());
        assertThat(stored.isZero(2)).isTrue();
        assertThat(stored.isAbsent(4)).isTrue();
        assertThat(stored.firstMismatch()).isEqualTo(-1);
        assertThat(stored.checksums()[0]).isNotEqualTo(plain().checksums()[0]);
        Blocks again = cipher.open(range, stored);
        assertThat(again.data()).isEqualTo(plain().data());
        assertThat(again.checksums()).isEqualTo(plain().checksums());
        assertThat(BlockCipher.NONE.seal(range, plain()).data()).isEqualTo(plain().data());
    }

    /** Protects readers through layers, and replicas; and hides which blocks are equal. */
    @Test
    void aBlockDependsOnItsPlaceInTheVolumeAndOnNoLayer() {
        Blocks stored = cipher.seal(range(1, 1, 3, 9), plain());
        assertThat(cipher.seal(range(2, 5, 3, 9), plain()).data()).isEqualTo(stored.data());
        assertThat(block(stored, 0)).isNotEqualTo(block(stored, 1));
        assertThat(cipher.seal(range(1, 1, 4, 9), plain()).data()).isNotEqualTo(stored.data());
        assertThat(block(cipher.seal(range(1, 1, 3, 8), plain()), 1)).isEqualTo(block(stored, 0));
    }

    /** Protects contents that can be guessed from a digest, and repetitions from being missed. */
    @Test
    void marksKeepWhatIsEqualAndHideWhatItIs() {
        Payload one = Payload.zeros(512);
        Payload two = Payload.of(KEY).repeated(512);
        CompareMark mark = CompareMark.of("host", one, two, 1, 2);
        CompareMark other = CompareMark.of("host", one, two, 3, 4);
        CompareMark sealed = cipher.seal(mark);
        assertThat(sealed.hasOperandsOf(mark)).isFalse();
        assertThat(sealed.hasOperandsOf(cipher.seal(other))).isTrue();
        assertThat(sealed.ofCommand()).isEqualTo(mark.ofCommand());
    }
}
