package io.ashlar.cli.dev;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Waits;
import io.ashlar.cli.setup.NodeJvm;
import io.ashlar.common.files.DurableFile;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One node of a development cluster: its directory and its process.
 *
 * <p>The pid file has the process id and its start time. A signal is sent only if both match, so a
 * reused id is never signalled.
 */
final class DevNode {
    private static final int CONSOLE_LINES = 15;
    private static final int CONSOLE_BYTES_MAX = 16 << 10;

    /** Field indexes in /proc/PID/stat after the command name; the state is field 0. */
    private static final int THREADS_AFTER_NAME = 17;

    private static final int START_TIME_AFTER_NAME = 19;

    private final DevSettings settings;
    private final int number;
    private final Path directory;

    DevNode(DevSettings settings, Path clusterDirectory, int number) {
        this.settings = settings;
        this.number = number;
        this.directory = clusterDirectory.toAbsolutePath().resolve("node" + number);
    }

    int number() {
        return number;
    }

    private DevLayout layout() {
        return DevLayout.read(directory.resolveSibling(""));
    }

    boolean isWitness() {
        return layout().isWitness(number);
    }

    Path log() {
        return directory.resolve("node.log");
    }

    private Path console() {
        return directory.resolve("console.log");
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    /** A marker file: the node was registered, so its absence from the cluster means removal. */
    private Path joined() {
        return directory.resolve("joined");
    }

    private Path removed() {
        return directory.resolve("removed");
    }

    /** Whether it was removed from the cluster, which then rejects it. */
    boolean isRemoved() {
        return Files.exists(removed());
    }

    /**
     * Records whether it is registered. A view from before it joined does not count: a node that
     * has just started shows such views while it replays its log.
     *
     * @param index the view's log index
     */
    void noteKnown(boolean isKnown, long index) {
        Path note = isKnown ? joined() : removed();
        if (!Files.exists(directory)) {
            return;
        }
        try {
            if (isKnown && isRemoved() && indexIn(removed()).orElse(index) < index) {
                Files.delete(removed()); // the view that lacked it was an old one
            }
            if (!Files.exists(note) && (isKnown || hadJoinedBy(index))) {
                DurableFile.write(
                        note,
                        Long.toString(index).getBytes(StandardCharsets.US_ASCII),
                        DurableFile.PUBLIC);
            }
        } catch (IOException e) {
            throw CliException.failed(note + " cannot be written: " + e.getMessage());
        }
    }

    private boolean hadJoinedBy(long index) throws IOException {
        return Files.exists(joined()) && indexIn(joined()).orElse(0) <= index;
    }

    /** Earlier releases left the markers empty. */
    private static OptionalLong indexIn(Path marker) throws IOException {
        String noted = Files.readString(marker).strip();
        return noted.matches("[0-9]{1,18}")
                ? OptionalLong.of(Long.parseLong(noted))
                : OptionalLong.empty();
    }

    /**
     * Creates missing directories, and rewrites the configuration.
     *
     * @param bootstrap whether the cluster may still be bootstrapped. Afterwards, a node with an
     *     empty directory has lost its Raft state and must not vote again
     */
    void prepare(boolean bootstrap) throws IOException {
        Files.createDirectories(directory.resolve("metadata"));
        for (Path data : dataDirectories()) {
            Files.createDirectories(data);
        }
        Files.createDirectories(directory.resolve("tmp"));
        String security = new DevSecurity(directory.resolveSibling(""), settings).section();
        var overrides = new DevOverrides(directory.resolveSibling(""));
        String transport = overrides.read(DevOverrides.TRANSPORT);
        String loops = overrides.read(DevOverrides.EVENT_LOOPS);
        Files.writeString(
                directory.resolve("node.yaml"),
                configuration(bootstrap) + loops + nbdPort() + transport + security);
    }

    /** Its current data directories, one per device. */
    private List<Path> dataDirectories() {
        return IntStream.rangeClosed(1, devices())
                .mapToObj(device -> data(device, newestGeneration(device)))
                .toList();
    }

    private int devices() {
        return isWitness() ? 0 : settings.devices();
    }

    private int newestGeneration(int device) {
        int generation = 1;
        while (Files.isDirectory(data(device, generation + 1))) {
            generation++;
        }
        return generation;
    }

    private Path data(int device, int generation) {
        String name = device == 1 ? "data" : "data" + device;
        return directory.resolve(generation == 1 ? name : name + "-" + generation);
    }

    /**
     * Deletes the contents of its devices, as if the disks were lost, and assigns new directories,
     * because a node treats an emptied one as an unmounted disk. Its Raft state is kept.
     */
    void wipe() throws IOException {
        for (int device = 1; device <= devices(); device++) {
            int generation = newestGeneration(device);
            Path lost = data(device, generation);
            Path replacement = Files.createDirectories(data(device, generation + 1));
            for (String marker : replacementMarkers(lost)) {
                Files.writeString(replacement.resolve(marker), "");
            }
            try (Stream<Path> files = Files.walk(lost)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    if (!file.equals(lost)) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    /** The marker files that confirm a directory as the replacement of this one. */
    private static List<String> replacementMarkers(Path lost) throws IOException {
        Path identity = lost.resolve("ashlar-device");
        if (Files.exists(identity)) {
            return Files.readAllLines(identity, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.matches("device [-0-9a-f]+"))
                    .map(line -> line.replace("device ", "replaces-"))
                    .toList();
        }
        try (Stream<Path> files = Files.list(lost)) { // wiped before, and not started since
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("replaces-"))
                    .toList();
        }
    }

    private String configuration(boolean bootstrap) {
        String size =
                settings.deviceSize().isEmpty()
                        ? ""
                        : "deviceBytes: " + settings.deviceSize() + ", ";
        StringBuilder voters = new StringBuilder();
        for (int node = 1; node <= settings.nodes(); node++) {
            voters.append("  - {node: ")
                    .append(node)
                    .append(", raft: '")
                    .append(settings.at(node, DevSettings.RAFT_PORT))
                    .append("'}\n");
        }
        return """
        # Written by 'ashlar dev' at every start.
        cluster: %s
        node: %s
        failureDomain: host-%s
        addresses:
          data: '%s'
          liveness: '%s'
          raft: '%s'
          api: '%s'
        %svoters:
        %sbootstrap: %s
        metadataDirectory: metadata
        %slog: {file: node.log, level: info}
        limits: {%sdeviceReserveBytes: 256MiB, memtableBytes: 32MiB, blockCacheBytes: 32MiB}
        """
                .formatted(
                        settings.cluster(),
                        number,
                        number,
                        settings.at(number, DevSettings.DATA_PORT),
                        settings.at(number, DevSettings.LIVENESS_PORT),
                        settings.at(number, DevSettings.RAFT_PORT),
                        settings.at(number, DevSettings.API_PORT),
                        isWitness() ? "" : portals(),
                        voters,
                        bootstrap,
                        isWitness() ? "witness: true\n" : storage(),
                        size);
    }

    private String portals() {
        return "  iscsi: '%s'\n".formatted(settings.at(number, DevSettings.ISCSI_PORT))
                + nvmeAddresses();
    }

    private String storage() {
        List<String> disks =
                dataDirectories().stream().map(data -> data.getFileName().toString()).toList();
        return "dataDirectories: [%s]\nkeyFile: ../%s\n"
                        .formatted(String.join(", ", disks), DevCluster.KEYS)
                + layout().section(number, disks);
    }

    /** The NVMe lines of the configuration; none if one of the ports is in use. */
    private String nvmeAddresses() {
        for (int port : new int[] {DevSettings.NVME_PORT, DevSettings.NVME_DISCOVERY_PORT}) {
            if (process().isEmpty() && isTaken(port + settings.portOffset())) {
                System.err.printf(
                        "ashlar: warning: node %s starts without NVMe/TCP: %s is in use%n",
                        number, settings.at(number, port));
                return "";
            }
        }
        return "  nvme: '%s'\n  nvmeDiscovery: '%s'\n"
                .formatted(
                        settings.at(number, DevSettings.NVME_PORT),
                        settings.at(number, DevSettings.NVME_DISCOVERY_PORT));
    }

    /** The NBD line of the configuration; none if the port is not available. */
    private String nbdPort() {
        int port = DevSettings.NBD_PORT + settings.portOffset();
        return isWitness() || port > 0xFFFF || (process().isEmpty() && isTaken(port))
                ? ""
                : "nbdPort: " + port + "\n";
    }

    private boolean isTaken(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(settings.addressOf(number), port));
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether it was started with NVMe/TCP. */
    boolean servesNvme() {
        try {
            return Files.readString(directory.resolve("node.yaml")).contains("nvmeDiscovery");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Starts the process in its own session, so that Ctrl-C does not reach it and the command can
     * stop the nodes gracefully.
     *
     * @param serverHeap such as 768m; a witness has its own
     * @param jvmOptions additional JVM options
     */
    void start(String serverHeap, List<String> jvmOptions) throws IOException {
        String heap = isWitness() ? NodeJvm.WITNESS_HEAP : serverHeap;
        if (process().isPresent()) {
            return;
        }
        List<String> options = new ArrayList<>();
        options.add("-XX:ErrorFile=" + directory.resolve("hs_err_pid%p.log"));
        options.add("-Djava.io.tmpdir=" + directory.resolve("tmp"));
        options.add("-Dashlar.development=true");
        if (!NodeJvm.isLarge(heap)) { // the cache is made with a small heap
            startCache().ifPresent(cache -> options.add("-XX:AOTCache=" + cache));
        }
        options.addAll(jvmOptions);
        List<String> line = new ArrayList<>(List.of("setsid"));
        line.addAll(NodeJvm.node(directory.resolve("node.yaml"), heap, options));

        ProcessBuilder builder = new ProcessBuilder(line);
        builder.directory(directory.toFile());
        builder.environment().put("LC_ALL", "C.UTF-8"); // otherwise non-ASCII file names fail
        builder.redirectInput(new File("/dev/null"));
        builder.redirectErrorStream(true);
        builder.redirectOutput(console().toFile());
        Process process = builder.start();
        long startTime = startTime(process.pid()).orElse(-1L);
        Files.writeString(pidFile(), process.pid() + " " + startTime + "\n");
    }

    /** The node's AOT cache, if {@code bin/ashlar} created one. */
    private static Optional<Path> startCache() throws IOException {
        String name = System.getProperty("ashlar.nodeCache", "");
        Path cache = Path.of(name).toAbsolutePath();
        return !name.isEmpty() && Files.isRegularFile(cache) && Files.size(cache) > 0
                ? Optional.of(cache)
                : Optional.empty();
    }

    /** Its process id, if it is running. */
    Optional<Long> process() {
        try {
            String[] parts = Files.readString(pidFile()).trim().split(" ", -1);
            if (parts.length != 2) {
                return Optional.empty();
            }
            long pid = Long.parseLong(parts[0]);
            long startTime = Long.parseLong(parts[1]);
            return startTime(pid).filter(t -> t == startTime).map(_ -> pid);
        } catch (NoSuchFileException | NumberFormatException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw CliException.failed(pidFile() + " cannot be read: " + e.getMessage());
        }
    }

    /** A process's start time in clock ticks; empty if it has exited. */
    private static Optional<Long> startTime(long pid) {
        try {
            return startTime(
                    Files.readString(
                            Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Parses a /proc/PID/stat line. A killed process counts as running while it is a zombie with
     * threads, because it still holds its memory and files.
     */
    static Optional<Long> startTime(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        boolean isZombie = fields[0].equals("Z") || fields[0].equals("X");
        return isZombie && Integer.parseInt(fields[THREADS_AFTER_NAME]) <= 1
                ? Optional.empty()
                : Optional.of(Long.parseLong(fields[START_TIME_AFTER_NAME]));
    }

    /**
     * Sends a signal.
     *
     * @param signal such as TERM, KILL, STOP, CONT
     * @return false if it does not run
     */
    boolean signal(String signal) {
        Optional<Long> pid = process();
        if (pid.isEmpty()) {
            return false;
        }
        try {
            Process kill =
                    new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid.get())
                            .redirectErrorStream(true)
                            .start();
            if (kill.waitFor() != 0 && process().isPresent()) {
                throw CliException.failed(
                        "node "
                                + number
                                + " (process "
                                + pid.get()
                                + ") could not be sent SIG"
                                + signal
                                + "; is it another user's?");
            }
            return true;
        } catch (IOException e) {
            throw CliException.failed("no signal could be sent: " + e.getMessage());
        } catch (InterruptedException e) {
            throw Waits.interrupted();
        }
    }

    /** Waits for the process to exit; false on a timeout. */
    boolean awaitEnd(int seconds) {
        return Waits.until(seconds, () -> process().isEmpty());
    }

    /** The end of its console log, for an error message. */
    String logTail() {
        try (RandomAccessFile file = new RandomAccessFile(console().toFile(), "r")) {
            int length = (int) Math.min(file.length(), CONSOLE_BYTES_MAX);
            byte[] bytes = new byte[length];
            file.seek(file.length() - length);
            file.readFully(bytes);
            List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return String.join(
                    "\n", lines.subList(Math.max(0, lines.size() - CONSOLE_LINES), lines.size()));
        } catch (IOException e) {
            return "(it wrote nothing)";
        }
    }
}
