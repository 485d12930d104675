package io.ashlar.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.benchmarks.peers.GuardBenchmark.Cost;
import io.ashlar.benchmarks.tools.BenchmarkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the guard lets pass decides what reaches users. */
final class GuardBenchmarkTest {
    private static final Map<Row, Cost> RECORDED =
            Map.of(Row.WRITE_4K_32, new Cost(0.9, 50_000), Row.READ_4K_32, new Cost(0.3, 9_000));

    @Test
    void letsPassWhatIsLessThanAThirdSlower() {
        assertThatCode(() ->
                        GuardBenchmark.compare(
                                RECORDED,
                                Map.of(
                                        Row.WRITE_4K_32,
                                        new Cost(0.61, 74_000),
                                        Row.READ_4K_32,
                                        new Cost(0.9, 1_000))))
                .doesNotThrowAnyException();
    }

    @Test
    void namesWhatIsMoreThanAThirdSlower() {
        assertThatThrownBy(() ->
                        GuardBenchmark.compare(
                                RECORDED,
                                Map.of(
                                        Row.WRITE_4K_32,
                                        new Cost(0.59, 50_000),
                                        Row.READ_4K_32,
                                        new Cost(0.3, 9_000))))
                .isInstanceOf(BenchmarkException.class)
                .hasMessageContaining("random write 4 KiB, 32: 0.590 times tgt")
                .hasMessageNotContaining("random read");
    }

    @Test
    void namesWhatTakesMuchMoreOfTheHeap() {
        assertThatThrownBy(() ->
                        GuardBenchmark.compare(
                                RECORDED, Map.of(Row.READ_4K_32, new Cost(0.3, 14_000))))
                .isInstanceOf(BenchmarkException.class)
                .hasMessageContaining("random read 4 KiB, 32: 14,000 bytes of heap each");
    }

    @Test
    void readsWhatItRecorded(@TempDir Path directory) {
        Path file = directory.resolve("guard.properties");
        var costs =
                Map.of(
                        Row.WRITE_4K_32, new Cost(0.9, 50_000),
                        Row.READ_4K_32, new Cost(0.3, 9_000),
                        Row.WRITE_256K_8, new Cost(0.125, 2_000_000));

        GuardBenchmark.write(file, costs, 3);

        assertThat(GuardBenchmark.read(file)).containsExactlyInAnyOrderEntriesOf(costs);
    }

    @Test
    void saysHowToMakeWhatIsMissing(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("guard.properties"), "read-4k-32 = 1");

        assertThatThrownBy(() -> GuardBenchmark.read(file))
                .isInstanceOf(BenchmarkException.class)
                .hasMessageContaining("lacks write-4k-32; '--record' makes it");
    }
}
