package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.QemuImg;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.Ledger;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.Machine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Volumes that are used while they are filled. */
@Tag("backup")
@Tag("needs.root")
@ExtendWith(WithCluster.class)
@Isolated // beside another emulated guest, the boot from a backup exceeds its timeout
final class FillingVolumeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int NBD_PORT = Integer.getInteger("ashlar.portOffset", 0) + 8620;
    private static final String NBD_SERVER = "nbd://127.0.0.1:" + NBD_PORT;
    private static final String NBD_URL = NBD_SERVER + "/web";
    private static final int PARTITION_BYTES = 1 << 20;

    @TempDir private Path files;
    private Process server;

    @AfterEach
    void stopServer() throws InterruptedException {
        if (server != null) {
            Program.end(server);
        }
    }

    private void serve(String... arguments) throws Exception {
        serveAs("web", arguments);
    }

    private void serveAs(String export, String... arguments) throws Exception {
        stopServer();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "qemu-nbd",
                                "--export-name",
                                export,
                                "--persistent",
                                "--shared",
                                "0",
                                "--bind",
                                "127.0.0.1",
                                "--port",
                                Integer.toString(NBD_PORT)));
        command.addAll(List.of(arguments));
        server =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(files.resolve("nbd.log").toFile())
                        .start();
        Waiting.until(
                "qemu-nbd answers",
                TIMEOUT,
                () ->
                        Program.run(TIMEOUT, "qemu-img", "info", NBD_SERVER + "/" + export)
                                        .exitCode()
                                == 0);
    }

    /**
     * Sends the request and pauses its job, so that most of the volume is not copied. Returns the
     * job.
     */
    private static long beginPaused(DevCluster cluster, String path, String body) throws Exception {
        NodeApi api = cluster.api(1);
        long job = api.change("POST", path, body).findValue("job").asLong();
        api.change("POST", "/v1/jobs/" + job + "/pause", "");
        return job;
    }

    private static int map(DevCluster cluster, String volume) throws Exception {
        cluster.ashlar(1, "volume", "map", volume, "--any-host").orThrow();
        return cluster.api(1).volume(volume).path("anyHostLun").asInt();
    }

    private static void awaitFilled(DevCluster cluster, long job) throws Exception {
        Waiting.until(
                "the volume is filled",
                TIMEOUT,
                () -> cluster.api(1).job(job).path("state").asString().equals("DONE"));
    }

    private static void io(String command, String... targets) throws Exception {
        for (String target : targets) {
            Program.run(TIMEOUT, "qemu-io", "-f", "raw", "-d", "unmap", "-c", command, target)
                    .orThrow();
        }
    }

    @Test
    void aGuestBootsFromABackupWhileItsVolumeFills(DevCluster cluster) throws Exception {
        String repository = Files.createDirectory(files.resolve("repository")).toString();
        cluster.ashlar(1, "volume", "import", GuestImage.get().disk().toString(), "original")
                .orThrow();
        cluster.ashlar(
                        1,
                        "backup",
                        "repository",
                        "add",
                        "guests",
                        repository,
                        "--key-file",
                        files.resolve("key").toString())
                .orThrow();
        cluster.ashlar(
                        1,
                        "backup",
                        "policy",
                        "set",
                        "guest",
                        "original",
                        "--repository",
                        "guests",
                        "--wait")
                .orThrow();
        cluster.ashlar(1, "backup", "policy", "delete", "guest", "--yes").orThrow();
        long job =
                beginPaused(
                        cluster,
                        "/v1/restores",
                        "{\"repository\": \"guests\", \"backup\": \"guest\", \"name\": \"root\"}");
        int lun = map(cluster, "root");

        long transactions;
        Machine machine =
                Machine.bootingFrom(
                        List.of(cluster.url(1, lun), cluster.url(2, lun)),
                        "iqn.2001-04.org.example:machine");
        try (Guest guest = new Guest(machine, KernelLab.TARGET.resolve("restored"))) {
            Ledger ledger = new Ledger(guest);
            ledger.start();
            ledger.awaitMore(50, TIMEOUT);
            assertThat(cluster.api(1).get("/v1/restores").at("/0/percent").asInt(100))
                    .isLessThan(100);
            cluster.api(1).change("POST", "/v1/jobs/" + job + "/resume", "");
            awaitFilled(cluster, job);
            cluster.ashlar(1, "backup", "repository", "delete", "guests").orThrow();
            ledger.awaitMore(50, TIMEOUT);
            transactions = ledger.finish();
            assertThat(new LinuxHost(guest).errors()).isEmpty();
            guest.shutDown();
        }

        QemuImg.convert(cluster.url(3, lun), files.resolve("disk").toString());
        String fileSystem = files.resolve("disk") + "?offset=" + PARTITION_BYTES;
        Program.run(TIMEOUT, "e2fsck", "-fn", fileSystem).orThrow();
        Ledger.check(fileSystem, files, transactions);
    }

    @Test
    void aLiveImportKeepsTheHostsWritesThroughAnOutageAndACrash(DevCluster cluster)
            throws Exception {
        String expected = files.resolve("expected.raw").toString();
        String image = files.resolve("source.qcow2").toString();
        Program.run(
                        TIMEOUT,
                        "sh",
                        "-c",
                        "head -c 200M /dev/urandom > $0 && truncate -s 1G $0 && qemu-img convert -O qcow2 $0 $1",
                        expected,
                        image)
                .orThrow();
        serve(image);
        assertThat(cluster.ashlar(1, "volume", "live-import", NBD_URL, "imported").errors())
                .contains("--read-only");
        serve("--read-only", image);
        long job =
                beginPaused(
                        cluster,
                        "/v1/live-imports",
                        "{\"name\": \"imported\", \"source\": \""
                                + NBD_URL
                                + "\", \"encrypted\": true}");
        String url = cluster.url(1, map(cluster, "imported"));

        for (int mebibytes = 3; mebibytes < 220; mebibytes += 24) {
            io("write -P 9 " + ((mebibytes << 20) + 512) + " 1k", url, expected);
            io("write -z -u " + (mebibytes + 1) + "M 128k", url, expected);
        }
        assertThat(cluster.ashlar(1, "snapshot", "create", "imported", "early").errors())
                .contains("still being filled");
        stopServer();
        cluster.api(1).change("POST", "/v1/jobs/" + job + "/resume", "");
        Waiting.until(
                "health reports the source",
                TIMEOUT,
                () -> cluster.api(1).get("/v1/health").toString().contains("RESTORE_STALLED"));
        io("write -P 5 150M 1M", url, expected);
        io("read -P 5 150M 1M", url);
        cluster.killAtOnce(2);
        serve("--read-only", image);
        Program.run(TIMEOUT, "qemu-img", "compare", "-f", "raw", "-F", "raw", url, expected)
                .orThrow();

        awaitFilled(cluster, job);
        stopServer();
        cluster.startNode(2);
        cluster.awaitHealthy();
        Program.run(TIMEOUT, "qemu-img", "compare", "-f", "raw", "-F", "raw", url, expected)
                .orThrow();
        cluster.ashlar(1, "snapshot", "create", "imported", "late").orThrow();
        cluster.assertReplicasEqual();
    }

    /** Protects who migrates several VMs through one port, and stops a server too early. */
    @Test
    void aLiveImportReadsNoOtherImage(DevCluster cluster) throws Exception {
        String image = files.resolve("web.raw").toString();
        String other = files.resolve("other.raw").toString();
        String clone = files.resolve("clone.raw").toString();
        Program.run(
                        TIMEOUT,
                        "sh",
                        "-c",
                        "head -c 128M /dev/urandom > $0 && head -c 128M /dev/urandom > $1 && cp $0 $2",
                        image,
                        other,
                        clone)
                .orThrow();
        io("write -P 7 101M 4k", clone);
        serve("--read-only", "--format", "raw", image);
        long job =
                beginPaused(
                        cluster,
                        "/v1/live-imports",
                        "{\"name\": \"bound\", \"source\": \"" + NBD_URL + "\"}");
        serve("--read-only", "--format", "raw", other);
        cluster.api(1).change("POST", "/v1/jobs/" + job + "/resume", "");
        awaitStall(cluster, job, "another image");
        serveAs("clone", "--read-only", "--format", "raw", clone);
        awaitStall(cluster, job, "no such export");

        serve("--read-only", "--format", "raw", image);
        awaitFilled(cluster, job);
        String url = cluster.url(1, map(cluster, "bound"));
        Program.run(TIMEOUT, "qemu-img", "compare", "-f", "raw", "-F", "raw", url, image).orThrow();

        // Samples cannot tell clones apart, so an export needs a name.
        serveAs("", "--read-only", "--format", "raw", clone);
        assertThat(cluster.ashlar(1, "volume", "live-import", NBD_SERVER, "unnamed").errors())
                .contains("--export-name");
    }

    private static void awaitStall(DevCluster cluster, long job, String reason) throws Exception {
        NodeApi api = cluster.api(1);
        Waiting.until(
                "health reports " + reason,
                TIMEOUT,
                () ->
                        api.job(job).path("state").asString().equals("DONE")
                                || api.get("/v1/health").toString().contains(reason));
        assertThat(api.job(job).path("state").asString()).isNotEqualTo("DONE");
    }

    @Test
    void aLunOfAnIscsiTargetIsImported(DevCluster cluster) throws Exception {
        String source = cluster.url(3, cluster.volume("array", "64MiB"));
        io("write -P 3 1M 9M", source);
        serve("--read-only", "--format", "raw", source);

        cluster.ashlar(1, "volume", "live-import", NBD_URL, "migrated", "--wait").orThrow();
        stopServer();
        Program.run(
                        TIMEOUT,
                        "qemu-img",
                        "compare",
                        "-f",
                        "raw",
                        "-F",
                        "raw",
                        cluster.url(1, map(cluster, "migrated")),
                        source)
                .orThrow();
    }
}
