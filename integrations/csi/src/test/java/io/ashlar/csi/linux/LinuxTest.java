package io.ashlar.csi.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of the kernel's tables, and the limits on programs. */
final class LinuxTest {
    @Test
    void findsTheTopmostMountAtAnEscapedPath() {
        String table =
                """
                20 1 259:1 / /a\\040b\\134 rw,relatime - ext4 /dev/nvme0n1 rw
                21 20 253:300 / /a\\040b\\134 ro,noatime shared:1 master:2 - xfs /dev/dm-300 rw
                """;
        Path point = Path.of("/a b\\");
        assertThat(Mount.find(table, point)).contains(new Mount(point, "253:300", "xfs", true));
        assertThat(Mount.find(table, Path.of("/a"))).isEmpty();
    }

    @Test
    void decodesMinorNumbersAbove255() {
        assertThat(BlockDevice.formatNumber(0x11032C)).isEqualTo("259:300");
    }

    @Test
    void failureHasTheOutputButNotTheArguments() {
        assertThatThrownBy(() -> Programs.run("sh", "-c", "echo broken >&2; exit 3"))
                .hasMessage("sh failed with exit code 3: broken");
    }

    @Test
    void programThatHangsTimesOut() {
        assertThatThrownBy(() -> Programs.attempt(Duration.ofMillis(10), List.of("sleep", "600")))
                .hasMessageContaining("sleep did not end");
    }
}
