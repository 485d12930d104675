package io.ashlar.replication.group.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Space;
import io.ashlar.replication.ReplicationSettings;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Change records take a known part of a device, and give way before hosts' writes are refused. */
class ChangeBudgetTest {
    private static final long GIB = 1L << 30;
    private static final long SIZE = 8_192 * GIB;

    private final ChangeBudget budget =
            new ChangeBudget(ReplicationSettings.DEFAULT.changedRangesMax());

    private static Space writableWith(long freeBytes) {
        long used = SIZE - freeBytes;
        return new Space(SIZE, SIZE, used, 2 * GIB, true, new Space.FileSystem(used, freeBytes));
    }

    @Test
    void theBudgetFollowsTheSizeOfTheDevice() {
        assertThat(budget.limit(writableWith(SIZE / 2), Optional.empty())).isEqualTo(64 << 20);
    }

    @Test
    void itShrinksWhileTheDeviceAndItsIndexDiskStillAcceptWrites() {
        var lowIndex = Optional.of(new IndexSpace(100 * GIB, GIB, true, false));

        assertThat(budget.limit(writableWith(SIZE / 100), Optional.empty())).isEqualTo(64 << 10);
        assertThat(budget.limit(writableWith(SIZE / 2), lowIndex)).isEqualTo(64 << 10);
    }
}
