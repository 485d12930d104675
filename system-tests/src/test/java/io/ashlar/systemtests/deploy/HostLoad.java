package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.io.IOException;
import java.time.Duration;

/** A running, verifying iSCSI load on the volume "load" of an {@link InstalledCluster}. */
final class HostLoad implements AutoCloseable {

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
