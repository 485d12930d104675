package io.ashlar.common.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node's queues fit its direct memory, whoever has chosen its size. */
final class DataMemoryTest {
    @ParameterizedTest
    @CsvSource({"64,16", "768,96", "2048,256", "14336,512"})
    void theLaunchersDirectMemoryAllowsTheWholeBudget(long heapMib, long budgetMib) {
        long heap = heapMib << 20;
        assertThat(DataMemory.budgetBytes(heap, DataMemory.directBytes(heap)))
                .isEqualTo(budgetMib << 20);
    }

    @Test
    void lessDirectMemoryReducesTheBudget() {
        assertThat(DataMemory.budgetBytes(14L << 30, 1L << 30)).isBetween(64L << 20, 128L << 20);
    }
}
