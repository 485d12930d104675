package io.ashlar.systemtests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A mirror to and from the previous release, while the other cluster is upgraded and after it is
 * finalized. Each test needs the ones before.
 */
@Tag("upgrade")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@Isolated // the six nodes of the release must start within its own limit of 120 s
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MirrorReleaseIT {

    private static final int MIB = MirrorSite.MIB;
    private static final String SYNC = "ashlar mirror sync shop";

    @TempDir private static Path files;
    private static MirrorSite north;
    private static MirrorSite south;

    @BeforeAll
    static void mirrorWithThePreviousRelease() throws Exception {
        Path release = Release.program(ReleasedVersion.newest());
        north = new MirrorSite("north", release, files, 380);
        south = new MirrorSite("south", release, files, 390);
        for (MirrorSite site : List.of(north, south)) {
            site.cluster.destroy();
            site.start();
        }
        north.run("ashlar volume create db --size 16MiB; ashlar volume create logs --size 8MiB");
        north.writeRandom("db", 0, 4 * MIB);
        north.writeRandom("logs", 0, MIB);
        north.run("ashlar mirror peer invite south > invitation");
        south.run("ashlar mirror peer add north invitation");
        north.run("ashlar mirror set shop db logs; " + SYNC);
    }

    @AfterAll
    static void destroy() throws Exception {
        for (MirrorSite site : Stream.of(north, south).filter(Objects::nonNull).toList()) {
            site.cluster.keepLogs(
                    site.cluster.directory().resolveSibling("logs-release-" + site.name));
            site.cluster.destroy();
        }
    }

    private static void failOver(MirrorSite from, MirrorSite to, String command, String... volumes)
            throws Exception {
        from.writeRandom(volumes[0], 5 * MIB, MIB);
        List<String> sums = from.checksums(volumes);
        from.run(command);
        assertThat(to.checksums(volumes)).isEqualTo(sums);
    }

    @Test
    @Order(1)
    void itRunsInBothDirectionsDuringARollingUpgrade() throws Exception {
        north.useThisBuild();
        north.restart(1);
        failOver(north, south, "ashlar mirror failover shop", "db", "logs");
        north.restart(2);
        failOver(south, north, "ashlar mirror failover shop", "db", "logs");
        north.restart(3);
        north.run(SYNC);
    }

    @Test
    @Order(2)
    void itRunsInBothDirectionsBetweenTheReleases() throws Exception {
        north.run("ashlar upgrade finalize");
        north.run(
                "ashlar volume create web --size 8MiB; ashlar mirror set www web; ashlar mirror sync www");
        south.run("ashlar volume create mail --size 8MiB; ashlar mirror set post mail");
        south.writeRandom("mail", 0, MIB);
        south.run("ashlar mirror sync post");
        north.run("ashlar mirror verify post");

        north.run("ashlar volume rename logs journal; " + SYNC);
        failOver(north, south, "ashlar mirror failover --peer south", "db", "journal", "web");
        failOver(south, north, "ashlar mirror failover post", "mail");
        failOver(south, north, "ashlar mirror failover shop", "db", "journal");
        south.run("ashlar mirror verify shop");
    }
}
