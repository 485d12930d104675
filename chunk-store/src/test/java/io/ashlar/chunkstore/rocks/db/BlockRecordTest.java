package io.ashlar.chunkstore.rocks.db;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import java.lang.foreign.SymbolLookup;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A record gives back exactly what was put into it, or says what is wrong; whatever it is given.
 */
class BlockRecordTest {
    private static final int ROUNDS = 3_000;
    private static final PgId PG = new PgId(1, 2);
    private static final ChunkId CHUNK = new ChunkId(new VolumeId(3), 1, 4);

    private final RandomSource random = RandomSource.seeded(21);
    private final BlockRecord written = new BlockRecord();
    private final BlockRecord read = new BlockRecord();

    @BeforeAll
    static void load() {
        NativeLibrary.load(Path.of("target", "native"));
    }

    /** A library that somebody built without it is refused with words, before anything needs it. */
    @Test
    void itIsKnownWhetherTheLibraryHasLz4() {
        assertThat(Lz4.isIn(SymbolLookup.loaderLookup())).isTrue();
        assertThat(Lz4.isIn(_ -> Optional.empty())).isFalse();
    }

    /** Of any mixture of noise and of what repeats itself, so that all sizes come up. */
    private byte[] randomBlock() {
        byte[] data = new byte[Sizes.BLOCK_BYTES];
        int noise = random.nextInt(data.length + 1);
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) (i < noise ? random.nextLong() : i % 7);
        }
        return data;
    }

    private ByteBuffer encode(byte[] data) {
        written.key(PG, CHUNK, 5);
        return written.encodeCompressed(data, 0, Crc32c.of(data, 0, data.length));
    }

    /** As RocksDB does: the value comes into the buffer, which may hold more from before. */
    private String decode(byte[] value, byte[] target) {
        read.key(PG, CHUNK, 5);
        ByteBuffer buffer = read.valueToFill();
        buffer.put(value, 0, Math.min(value.length, buffer.capacity()));
        read.copyData(value.length, target, 0);
        return read.problem(value.length, target, 0);
    }

    private static byte[] bytes(ByteBuffer value) {
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        return bytes;
    }

    @Test
    void anyBlockComesBack() {
        int smaller = 0;
        for (int i = 0; i < ROUNDS; i++) {
            byte[] data = randomBlock();
            byte[] value = bytes(encode(data));
            smaller += value.length < BlockRecord.VALUE_BYTES ? 1 : 0;
            byte[] found = new byte[Sizes.BLOCK_BYTES];
            assertThat(decode(value, found)).isEmpty();
            assertThat(found).isEqualTo(data);
        }
        assertThat(smaller).isBetween(ROUNDS / 2, ROUNDS - 1);
    }

    /** RocksDB's own checksums find such damage first; nothing may rest on that alone. */
    @Test
    void damageIsFoundWhereverItIs() {
        for (int i = 0; i < ROUNDS; i++) {
            byte[] data = randomBlock();
            byte[] value = bytes(encode(data));
            int bytes = random.nextInt(4) == 0 ? random.nextInt(value.length) : value.length;
            byte[] damaged = java.util.Arrays.copyOf(value, bytes);
            if (bytes == value.length) {
                damaged[random.nextInt(bytes)] ^= (byte) (1 + random.nextInt(255));
            }
            byte[] found = new byte[Sizes.BLOCK_BYTES];
            String problem = decode(damaged, found);
            // Another way to write the same contents would do no harm.
            assertThat(!problem.isEmpty() || java.util.Arrays.equals(found, data))
                    .as("round %s", i)
                    .isTrue();
        }
    }
}
