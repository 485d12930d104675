package io.ashlar.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.Loopback;
import io.ashlar.cli.common.CliException;
import io.ashlar.node.configuration.ConfigurationFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevNodeTest {
    @TempDir Path directory;

    private static final String NETWORK = Loopback.NETWORK;
    private static final DevSettings SETTINGS =
            new DevSettings(DevSettings.VERSION, new UUID(1, 2), 3, 1, NETWORK + 1, 1000, 1, "");

    /** Protects every other process: an id that was given away again gets no signal. */
    @Test
    void signalsOnlyTheProcessThatItStarted() throws Exception {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        node.prepare(true);
        assertThat(node.signal("TERM")).isFalse();
        Process bystander = new ProcessBuilder("sleep", "60").start();
        try {
            Path pidFile = directory.resolve("node2/pid");
            Files.writeString(pidFile, bystander.pid() + " 12345\n");
            assertThat(node.process()).isEmpty();
            assertThat(node.signal("KILL")).isFalse();
            assertThat(bystander.isAlive()).isTrue();
            Files.writeString(pidFile, "nonsense\n");
            assertThat(node.signal("KILL")).isFalse();
        } finally {
            bystander.destroyForcibly().waitFor();
        }
    }

    @Test
    void keepsTheChosenTransportUntilAnotherIsChosen() throws Exception {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        new DevSecurity(directory, SETTINGS).enable(SETTINGS.total());
        new DevOverrides(directory).chooseTransport("ucx");
        node.prepare(true);
        Path file = directory.resolve("node2/node.yaml");
        assertThat(file).content().contains("\ntransport: ucx\n", "encryptData: false");
        new DevOverrides(directory).chooseTransport("tcp");
        node.prepare(true);
        assertThat(file).content().doesNotContain("transport", "encryptData");
    }

    @Test
    void keepsTheChosenNumberOfEventLoops() throws Exception {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        Path file = directory.resolve("node2/node.yaml");
        node.prepare(true);
        assertThat(file).content().doesNotContain("eventLoops");
        for (int count : new int[] {4, 2}) {
            new DevOverrides(directory).chooseEventLoops(count);
            node.prepare(true);
            assertThat(ConfigurationFile.read(file).eventLoops()).isEqualTo(count);
        }
    }

    /** Protects who has another NVMe target on the machine: iSCSI is still served. */
    @Test
    void leavesNvmeOutIfItsPortIsTaken() throws Exception {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        try (var taken = new ServerSocket(9009, 1, InetAddress.ofLiteral(NETWORK + 2))) {
            node.prepare(true);
        }
        assertThat(directory.resolve("node2/node.yaml"))
                .content()
                .contains("'\nvoters:")
                .doesNotContain("nvme");
        node.prepare(true);
        assertThat(node.servesNvme()).isTrue();
    }

    /** Protects who takes the disk away after 'stop': the node has closed its files. */
    @Test
    void aKilledProcessHasNotEndedWhileItStillHasThreads() {
        String stat = "19892 (java (x)) %s 1 2 3 0 -1 4 5 0 6 0 7 8 0 0 20 0 %d 0 627838 0 0";
        assertThat(DevNode.startTime(stat.formatted("S", 50))).contains(627838L);
        assertThat(DevNode.startTime(stat.formatted("Z", 2))).contains(627838L);
        assertThat(DevNode.startTime(stat.formatted("Z", 1))).isEmpty();
    }

    /** Protects a node without a vote: it must not found a cluster of its own. */
    @Test
    void aNodeThatWasAddedHasNoVoteAndAWipedOneAnotherDirectory() throws IOException {
        DevNode node = new DevNode(SETTINGS, directory, 4);
        node.prepare(false);
        Path file = directory.resolve("node4/node.yaml");
        var read = io.ashlar.node.configuration.ConfigurationFile.read(file);
        assertThat(read.voters()).noneMatch(voter -> voter.node().equals(read.node()));
        Files.writeString(directory.resolve("node4/data/something"), "x");
        node.wipe();
        node.prepare(false);
        assertThat(directory.resolve("node4/data")).isEmptyDirectory();
        assertThat(io.ashlar.node.configuration.ConfigurationFile.read(file).dataDirectories())
                .containsExactly(directory.resolve("node4/data-2"));
    }

    /** Without the marker a wiped node takes its new directory for an unmounted disk, and exits. */
    @Test
    void aWipedNodeIsToldThatItsDiskWasReplaced() throws IOException {
        DevNode node = new DevNode(SETTINGS, directory, 1);
        node.prepare(false);
        String id = "91c4a2f0-0000-4000-8000-000000000001";
        Files.writeString(
                directory.resolve("node1/data/ashlar-device"),
                "ashlar-device 4\ncluster x\ndevice " + id + "\nnode 1\n");
        node.wipe();
        assertThat(directory.resolve("node1/data-2/replaces-" + id)).exists();
        node.wipe();
        assertThat(directory.resolve("node1/data-3/replaces-" + id)).exists();
    }

    /** A restarted node that replays its log shows the cluster as it was before others joined. */
    @Test
    void anOldViewDoesNotMarkANodeAsRemoved() throws IOException {
        DevNode node = new DevNode(SETTINGS, directory, 4);
        node.prepare(false);
        node.noteKnown(false, 10);
        node.noteKnown(true, 100);
        node.noteKnown(false, 50);
        assertThat(node.isRemoved()).isFalse();
        node.noteKnown(false, 200);
        assertThat(node.isRemoved()).isTrue();
    }

    /** Earlier releases left the marker empty, always or after a power cut. */
    @Test
    void aNewerViewCorrectsAWrongRemoval() throws IOException {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        node.prepare(false);
        Files.createFile(directory.resolve("node2/joined"));
        node.noteKnown(false, 3);
        node.noteKnown(true, 18);
        assertThat(node.isRemoved()).isFalse();

        node.noteKnown(false, 200);
        node.noteKnown(true, 18);
        assertThat(node.isRemoved()).isTrue();
    }

    /** Protects who writes digits in another way: what programs read does not depend on that. */
    @Test
    void theConfigurationIsTheSameInEveryLanguage() throws IOException {
        Locale before = Locale.getDefault();
        try {
            for (String language : List.of("ar-EG", "fa-IR", "ne-NP")) {
                Locale.setDefault(Locale.forLanguageTag(language));
                assertThat("%d".formatted(4)).as(language).isNotEqualTo("4");
                new DevNode(SETTINGS, directory, 4).prepare(false);
                Path file = directory.resolve("node4/node.yaml");
                assertThat(io.ashlar.node.configuration.ConfigurationFile.read(file).node().value())
                        .isEqualTo(4);
            }
        } finally {
            Locale.setDefault(before);
        }
    }

    /** Protects a cluster's data: the same directory gives the same cluster, or an error. */
    @Test
    void findsTheOldClusterAgain() throws IOException {
        Path home = directory.resolve("cluster");
        UUID cluster = DevCluster.make(home, 3, "127.0.0.1", 7, 1, "").settings().cluster();
        assertThat(DevCluster.make(home, 3, "127.0.0.1", 7, 1, "").settings().cluster())
                .isEqualTo(cluster);
        DevCluster.existing(home).node(1).prepare(true);
        assertThatThrownBy(() -> DevCluster.make(home, 5, "127.0.0.1", 7, 1, ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("holds a cluster of 3 nodes");
        assertThatThrownBy(() -> DevCluster.existing(directory.resolve("nothing")))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("there is no development cluster in");
    }

    /** Protects the configuration that it writes: a node must accept it. */
    @Test
    void writesAConfigurationThatANodeReads() throws IOException {
        DevNode node = new DevNode(SETTINGS, directory, 2);
        node.prepare(true);
        var read =
                io.ashlar.node.configuration.ConfigurationFile.read(
                        directory.resolve("node2/node.yaml"));
        assertThat(read.cluster()).isEqualTo(new UUID(1, 2));
        assertThat(read.addresses().iscsi()).singleElement().hasToString(NETWORK + "2:4260");
        assertThat(read.voters()).hasSize(3);
        assertThat(read.log().file()).isEqualTo(node.log());
    }
}
