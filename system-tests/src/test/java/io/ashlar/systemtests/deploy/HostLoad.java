package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;

/** A running, verifying iSCSI load on the volume "load" of an {@link InstalledCluster}. */
final class HostLoad implements AutoCloseable {
    private static final int READ_BYTES = 256 << 10;

    private final VerifyingLoad load =
            new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1).withSeed(7));
    private final InstalledCluster cluster;
    private final int lun;
    private final MultipathClient client;

    HostLoad(InstalledCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        // An unlimited load would leave Ansible little of a small machine.
        cluster.ashlar("volume qos load --iops 100");
        lun = cluster.ashlar("volume show load").path("anyHostLun").asInt();
        client = cluster.connect(SessionOptions.INITIATOR_NAME, lun);
        load.fill(client);
        load.start(client);
    }

    void awaitProgress() throws InterruptedException {
        // More than the commands that may have been answered already.
        long before = load.operations() + 10;
        Waiting.until(
                "the load makes progress",
                InstalledCluster.TIMEOUT,
                () -> load.hasFailed() || load.operations() > before);
        load.check();
    }

    /** Stops the load, and checks that it saw no error and no wrong data. */
    void finish() throws IOException, InterruptedException {
        System.out.println(load.stop(Duration.ofMinutes(2)));
        load.verifyAll(client);
        assertThat(client.log().violations()).isEmpty();
        close();
    }

    /** The volume's SHA-256 as a host reads it, in the format of {@code sha256sum}. */
    String checksum() throws IOException, InterruptedException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (MultipathClient again = cluster.connect(SessionOptions.INITIATOR_NAME, lun)) {
            int blocks = READ_BYTES / again.blockBytes();
            for (long lba = 0; lba < again.blocks(); lba += blocks) {
                digest.update(again.read(lba, blocks));
            }
        }
        return HexFormat.of().formatHex(digest.digest()) + "  -";
    }

    /** Reads the data of a finished load again, over new sessions. */
    void verify() throws IOException, InterruptedException {
        try (MultipathClient again = cluster.connect(SessionOptions.INITIATOR_NAME, lun)) {
            load.verifyAll(again);
        }
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }
}
