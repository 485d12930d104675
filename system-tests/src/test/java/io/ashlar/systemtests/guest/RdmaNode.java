package io.ashlar.systemtests.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.function.Executable;

/**
 * A fourth node for a lab's cluster, with an NVMe/RDMA portal. It runs in a guest of its own, on
 * Soft-RoCE, so that this machine's kernel needs no RDMA. Emulation makes it slow, so it has no
 * vote and no replicas. Not thread-safe.
 */
public final class RdmaNode implements AutoCloseable {
    public static final int ID = DevCluster.NODES + 1;

    private static final int GUEST = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static final String SET_UP =
            """
            modprobe -a crc32_generic rdma_rxe rdma_ucm ifb sch_ingress sch_plug cls_u32 act_mirred
            chroot /mnt rdma link add rxe0 type rxe netdev eth0
            ip link set ifb0 up
            mount -o remount,size=8g /run
            mkdir /run/node
            cd '/mnt%s'
            cp -a metadata data node.yaml node.aot start /run/node
            mount -o bind /run/node "$PWD"
            sed -i 's/^  nvme:\\(.*\\)/&\\n  nvmeRdma:\\1/' /run/node/node.yaml
            """;

    private static final String CONFIGURATION =
            """
            %1$s
            node: %2$d
            addresses:
              iscsi: %3$s:3260
              nvme: %3$s:4420
              data: %3$s:7460
              liveness: %3$s:7461
              raft: %3$s:7462
              api: %3$s:7480
            metadataDirectory: metadata
            dataDirectories: [data]
            keyFile: ../cluster.keys
            log: {file: node.log}
            limits: {deviceBytes: 1GiB, deviceReserveBytes: 16MiB}
            eventLoops: 1
            """;

    /**
     * The options minimize class loading and compilation. The AOT cache must hold no machine code,
     * since the guest has another CPU.
     */
    private static final String START_SCRIPT =
            """
            cd "$(dirname "$0")"
            target='%s/cli/target'
            exec '%s/bin/java' "$@" -ea:io.ashlar.nvme... -Xms512m -Xmx512m -XX:MetaspaceSize=256m \\
                -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:-UsePerfData \\
                -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTReplayTraining \\
                -D{,org.apache.ratis.thirdparty.}io.netty.{jfr.enabled=false,leakDetection.level=disabled} \\
                --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \\
                -Dashlar.development=true \\
                -Djava.io.tmpdir="$PWD" -cp "$(ls "$target"/ashlar-cli-*.jar "$target"/dist/lib/*.jar | paste -sd:)" \\
                io.ashlar.node.Main --config "$PWD/node.yaml"
            """;

    private static final String START_IN_GUEST =
            """
            rm -f /run/node/node.log
            ulimit -l unlimited -n 65536
            setsid chroot /mnt bash '%s/start' -XX:AOTCache=node.aot >> /run/node/console.log 2>&1 &
            echo $! > /run/node/pid
            for event in 'is up:' 'registered as' 'has caught up'; do
                until grep -qs "$event" /run/node/node.log; do
                    kill -0 $! || { tail /run/node/console.log; exit 1; }
                    sleep 2
                done
            done
            """;

    /** RoCE v2 uses UDP port 4791. */
    private static final String HOLD_PACKETS =
            """
            chroot /mnt /sbin/tc -batch - << END
            qdisc add dev ifb0 root plug limit 10000000
            qdisc add dev eth0 ingress
            filter add dev eth0 ingress protocol ip u32 match ip protocol 17 0xff \
            match ip dport 4791 0xffff action mirred egress redirect dev ifb0
            END
            """;

    private static final String RELEASE_PACKETS =
            """
            tc() { chroot /mnt /sbin/tc "$@"; }
            tc qdisc del dev eth0 ingress
            tc qdisc change dev ifb0 root plug release_indefinite
            until tc -s qdisc show dev ifb0 | grep -q 'backlog 0b'; do sleep 0.1; done
            tc qdisc del dev ifb0 root
            """;

    private final KernelLab lab;
    private final DevCluster cluster;
    private final String address;
    private final Path directory;
    private Guest guest;

    public RdmaNode(KernelLab lab) {
        this.lab = lab;
        cluster = lab.cluster();
        address = lab.fabric().guestAddress(GUEST).replaceFirst("/.*", "");
        directory = cluster.directory().resolve("rdma-node");
    }

    /**
     * Runs the node once outside the guest, without RDMA, to join the cluster and to make an AOT
     * cache. Joining and class loading take minutes under emulation.
     *
     * @param training runs while the node serves
     */
    public void join(Executable training) throws Throwable {
        cluster.api(1).change("PATCH", "/v1/settings", "{\"rebalance\": false}");
        configure();
        List<String> command = new ArrayList<>(lab.fabric().prefix());
        command.addAll(List.of("bash", directory + "/start", "-XX:AOTCacheOutput=node.aot"));
        Path errors = directory.resolve("training.err");
        try (AutoCloseable borrowed = lab.fabric().borrowAddress(GUEST)) {
            Process process =
                    Program.start(
                            Map.of("LC_ALL", "C"),
                            command,
                            directory.resolve("training.out"),
                            errors);
            try {
                Waiting.until(
                        "the node joins",
                        START_TIMEOUT,
                        this::isHealthy,
                        () -> Files.readString(errors));
                // Loads the protobuf classes, which the registration of an RDMA portal needs.
                cluster.ashlar(1, "project", "create", "training").orThrow();
                training.execute();
                process.destroy();
                assertThat(process.waitFor(START_TIMEOUT)).as("the node has stopped").isTrue();
            } finally {
                Program.end(process);
            }
        }
        lab.say("node " + ID + " has joined");
    }

    private void configure() throws IOException {
        String common =
                Files.readAllLines(directory.resolveSibling("node1/node.yaml")).stream()
                        .filter(line -> line.matches("(cluster|voters|  - \\{node):.*"))
                        .collect(Collectors.joining("\n"));
        Files.createDirectories(directory.resolve("metadata"));
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(
                directory.resolve("node.yaml"), CONFIGURATION.formatted(common, ID, address));
        Files.writeString(
                directory.resolve("start"),
                START_SCRIPT.formatted(KernelLab.HOME, System.getProperty("java.home")));
    }

    /** Boots the guest, copies the node's files into it, and adds the RDMA portal. */
    public void moveToGuest() throws IOException, InterruptedException {
        // A simple CPU is cheaper to emulate.
        Machine machine =
                Machine.withInitiator(GuestImage.get(), lab.fabric(), GUEST, KernelLab.INITIATOR)
                        .andHostFiles()
                        .and("-m", "2048", "-smp", "1", "-cpu", "Nehalem");
        guest = new Guest(machine, KernelLab.TARGET.resolve("rdma-node-run"));
        run(Machine.MOUNT_HOST_FILES + SET_UP.formatted(directory));
    }

    /** Watches the log, since status requests would take the CPU from the starting node. */
    public void start() throws IOException, InterruptedException {
        guest.run(START_TIMEOUT, START_IN_GUEST.formatted(directory)).orThrow();
        lab.say("node " + ID + " serves in the guest");
    }

    private boolean isHealthy() throws IOException, InterruptedException {
        return cluster.api(1).status().path("nodes").size() == ID && cluster.isHealthy();
    }

    public String address() {
        return address;
    }

    /** Sends a signal, and waits for the process to end. */
    public void end(String signal) throws IOException, InterruptedException {
        signal(signal);
        run("while [ -d /proc/$(< /run/node/pid) ]; do sleep 0.2; done");
    }

    /** Stops the process until the result is closed. Its RDMA device goes on receiving. */
    public AutoCloseable pause() throws IOException, InterruptedException {
        signal("STOP");
        return () -> signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        run("kill -" + name + " $(< /run/node/pid)");
    }

    /** Queues incoming RoCE packets in front of the device, until the result is closed. */
    public AutoCloseable holdPackets() throws IOException, InterruptedException {
        run(HOLD_PACKETS);
        return () -> run(RELEASE_PACKETS);
    }

    /** A counter of its RDMA device. */
    public long counter(String name) throws IOException, InterruptedException {
        return Long.parseLong(run("cat /sys/class/infiniband/rxe0/ports/1/hw_counters/" + name));
    }

    /** The queue pairs and completion queues of the process, one on each line. */
    public String queues() throws IOException, InterruptedException {
        return run(
                "for kind in qp cq; do chroot /mnt rdma resource show $kind; done | sed -n '/ pid /p'");
    }

    public String logs() throws IOException, InterruptedException {
        return run("cat /run/node/console.log; dmesg | tail -20");
    }

    private String run(String script) throws IOException, InterruptedException {
        return guest.run(TIMEOUT, "set -e\n" + script).orThrow().output().strip();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (guest == null) {
            return;
        }
        try (Guest closed = guest) {
            Files.writeString(KernelLab.TARGET.resolve("rdma-node-run/node.log"), logs());
        }
    }
}
