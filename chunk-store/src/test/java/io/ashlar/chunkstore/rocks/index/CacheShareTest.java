package io.ashlar.chunkstore.rocks.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The caches of many devices leave most of the heap to the rest of the node. */
final class CacheShareTest {
    @Test
    void allDevicesTogetherUseAtMostAThirdOfTheHeap() {
        long heap = 8L << 30;
        for (int devices = 1; devices <= 64; devices++) {
            assertThat((long) devices * CacheShare.units(heap, devices) * CacheShare.UNIT_BYTES)
                    .isBetween(heap / 33, heap / 3);
        }
    }
}
