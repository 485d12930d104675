package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.crypt.AesXts;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the blocks of a volume and its clones (ADR 16). A block's ciphertext depends only on the
 * key, its offset in the volume and its contents. All replicas therefore store the same bytes, and
 * a reader need not know which layer a block came from. Zero blocks stay zero. Checksums always
 * cover the data that they accompany. Thread-safe.
 */
public final class BlockCipher {
    /** For volumes that are not encrypted. */
    public static final BlockCipher NONE = new BlockCipher(null);

    /** Blocks are numbered across the volume as if every chunk had this many. */
    private static final long BLOCKS_PER_CHUNK = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** The XTS data unit for compare mark digests. No block has this number. */
    private static final long MARKS = -1;

    private final @Nullable ThreadLocal<AesXts> aes;

    private BlockCipher(@Nullable ThreadLocal<AesXts> aes) {
        this.aes = aes;
    }

    /**
     * @param key {@link AesXts#KEY_BYTES} bytes
     */
    public static BlockCipher of(Secret key) {
        return new BlockCipher(ThreadLocal.withInitial(() -> new AesXts(key)));
    }

    /** Encrypts blocks for storage. */
    public Blocks seal(BlockRange range, Blocks plain) {
        return aes == null ? plain : convert(aes.get(), true, range, plain);
    }

    /** Decrypts stored blocks. */
    public Blocks open(BlockRange range, Blocks stored) {
        return aes == null ? stored : convert(aes.get(), false, range, stored);
    }

    private static Blocks convert(AesXts xts, boolean isSealed, BlockRange range, Blocks from) {
        Payload source = from.data();
        byte[] data = new byte[source.length()];
        int[] checksums = from.checksums().clone();
        int begin = 0;
        for (int block = 0; block <= from.count(); block++) {
            if (block < from.count() && !from.isZero(block) && !from.isAbsent(block)) {
                continue;
            }
            if (block > begin) {
                int at = begin * Sizes.BLOCK_BYTES;
                int bytes = (block - begin) * Sizes.BLOCK_BYTES;
                long unit = range.chunk().index() * BLOCKS_PER_CHUNK + range.first() + begin;
                byte[] array = source.array();
                int offset = source.offset() + at;
                if (isSealed) {
                    xts.encrypt(array, offset, data, at, bytes, unit, Sizes.BLOCK_BYTES);
                } else {
                    xts.decrypt(array, offset, data, at, bytes, unit, Sizes.BLOCK_BYTES);
                }
            }
            begin = block + 1;
        }
        Payload to = Payload.of(data);
        for (int block = 0; block < checksums.length; block++) {
            if (!from.isZero(block) && !from.isAbsent(block)) {
                checksums[block] = to.crc32c(block * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
            }
        }
        return new Blocks(to, checksums);
    }

    /**
     * Encrypts a mark's content digest, since it is stored and the contents could be guessed from
     * it. Equal digests stay equal.
     */
    public CompareMark seal(CompareMark mark) {
        if (aes == null) {
            return mark;
        }
        ByteBuffer digest = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.BIG_ENDIAN);
        digest.putLong(mark.operandsHigh()).putLong(mark.operandsLow()).flip();
        byte[] bytes = digest.array();
        aes.get().encrypt(bytes, 0, bytes, 0, bytes.length, MARKS, bytes.length);
        return new CompareMark(
                mark.offset(),
                mark.length(),
                mark.host(),
                digest.getLong(),
                digest.getLong(),
                mark.origin(),
                mark.command());
    }
}
