package io.ashlar.cli.dev;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.Waits;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.Terminal;
import io.ashlar.common.ByteSize;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** {@code ashlar dev}. */
@Command(
        name = "dev",
        description = {
            "Start a development cluster on this machine, with a volume 'demo' to attach.",
            "It runs until Ctrl-C, and keeps its data across restarts."
        },
        addMethodSubcommands = false)
public final class DevCommand implements Runnable {
    private static final String UNCOMPRESSED = "none";
    private static final Path DIRECTORY_DEFAULT = Path.of(".ashlar-dev");

    private static final int STATUS_SECONDS = 1;
    private static final int LOAD_SECONDS_MAX = 3600;

    /** Twice the reserve of a development cluster's device. */
    private static final long DEVICE_BYTES_MIN = 512L << 20;

    @Mixin private Invocation invocation;

    @Option(
            names = "--dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description = "Its data directory; default: ${DEFAULT-VALUE}.")
    private Path directory = DIRECTORY_DEFAULT;

    @Option(names = "--detach", description = "Return when it is healthy, and leave it running.")
    private boolean detach;

    @Option(
            names = "--no-start",
            description = "Only create its directory; 'ashlar dev start-node' starts each node.")
    private boolean noStart;

    @Option(
            names = "--secure",
            description = "Use TLS and tokens, as a real cluster does; also at later starts.")
    private boolean secure;

    @Option(
            names = "--transport",
            paramLabel = "tcp|ucx",
            description =
                    "Transport between nodes, also at later starts; default: tcp. ucx uses shared"
                            + " memory, needs libucx0, and does not encrypt.")
    private @Nullable String transport;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "1, or 3 to 9, of which 3 or 5 vote; default: ${DEFAULT-VALUE}.")
    private int nodes = 3;

    @Option(
            names = "--address",
            paramLabel = "ADDRESS",
            description =
                    "The first node's address; the others get consecutive ones. A loopback"
                            + " address, or one in 198.51.100.0/24 or 203.0.113.0/24 in a network"
                            + " namespace; default: ${DEFAULT-VALUE}.")
    private String address = DevSettings.ADDRESS_DEFAULT;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            description =
                    "Added to all ports (iSCSI 3260, data 7460, liveness 7461, raft 7462,"
                            + " api 7480, NVMe 4420 and 8009); default: ${DEFAULT-VALUE}.")
    private int portOffset;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            scope = ScopeType.INHERIT,
            description = "Java heap of each node; default: ${DEFAULT-VALUE}.")
    private String heap = "768m";

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            scope = ScopeType.INHERIT,
            description = "An additional option for each node's JVM; may be repeated.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--event-loops",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description =
                    "Event loops per node, 1 to 64, also at later starts; default: half of the"
                            + " cores.")
    private @Nullable Integer eventLoops;

    @Option(
            names = "--devices",
            paramLabel = "N",
            description = "Devices per node, 1 to 8; default: ${DEFAULT-VALUE}.")
    private int devices = 1;

    @Mixin private DevLayout.Options layoutOptions = new DevLayout.Options();

    @Option(
            names = "--device-size",
            paramLabel = "SIZE",
            description = "Maximum size of each device, for example 1GiB; default: no limit.")
    private String deviceSize = "";

    @Option(
            names = "--compression",
            paramLabel = "lz4|none",
            description = "Compression of the pool 'default' when the cluster is created.")
    private String compression = "none";

    @Option(
            names = "--volume-size",
            paramLabel = "SIZE",
            description = "Size of the volume 'demo'; default: ${DEFAULT-VALUE}.")
    private String volumeSize = "1GiB";

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            scope = ScopeType.INHERIT,
            description = "Seconds to wait until it is healthy; default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds = 120;

    @Override
    public void run() {
        checkOptions();
        checkNodeOptions();
        DevLayout layout = layoutOptions.layout(DevCluster.votersOf(nodes), devices);
        PrintWriter out = invocation.out();
        DevCluster cluster;
        try {
            cluster = DevCluster.make(directory, nodes, address, portOffset, devices, deviceSize);
            layout.choose(directory, Files.exists(cluster.node(1).log()));
            if (transport != null) {
                new DevOverrides(directory).chooseTransport(transport);
            }
            saveEventLoops();
            if (secure) {
                cluster.secure();
            }
            if (noStart) {
                say("the cluster in " + directory + " is created");
                return;
            }
            boolean running = cluster.nodes().stream().anyMatch(n -> n.process().isPresent());
            if (running && !detach) {
                throw CliException.failed(
                        "the cluster in "
                                + directory
                                + " runs already; 'ashlar dev status' shows it, 'ashlar dev stop'"
                                + " ends it");
            }
            out.printf("Starting %s nodes in %s ...%n", nodes, directory);
            if (!detach) {
                stopAtExit(directory, out);
            }
            cluster.start(heap, jvmOptions, timeoutSeconds);
            cluster.awaitHealthy(timeoutSeconds);
            if (!cluster.isFounded()) {
                if (!compression.equals(UNCOMPRESSED)) { // the default
                    cluster.compress(compression);
                }
                cluster.makeVolume(volumeSize); // later starts leave volumes to the operator
                cluster.noteFounded();
            }
        } catch (IOException e) {
            throw CliException.failed(
                    "the cluster cannot be started in " + directory + ": " + e.getMessage());
        }
        cluster.printWelcome(out, cluster.awaitHealthy(timeoutSeconds));
        if (detach) {
            boolean isUsual = directory.equals(DIRECTORY_DEFAULT);
            out.printf(
                    "It keeps running. 'ashlar dev stop%s' ends it.%n",
                    isUsual ? "" : " --dir " + directory);
        } else {
            out.printf("Ctrl-C ends it.%n%n");
            watch(cluster, out);
        }
    }

    private void checkOptions() {
        if (nodes < 1 || nodes == 2 || nodes > 9) {
            throw invocation.usage("--nodes " + nodes + ": give 1, or 3 to 9");
        }
        if (portOffset < 0 || portOffset > 65535 - DevSettings.NVME_DISCOVERY_PORT) {
            throw invocation.usage("--port-offset " + portOffset + ": no port may be above 65535");
        }
        if (devices < 1 || devices > 8) {
            throw invocation.usage("--devices " + devices + ": give 1 to 8");
        }
        try {
            if (!deviceSize.isEmpty() && ByteSize.parse(deviceSize) < DEVICE_BYTES_MIN) {
                throw invocation.usage(
                        "--device-size "
                                + deviceSize
                                + ": give at least "
                                + ByteSize.format(DEVICE_BYTES_MIN));
            }
        } catch (IllegalArgumentException e) {
            throw invocation.usage("--device-size: " + e.getMessage() + "; write for example 1GiB");
        }
        if (!compression.equals(UNCOMPRESSED) && !compression.equals("lz4")) {
            throw invocation.usage("--compression " + compression + ": give lz4 or none");
        }
        if (transport != null && !transport.matches("tcp|ucx")) {
            throw invocation.usage("--transport " + transport + ": give tcp or ucx");
        }
        if (!isAddressForDevelopment(address)) {
            throw invocation.usage(
                    "--address "
                            + address
                            + ": give one in 127.0.0.0/8, such as 127.0.1.1, or, in a network"
                            + " namespace, in 198.51.100.0/24 or 203.0.113.0/24");
        }
    }

    /** Checks the options of every command that starts a node. */
    private void checkNodeOptions() {
        if (!heap.matches("[1-9][0-9]{0,6}[mMgG]")) {
            throw invocation.usage("--heap " + heap + ": write for example 768m");
        }
        if (eventLoops != null && (eventLoops < 1 || eventLoops > DevOverrides.EVENT_LOOPS_MAX)) {
            throw invocation.usage(
                    "--event-loops " + eventLoops + ": give 1 to " + DevOverrides.EVENT_LOOPS_MAX);
        }
    }

    private void saveEventLoops() throws IOException {
        if (eventLoops != null) {
            new DevOverrides(directory).chooseEventLoops(eventLoops);
        }
    }

    /**
     * Loopback, or a documentation network (RFC 5737) for a network namespace, in which a virtual
     * machine can reach every portal. 192.0.2.0/24 is excluded, because some real networks use it.
     */
    private static boolean isAddressForDevelopment(String address) {
        if (address.indexOf(':') >= 0 || address.endsWith(".0")) {
            return false;
        }
        try {
            InetAddress literal = InetAddress.ofLiteral(address);
            return literal.isLoopbackAddress()
                    || literal.getHostAddress().startsWith("198.51.100.")
                    || literal.getHostAddress().startsWith("203.0.113.");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Stops the nodes when this process exits. */
    private static void stopAtExit(Path directory, PrintWriter out) {
        Thread hook =
                new Thread(() -> {
                    out.printf("%nStopping the nodes ...%n");
                    DevCluster.existing(directory).stop(); // nodes may have been added since
                });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Shows the state, in place on a terminal, else line by line when it changes. */
    private static void watch(DevCluster cluster, PrintWriter out) {
        Terminal terminal = new Terminal();
        String last = "";
        while (true) {
            Schemas.Status status = cluster.status();
            String line = status == null ? "no node answers" : StatusText.line(status);
            if (Terminal.isPresent()) {
                out.print("\r\u001b[K" + terminal.cut(line));
            } else if (!line.equals(last)) {
                out.println(line);
            }
            out.flush();
            last = line;
            Waits.sleep(Duration.ofSeconds(STATUS_SECONDS));
        }
    }

    @Command(name = "stop", description = "Stop all nodes.")
    void stop() {
        DevCluster cluster = DevCluster.existing(directory);
        cluster.stop();
        say("stopped; the data stays in " + directory);
    }

    @Command(name = "status", description = "Show the nodes and their processes.")
    void status() {
        DevCluster cluster = DevCluster.existing(directory);
        int running = 0;
        for (DevNode node : cluster.nodes()) {
            Optional<Long> pid = node.process();
            running += pid.isPresent() ? 1 : 0;
            say(
                    "node "
                            + node.number()
                            + ": "
                            + pid.map(p -> "process " + p).orElse("not running")
                            + ", log "
                            + node.log());
        }
        Schemas.@Nullable Status status = running == 0 ? null : cluster.status();
        if (status != null) {
            say(StatusText.line(status));
        } else {
            throw CliException.unreachable("no node answers; start them with 'ashlar dev'");
        }
    }

    @Command(name = "kill-node", description = "Kill a node with SIGKILL.")
    void killNode(@Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        DevNode node = running(number);
        node.signal("KILL");
        node.awaitEnd(timeoutSeconds);
        say("node " + number + " is killed");
    }

    @Command(name = "stop-node", description = "Shut a node down gracefully.")
    void stopNode(@Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        DevNode node = running(number);
        node.signal("TERM");
        if (!node.awaitEnd(timeoutSeconds)) {
            throw CliException.failed("node " + number + " does not end; see " + node.log());
        }
        say("node " + number + " is stopped");
    }

    @Command(name = "start-node", description = "Start a stopped node.")
    void startNode(@Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        checkNodeOptions();
        DevCluster cluster = DevCluster.existing(directory);
        DevNode node = cluster.node(number);
        if (node.process().isPresent()) {
            throw CliException.failed("node " + number + " runs already");
        }
        try {
            saveEventLoops();
            cluster.start(node, heap, jvmOptions);
        } catch (IOException e) {
            throw CliException.failed("node " + number + " cannot be started: " + e.getMessage());
        }
        cluster.awaitUp(node, false, timeoutSeconds);
        say("node " + number + " is started");
    }

    @Command(
            name = "add-node",
            description = "Add a non-voting node; it gets its share of the data and the load.")
    void addNode() {
        checkNodeOptions();
        int number;
        try {
            DevCluster cluster = DevCluster.withOneMore(directory);
            number = cluster.settings().total();
            saveEventLoops();
            cluster.start(cluster.node(number), heap, jvmOptions);
            cluster.awaitUp(cluster.node(number), true, timeoutSeconds);
        } catch (IOException e) {
            throw CliException.failed("no node can be added: " + e.getMessage());
        }
        say("node " + number + " is started; 'ashlar node show " + number + "' shows its replicas");
    }

    @Command(
            name = "wipe-node",
            description = "Delete a stopped node's data, as if its disk were lost.")
    void wipeNode(
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        DevNode node = DevCluster.existing(directory).node(number);
        if (node.process().isPresent()) {
            throw CliException.failed("node " + number + " runs; stop or kill it first");
        }
        var deed = Action.of("delete all data of node " + number);
        if (!confirmation.proceeds(deed, would -> say(would.strip()))) {
            return;
        }
        try {
            node.wipe();
        } catch (IOException e) {
            throw CliException.failed(
                    "node " + number + " is only partly wiped: " + e.getMessage());
        }
        say("node " + number + " has lost its data; 'ashlar dev start-node' has it rebuilt");
    }

    @Command(name = "pause-node", description = "Pause a node with SIGSTOP.")
    void pauseNode(@Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        running(number).signal("STOP");
        say("node " + number + " is paused");
    }

    @Command(name = "resume-node", description = "Resume a paused node.")
    void resumeNode(@Parameters(paramLabel = "NODE", description = "Its id.") int number) {
        running(number).signal("CONT");
        say("node " + number + " goes on");
    }

    @Command(
            name = "load",
            description = {
                "Run a write and read benchmark, as a host would.",
                "It uses a temporary volume, which is deleted afterwards."
            })
    void load(
            @Option(
                            names = "--seconds",
                            paramLabel = "N",
                            description = "Duration of each workload; default: ${DEFAULT-VALUE}.",
                            defaultValue = "3")
                    int seconds,
            @Option(
                            names = "--node",
                            paramLabel = "NODE",
                            description =
                                    "The node that owns the volume; by default the cluster"
                                            + " chooses.")
                    @Nullable Integer number,
            @Option(
                            names = "--protocol",
                            paramLabel = "iscsi|nvme",
                            description = "Default: ${DEFAULT-VALUE}.",
                            defaultValue = "iscsi")
                    String protocol) {
        if (!protocol.matches("iscsi|nvme")) {
            throw invocation.usage("--protocol " + protocol + ": give iscsi or nvme");
        }
        if (seconds < 1 || seconds > LOAD_SECONDS_MAX) {
            throw invocation.usage("--seconds " + seconds + ": give 1 to " + LOAD_SECONDS_MAX);
        }
        DevCluster cluster = DevCluster.existing(directory);
        DevNode owner = number == null ? null : running(number);
        new DevLoad(cluster, invocation.out(), protocol.equals("nvme")).run(owner, seconds);
    }

    private DevNode running(int number) {
        DevNode node = DevCluster.existing(directory).node(number);
        if (node.process().isEmpty()) {
            throw CliException.failed("node " + number + " does not run");
        }
        return node;
    }

    private void say(String text) {
        invocation.out().println(text);
    }
}
