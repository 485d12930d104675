package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.preflight.Finding;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.StringNode;

/**
 * Checks this machine, then writes what a new node needs. The configuration comes last, so a set-up
 * that failed can be run again.
 */
final class NodeSetup {
    private static final String KEY_FILE = "cluster.keys";
    private static final String SERVICE_USER = "ashlar";
    private static final Path UNIT = Path.of("/lib/systemd/system/ashlar.service");

    /** In the metadata directory; see docs/install.md, "Bootstrap". */
    private static final String BOOTSTRAP_MARKER = "bootstrap";

    /**
     * The node's place in its cluster.
     *
     * @param voters Raft addresses by node id
     */
    record Membership(String cluster, int node, SortedMap<Integer, String> voters) {}

    /** Makes the key file, and the credentials of a secure node. Called after the checks. */
    interface Keys {
        Optional<TlsFiles> writeTo(Path keyFile) throws IOException;
    }

    /** Tells a node that it is to rejoin. */
    interface RejoinMarker {
        void writeTo(Path metadataDirectory) throws IOException;
    }

    private final Optional<RejoinMarker> rejoin;
    private final SetupOptions options;
    private final Path configuration;
    private final Path metadata;
    private final List<Path> disks;
    private final Invocation invocation;

    /** Refuses a machine that has a node already. */
    NodeSetup(SetupOptions options, Invocation invocation) {
        this(options, invocation, Optional.empty());
    }

    /** With a marker, the node is in its cluster already, and may have its disks. */
    NodeSetup(SetupOptions options, Invocation invocation, Optional<RejoinMarker> rejoin) {
        options.checkRole(invocation);
        this.rejoin = rejoin;
        this.options = options;
        this.configuration = absolute(options.configuration);
        this.metadata = absolute(options.metadataDirectory);
        this.disks = options.dataDirectories.stream().map(NodeSetup::absolute).toList();
        this.invocation = invocation;
        if (Files.exists(configuration)) {
            throw CliException.failed(
                    configuration
                            + " exists, so this machine has a node already; edit that file to"
                            + " change the node");
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    Path directory() {
        return configuration.resolveSibling("");
    }

    Path keyFile() {
        return configuration.resolveSibling(KEY_FILE);
    }

    private TlsDirectory tlsDirectory() {
        return new TlsDirectory(configuration.resolveSibling(TlsFiles.DIRECTORY));
    }

    /** Whether the files were written; they are not in a dry run. */
    boolean run(Membership membership, boolean isSecure, Keys keys) {
        String text = text(membership) + "security: " + security(isSecure) + "\n";
        try {
            check(text);
            checkWritable(isSecure);
            if (options.isDryRun) {
                invocation.write(text);
            } else {
                write(text, membership, keys);
            }
        } catch (IOException e) {
            throw CliException.failed(
                    "the node cannot be set up: %s (%s); run this as root, or choose other places with --config and --metadata"
                            .formatted(e.getMessage(), Reason.of(e)));
        }
        return !options.isDryRun;
    }

    private String text(Membership membership) {
        InetAddress own = options.address;

        List<String> lines = new ArrayList<>();
        lines.add("cluster: " + membership.cluster);
        lines.add("node: " + membership.node);
        String domain = options.failureDomain;
        lines.add("failureDomain: " + quoted(domain == null ? "host-" + membership.node : domain));
        if (options.site != null) {
            lines.add("site: " + quoted(options.site));
        }
        lines.add("addresses:");
        if (!options.isWitness) {
            addPortals(lines);
        }
        lines.add("  data: " + quoted(options.at(own, NodePort.DATA)));
        lines.add("  liveness: " + quoted(options.at(own, NodePort.LIVENESS)));
        lines.add("  raft: " + quoted(options.at(own, NodePort.RAFT)));
        lines.add("  api: " + quoted(options.at(own, NodePort.API)));
        lines.add("voters:");
        membership.voters.forEach(
                (node, raft) -> lines.add("  - {node: " + node + ", raft: " + quoted(raft) + "}"));
        lines.add("metadataDirectory: " + quoted(metadata));
        if (options.isWitness) {
            lines.add("witness: true");
        } else {
            lines.add(
                    disks.stream()
                            .map(NodeSetup::quoted)
                            .collect(Collectors.joining(", ", "dataDirectories: [", "]")));
            lines.add("keyFile: " + KEY_FILE);
        }
        addByDisk(lines, "deviceClasses", options.deviceClasses, name -> name);
        addByDisk(lines, "indexDirectories", options.indexDirectories, NodeSetup::absolute);
        return String.join("\n", lines) + "\n";
    }

    private void addPortals(List<String> lines) {
        lines.add("  iscsi: " + portals(NodePort.ISCSI));
        lines.add("  nvme: " + portals(NodePort.NVME));
        lines.add("  nvmeDiscovery: " + portals(NodePort.NVME_DISCOVERY));
        if (!options.rdmaAddresses.isEmpty()) {
            lines.add(
                    "  nvmeRdma: "
                            + oneOrList(options.portals(options.rdmaAddresses, NodePort.NVME)));
        }
    }

    private static <T> void addByDisk(
            List<String> lines, String key, Map<Path, T> values, UnaryOperator<T> normalize) {
        if (!values.isEmpty()) {
            lines.add(
                    values.entrySet().stream()
                            .map(entry ->
                                    quoted(absolute(entry.getKey()))
                                            + ": "
                                            + quoted(normalize.apply(entry.getValue())))
                            .collect(Collectors.joining(", ", key + ": {", "}")));
        }
    }

    /** The data and index directories. */
    private List<Path> storage() {
        return Stream.concat(
                        disks.stream(),
                        options.indexDirectories.values().stream().map(NodeSetup::absolute))
                .distinct()
                .toList();
    }

    private String security(boolean isSecure) {
        String encryption = options.isDataInTheClear ? ", encryptData: false" : "";
        return isSecure ? "{directory: " + TlsFiles.DIRECTORY + encryption + "}" : "none";
    }

    private String portals(NodePort port) {
        return oneOrList(options.portals(port));
    }

    private static String oneOrList(List<String> addresses) {
        List<String> portals = addresses.stream().map(NodeSetup::quoted).toList();
        return portals.size() == 1 ? portals.getFirst() : "[" + String.join(", ", portals) + "]";
    }

    /** A JSON string is also a YAML string. */
    private static String quoted(Object value) {
        return StringNode.valueOf(value.toString()).toString();
    }

    /** The node's own code does the checks, in a process of its own. */
    private void check(String text) throws IOException {
        boolean isMetadataNew = !Files.exists(metadata);
        Files.createDirectories(metadata);
        Path draft = Files.createTempFile("ashlar-node", ".yaml");
        try {
            Files.writeString(draft, text);
            List<String> warnings = runCheck(draft);
            if (isService(configuration)) {
                checkServiceAccess();
            }
            warnings.forEach(invocation::warn);
            if (!options.isWitness) {
                HeapSize.forDisks(disks).warning().ifPresent(invocation::warn);
            }
        } finally {
            Files.delete(draft);
            if (isMetadataNew) {
                Files.delete(metadata);
            }
        }
    }

    /** Returns its warnings. */
    private List<String> runCheck(Path draft) throws IOException {
        CheckProcess check = CheckProcess.run(NodeJvm.check(draft, rejoin.isPresent()));
        String findings = check.output().replace(draft + ": ", "");
        if (check.exitCode() != 0) {
            throw CliException.failed(findings.strip());
        }
        return findings.lines().toList();
    }

    private void checkServiceAccess() {
        ServiceUnit unit = ServiceUnit.installed();
        List<String> problems =
                Stream.concat(Stream.of(metadata), storage().stream())
                        .flatMap(directory -> unit.obstacle(directory, false).stream())
                        .map(Finding::line)
                        .toList();
        if (!problems.isEmpty()) {
            throw CliException.failed(String.join("\n", problems));
        }
    }

    private void checkWritable(boolean isSecure) {
        WriteCheck.check(List.of(configuration, keyFile(), metadata.resolve(BOOTSTRAP_MARKER)));
        if (isSecure) {
            WriteCheck.check(TlsFiles.files(tlsDirectory(), metadata));
        }
    }

    private void write(String text, Membership membership, Keys keys) throws IOException {
        FileOwners.createReadableDirectories(directory());
        Files.createDirectories(metadata);
        if (isService(configuration)) {
            prepareService();
        }
        // This uses up a join token, so whatever else can fail comes before it.
        Optional<TlsFiles> tls = keys.writeTo(keyFile());
        if (rejoin.isPresent()) {
            rejoin.get().writeTo(metadata);
        } else if (membership.voters.containsKey(membership.node)) {
            DurableFile.write(metadata.resolve(BOOTSTRAP_MARKER), new byte[0], DurableFile.PUBLIC);
        }
        FileOwners.giveToNode(metadata, List.of(keyFile(), metadata.resolve(BOOTSTRAP_MARKER)));
        if (rejoin.isPresent()) {
            FileOwners.followMetadataDirectory(metadata, storage());
        }
        if (tls.isPresent()) {
            tls.get().write(tlsDirectory(), metadata);
        }
        DurableFile.write(configuration, text.getBytes(StandardCharsets.UTF_8), DurableFile.PUBLIC);
        PrintWriter out = invocation.out();
        out.printf(
                "wrote %s: node %s of cluster %s%n",
                configuration, membership.node, membership.cluster);
        out.printf("Start the node:%n  %s%n", startCommand(configuration));
    }

    static boolean isService(Path configuration) {
        return configuration.equals(Path.of(NodeFile.DEFAULT_PATH)) && Files.exists(UNIT);
    }

    static String startCommand(Path configuration) {
        return isService(configuration)
                ? "systemctl daemon-reload && systemctl enable --now ashlar"
                : "ashlar node run --config " + configuration;
    }

    static UserPrincipal serviceUser() throws IOException {
        try {
            return UNIT.getFileSystem()
                    .getUserPrincipalLookupService()
                    .lookupPrincipalByName(SERVICE_USER);
        } catch (UserPrincipalNotFoundException e) {
            throw CliException.failed(
                    "there is no user " + SERVICE_USER + "; reinstall the package");
        }
    }

    /** Gives the package's user its directories, and has the unit wait for the disks. */
    private void prepareService() throws IOException {
        UserPrincipal user = serviceUser();
        List<Path> directories = new ArrayList<>(storage());
        directories.add(metadata);
        for (Path directory : directories) {
            Files.setOwner(directory, user);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        }
        MountDependencies.install(metadata, storage());
    }
}
