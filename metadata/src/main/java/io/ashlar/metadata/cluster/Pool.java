package io.ashlar.metadata.cluster;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.Striping;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A pool of placement groups.
 *
 * @param id from 1
 * @param name unique
 * @param striping its number of groups, which splits raise
 * @param replicas wanted members of a group, 1 to 5
 * @param inSyncMin below it a group takes no writes
 * @param inSyncMinWanted higher than {@code inSyncMin} until every group has that many members
 * @param compression of what is written from now on; may change
 */
@RecordBuilder
public record Pool(
        int id,
        String name,
        Striping striping,
        int replicas,
        int inSyncMin,
        int inSyncMinWanted,
        Compression compression,
        PoolCoding coding,
        PoolLayout layout,
        FragmentInventory inventory,
        PoolDamage damage)
        implements PoolBuilder.With {
    /** A new pool. */
    public Pool(
            int id,
            String name,
            int pgCount,
            int replicas,
            int inSyncMin,
            Compression compression) {
        this(
                id,
                name,
                Striping.of(pgCount),
                replicas,
                inSyncMin,
                inSyncMin,
                compression,
                PoolCoding.NONE,
                PoolLayout.ANY,
                FragmentInventory.NONE,
                PoolDamage.NONE);
    }

    public int pgCount() {
        return striping.count();
    }

    /** How many failure domains its data survives the loss of, if its groups are complete. */
    public int failuresSurvived() {
        return Math.min(
                replicas - 1, coding.code().map(ErasureCode::parity).orElse(Integer.MAX_VALUE));
    }

    /** Whether it survives fewer failures, or no longer the loss of a site. */
    public boolean isWeakerThan(Pool other) {
        return failuresSurvived() < other.failuresSurvived()
                || (other.layout.spansSites() && !layout.spansSites());
    }

    public Pool withReplicas(int count, int min, int minWanted) {
        return with().replicas(count).inSyncMin(min).inSyncMinWanted(minWanted).build();
    }
}
