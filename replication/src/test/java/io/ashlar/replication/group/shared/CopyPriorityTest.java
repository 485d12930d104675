package io.ashlar.replication.group.shared;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyPriorityTest {
    private final CopyPriority priority = new CopyPriority();

    @Test
    void aCopyWaitsOnlyWhileALowerRankIsActive() {
        priority.onCopy(CopyPriority.REDUNDANT, 0);
        assertThat(priority.isOutranked(CopyPriority.REDUNDANT, 0)).isFalse();
        priority.onCopy(1, 0);
        priority.onCopy(2, CopyPriority.ACTIVE_NANOS - 1);
        assertThat(priority.isOutranked(1, 0)).isFalse();
        assertThat(priority.isOutranked(2, CopyPriority.ACTIVE_NANOS - 1)).isTrue();

        assertThat(priority.isOutranked(CopyPriority.REDUNDANT, CopyPriority.ACTIVE_NANOS))
                .isTrue();
        assertThat(priority.isOutranked(2, CopyPriority.ACTIVE_NANOS)).isFalse();
        assertThat(priority.isOutranked(CopyPriority.REDUNDANT, 2 * CopyPriority.ACTIVE_NANOS))
                .isFalse();
    }
}
