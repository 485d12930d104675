package io.ashlar.cli.dev;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.bench.ScratchVolume;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.load.Initiator;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code ashlar dev load}: runs a series of workloads against a development cluster. */
final class DevLoad {

    /** A chunk in each placement group of the first pool. */
    private static final long BYTES = 256 << 20;

    private static final int SMALL = 4 << 10;
    private static final int LARGE = 256 << 10;
    private static final double NANOS_PER_MILLI = 1e6;

    private final DevCluster cluster;
    private final ClusterClient client;
    private final PrintWriter out;
    private final boolean isNvme;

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
     * Runs the workloads on a scratch volume.
     *
     * @param wanted the node that is to own the volume; null for any
     * @param seconds per workload
     */
    void run(@Nullable DevNode wanted, int seconds) {
        try (var volume = new ScratchVolume(client, isNvme, out::println)) {
            volume.create(Schemas.CreateVolume.builder().bytes(BYTES));
            int owner = client.call(Api.showVolume(volume.name())).owner();
            if (wanted != null && wanted.number() != owner) {
                owner = wanted.number();
                client.send(Api.moveVolume(volume.name(), new Schemas.MoveVolume(owner)));
            }
            if (isNvme && !cluster.node(owner).servesNvme()) {
                throw CliException.failed(
                        "node "
                                + owner
                                + " was started without NVMe/TCP; free its ports and restart it");
            }
            runAll(volume, seconds);
        }
    }

    private void runAll(ScratchVolume volume, int seconds) {
        ScratchVolume.Session session = volume.attach();
        Initiator host = session.initiator();
        try {
            long nanos = TimeUnit.SECONDS.toNanos(seconds);
            run(host, new Initiator.Load(100, SMALL, 1, false, BYTES), nanos);
            run(host, new Initiator.Load(100, SMALL, 32, false, BYTES), nanos);
            int pieces = run(host, new Initiator.Load(100, LARGE, 8, true, BYTES), nanos);
            // Read only what was written: unallocated blocks need no disk I/O.
            long written = Math.min((long) pieces * LARGE, BYTES);
            run(host, new Initiator.Load(0, SMALL, 1, false, written), nanos);
            run(host, new Initiator.Load(0, SMALL, 32, false, written), nanos);
            run(host, new Initiator.Load(0, LARGE, 8, true, written), nanos);
            run(host, new Initiator.Load(30, SMALL, 16, false, written), nanos);
        } catch (IOException e) {
            throw volume.failure(session.node(), e);
        }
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
