package io.ashlar.cli.dev;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.load.Initiator;
import io.ashlar.common.load.IscsiInitiator;
import io.ashlar.common.load.NvmeInitiator;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code ashlar dev load}: runs a series of workloads against a development cluster. */
final class DevLoad {

    /** A chunk in each placement group of the first pool. */
    private static final String SIZE = "256MiB";

    private static final int SMALL = 4 << 10;
    private static final int LARGE = 256 << 10;
    private static final double NANOS_PER_MILLI = 1e6;

    private final DevCluster cluster;
    private final ClusterClient client;
    private final PrintWriter out;
    private final boolean isNvme;

    /** A temporary volume, so that no user data is overwritten. */
    private final String volume = "dev-load-" + ProcessHandle.current().pid();

    /** Set when the process exits and deletes the volume. */
    private volatile boolean isOver;

    /**
     * @param isNvme NVMe/TCP instead of iSCSI
     */
    DevLoad(DevCluster cluster, PrintWriter out, boolean isNvme) {
        this.isNvme = isNvme;
        this.cluster = cluster;
        this.client = cluster.client();
        this.out = out;
    }

    /**
     * Creates the volume and runs the workloads. A shutdown hook deletes the volume.
     *
     * @param wanted the node that is to own the volume; null for any
     * @param seconds per workload
     */
    void run(@Nullable DevNode wanted, int seconds) {
        Schemas.Volume made = make();
        int owner = made.owner();
        if (wanted != null && wanted.number() != owner) {
            owner = wanted.number();
            client.send(Api.moveVolume(volume, new Schemas.MoveVolume(owner)));
        }
        if (isNvme && !cluster.node(owner).servesNvme()) {
            throw CliException.failed(
                    "node "
                            + owner
                            + " was started without NVMe/TCP; free its ports and restart it");
        }
        try (Initiator host = attach(made, owner)) {
            long nanos = TimeUnit.SECONDS.toNanos(seconds);
            run(host, new Initiator.Load(100, SMALL, 1, false, made.bytes()), nanos);
            run(host, new Initiator.Load(100, SMALL, 32, false, made.bytes()), nanos);
            int pieces = run(host, new Initiator.Load(100, LARGE, 8, true, made.bytes()), nanos);
            // Read only what was written: unallocated blocks need no disk I/O.
            long written = Math.min((long) pieces * LARGE, made.bytes());
            run(host, new Initiator.Load(0, SMALL, 1, false, written), nanos);
            run(host, new Initiator.Load(0, SMALL, 32, false, written), nanos);
            run(host, new Initiator.Load(0, LARGE, 8, true, written), nanos);
            run(host, new Initiator.Load(30, SMALL, 16, false, written), nanos);
        } catch (IOException e) {
            if (isOver) {
                return;
            }
            throw CliException.failed("the load on node " + owner + " ended: " + e.getMessage());
        }
    }

    private Schemas.Volume make() {
        var wanted = Schemas.CreateVolume.builder().name(volume).size(SIZE).anyHost(true).build();
        client.send(Api.createVolume(wanted));
        Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
        return client.call(Api.showVolume(volume));
    }

    private void delete() {
        isOver = true;
        try {
            client.send(Api.deleteVolume(volume, true, false, false));
        } catch (CliException e) {
            out.printf("volume %s is still there: %s%n", volume, e.getMessage());
        }
    }

    private Initiator attach(Schemas.Volume made, int node) throws IOException {
        DevSettings settings = cluster.settings();
        String target = client.send(Api.showStatus()).json().path("target").asString();
        if (isNvme) {
            return NvmeInitiator.connect(
                    settings.socket(node, DevSettings.NVME_PORT),
                    target.replaceFirst("^iqn", "nqn"),
                    Math.toIntExact(made.id()),
                    made.logicalBlockBytes());
        }
        Integer lun = made.anyHostLun();
        if (lun == null) {
            throw new IOException("no host sees volume " + volume + " any more");
        }
        return new IscsiInitiator(
                settings.socket(node, DevSettings.ISCSI_PORT),
                target,
                lun,
                made.logicalBlockBytes());
    }

    /** Runs one workload and prints its figures; returns the number of commands. */
    private int run(Initiator host, Initiator.Load load, long nanos) throws IOException {
        long began = System.nanoTime();
        long[] took = host.run(load, nanos);
        double seconds = (System.nanoTime() - began) / 1e9;
        Arrays.sort(took);
        out.printf(
                Locale.ROOT,
                "%-5s %3d KiB, %2d at once: %6.0f/s, median %6.2f ms, 99 %% within %6.2f ms%n",
                switch (load.writePercent()) {
                    case 0 -> "read";
                    case 100 -> "write";
                    default -> "mixed";
                },
                load.bytes() >> 10,
                load.depth(),
                took.length / seconds,
                took[took.length / 2] / NANOS_PER_MILLI,
                took[took.length * 99 / 100] / NANOS_PER_MILLI);
        out.flush();
        return took.length;
    }
}
