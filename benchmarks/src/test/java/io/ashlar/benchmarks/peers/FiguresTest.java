package io.ashlar.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table is what is quoted, so its ratios must be those of what was measured. */
final class FiguresTest {
    @TempDir private Path directory;

    @Test
    void setsAshlarBesideCephAndItsGoals() {
        Path file = directory.resolve("figures.json");
        var first = new Figures(file, false);
        first.put(Contestant.CEPH, "16", Row.WRITE_4K_32, measured(1000, 1.7));

        var second = new Figures(file, true); // a long run is made in pieces
        second.put(Contestant.ASHLAR, "a commit", Row.WRITE_4K_32, measured(8500, 1.7));

        assertThat(second.toString().lines().filter(line -> line.contains("| Ashlar")))
                .singleElement()
                .asString()
                .matches(
                        "\\| random write 4 KiB, 32 \\| Ashlar +\\| +850 \\| +8.5 \\| +10.0"
                                + " \\| +200 \\| +0.12 \\| +0.10 \\|.*\\| +2.0 \\|");
        assertThat(second.toString()).contains("Ceph, 3 copies: 16", "Ashlar: a commit");
    }

    @Test
    void relatesAshlarToTheFloorAndTheBaselineAndNvmeToIscsi() {
        var figures = new Figures(directory.resolve("figures.json"), false);
        figures.put(Contestant.FLOOR, "", Row.WRITE_4K_32, measured(20_000, 1));
        figures.put(Contestant.ASHLAR, "", Row.WRITE_4K_32, measured(10_000, 2));
        figures.put(Contestant.BASELINE, "", Row.WRITE_4K_32, measured(8_000, 2));
        figures.put(Contestant.NVME, "", Row.WRITE_4K_32, measured(11_000, 1.1));

        assertThat(figures.toString().replaceAll(" +", " "))
                .contains(
                        "| Ashlar / floor | 0.50 | 0.60 | 4.00 | 5.0 |",
                        "| Ashlar / baseline | 1.25 | | 0.80 | |",
                        "| NVMe/TCP / iSCSI | 1.10 | 1.0 | 0.50 | |");
    }

    @Test
    void replacesWhatADocumentHas() throws IOException {
        String document = "Before\n\n<!-- bench peers -->\n\nold\n\n<!-- end -->\n\nAfter\n";
        Path file = Files.writeString(directory.resolve("figures.md"), document);
        var figures = new Figures(directory.resolve("figures.json"), false);
        figures.put(Contestant.TGT, "1", Row.READ_4K_32, measured(1000, 1));

        figures.publish(file);

        assertThat(Files.readString(file))
                .startsWith("Before\n\n<!-- bench peers -->\n\n| load, in flight")
                .endsWith("- tgt, 1 copy: 1\n\n<!-- end -->\n\nAfter\n")
                .doesNotContain("old");
    }

    /** Ten seconds of writes. */
    private static Measurement measured(long operations, double cpuSeconds) {
        long bytes = operations * 4096;
        var load = new Initiator.Report(operations, bytes, 10, 100, 200, 300, 400, 0, 0.1);
        return new Measurement(load, 10, cpuSeconds, 0, bytes * 2, 0, 1);
    }
}
