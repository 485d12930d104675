package io.ashlar.csi.initiator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protects installed nodes: they get new settings, and keep their administrator's. */
class MultipathdTest {
    private static final String OF_0_6_0 =
            """
            devices {
                device {
                    vendor "ASHLAR"
                    product "Volume"
                    path_grouping_policy group_by_prio
                    prio alua
                    path_checker tur
                    failback immediate
                    fast_io_fail_tmo 1
                    no_path_retry 60
                }
            }
            """;

    @Test
    void onlyTheUneditedFileOfAnEarlierReleaseIsOutdated(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("ashlar.conf");
        assertThat(Multipathd.isOutdated(file)).isFalse();

        assertThat(Multipathd.isOutdated(Files.writeString(file, OF_0_6_0))).isTrue();
        Files.writeString(file, OF_0_6_0.replace("        fast_io_fail_tmo 1\n", ""));
        assertThat(Multipathd.isOutdated(file)).as("of 0.5.0").isTrue();
        Files.writeString(file, OF_0_6_0.replace("60", "queue\n        recheck_wwid yes"));
        assertThat(Multipathd.isOutdated(file)).as("of 0.7.0").isTrue();

        Files.writeString(file, OF_0_6_0.replace("60", "12"));
        assertThat(Multipathd.isOutdated(file)).isFalse();
        assertThat(Multipathd.isOutdated(Files.write(file, Multipathd.shipped()))).isFalse();
    }
}
