package io.ashlar.systemtests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("backup")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@Tag("needs.micromamba")
@ExtendWith(WithCluster.class)
final class BackupIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0);
    private static final int MIB = 1 << 20;
    private static final long GIB = 1L << 30;

    @TempDir private static Path server;
    private static S3Server s3;

    @TempDir private Path files;
    private Shell shell;

    @BeforeAll
    static void startServer() throws Exception {
        s3 = new S3Server(server, PORTS + 8600);
    }

    @AfterAll
    static void stopServer() throws Exception {
        s3.close();
    }

    @BeforeEach
    void openShell(DevCluster cluster) {
        shell = new Shell(cluster, files, s3);
    }

    @AfterEach
    void deletePolicies(DevCluster cluster) throws Exception {
        for (JsonNode policy : cluster.api(1).get("/v1/backup-policies")) {
            cluster.api(1)
                    .change(
                            "DELETE",
                            "/v1/backup-policies/"
                                    + policy.path("name").asString()
                                    + "?reduceProtection=true",
                            "");
        }
        Waiting.until(
                "the policies' snapshots are deleted",
                MirroredVolume.TIMEOUT,
                () -> cluster.api(1).get("/v1/snapshots").isEmpty());
    }

    @Test
    void theManualsCommandsRunAsPrinted(DevCluster cluster) throws Exception {
        MirroredVolume db = MirroredVolume.create(cluster, files, "db", 64 * MIB);
        MirroredVolume.create(cluster, files, "logs", 16 * MIB);
        db.writeRandom(MIB, 3 * MIB);
        List<String> commands =
                Files.readAllLines(HOME.resolve("docs/backups.md")).stream()
                        .filter(line -> line.matches(" {4,}ashlar .*"))
                        .map(String::strip)
                        .toList();

        for (String command : commands.subList(0, 3)) { // up to the first policy
            shell.run(command);
        }
        assertThat(cluster.api(1).get("/v1/backup-repositories/offsite/backups")).hasSize(1);
        for (String command : commands.subList(3, commands.size())) {
            shell.run(command);
        }

        MirroredVolume.of(cluster, "db.restored", db.file()).assertEqual();
        MirroredVolume.assertEqual(files.resolve("db.img").toString(), db.file());
        assertThat(Files.getPosixFilePermissions(files.resolve("offsite.key"))).hasSize(2);
        assertNoSecrets(
                cluster,
                Files.readString(files.resolve("offsite.key")).strip().replaceFirst("(?s).*:", ""));
    }

    private void assertNoSecrets(DevCluster cluster, String key) throws Exception {
        shell.run("ashlar support-bundle bundle.zip");
        StringBuilder text = new StringBuilder(cluster.api(1).get("/v1/audit").toString());
        try (ZipFile bundle = new ZipFile(files.resolve("bundle.zip").toFile())) {
            for (ZipEntry entry : Collections.list(bundle.entries())) {
                text.append(
                        new String(
                                bundle.getInputStream(entry).readAllBytes(),
                                StandardCharsets.UTF_8));
            }
        }
        assertThat(text.indexOf("backup-repositories/offsite")).isPositive();
        assertThat(List.of(text.indexOf(key), text.indexOf(S3Server.SECRET))).containsOnly(-1);
        assertThat(
                        Program.run(
                                        MirroredVolume.TIMEOUT,
                                        "grep",
                                        "-rlF",
                                        "--exclude-dir=data*",
                                        "-e",
                                        key,
                                        "-e",
                                        S3Server.SECRET,
                                        cluster.directory().toString())
                                .output())
                .isEmpty();
    }

    @Test
    void theThirdIncrementalRestoresOnANewClusterFromHttpsAndFromADirectory(DevCluster cluster)
            throws Exception {
        MirroredVolume big = MirroredVolume.create(cluster, files, "big", 2 * GIB, "--encrypted");
        MirroredVolume small = MirroredVolume.create(cluster, files, "small", 8 * MIB + 4096);
        String overHttps =
                "ashlar backup repository add tls s3://backups/tls --key-file tls.key --endpoint "
                        + s3.httpsUrl();
        String inDirectory =
                "ashlar backup repository add nas "
                        + Files.createDirectory(files.resolve("nas"))
                        + " --key-file nas.key";
        assertThat(shell.tryTo(overHttps).errors()).contains("CA certificate");
        overHttps += " --ca-file " + s3.certificate();
        shell.run(overHttps + " && " + inDirectory);

        big.writeRandom(GIB - 20 * MIB, 48 * MIB);
        small.writeRandom(7 * MIB, MIB + 4096);
        shell.run(
                "for r in tls nas; do ashlar backup policy set $r big,small --repository $r --every 0 --wait || exit; done");
        for (int run = 1; run <= 3; run++) {
            big.writeRandom(GIB - run * 512L, 8192);
            big.run("write -z -u " + (GIB + run * MIB) + " 192k");
            small.writeRandom(run * 100L * 512, 512);
            shell.run("ashlar backup run tls --wait && ashlar backup run nas --wait");
            assertThat(shell.policy("tls").at("/last/storedBytes").asLong()).isLessThan(MIB);
        }
        Waiting.until(
                "each policy keeps one snapshot",
                MirroredVolume.TIMEOUT,
                () -> cluster.api(1).get("/v1/snapshots?volume=big").size() == 2);

        String extract =
                "ashlar backup extract nas nas big.extracted --volume big --key-file nas.key";
        assertThat(shell.tryTo(extract).errors()).contains("is encrypted", "--clear");
        assertThat(files).isDirectoryNotContaining("glob:**/big.extracted*");
        shell.run(extract + " --clear");
        MirroredVolume.assertEqual(files.resolve("big.extracted").toString(), big.file());

        DevCluster other =
                new DevCluster(
                        HOME,
                        files.resolve("other"),
                        PORTS + 340,
                        List.of("--heap", "512m"),
                        Map.of());
        try (other) {
            other.start();
            Shell elsewhere = new Shell(other, files, s3);
            assertThat(elsewhere.tryTo(inDirectory.replace("nas.key", "tls.key")).errors())
                    .contains("has another key");
            elsewhere.run(overHttps + " --access-key-id reader && " + inDirectory);
            for (String source : List.of("tls", "nas")) {
                elsewhere.run(
                        "ashlar backup restore %1$s %1$s --suffix .%1$s --wait%2$s"
                                .formatted(source, source.equals("tls") ? " --unpinned" : ""));
                elsewhere.run("ashlar backup repository delete " + source);
                MirroredVolume.of(other, "big." + source, big.file()).assertEqual();
                MirroredVolume.of(other, "small." + source, small.file()).assertEqual();
            }
            assertThat(other.api(1).volume("big.tls").path("encrypted").asBoolean()).isTrue();
            other.assertReplicasEqual();
        }
    }

    @Test
    void anotherNodeResumesABackupWhoseWorkerIsKilled(DevCluster cluster) throws Exception {
        MirroredVolume volume = MirroredVolume.create(cluster, files, "resumed", 2 * GIB);
        volume.run("write -P 7 0 300M");
        volume.writeRandom(GIB, 8 * MIB);
        shell.run(
                "ashlar backup repository add resumed s3://backups/resumed --endpoint $S3_URL --key-file key");
        shell.run("ashlar backup policy set resumed resumed --repository resumed --rate 128KiB");
        Waiting.until(
                "the second GiB is being uploaded",
                MirroredVolume.TIMEOUT,
                () -> shell.policy("resumed").at("/task/doneBytes").asLong(0) >= 300 * MIB);

        int worker = shell.policy("resumed").at("/task/node").asInt();
        cluster.killAtOnce(worker);
        int survivor = worker % DevCluster.NODES + 1;
        Waiting.until(
                "another node has the task",
                MirroredVolume.TIMEOUT,
                () ->
                        cluster.ashlar(survivor, "backup", "status")
                                .output()
                                .matches("(?s).*backing up on node [^" + worker + "].*"));
        cluster.ashlar(survivor, "backup", "policy", "set", "resumed", "--rate", "0", "--wait")
                .orThrow();
        cluster.startNode(worker);
        cluster.awaitHealthy();

        assertThat(shell.policy("resumed").at("/last/readBytes").asLong())
                .isBetween(308L * MIB, 320L * MIB);
        shell.run(
                "ashlar backup extract s3://backups/resumed resumed out.img --endpoint $S3_URL --key-file key");
        MirroredVolume.assertEqual(files.resolve("out.img").toString(), volume.file());
    }

    @Test
    void aHungServerStallsOnlyWhatNeedsIt(DevCluster cluster) throws Exception {
        MirroredVolume volume = MirroredVolume.create(cluster, files, "live", 32 * MIB);
        volume.writeRandom(0, 4 * MIB);
        shell.run(
                "ashlar backup repository add hung s3://backups/hung --endpoint $S3_URL --key-file key");
        shell.run(
                "ashlar backup repository add local "
                        + Files.createDirectory(files.resolve("local"))
                        + " --key-file key");
        shell.run("ashlar backup policy set hung live --repository hung --wait");

        s3.signal("STOP");
        try {
            shell.run("ashlar backup run hung");
            volume.writeRandom(MIB, 8 * MIB);
            volume.assertEqual();
            shell.run("ashlar backup policy set local live --repository local --wait");
            assertThat(shell.tryTo("ashlar backup list hung").errors())
                    .contains("does not answer in time");
        } finally {
            s3.signal("CONT");
        }

        shell.run("ashlar backup run hung --wait");
        assertThat(cluster.api(1).get("/v1/backup-repositories/hung/backups")).hasSize(3);
    }

    @Test
    void anUnmountedDirectoryIsReportedAndACorruptPackIsHealed(DevCluster cluster)
            throws Exception {
        MirroredVolume volume = MirroredVolume.create(cluster, files, "healed", 32 * MIB);
        volume.writeRandom(0, 8 * MIB);
        Path mount = Files.createDirectory(files.resolve("mount"));
        shell.run("ashlar backup repository add mount " + mount + " --key-file key");
        shell.run("ashlar backup policy set healed healed --repository mount --wait");

        shell.run("mv mount away && mkdir mount");
        assertThat(shell.tryTo("ashlar backup run healed --wait").errors()).contains("mounted");
        assertThat(shell.tryTo("ashlar backup repository check mount").exitCode()).isEqualTo(1);
        shell.awaitCondition("VOLUME_BACKUP_FAILED", true);
        assertThat(mount).isEmptyDirectory();
        shell.run("rmdir mount && mv away mount");
        shell.awaitCondition("VOLUME_BACKUP_FAILED", false);

        shell.run("ashlar backup verify healed --wait");
        shell.run(
                "printf rot | dd of=$(ls -S mount/series/*/packs/* | head -1) bs=1 seek=3000000 conv=notrunc");
        assertThat(shell.tryTo("ashlar backup verify healed --wait").errors())
                .contains("these backups are damaged");
        shell.awaitCondition("VOLUME_BACKUP_DAMAGED", true);
        String damaged = shell.policy("healed").at("/damaged/0").asString();
        assertThat(
                        shell.tryTo(
                                        "ashlar backup restore mount "
                                                + damaged
                                                + " --as rotten --wait")
                                .errors())
                .contains("are lost", "overwrite or discard");

        MirroredVolume rotten =
                MirroredVolume.of(
                        cluster, "rotten", Files.copy(volume.file(), files.resolve("rotten.raw")));
        assertThatThrownBy(rotten::assertEqual).hasMessageContaining("Input/output error");
        rotten.run("write -z -u 2M 2M");
        shell.awaitCondition("RESTORE_STALLED", false);
        rotten.assertEqual();
        shell.run("ashlar backup restore mount healed --as intact --wait");
        MirroredVolume.of(cluster, "intact", volume.file()).assertEqual();
    }

    /** Protects a volume in use from the retention of the cluster that has made its backup. */
    @Test
    void aRestoreThatCannotPinItsBackupNeedsConsentAndStaysInHealth(DevCluster cluster)
            throws Exception {
        MirroredVolume volume = MirroredVolume.create(cluster, files, "pinned", 64 * MIB);
        volume.writeRandom(0, 32 * MIB);
        String add =
                "ashlar backup repository add pinned s3://backups/pinned --endpoint $S3_URL --key-file key";
        shell.run(add);
        shell.run("ashlar backup policy set pinned pinned --repository pinned --every 0 --wait");
        shell.run(add + " --access-key-id reader");
        // This cluster's own retention needs no pin.
        shell.run("ashlar backup restore pinned pinned --as own --wait");

        shell.run("ashlar backup policy delete pinned --yes");
        assertThat(shell.tryTo("ashlar backup restore pinned pinned --as refused").errors())
                .contains("cannot be pinned", "--unpinned");
        String request =
                "{\"repository\": \"pinned\", \"backup\": \"pinned\", \"name\": \"risked\", \"unpinned\": true}";
        long job = cluster.api(1).change("POST", "/v1/restores", request).findValue("job").asLong();
        cluster.api(1).change("POST", "/v1/jobs/" + job + "/pause", "");
        shell.awaitCondition("RESTORE_UNPINNED", true);
        shell.run(add);
        shell.awaitCondition("RESTORE_UNPINNED", false);
        String series =
                cluster.api(1).get("/v1/backup-repositories/pinned/series").at("/0/id").asString();
        shell.run("ashlar volume delete risked --now --yes");
        assertThat(
                        shell.tryTo("ashlar backup delete pinned " + series + " --series --yes")
                                .errors())
                .contains("a restore from");
    }

    /** Protects who prunes a full bucket, or pays for its size. */
    @Test
    void whatAVersionedBucketKeepsIsNotReportedAsFreed(DevCluster cluster) throws Exception {
        s3.put("versioned").orThrow();
        s3.put(
                        "versioned?versioning=",
                        "--data-binary",
                        "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
                .orThrow();
        MirroredVolume.create(cluster, files, "hidden", 4 * MIB).writeRandom(0, 2 * MIB);
        shell.run(
                "ashlar backup repository add hidden s3://versioned/a --endpoint $S3_URL --key-file key");
        shell.run("ashlar backup policy set hidden hidden --repository hidden --every 0 --wait");
        String series = shell.policy("hidden").path("series").asString();
        shell.run("ashlar backup policy delete hidden --yes");
        assertThat(shell.run("ashlar backup delete hidden " + series + " --series --yes 2>&1"))
                .contains("0 B freed", "lifecycle rule");
        assertThat(shell.run("ashlar backup repository check hidden")).contains("lifecycle rule");
    }

    @Test
    void backupsAreFoundAmongMoreObjectsThanOnePageHas(DevCluster cluster) throws Exception {
        MirroredVolume.create(cluster, files, "paged", MIB);
        shell.run(
                "ashlar backup repository add paged s3://backups/paged --endpoint $S3_URL --key-file key");
        shell.run("ashlar backup policy set paged paged --repository paged --wait");
        s3.put(
                        "backups/paged/series/"
                                + shell.policy("paged").path("series").asString()
                                + "/manifests/.[0001-1100]",
                        "--data-binary",
                        "x")
                .orThrow();

        assertThat(cluster.api(1).get("/v1/backup-repositories/paged/backups")).hasSize(1);
    }

    @Test
    void wrongCredentialsAndBucketsAreRefusedWithTheirRemedies() throws Exception {
        String add = "ashlar backup repository add wrong --endpoint $S3_URL --key-file key ";

        assertThat(
                        shell.tryTo("AWS_SECRET_ACCESS_KEY=other " + add + "s3://backups/wrong")
                                .errors())
                .contains("correct the credentials");
        assertThat(shell.tryTo(add + "s3://backups/wrong --access-key-id reader").errors())
                .contains("allow the access key");
        assertThat(shell.tryTo(add + "s3://nothing/here --access-key-id reader").errors())
                .contains("create the bucket");
        assertThat(shell.run("ashlar backup repository list")).doesNotContain("wrong");
    }

    @Test
    void backupsAreDeletedAndPrunedAndAnEmptiedRepositoryFailsVerification(DevCluster cluster)
            throws Exception {
        MirroredVolume volume = MirroredVolume.create(cluster, files, "freed", 16 * MIB);
        shell.run(
                "ashlar backup repository add freed s3://backups/freed --endpoint $S3_URL --key-file key");
        shell.run("ashlar backup policy set freed freed --repository freed --every 0 --wait");
        for (int run = 2; run <= 3; run++) {
            volume.writeRandom(0, 2 * MIB);
            shell.run("ashlar backup run freed --wait");
        }
        String series = shell.policy("freed").path("series").asString().substring(0, 8);
        assertThat(shell.tryTo("ashlar backup delete freed " + series + "-2").errors())
                .contains("--yes");
        assertThat(shell.run("ashlar backup delete freed " + series + "-2 --yes"))
                .contains("1 backups deleted, 2");
        shell.run(
                "ashlar backup verify freed --wait && ashlar backup policy set freed --keep-last 1 --yes");
        assertThat(shell.run("ashlar backup prune freed --dry-run")).contains(series + "-1");
        assertThat(shell.run("ashlar backup list freed")).contains(series + "-1", series + "-3");
        shell.run("ashlar backup prune freed --yes");
        assertThat(shell.run("ashlar backup list freed")).doesNotContain(series + "-1");

        shell.run("ashlar snapshot delete freed@backup-" + series + "-3 --yes");
        shell.run("ashlar volume delete freed --now --yes");
        shell.awaitCondition("VOLUME_NOT_BACKED_UP", true);
        shell.run("ashlar backup restore freed freed --wait");
        MirroredVolume.of(cluster, "freed", volume.file()).assertEqual();
        shell.awaitCondition("VOLUME_NOT_BACKED_UP", false);

        shell.run("mkdir nas && ashlar backup repository add emptied $PWD/nas --key-file key");
        shell.run("ashlar backup policy set freed --repository emptied --yes --wait");
        shell.run("ashlar backup delete freed " + series + " --series --force --yes");
        assertThat(cluster.api(1).get("/v1/backup-repositories/freed/series")).isEmpty();

        shell.run(
                "printf rot | dd of=$(ls -S nas/series/*/packs/* | head -1) bs=1 seek=100000 conv=notrunc");
        Program.Result salvage =
                shell.tryTo(
                        "ashlar backup extract nas freed part.img --key-file key --skip-damaged");
        assertThat(salvage.exitCode()).isEqualTo(1);
        assertThat(salvage.output()).containsPattern("65536 +65536");
        shell.run("cmp -i 131072 part.img " + volume.file());

        String lost = shell.policy("freed").at("/last/id").asString();
        assertThat(shell.tryTo("rm -r nas/series && ashlar backup verify freed --wait").errors())
                .contains(lost);
        shell.awaitCondition("VOLUME_BACKUP_LOST", true);
        shell.run(
                "ashlar backup policy set freed --forget-lost --wait && ashlar backup verify freed --wait");
    }

    /**
     * One node with a noexec /tmp, a proxy, the machine's CAs, and credentials in its environment.
     */
    @Test
    @Tag("needs.root")
    void aHardenedSiteBacksUpAndExtracts() throws Exception {
        try (TunnelProxy proxy = new TunnelProxy(URI.create(s3.httpsUrl()).getPort())) {
            Files.writeString(
                    files.resolve("site.sh"),
                    """
                    set -e
                    mkdir noexec
                    mount -t tmpfs -o noexec none noexec
                    export JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=$PWD/noexec https_proxy=%s no_proxy= SSL_CERT_FILE=%s
                    trap 'ashlar dev stop --dir site' EXIT
                    ashlar dev --detach --dir site --nodes 1 --port-offset %s --heap 512m --jvm-option=$JAVA_TOOL_OPTIONS
                    export ASHLAR_API=http://127.0.0.1:%s
                    place="--endpoint %s --credential-chain --key-file key"
                    head -c 3M /dev/urandom > in.img
                    ashlar volume import in.img db
                    ashlar backup repository add site s3://backups/site $place
                    ashlar backup policy set site db --repository site --wait
                    ashlar backup extract s3://backups/site site out.img $place
                    cmp in.img out.img
                    ashlar recovery start --stop-cluster --dry-run --config site/node1/node.yaml
                    """
                            .formatted(
                                    proxy.url(),
                                    s3.certificate(),
                                    PORTS + 340,
                                    PORTS + 340 + 7480,
                                    s3.httpsUrl()));
            shell.run("unshare --mount sh site.sh");
            assertThat(proxy.tunnels()).isPositive();
        }
    }
}
