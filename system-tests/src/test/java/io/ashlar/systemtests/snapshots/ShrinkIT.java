package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.HardError;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Volumes become smaller on request only, and what was cut off never comes back by itself. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class ShrinkIT {
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;

    private static byte[] page(int value) {
        byte[] page = new byte[PAGE];
        Arrays.fill(page, (byte) value);
        return page;
    }

    @Test
    void whatLiesBeyondTheNewEndIsKeptOrGoneButNeverShownAgain(DevCluster cluster)
            throws Exception {
        // Protects data from a size that was mistyped, and hosts from blocks of a former life.
        int lun = cluster.volume("shrinks", "64MiB");
        try (MultipathClient host =
                cluster.host("shrinks", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            int perMib = MIB / host.blockBytes();
            int inside = 30 * perMib;
            int beyond = 30 * perMib + PAGE / host.blockBytes();
            host.write(inside, page(1));
            host.write(beyond, page(2));
            host.write(50L * perMib, page(3));
            String end = Long.toString(30L * MIB + PAGE);

            assertThat(refusal(cluster, end)).contains("--shrink");
            assertThat(refusal(cluster, end, "--shrink"))
                    .contains("has data beyond its new end, at byte " + end);
            assertThat(cluster.ashlarJson(1, "snapshot", "list", "shrinks")).isEmpty();
            assertThat(refusal(cluster, end, "--shrink", "--discard-data", "-y"))
                    .contains("--assume-detached");
            cluster.ashlar(1, "snapshot", "create", "shrinks", "large").orThrow();
            cluster.ashlar(
                            2,
                            "volume",
                            "resize",
                            "shrinks",
                            "--size",
                            end,
                            "--shrink",
                            "--discard-data",
                            "--assume-detached",
                            "-y")
                    .orThrow();
            assertThat(host.read(inside, PAGE / host.blockBytes())).isEqualTo(page(1));
            assertThatThrownBy(() -> host.read(beyond, 1)).isInstanceOf(HardError.class);
            assertThatThrownBy(() -> host.write(50L * perMib, page(4)))
                    .isInstanceOf(HardError.class);

            cluster.ashlar(3, "volume", "resize", "shrinks", "--size", "64MiB").orThrow();
            assertThat(host.read(inside, PAGE / host.blockBytes())).isEqualTo(page(1));
            assertThat(host.read(beyond, PAGE / host.blockBytes())).isEqualTo(page(0));
            assertThat(host.read(50L * perMib, PAGE / host.blockBytes())).isEqualTo(page(0));

            // Nothing lies there now, so it need not be discarded.
            cluster.ashlar(
                            1,
                            "volume",
                            "resize",
                            "shrinks",
                            "--size",
                            end,
                            "--shrink",
                            "--assume-detached")
                    .orThrow();
            assertThat(cluster.ashlarJson(1, "snapshot", "list", "shrinks")).hasSize(1);
            cluster.ashlar(1, "snapshot", "rollback", "shrinks@large", "--yes", "--assume-detached")
                    .orThrow();
            assertThat(host.read(50L * perMib, PAGE / host.blockBytes())).isEqualTo(page(3));
        }
        for (var snapshot : cluster.ashlarJson(1, "snapshot", "list", "shrinks")) {
            String name = "shrinks@" + snapshot.path("name").asString();
            cluster.ashlar(1, "snapshot", "delete", name, "--yes").orThrow();
        }
    }

    private static String refusal(DevCluster cluster, String size, String... options)
            throws Exception {
        String[] command = new String[5 + options.length];
        System.arraycopy(
                new String[] {"volume", "resize", "shrinks", "--size", size}, 0, command, 0, 5);
        System.arraycopy(options, 0, command, 5, options.length);
        Program.Result result = cluster.ashlar(1, command);
        assertThat(result.exitCode()).isNotZero();
        return result.errors();
    }
}
