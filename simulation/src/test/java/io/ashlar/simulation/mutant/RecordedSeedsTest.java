package io.ashlar.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recorded seed shortens the search for a mutant, and never lets one pass that would survive. */
final class RecordedSeedsTest {
    private final List<Long> tried = new ArrayList<>();
    private Path file;

    @BeforeEach
    void record(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("seeds"), "# comment\ngrace 12\nother 7\n");
    }

    private OptionalLong find(int count, long catching, boolean updates) {
        return new RecordedSeeds(file, updates)
                .find(
                        "grace",
                        10,
                        count,
                        seed -> {
                            tried.add(seed);
                            return seed == catching;
                        });
    }

    @Test
    void theRecordedSeedIsTriedFirst() {
        assertThat(find(5, 12, false)).hasValue(12);
        assertThat(tried).containsExactly(12L);
    }

    @Test
    void aStaleSeedIsFollowedByAllOthers() {
        assertThat(find(5, 14, false)).hasValue(14);
        assertThat(tried).containsExactly(12L, 10L, 11L, 13L, 14L);
        assertThat(file).content().contains("grace 12");
    }

    @Test
    void aSeedBeyondTheLimitDoesNotCount() {
        assertThat(find(2, 12, false)).isEmpty();
    }

    @Test
    void anUpdateKeepsTheOtherSeeds() {
        find(5, 11, true);
        assertThat(file).content().endsWith("\ngrace 11\nother 7\n");
    }
}
