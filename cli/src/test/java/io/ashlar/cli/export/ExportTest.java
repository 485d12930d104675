package io.ashlar.cli.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.FakeCluster;
import io.ashlar.common.crypt.ClusterKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports leave what is not theirs, and keep what the next one needs. */
class ExportTest {
    private static final int MIB = 1 << 20;
    private static final String HIDDEN = "nobody may ever find this text! ";

    @TempDir private Path files;
    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        cluster.contents = new byte[3 * MIB];
        new SplittableRandom(1).nextBytes(cluster.contents);
        cluster.volumes.put("db", "{\"name\": \"db\", \"logicalBlockBytes\": 512}");
        cluster.snapshots.put("monday", new UUID(1, 1));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String file(String name) {
        return files.resolve(name).toString();
    }

    /** Protects people's snapshots: one that was named is not deleted, however it goes on. */
    @Test
    void aSnapshotThatWasNamedStaysWhenTheExportGoesOnWithoutItsName() throws IOException {
        cluster.readableBytes = 2 * MIB;
        assertThat(cluster.ashlar("volume", "export", "db@monday", file("db.img"))).isEqualTo(1);
        cluster.readableBytes = Long.MAX_VALUE;
        assertThat(cluster.ashlar("volume", "export", "db", file("db.img"), "--resume"))
                .as(cluster.err.toString())
                .isZero();
        assertThat(files.resolve("db.img")).hasBinaryContent(cluster.contents);
        assertThat(cluster.snapshots).containsOnlyKeys("monday");
    }

    /** Protects room: what was taken for an export goes with its end, also after a rest. */
    @Test
    void aSnapshotThatWasTakenForAnExportGoesWithItsEnd() {
        cluster.readableBytes = 2 * MIB;
        assertThat(cluster.ashlar("volume", "export", "db", file("db.img"))).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("--resume", "which was taken for it");
        assertThat(cluster.snapshots).hasSize(2);
        cluster.readableBytes = Long.MAX_VALUE;
        assertThat(cluster.ashlar("volume", "export", "db", file("db.img"), "--resume")).isZero();
        assertThat(cluster.snapshots).containsOnlyKeys("monday");
    }

    /** Protects from going round in circles: what had hardly begun is begun anew by --resume. */
    @Test
    void whatHadHardlyBegunIsBegunAnew() throws IOException {
        for (String format : List.of("raw", "stream")) {
            Files.writeString(files.resolve(format + ".part"), "");
            String[] export = {
                "volume", "export", "db@monday", file(format), "--format", format, "--resume"
            };
            assertThat(cluster.ashlar(export)).as(cluster.err.toString()).isZero();
        }
        assertThat(files.resolve("raw")).hasBinaryContent(cluster.contents);
    }

    /** Protects from advice that cannot work: without its snapshot nobody can go on. */
    @Test
    void whoseSnapshotIsGoneIsToldToBeginAnewAndNothingElse() {
        cluster.readableBytes = 2 * MIB;
        assertThat(cluster.ashlar("volume", "export", "db@monday", file("db.img"))).isEqualTo(1);
        for (UUID now : new UUID[] {null, new UUID(2, 2)}) {
            cluster.snapshots.remove("monday");
            if (now != null) {
                cluster.snapshots.put("monday", now);
            }
            cluster.err.getBuffer().setLength(0);
            assertThat(cluster.ashlar("volume", "export", "db@monday", file("db.img"), "--resume"))
                    .isEqualTo(1);
            assertThat(cluster.err.toString())
                    .contains("remove " + file("db.img.part"), "without --resume")
                    .doesNotContain("--resume to continue");
        }
    }

    /** Protects chains of backups: without the last snapshot no increment can follow. */
    @Test
    void theSnapshotAtWhichAStreamEndsStaysAndIsNamed() {
        assertThat(cluster.ashlar("volume", "export", "db", file("full"), "--format", "stream"))
                .as(cluster.err.toString())
                .isZero();
        assertThat(cluster.snapshots).hasSize(2);
        String taken =
                cluster.snapshots.keySet().stream()
                        .filter(n -> !n.equals("monday"))
                        .findAny()
                        .get();
        assertThat(cluster.out.toString()).contains("snapshot db@" + taken, "--from " + taken);
        assertThat(cluster.ashlar("volume", "export", "db", file("more"), "--from", taken))
                .isZero();
        assertThat(cluster.snapshots).hasSize(3);
    }

    private boolean isInClear(String file) throws IOException {
        return Files.readString(files.resolve(file), StandardCharsets.ISO_8859_1).contains(HIDDEN);
    }

    /** Protects backups of encrypted volumes: who has the file alone has nothing. */
    @Test
    void aStreamOfAnEncryptedVolumeIsSealedAndComesBack() throws IOException {
        byte[] text = HIDDEN.repeat(4096 / HIDDEN.length()).getBytes(StandardCharsets.US_ASCII);
        for (int at = 0; at < cluster.contents.length; at += 4096) {
            System.arraycopy(text, 0, cluster.contents, at, text.length);
        }
        cluster.volumes.put(
                "db", "{\"name\": \"db\", \"logicalBlockBytes\": 512, \"encrypted\": true}");
        String[] export = {"volume", "export", "db@monday", file("sealed"), "--format", "stream"};
        cluster.readableBytes = 2 * MIB;
        assertThat(cluster.ashlar(export)).isEqualTo(1);
        assertThat(isInClear("sealed.part")).isFalse();
        cluster.readableBytes = Long.MAX_VALUE;
        assertThat(
                        cluster.ashlar(
                                "volume",
                                "export",
                                "db@monday",
                                file("sealed"),
                                "--format",
                                "stream",
                                "--resume"))
                .as(cluster.err.toString())
                .isZero();
        assertThat(isInClear("sealed")).isFalse();

        assertThat(cluster.ashlar("volume", "import", file("sealed"), "v"))
                .as(cluster.err.toString())
                .isZero();
        assertThat(cluster.imported).isEqualTo(cluster.contents);
        assertThat(cluster.changes.toString()).contains("\"encrypted\":true");
        cluster.changes.clear();
        cluster.keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        assertThat(cluster.ashlar("volume", "import", file("sealed"), "w")).isEqualTo(1);
        assertThat(cluster.changes).noneMatch(change -> change.contains("/import"));
    }

    /** Protects who has no cluster key at hand: nothing is left that nobody could go on with. */
    @Test
    void aStreamThatCannotBeSealedLeavesNothing() {
        cluster.volumes.put(
                "db", "{\"name\": \"db\", \"logicalBlockBytes\": 512, \"encrypted\": true}");
        cluster.keys = ClusterKeys.NONE;
        assertThat(cluster.ashlar("volume", "export", "db", file("sealed"), "--format", "stream"))
                .isEqualTo(1);
        assertThat(files).isEmptyDirectory();
        assertThat(cluster.snapshots).containsOnlyKeys("monday");
    }

    /** An encrypted volume is exported as plaintext only on request. */
    @Test
    void plaintextNeedsAnOption() throws IOException {
        System.arraycopy(HIDDEN.getBytes(StandardCharsets.US_ASCII), 0, cluster.contents, 0, 32);
        cluster.volumes.put(
                "db", "{\"name\": \"db\", \"logicalBlockBytes\": 512, \"encrypted\": true}");
        for (String target : new String[] {file("raw"), "-"}) {
            assertThat(cluster.ashlar("volume", "export", "db", target)).isEqualTo(1);
            assertThat(cluster.err.toString()).contains("db is encrypted", "--clear");
        }
        assertThat(files).isEmptyDirectory();
        assertThat(cluster.snapshots).containsOnlyKeys("monday");
        assertThat(cluster.ashlar("volume", "export", "db@monday", file("raw"), "--clear"))
                .isZero();
        assertThat(isInClear("raw")).isTrue();
        assertThat(
                        cluster.ashlar(
                                "volume",
                                "export",
                                "db@monday",
                                file("clear"),
                                "--format",
                                "stream",
                                "--clear"))
                .isZero();
        assertThat(isInClear("clear")).isTrue();
    }

    /** Protects what a volume contains from other users of the machine. */
    @Test
    void nobodyButItsOwnerCanReadAnExport() throws IOException {
        assertThat(cluster.ashlar("volume", "export", "db@monday", file("raw"))).isZero();
        cluster.readableBytes = 2 * MIB;
        cluster.ashlar("volume", "export", "db@monday", file("half"));
        cluster.ashlar("volume", "export", "db@monday", file("stream"), "--format", "stream");
        try (Stream<Path> made = Files.list(files)) {
            assertThat(made.filter(file -> !file.toString().endsWith(".resume")))
                    .hasSize(3)
                    .allSatisfy(file ->
                            assertThat(Files.getPosixFilePermissions(file))
                                    .isEqualTo(PosixFilePermissions.fromString("rw-------")));
        }
    }
}
