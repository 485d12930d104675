package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapSizeTest {
    @ParameterizedTest
    @CsvSource({"0,64,2048m,false", "16,64,4096m,false", "32,8,4096m,true", "1,0,512m,true"})
    void followsTheDisksUpToHalfOfTheMemory(
            long diskTib, long memoryGib, String heap, boolean warns) {
        HeapSize size = HeapSize.of(diskTib << 40, memoryGib << 30);
        assertThat(size.option()).isEqualTo(heap);
        assertThat(size.warning().isPresent()).isEqualTo(warns);
    }
}
