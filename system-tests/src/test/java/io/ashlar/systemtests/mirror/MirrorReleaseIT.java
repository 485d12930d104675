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

/**
 * A mirror of the previous release, while first its source and then its destination are upgraded.
 * Each test needs the ones before. {@code -Dashlar.release=DIRECTORY} names a built source tree of
 * that release; otherwise it is built from the Git history.
 */
@Tag("mirror")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MirrorReleaseIT {
    /** The last release with format version 2. */
    private static final ReleasedVersion RELEASE = ReleasedVersion.V0_4;

    private static final int MIB = MirrorSite.MIB;
    private static final String SYNC = "ashlar mirror sync shop";
    private static final String SWAP =
            "ashlar volume rename db spare; ashlar volume rename logs db; ashlar volume rename spare logs";

    @TempDir private static Path files;
    private static MirrorSite north;
    private static MirrorSite south;

    @BeforeAll
    static void mirrorWithThePreviousRelease() throws Exception {
        Path release = release();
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

    private static Path release() throws Exception {
        String built = System.getProperty("ashlar.release");
        return built != null ? Path.of(built) : Release.program(RELEASE);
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
        north.assertRefuses("ashlar mirror set shop --snapshots", "format version 3");
        north.run(SYNC);
    }

    @Test
    @Order(2)
    void itRunsInBothDirectionsBetweenTheReleases() throws Exception {
        north.run("ashlar upgrade finalize");
        north.assertRefuses("ashlar mirror set shop --snapshots", "format version 3");
        north.run(
                "ashlar volume create web --size 8MiB; ashlar mirror set www web; ashlar mirror sync www");
        south.run("ashlar volume create mail --size 8MiB; ashlar mirror set post mail");
        south.writeRandom("mail", 0, MIB);
        south.run("ashlar mirror sync post");
        north.run("ashlar mirror verify post");

        north.run(SWAP + "; " + SYNC);
        north.await("warnings/0", ".*db is called logs.*");
        assertThat(north.healthCodes()).contains("MIRROR_NAMES_DIFFER");
        north.assertRefuses("ashlar mirror failover --peer south", "nothing was changed");
        assertThat(north.api().get("/v1/mirrors/www").path("role").asString()).isEqualTo("source");
        north.run(SWAP);

        failOver(north, south, "ashlar mirror failover --peer south", "db", "logs", "web");
        failOver(south, north, "ashlar mirror failover post", "mail");
        failOver(south, north, "ashlar mirror failover shop", "db", "logs");
        south.run("ashlar mirror verify shop");
    }

    @Test
    @Order(3)
    void theUpgradeOfItsDestinationCorrectsTheNames() throws Exception {
        north.run(SWAP);
        south.kill();
        south.useThisBuild();
        south.start();
        south.run("ashlar upgrade finalize");
        failOver(north, south, "ashlar mirror failover --peer south", "db", "logs", "mail");
        north.run("ashlar mirror verify shop");
    }
}
