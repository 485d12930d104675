package io.ashlar.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The index cache grows with the node's memory, and its devices share it. */
class IndexCacheTest {
    @Test
    void devicesShareASixteenthOfTheMemory() {
        assertThat(IndexCache.defaultBytes(256L << 30, 8)).isEqualTo(2L << 30);
        assertThat(IndexCache.defaultBytes(2L << 30, 12)).isEqualTo(64L << 20);
    }
}
