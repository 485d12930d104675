package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Linux 6.12 and Debian 13's nvme-cli as an NVMe/TCP host. The same guest is also an iSCSI host. It
 * has its own lab, which must be closed before the shared one is made: they use the same addresses.
 */
@Tag("kernel")
@Tag("needs.root")
final class NvmeLinux612IT {
    private static final String NQN = "nqn.2014-08.org.example:linux-6.12";
    private static final String VOLUME = "linux612";
    private static final int DISCOVERY_PORT = 8009;
    private static final int SCSI_CONFLICT = 24;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static KernelLab lab;
    private static DevCluster cluster;
    private static NvmeHost host;
    private static String subsystem;
    private static long namespace;
    private static int lun;
    private static String device;

    @RegisterExtension
    static final TestExecutionExceptionHandler SHOW_STATE =
            (_, failure) -> {
                System.out.println(failure);
                System.out.println(cluster.logTails());
                System.out.println(host.state());
                throw failure;
            };

    @BeforeAll
    static void start() throws Exception {
        lab = new KernelLab(GuestImage.debian13());
        cluster = lab.cluster();
        subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        lun = cluster.volume(VOLUME, "1GiB");
        namespace = cluster.api(1).volume(VOLUME).path("id").asLong();
        host = new NvmeHost(lab.guest(), NQN);
        assertThat(host.run("uname -r")).startsWith("6.12.");
        host.connectAll(lab.address(1), DISCOVERY_PORT);
        awaitDevice();
    }

    @AfterAll
    static void stop() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    private static void awaitDevice() throws Exception {
        Waiting.until("a device", TIMEOUT, () -> !host.device(namespace).isEmpty());
        device = host.device(namespace);
    }

    /** Runs an nvme-cli command on the namespace. */
    private static Program.Result nvme(String verb, String options) throws Exception {
        return lab.guest().run(TIMEOUT, "nvme %s %s %s".formatted(verb, device, options));
    }

    private static JsonNode json(String verb, String options) throws Exception {
        return JsonMapper.shared().readTree(nvme(verb, options + " -o json").orThrow().output());
    }

    private static void assertFails(Program.Result result, String message) {
        assertThat(result.output()).containsIgnoringCase(message);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
    }

    private static void fill(int mebibyte, String word) throws Exception {
        host.run(
                "yes %s | dd of=%s bs=1M seek=%d count=1 iflag=fullblock oflag=direct"
                        .formatted(word, device, mebibyte));
    }

    /** The distinct lines of one MiB; zeros do not count. */
    private static List<String> words(int mebibyte) throws Exception {
        String script =
                "dd if=%s bs=1M skip=%d count=1 iflag=direct status=none | tr -d '\\0' | uniq";
        return host.run(script.formatted(device, mebibyte)).lines().toList();
    }

    @Test
    @Order(1)
    void nvmeCliReadsEveryLogPage() throws Exception {
        fill(0, "log");
        JsonNode health = json("smart-log", "");
        assertThat(health.path("temperature").asInt()).isEqualTo(293);
        assertThat(health.path("critical_warning").asInt()).isZero();
        String everyController = "for c in /dev/nvme[0-9]; do nvme %s $c || exit; done";
        assertThat(host.run(everyController.formatted("smart-log")))
                .containsPattern("host_write_commands\\s*: [1-9]");
        assertThat(host.run(everyController.formatted("ana-log")))
                .containsPattern("state\\s*:\\soptimized")
                .containsPattern("state\\s*:\\snon-optimized")
                .containsPattern("nsid\\s*:\\s" + namespace);
        assertThat(nvme("id-ctrl", "").orThrow().output()).containsPattern("cqt\\s*: 10000");
        assertThat(nvme("effects-log", "--csi=0").orThrow().output()).contains("Copy", "Verify");
        assertThat(nvme("fid-support-effects-log", "").orThrow().output()).contains("FID 0f");
        for (String log :
                List.of(
                        "supported-log-pages",
                        "error-log",
                        "fw-log",
                        "mi-cmd-support-effects-log")) {
            nvme(log, "").orThrow();
        }
    }

    @Test
    @Order(2)
    void verifyCopyAndDiscardWork() throws Exception {
        fill(1, "one");
        nvme("verify", "--start-block=2048 --block-count=2047").orThrow();
        assertFails(nvme("verify", "--start-block=2097151 --block-count=1"), "LBA Out of Range");
        nvme("copy", "--sdlba=4096 --slbs=2048,3072 --blocks=1023,1023").orThrow();
        assertThat(words(2)).containsExactly("one");

        String limit = "cat /sys/block/%s/queue/discard_max_bytes";
        assertThat(host.run(limit.formatted(device.substring("/dev/".length()))).strip())
                .isEqualTo(Integer.toString(8 << 20));
        host.run("blkdiscard -o 1048576 -l 1048576 " + device);
        assertThat(words(1)).isEmpty();
        assertThat(words(2)).containsExactly("one");
        host.run("blkdiscard " + device);
        assertThat(words(2)).isEmpty();
    }

    @Test
    @Order(3)
    void aReservationOfEitherProtocolBindsTheOther() throws Exception {
        Initiators iscsi = new Initiators(lab);
        iscsi.login("a", KernelLab.INITIATOR, cluster.owner(1, VOLUME) % DevCluster.NODES + 1);
        host.run("yes | head -c 512 > /tmp/block");
        String unit = "/dev/a-" + lun;
        String read = "sg_raw -r 512 -o /tmp/read %s 28 00 00 00 00 00 00 00 01 00".formatted(unit);
        String write =
                "sg_raw -s 512 -i /tmp/block %s 2a 00 00 00 00 00 00 00 01 00".formatted(unit);
        String persist = "sg_persist -n -d " + unit;
        String oneBlock = "--start-block=0 --block-count=0 --data-size=512 --data=/tmp/block";

        nvme("resv-register", "--nrkey=0xa --rrega=0").orThrow();
        nvme("resv-acquire", "--crkey=0xa --rtype=1 --racqa=0").orThrow();
        nvme("write", oneBlock).orThrow();
        assertThat(scsi(iscsi, persist + " -r").output()).contains("Key=0xa", "Write Exclusive");
        assertThat(scsi(iscsi, write).exitCode()).isEqualTo(SCSI_CONFLICT);
        scsi(iscsi, read).orThrow();

        scsi(iscsi, persist + " -o --register -S 0xb").orThrow();
        scsi(iscsi, persist + " -o --preempt -K 0xb -S 0xa -T 3").orThrow();
        assertFails(nvme("write", oneBlock), "Reservation Conflict");
        assertFails(nvme("read", oneBlock), "Reservation Conflict");
        scsi(iscsi, write).orThrow();
        JsonNode report = json("resv-report", "--eds");
        assertThat(report.path("rtype").asInt()).as("exclusive access").isEqualTo(2);
        assertThat(report.findValues("rkey")).map(JsonNode::asInt).containsExactly(0xb);
        Waiting.until(
                "a notification",
                TIMEOUT,
                () -> nvme("resv-notif-log", "").output().contains("Registration Preempted"));

        nvme("resv-register", "--nrkey=0xc --rrega=0").orThrow();
        nvme("resv-acquire", "--crkey=0xc --prkey=0xb --rtype=2 --racqa=2").orThrow();
        assertThat(scsi(iscsi, read).exitCode()).isEqualTo(SCSI_CONFLICT);
        nvme("resv-release", "--crkey=0xc --rtype=2 --rrela=0").orThrow();
        scsi(iscsi, write).orThrow();
        nvme("resv-register", "--crkey=0xc --rrega=1").orThrow();
        assertThat(scsi(iscsi, persist + " -k").output()).contains("NO registered");
        iscsi.logout();
    }

    private static Program.Result scsi(Initiators iscsi, String command) throws Exception {
        return iscsi.runPastAttentions(List.of(command)).getFirst();
    }

    /** The block layer's interface follows SCSI, where a new key of zero unregisters. */
    @Test
    @Order(4)
    void theBlockLayerUnregistersWithAKeyOfZero() throws Exception {
        for (String how : List.of("--oldkey 0xd", "--flag ignore-key")) {
            host.run("blkpr -c register --key 0xd " + device);
            assertThat(json("resv-report", "--eds").path("regctl").asInt()).isEqualTo(1);
            host.run("blkpr -c register --key 0 %s %s".formatted(how, device));
            assertThat(json("resv-report", "--eds").path("regctl").asInt()).isZero();
        }
    }

    @Test
    @Order(5)
    void verifiedWritesSurviveAKillOfTheOwner() throws Exception {
        int owner = cluster.owner(1, VOLUME);
        int other = owner % DevCluster.NODES + 1;
        host.startLoad(device);
        host.awaitRounds(1);
        cluster.killNode(owner);
        Waiting.until("another owner", TIMEOUT, () -> cluster.owner(other, VOLUME) != owner);
        lab.say(host.awaitRounds(2) + " rounds after the kill of node " + owner);
        host.finishLoad();
        cluster.startNode(owner);
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    /** Separate queues for reads and writes let two CPUs fill all four. */
    @Test
    @Order(6)
    void aDeepQueueWaitsAtAnIopsLimit() throws Exception {
        host.disconnect(subsystem);
        host.run(connect(cluster.owner(1, VOLUME), "--nr-io-queues=2 --nr-write-queues=2"));
        awaitDevice();
        cluster.ashlar(1, "volume", "qos", VOLUME, "--iops", "100").orThrow();
        String script =
                """
                set -e
                mount -t tracefs tracefs /sys/kernel/tracing
                cd /sys/kernel/tracing
                echo 'status != 0' > events/nvme/nvme_complete_rq/filter
                echo 1 > events/nvme/nvme_complete_rq/enable
                fio --filename=%s --direct=1 --ioengine=libaio --bs=4k --iodepth=250 --numjobs=2 \\
                    --cpus_allowed=0,1 --cpus_allowed_policy=split --number_ios=500 \\
                    --name=read --rw=randread --name=write --rw=randwrite > /tmp/fio
                echo 0 > events/nvme/nvme_complete_rq/enable
                grep -c nvme_complete_rq trace || true
                """;
        String retries = lab.guest().run(TIMEOUT, script.formatted(device)).orThrow().output();
        System.out.print(host.run("grep -E 'IOPS=| lat .*avg' /tmp/fio"));
        Goal.atMost(
                "NVMe commands refused at 100 IOPS and depth 1,000",
                Integer.parseInt(retries.strip()),
                0,
                "commands");
        cluster.ashlar(1, "volume", "qos", VOLUME, "--none").orThrow();
    }

    @Test
    @Order(7)
    void dhHmacChapAdmitsOnlyTheRightKeys() throws Exception {
        host.disconnect(subsystem);
        String key = dhchapKey(1);
        String controllerKey = dhchapKey(3);
        String wrong = dhchapKey(1);
        String keyFile = "--key-file=" + lab.secretFile("dhchap", key);
        createHost();
        cluster.ashlar(1, "host", "dhchap", NQN, keyFile).orThrow();
        assertRefused("");
        assertRefused("-S " + wrong);
        assertRefused("-S %s -C %s".formatted(key, controllerKey));
        assertAdmitted("-S " + key, "oneway");
        host.disconnect(subsystem);

        String controllerFile = "--controller-key-file=" + lab.secretFile("ctrl", controllerKey);
        cluster.ashlar(1, "host", "dhchap", NQN, keyFile, controllerFile).orThrow();
        assertRefused("-S %s -C %s".formatted(wrong, controllerKey));
        assertRefused("-S %s -C %s".formatted(key, wrong));
        assertAdmitted("-S %s -C %s".formatted(key, controllerKey), "mutual");

        host.run(connect(2, "-S %s -C %s".formatted(key, controllerKey)));
        host.startLoad(device);
        host.awaitRounds(1);
        host.run("dmesg -c");
        String newKey = dhchapKey(2);
        rotate(newKey, controllerKey, "dhchap_secret", newKey);
        String newControllerKey = dhchapKey(1);
        rotate(newKey, newControllerKey, "dhchap_ctrl_secret", newControllerKey);
        host.finishLoad();
        assertThat(host.run("dmesg"))
                .contains("authenticated")
                .doesNotContain("error recovery", "failed");
        host.run("for each in /sys/class/nvme/nvme*; do nvme reset /dev/${each##*/}; done");
        assertThat(host.run("cat /sys/class/nvme/nvme*/state").lines())
                .containsExactly("live", "live");
        host.disconnect(subsystem);
    }

    /** One step of the manual's procedure. */
    private static void rotate(String key, String controllerKey, String attribute, String changed)
            throws Exception {
        cluster.ashlar(
                        1,
                        "host",
                        "dhchap",
                        NQN,
                        "--key-file=" + lab.secretFile("dhchap", key),
                        "--controller-key-file=" + lab.secretFile("ctrl", controllerKey))
                .orThrow();
        host.run(
                "for each in /sys/class/nvme/nvme*; do printf %%s %s > $each/%s; done"
                        .formatted(changed, attribute));
        host.awaitRounds(2);
    }

    /** Without the keys of an earlier test. */
    private static void createHost() throws Exception {
        cluster.ashlar(1, "host", "delete", NQN);
        cluster.ashlar(1, "host", "create", NQN).orThrow();
    }

    private static String dhchapKey(int hash) throws Exception {
        return host.run("nvme gen-dhchap-key --hmac=%d --nqn=%s".formatted(hash, NQN)).strip();
    }

    @Test
    @Order(8)
    void tlsAdmitsOnlyTheRightKey() throws Exception {
        host.disconnect(subsystem);
        host.startTls();
        createHost();
        String key = cluster.ashlarJson(1, "host", "tls", NQN, "--generate").path("key").asString();
        assertRefused("");
        String wrong = host.run("nvme gen-tls-key").strip();
        for (int identity = 0; identity <= 1; identity++) {
            host.useTlsKey(key, identity, subsystem);
            assertAdmitted("--tls", "tls" + identity);
            assertThat(host.run("cat /sys/class/nvme/nvme*/tls_key")).isNotBlank();
            host.disconnect(subsystem);
            host.useTlsKey(wrong, identity, subsystem);
            assertRefused("--tls");
        }

        JsonNode keys = cluster.ashlarJson(1, "host", "dhchap", NQN, "--generate", "--mutual");
        host.useTlsKey(key, 1, subsystem);
        assertRefused("--tls");
        assertAdmitted(
                "--tls -S %s -C %s"
                        .formatted(
                                keys.path("key").asString(), keys.path("controllerKey").asString()),
                "both");
        host.startLoad(device);
        host.awaitRounds(1);
        host.finishLoad();
    }

    private static void assertRefused(String options) throws Exception {
        assertFails(lab.guest().run(TIMEOUT, connect(1, options)), "could not add new controller");
        assertThat(host.device(namespace)).isEmpty();
    }

    private static void assertAdmitted(String options, String word) throws Exception {
        host.run(connect(1, options));
        awaitDevice();
        fill(3, word);
        assertThat(words(3)).first().isEqualTo(word);
    }

    private static String connect(int node, String options) {
        return "nvme connect -t tcp -a %s -s %d -n %s %s"
                .formatted(lab.address(node), cluster.nvmePort(node).getPort(), subsystem, options);
    }
}
