package io.ashlar.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker can be closed at any time. The medium is chosen as in {@link LinkContractTest}. */
@Tag("needs.libucx0")
class UcxWorkerTest {
    private static final Optional<String> DEVICE =
            Optional.ofNullable(System.getProperty("ashlar.test.ucx.device"));
    private static final Ucx.Medium MEDIUM = DEVICE.isPresent() ? Ucx.Medium.RDMA : Ucx.Medium.SHM;

    private static final class Ignoring implements UcxWorker.Listener {
        @Override
        public void onMessage(ByteBuffer message) {}

        @Override
        public void onProgress() {}

        @Override
        public void onFailure(String reason) {}
    }

    /** This happens to every link whose peer cannot be reached by RDMA. */
    @Test
    void closingBeforeThePeerHasAnsweredDoesNotAbortTheProcess() {
        try (Ucx ucx = Ucx.open(DEVICE.isEmpty(), DEVICE);
                TestCluster cluster = new TestCluster()) {
            EventLoopShard shard = cluster.dataLoops().getFirst();
            shard.eventLoop().submit(() -> connectAndClose(ucx, shard)).syncUninterruptibly();
            assertThat(ucx.workers()).isEmpty();
        }
    }

    private static void connectAndClose(Ucx ucx, EventLoopShard shard) {
        UcxWorker sender = ucx.newWorker(MEDIUM, shard, 1, Long.BYTES, new Ignoring());
        UcxWorker silent = ucx.newWorker(MEDIUM, shard, 1, Long.BYTES, new Ignoring());
        sender.connect(new UcxWorker.Address(silent.address()));
        assertThat(sender.hasFreeSlot()).isTrue();
        sender.freeSlot().putLong(1);
        sender.sendSlot();
        sender.close();
        silent.close();
    }
}
