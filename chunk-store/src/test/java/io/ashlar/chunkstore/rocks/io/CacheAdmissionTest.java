package io.ashlar.chunkstore.rocks.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Large reads fill the page cache only where that pays. */
class CacheAdmissionTest {
    private final CacheAdmission admission = new CacheAdmission();

    @Test
    void aRepeatedReadIsAdmittedAndThenServedFromTheCache() {
        assertThat(paths("mmhhmh")).isEqualTo("dccccc");
    }

    @Test
    void dataThatIsEvictedUnusedIsAdmittedAtEveryFourthMiss() {
        assertThat(paths("mmmmmmmmmmh")).isEqualTo("dcdddcdddcc");
    }

    @Test
    void smallReadsAlwaysUseTheCache() {
        assertThat(admission.bypassesCache(7, 15, () -> false)).isFalse();
    }

    /** Maps a range's hits and misses to direct and cached reads. */
    private String paths(String lookups) {
        StringBuilder paths = new StringBuilder();
        lookups.chars()
                .forEach(lookup ->
                        paths.append(
                                admission.bypassesCache(7, 64, () -> lookup == 'h') ? 'd' : 'c'));
        return paths.toString();
    }
}
