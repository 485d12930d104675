package io.ashlar.systemtests.overload;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Hosts with deep queues of 1 MiB commands on one volume. Each MiB of the volume has fixed
 * contents, which writes repeat and reads verify. BUSY and TASK SET FULL are counted and retried.
 */
public final class BulkLoad implements AutoCloseable {
    public static final int QUEUE_DEPTH = 32;

    private static final int MIB = 1 << 20;
    private static final int VOLUME_MIB = 128;
    private static final int BLOCK_BYTES = 512;
    private static final int BLOCKS = MIB / BLOCK_BYTES;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RETRY = Duration.ofMillis(200);

    private final DevCluster cluster;
    private final int lun;
    private final int namespace;
    private final byte[][] contents = new byte[VOLUME_MIB][MIB];
    private final List<AutoCloseable> connections = new ArrayList<>();
    private final List<Thread> workers = new ArrayList<>();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final LongAdder done = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private int hosts;
    private volatile boolean isStopping;

    private interface Step {
        void run() throws Exception;
    }

    /**
     * Creates the volume, and fills it through the node that is made its owner.
     *
     * @param options for {@code volume create}
     */
    public BulkLoad(DevCluster cluster, String volume, int owner, String... options)
            throws Exception {
        this.cluster = cluster;
        this.lun = cluster.volume(volume, VOLUME_MIB + "MiB", options);
        this.namespace = cluster.api(1).volume(volume).path("id").asInt();
        cluster.own(owner, volume);
        SplittableRandom random = new SplittableRandom(1);
        try (IscsiSession session = login(cluster.portal(owner))) {
            for (int index = 0; index < VOLUME_MIB; index++) {
                random.nextBytes(contents[index]);
                write(session, index);
            }
        }
        refused.reset();
    }

    /** Logs a new host in. */
    public IscsiSession login(InetSocketAddress portal) throws IOException {
        String name = SessionOptions.INITIATOR_NAME + ":bulk-" + hosts++;
        return IscsiSession.login(
                SessionOptions.of(portal, cluster.targetName())
                        .withInitiatorName(name)
                        .withLoginTimeout(TIMEOUT));
    }

    public void startIscsiReads(InetSocketAddress portal, int sessions) throws IOException {
        for (int i = 0; i < sessions; i++) {
            IscsiSession session = login(portal);
            connections.add(session);
            repeat(QUEUE_DEPTH, () -> read(session, anyIndex(), MIB));
        }
    }

    public void startIscsiWrites(InetSocketAddress portal, int sessions) throws IOException {
        for (int i = 0; i < sessions; i++) {
            IscsiSession session = login(portal);
            connections.add(session);
            repeat(QUEUE_DEPTH, () -> write(session, anyIndex()));
        }
    }

    public void startNvmeReads(InetSocketAddress port, int controllers) throws IOException {
        String subsystem = cluster.targetName().replace("iqn.", "nqn.");
        for (int i = 0; i < controllers; i++) {
            String host = "nqn.2026-11.io.ashlar:bulk-" + hosts++;
            NvmeController controller = new NvmeController(port, subsystem, host, TIMEOUT);
            connections.add(controller);
            int index = anyIndex();
            long block = (long) index * BLOCKS;
            workers.add(
                    start(() -> {
                        for (int depth = 0; depth < QUEUE_DEPTH; depth++) {
                            controller.submitRead(namespace, block, MIB);
                        }
                        for (int open = QUEUE_DEPTH; open > 0; open--) {
                            verify(index, controller.nextRead(), MIB);
                            if (!isStopping) {
                                controller.submitRead(namespace, block, MIB);
                                open++;
                            }
                        }
                    }));
        }
    }

    private static int anyIndex() {
        return ThreadLocalRandom.current().nextInt(VOLUME_MIB);
    }

    private void repeat(int threads, Step step) {
        for (int i = 0; i < threads; i++) {
            workers.add(
                    start(() -> {
                        while (!isStopping) {
                            step.run();
                        }
                    }));
        }
    }

    private Thread start(Step work) {
        return Thread.ofVirtual()
                .start(() -> {
                    try {
                        work.run();
                    } catch (Exception e) {
                        failure.compareAndSet(null, e);
                    }
                });
    }

    /** Reads and verifies the first bytes of one MiB. */
    public void read(IscsiSession session, int index, int bytes) throws Exception {
        ScsiCommand command =
                ScsiCommand.read(lun, (long) index * BLOCKS, bytes / BLOCK_BYTES, BLOCK_BYTES);
        verify(index, execute(session, command).dataIn(), bytes);
    }

    private void write(IscsiSession session, int index) throws Exception {
        execute(
                session,
                ScsiCommand.write(lun, (long) index * BLOCKS, contents[index], BLOCK_BYTES));
        done.increment();
    }

    private void verify(int index, byte[] data, int bytes) throws IOException {
        if (!Arrays.equals(data, 0, data.length, contents[index], 0, bytes)) {
            throw new IOException("wrong data in MiB " + index);
        }
        done.increment();
    }

    private ScsiResult execute(IscsiSession session, ScsiCommand command) throws Exception {
        while (true) {
            ScsiResult result = session.execute(command, TIMEOUT);
            if (result.isGood()) {
                return result;
            }
            if (result.status() == ScsiResult.BUSY || result.status() == ScsiResult.TASK_SET_FULL) {
                refused.increment();
                Thread.sleep(RETRY);
            } else if (result.senseKey() != ScsiResult.UNIT_ATTENTION) {
                throw new IOException(command + " ended with " + result);
            }
        }
    }

    /** Completed commands. */
    public long done() {
        return done.sum();
    }

    /** Commands that got BUSY or TASK SET FULL. */
    public long refused() {
        return refused.sum();
    }

    /** Fails if a connection was lost, a command failed, or a read returned wrong data. */
    public void check() {
        Exception first = failure.get();
        if (first != null) {
            throw new AssertionError("a host failed: " + first, first);
        }
    }

    /** Waits for the outstanding commands and disconnects. Hosts may be started again. */
    public void drain() throws Exception {
        isStopping = true;
        for (Thread worker : workers) {
            if (!worker.join(TIMEOUT)) {
                throw new AssertionError("a command does not complete", failure.get());
            }
            check();
        }
        close();
        isStopping = false;
    }

    @Override
    public void close() throws Exception {
        isStopping = true;
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        connections.clear();
        workers.clear();
    }
}
