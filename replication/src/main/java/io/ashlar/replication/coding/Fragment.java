package io.ashlar.replication.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.Striping;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.model.Limits;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * One immutable part of a stripe, on one device.
 *
 * @param number its layer in the device's store; never reused for the chunk, not even for a copy
 * @param digest of its blocks' checksums
 */
public record Fragment(DeviceId device, long number, int digest) {
    /** A fragment fits in one message, and is stored by one atomic write. */
    public static final int BLOCKS_MAX = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** The most blocks of the stripe's description, which is stored from {@link #BLOCKS_MAX} on. */
    public static final int DESCRIPTION_BLOCKS_MAX = 8;

    private static final DeviceId NOWHERE = new DeviceId(new UUID(0, 0));

    /** A fragment whose device is unknown. */
    public static Fragment missing(int digest) {
        return new Fragment(NOWHERE, 0, digest);
    }

    public boolean isMissing() {
        return device.equals(NOWHERE);
    }

    public static int digestOf(int[] checksums) {
        ByteBuffer bytes = ByteBuffer.allocate(checksums.length * Integer.BYTES);
        bytes.asIntBuffer().put(checksums);
        return Payload.of(bytes.array()).crc32c(0, bytes.capacity());
    }

    /**
     * The id under which a device stores a group's fragments. A split does not change it, and no
     * group has it.
     */
    public static PgId home(PgId group, Striping striping) {
        return new PgId(
                group.pool(), Limits.GROUPS_PER_POOL_MAX + group.index() % striping.initial());
    }

    public static boolean isHome(PgId id) {
        return id.index() >= Limits.GROUPS_PER_POOL_MAX
                && id.index() < 2 * Limits.GROUPS_PER_POOL_MAX;
    }

    /** The group that has the stripe map of a stored fragment. */
    public static PgId groupOf(PgId home, ChunkId fragment, Striping striping) {
        return striping.regroup(
                new PgId(home.pool(), home.index() - Limits.GROUPS_PER_POOL_MAX), fragment.index());
    }
}
