package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.security.Machines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The nodes on which the procedures of a page of the manual run, and a host that uses volumes. */
final class Site {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Pattern LINE = Pattern.compile(" {4,}(\\S.*?)\\s+# on nodes? ([0-9, ]+)");
    private static final Pattern DEVICE = Pattern.compile("(?m)^device (\\S+)");
    private static final String NETWORK = "127.77.39.";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int SECTOR_BYTES = 512;
    private static final int PIECE_BYTES = 256 * 1024;
    private static final int PIECES_PER_WRITE = 24;

    /** The places that a server has by default. */
    private static final String SHELL =
            """
            set -e
            cd "$MACHINE"
            ashlar() {
                case "$1 $2 $3" in
                    "node rejoin --token" | "node rejoin --from" | "node join --token")
                        set -- "$@" --config=etc/node.yaml --metadata=metadata --port-offset="$OFFSET" ;;
                    "node rejoin "* | "node enroll "* | "cluster secure "* | "recovery start "*)
                        set -- "$@" --config=etc/node.yaml ;;
                    *) set -- "$@" --local=etc/node.yaml ;;
                esac
                "$ASHLAR" "$@"
            }
            scp() { cp "$@"; }
            """;

    static final String WIPE = "Wipe foreign devices";

    /** What a procedure tells its reader to wait for. */
    interface Wait {
        void run() throws Exception;
    }

    final Machines machines;

    private final Path root;
    private final String page;
    private final Set<Integer> running = new TreeSet<>();
    private final Random random = new Random(39);
    private String token = "";
    private boolean isSecure;
    private boolean hasWitness;

    /** For the procedures of docs/recovery.md. */
    Site(Path root) {
        this(root, "docs/recovery.md");
    }

    Site(Path root, String page) {
        this.page = page;
        this.root = root;
        this.machines = new Machines(root, NETWORK);
    }

    void found(boolean secure) throws Exception {
        isSecure = secure;
        (isSecure ? machines.init() : machines.init("--insecure")).orThrow();
        start(1);
        for (int node : List.of(2, 3)) {
            String source =
                    isSecure
                            ? "--token=" + machines.joinToken(1)
                            : "--from=" + machines.file(1, "etc");
            (isWitness(node)
                            ? machines.setUpWitness(node, "node", "join", source)
                            : machines.setUp(node, "node", "join", source))
                    .orThrow();
        }
        start(2, 3);
        awaitHealthy();
    }

    /** Node 3 is the witness. */
    void foundWithWitness(boolean secure) throws Exception {
        hasWitness = true;
        found(secure);
    }

    private boolean isWitness(int node) {
        return hasWitness && node == 3;
    }

    // ---- servers

    void start(int... nodes) throws Exception {
        IntStream.of(nodes).forEach(running::add);
        machines.start(nodes);
    }

    void kill(int... nodes) throws InterruptedException {
        for (int node : nodes) {
            running.remove(node);
            machines.kill(node);
        }
    }

    /** Starts nodes as their service does: each is then up or in standby. */
    void launch(int... nodes) throws Exception {
        Map<Integer, Long> before = new TreeMap<>();
        Map<Integer, Process> processes = new TreeMap<>();
        for (int node : nodes) {
            before.put(node, starts(node));
            processes.put(node, machines.launch(node));
            running.add(node);
        }
        for (int node : nodes) {
            Waiting.until(
                    "node " + node + " has started",
                    Machines.TIMEOUT,
                    () -> {
                        assertThat(processes.get(node).isAlive()).as(errors(node)).isTrue();
                        return starts(node) > before.get(node)
                                && get(node, "/v1/health").has("conditions");
                    },
                    () -> machines.log(node));
        }
    }

    private long starts(int node) throws IOException {
        return machines.count(node, " is up") + machines.count(node, " is in standby");
    }

    /** Starts a node that must stay in standby; returns the reason that its health gives. */
    String standby(int node) throws Exception {
        launch(node);
        return standbyReason(node).orElseThrow();
    }

    /** The same for a node that may halt first, if its peers have not answered in time. */
    String standbyAfterRestart(int node) throws Exception {
        Process process = machines.launch(node);
        running.add(node);
        Waiting.until(
                "node " + node + " halts or is in standby",
                Machines.TIMEOUT,
                () -> !process.isAlive() || standbyReason(node).isPresent(),
                () -> machines.log(node));
        if (process.isAlive()) {
            return standbyReason(node).orElseThrow();
        }
        assertThat(awaitExit(node)).contains("restart this node");
        return standby(node);
    }

    Optional<String> standbyReason(int node) throws Exception {
        return condition(node, "NODE_STANDBY", node)
                .map(each ->
                        each.path("message").asString() + "; " + each.path("remedy").asString());
    }

    String awaitExit(int node) throws Exception {
        assertThat(machines.awaitExit(node)).as("the exit code of node %s", node).isEqualTo(1);
        running.remove(node);
        return errors(node);
    }

    private String errors(int node) throws IOException {
        return Files.readString(machines.file(node, "errors"));
    }

    /** The checksum of each file on a node's disk, and the names of all other entries. */
    String diskContents(int node) throws Exception {
        return run(node, "find disk -type f -exec sha256sum {} + -o -print | sort")
                .orThrow()
                .output();
    }

    String deviceOf(int node) throws IOException {
        Matcher id = DEVICE.matcher(Files.readString(machines.file(node, "disk/ashlar-device")));
        assertThat(id.find()).isTrue();
        return id.group(1);
    }

    /** Leaves empty directories. */
    void erase(int node, String... directories) throws IOException {
        for (String directory : directories) {
            delete(machines.file(node, directory));
            Files.createDirectories(machines.file(node, directory));
        }
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    void awaitHealthy() throws Exception {
        awaitHealthy(3);
    }

    /** Every replica is in sync, and this many voters are up. */
    void awaitHealthy(int voters) throws Exception {
        Waiting.until(
                "the cluster is healthy",
                Machines.TIMEOUT,
                () -> {
                    JsonNode status = get(1, "/v1/status");
                    return status.path("health").asString().equals("HEALTHY")
                            && status.path("nodes")
                                            .valueStream()
                                            .filter(node ->
                                                    node.path("up").asBoolean()
                                                            && node.path("voter").asBoolean())
                                            .count()
                                    == voters;
                },
                () -> machines.asRoot(1, "status").output());
    }

    /** Waits until health has a condition; returns it. */
    JsonNode awaitCondition(String code) throws Exception {
        Waiting.until(
                "health says " + code,
                Machines.TIMEOUT,
                () -> condition(code).isPresent(),
                () -> machines.asRoot(anyNode(), "status").output());
        return condition(code).orElseThrow();
    }

    /** Waits until a node has rejoined, and the cluster's health names its foreign device. */
    void awaitForeign(int node) throws Exception {
        Waiting.until(
                "health names a foreign device of node " + node,
                Machines.TIMEOUT,
                () ->
                        Files.notExists(machines.file(node, "metadata/superseded"))
                                && condition(anyNode(), "DEVICE_FOREIGN", node).isPresent(),
                () -> machines.asRoot(anyNode(), "status").output() + machines.log(node));
    }

    private Optional<JsonNode> condition(String code) throws Exception {
        return conditions(anyNode(), code).findFirst();
    }

    private Optional<JsonNode> condition(int respondent, String code, int subject)
            throws Exception {
        return conditions(respondent, code)
                .filter(each -> each.path("message").asString().contains("node " + subject))
                .findFirst();
    }

    private Stream<JsonNode> conditions(int respondent, String code) throws Exception {
        return get(respondent, "/v1/health")
                .path("conditions")
                .valueStream()
                .filter(each -> each.path("code").asString().equals(code));
    }

    /** Waits until every running node is in touch with a leader. */
    void awaitLeader() throws Exception {
        for (int node : running) {
            Waiting.until(
                    "node " + node + " has a leader",
                    Machines.TIMEOUT,
                    () -> get(node, "/v1/status").path("inTouch").asBoolean(false),
                    () -> machines.log(node));
        }
    }

    JsonNode get(String path) throws Exception {
        return get(anyNode(), path);
    }

    /** Asks an open node directly, which is much cheaper than the command. */
    private JsonNode get(int node, String path) throws Exception {
        if (isSecure) {
            return JsonMapper.shared().readTree(machines.asRoot(node, "api", "GET", path).output());
        }
        InetSocketAddress api = machines.port(node, 7480);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://"
                                                + api.getHostString()
                                                + ":"
                                                + api.getPort()
                                                + path))
                        .timeout(Machines.TIMEOUT)
                        .build();
        return JsonMapper.shared()
                .readTree(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    private int lunOf(String volume) throws Exception {
        String path = "/v1/volumes/" + volume;
        Waiting.until(
                "the node has a leader",
                Machines.TIMEOUT,
                () -> get(anyNode(), path).has("anyHostLun"));
        return get(anyNode(), path).path("anyHostLun").asInt();
    }

    // ---- procedures

    /** Runs the commands under a heading, and returns what they print. */
    String follow(String heading) throws Exception {
        return follow(heading, 3);
    }

    /** The same with another server in the place of node 3. */
    String follow(String heading, int third) throws Exception {
        return follow(heading, third, Map.of(), UnaryOperator.identity());
    }

    /** The same with waits, by the command that they precede. */
    String follow(String heading, Map<String, Wait> waits) throws Exception {
        return follow(heading, 3, waits, UnaryOperator.identity());
    }

    /** The same with another text in the place of one, such as a further option. */
    String follow(String heading, String printed, String typed) throws Exception {
        assertThat(commands(heading)).anyMatch(line -> line.group(1).contains(printed));
        return follow(heading, 3, Map.of(), command -> command.replace(printed, typed));
    }

    /** Wipes the foreign devices of these nodes, once health names them. */
    void wipe(int... nodes) throws Exception {
        for (int node : nodes) {
            awaitForeign(node);
            String command = "replace " + node + " --wipe";
            String refusal = run(1, "ashlar device " + command + " --yes").errors();
            assertThat(refusal).contains("--wipe --accept-loss ");
            String consent = refusal.substring(refusal.indexOf(" --accept-loss ")).stripTrailing();
            follow(WIPE, "replace 2 --wipe --accept-loss db", command + consent);
        }
    }

    /** Recovers on node 1; returns the report. */
    String recover(String options) throws Exception {
        return confirmed(1, "ashlar recovery start --yes " + options);
    }

    /** Returns the report and the error of a recovery on node 1 that must be refused. */
    String refusedRecovery(String options) throws Exception {
        Program.Result result = run(1, "ashlar recovery start --yes " + options);
        System.out.println(result.output() + result.errors());
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        return result.output() + result.errors();
    }

    private String follow(
            String heading, int third, Map<String, Wait> waits, UnaryOperator<String> edit)
            throws Exception {
        List<Matcher> lines = commands(heading);
        assertThat(lines).extracting(line -> line.group(1)).containsAll(waits.keySet());
        StringBuilder output = new StringBuilder();
        for (Matcher line : lines) {
            waits.getOrDefault(line.group(1), () -> {}).run();
            String command = edit.apply(line.group(1)).replace("192.0.2.3", "192.0.2." + third);
            int[] nodes =
                    Stream.of(line.group(2).split(", "))
                            .mapToInt(Integer::parseInt)
                            .map(node -> node == 3 ? third : node)
                            .toArray();
            if (command.equals("systemctl stop ashlar")) {
                machines.stop(IntStream.of(nodes).filter(node -> running.remove(node)).toArray());
            } else if (command.matches(
                    "(systemctl daemon-reload && )?systemctl (start|enable --now) ashlar")) {
                launch(nodes);
            } else if (command.startsWith("ashlar recovery start")) {
                output.append(confirmed(nodes[0], command + " --yes"));
            } else {
                for (int node : nodes) {
                    output.append(confirmed(node, command));
                }
            }
        }
        return output.toString();
    }

    private String confirmed(int node, String command) throws Exception {
        Program.Result result = run(node, command);
        if (result.errors().contains("pass --yes")) { // there is no terminal to ask on
            result = run(node, command + " --yes");
        }
        String output = result.orThrow().output();
        if (command.startsWith("ashlar node token")) {
            token = output.strip();
        } else {
            System.out.print("node " + node + "$ " + command + "\n" + output);
        }
        if (command.startsWith("ashlar recovery start")) {
            awaitLeader();
        }
        return output;
    }

    /** Runs a command as root on a server. */
    Program.Result run(int node, String command) throws Exception {
        return Program.run(Machines.TIMEOUT, environment(node), shell(node, command));
    }

    /** The same without waiting; the caller ends it. */
    Process spawn(int node, String command) throws IOException {
        return Program.start(
                environment(node),
                shell(node, command),
                machines.file(node, "command.output"),
                machines.file(node, "command.errors"));
    }

    private List<String> shell(int node, String command) throws IOException {
        Files.createDirectories(machines.file(node, "disk"));
        String local =
                command.replaceAll("192\\.0\\.2\\.(\\d):/etc/ashlar", "../machine$1/etc")
                        .replace("192.0.2.", NETWORK)
                        .replace("/etc/ashlar", "etc")
                        .replace("/var/lib/ashlar", "metadata")
                        .replace("/srv/ashlar/disk1", "disk")
                        .replace("/srv/ashlar/index", machines.file(node, "index").toString())
                        .replace("TOKEN", token);
        return List.of("sh", "-c", SHELL + local);
    }

    private Map<String, String> environment(int node) {
        return Map.of(
                "ASHLAR", HOME + "/bin/ashlar",
                "ASHLAR_NO_BUILD", "1",
                "XDG_CONFIG_HOME", root.resolve("user").toString(),
                "MACHINE", machines.file(node, "").toString(),
                "OFFSET", Integer.toString(machines.port(node, 0).getPort()));
    }

    private List<Matcher> commands(String heading) throws IOException {
        List<Matcher> commands = procedures().get(heading);
        assertThat(commands).as(heading).isNotEmpty();
        return commands;
    }

    /** The commands of the page, by their heading. They are indented, and output is fenced. */
    Map<String, List<Matcher>> procedures() throws IOException {
        Map<String, List<Matcher>> procedures = new TreeMap<>();
        String heading = "";
        boolean isFenced = false;
        for (String line : Files.readAllLines(HOME.resolve(page))) {
            isFenced ^= line.strip().startsWith("```");
            if (line.startsWith("#")) {
                heading = line.replaceFirst("#+ ", "");
            } else if (line.startsWith("    ") && !isFenced) {
                Matcher command = LINE.matcher(line);
                assertThat(command.matches()).as("says where it runs: %s", line).isTrue();
                procedures.computeIfAbsent(heading, _ -> new ArrayList<>()).add(command);
            }
        }
        return procedures;
    }

    // ---- volumes

    /** Returns what it contains: zeros. */
    byte[] create(String volume, int mebibytes, String... options) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "volume",
                                "create",
                                volume,
                                "--size=" + mebibytes + "MiB",
                                "--any-host"));
        words.addAll(List.of(options));
        machines.asRoot(anyNode(), words.toArray(String[]::new)).orThrow();
        return new byte[mebibytes << 20];
    }

    /** Writes random data at random places of a volume and of its expected contents. */
    void write(String volume, byte[] contents) throws Exception {
        try (MultipathClient host = attach(volume)) {
            for (int i = 0; i < PIECES_PER_WRITE; i++) {
                int offset =
                        i == 0
                                ? contents.length - PIECE_BYTES
                                : random.nextInt((contents.length - PIECE_BYTES) / SECTOR_BYTES)
                                        * SECTOR_BYTES;
                byte[] piece = new byte[PIECE_BYTES];
                random.nextBytes(piece);
                host.write(offset / SECTOR_BYTES, piece);
                System.arraycopy(piece, 0, contents, offset, PIECE_BYTES);
            }
        }
    }

    /** Writes a whole volume, which may fill the disks. */
    void fill(String volume) throws Exception {
        byte[] piece = new byte[PIECE_BYTES];
        random.nextBytes(piece);
        try (MultipathClient host = attach(volume)) {
            for (long block = 0; block < host.blocks(); block += PIECE_BYTES / SECTOR_BYTES) {
                host.write(block, piece);
            }
        }
    }

    void verify(String volume, byte[] contents) throws Exception {
        MessageDigest read = MessageDigest.getInstance("SHA-256");
        try (MultipathClient host = attach(volume)) {
            assertThat(host.blocks() * SECTOR_BYTES)
                    .as("the size of %s", volume)
                    .isEqualTo(contents.length);
            for (long block = 0; block < host.blocks(); block += PIECE_BYTES / SECTOR_BYTES) {
                read.update(host.read(block, PIECE_BYTES / SECTOR_BYTES));
            }
        }
        assertThat(read.digest())
                .as("the checksum of %s", volume)
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(contents));
    }

    /** Whether a host finds a volume at its LUN, as soon as the node accepts logins. */
    boolean isServed(String volume) throws Exception {
        ScsiCommand command = ScsiCommand.readCapacity16(lunOf(volume));
        String target = get(anyNode(), "/v1/status").path("target").asString();
        SessionOptions options = SessionOptions.of(machines.port(anyNode(), 3260), target);
        Waiting.until(
                "the node accepts a login",
                Machines.TIMEOUT,
                () -> {
                    IscsiSession.login(options).close();
                    return true;
                });
        try (IscsiSession session = IscsiSession.login(options)) {
            ScsiResult result = session.execute(command, Machines.TIMEOUT);
            while (!result.isGood() && result.senseKey() == ScsiResult.UNIT_ATTENTION) {
                result = session.execute(command, Machines.TIMEOUT);
            }
            return result.isGood() || result.senseKey() != ScsiResult.ILLEGAL_REQUEST;
        }
    }

    private MultipathClient attach(String volume) throws Exception {
        int lun = lunOf(volume);
        String target = get(anyNode(), "/v1/status").path("target").asString();
        return MultipathClient.open(
                running.stream()
                        .filter(node -> !isWitness(node))
                        .map(node -> SessionOptions.of(machines.port(node, 3260), target))
                        .toList(),
                lun,
                MultipathOptions.DEFAULT.withGiveUp(Duration.ofMinutes(2)));
    }

    private int anyNode() {
        return running.iterator().next();
    }
}
