package io.ashlar.cli.client;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.ByteSize;
import io.ashlar.common.HostPort;
import io.ashlar.common.Reason;
import io.ashlar.common.files.SavedText;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialFile;
import io.ashlar.security.Secrets;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The parts of a node's configuration that commands need. The node itself checks all of it. */
public final class NodeFile {
    public static final String NAME = "node.yaml";
    public static final String DEFAULT_PATH = "/etc/ashlar/" + NAME;

    private static final long BYTES_MAX = 1 << 20;

    private final Path file;
    private final String text;
    private final JsonNode root;

    private NodeFile(Path file, String text) {
        this.file = file.toAbsolutePath();
        this.text = text;
        this.root = YAMLMapper.builder().build().readTree(text);
    }

    public static NodeFile read(Path file) {
        String problem;
        try {
            if (Files.size(file) <= BYTES_MAX) {
                return new NodeFile(file, SavedText.decode(Files.readAllBytes(file)));
            }
            problem = "is too large";
        } catch (IOException e) {
            problem = "cannot be read (" + Reason.of(e) + ")";
        } catch (JacksonException e) {
            problem = "is not YAML";
        }
        throw CliException.failed(file + " " + problem + "; name a node's " + NAME);
    }

    /** Empty if the file is missing or unreadable. */
    public static Optional<NodeFile> readIfPossible(Path file) {
        try {
            return Files.isReadable(file) ? Optional.of(read(file)) : Optional.empty();
        } catch (CliException _) {
            return Optional.empty();
        }
    }

    /** The node that is configured on this machine, if one is. */
    public static Optional<NodeFile> ofThisMachine() {
        return readIfPossible(Path.of(DEFAULT_PATH));
    }

    public String cluster() {
        return text(root.path("cluster"), "cluster");
    }

    public UUID clusterId() {
        try {
            return UUID.fromString(cluster());
        } catch (IllegalArgumentException _) {
            throw CliException.failed(file + ": 'cluster' is not a UUID; correct it");
        }
    }

    public String api() {
        return text(root.at("/addresses/api"), "addresses.api");
    }

    /** Empty if it is missing. */
    public Optional<String> findApi() {
        return Optional.ofNullable(root.at("/addresses/api").stringValue(null));
    }

    /** The API's IP address, without port and brackets. */
    public String apiHost() {
        return api().replaceAll("^\\[|]?:[0-9]+$", "");
    }

    public int node() {
        int node = root.path("node").asInt(0);
        if (node == 0) {
            throw missing("node");
        }
        return node;
    }

    public Path metadataDirectory() {
        return path(root.path("metadataDirectory"), "metadataDirectory");
    }

    public boolean isWitness() {
        return root.path("witness").asString("").strip().matches("(?i)true|yes|on");
    }

    public boolean isSecure() {
        return root.path("security").isObject();
    }

    /** Empty if the node is open. */
    public Optional<TlsDirectory> tlsDirectory() {
        return isSecure()
                ? Optional.of(
                        new TlsDirectory(
                                path(root.at("/security/directory"), "security.directory")))
                : Optional.empty();
    }

    /** Additional names for its certificate. */
    public List<String> certificateNames() {
        return root.at("/security/names").valueStream().map(name -> name.asString("")).toList();
    }

    /** With the node's admin token; empty if the node is open. */
    public Optional<Credentials> localCredentials() {
        return tlsDirectory()
                .map(tls ->
                        new Credentials(
                                ClusterTrust.of(tls.readCa()),
                                CredentialFile.read(
                                        localTokenFile(),
                                        Secrets::parseApiToken,
                                        "run this as root, after the node has started")));
    }

    /** Like {@link #localCredentials}, but without the token if the user cannot read it. */
    public Optional<Credentials> readableCredentials() {
        Optional<TlsDirectory> tls = tlsDirectory().filter(each -> Files.isReadable(each.caFile()));
        return tls.isPresent() && Files.isReadable(localTokenFile())
                ? localCredentials()
                : tls.map(each -> new Credentials(ClusterTrust.of(each.readCa()), ""));
    }

    private Path localTokenFile() {
        return metadataDirectory().resolve(TlsDirectory.LOCAL_TOKEN_FILE);
    }

    /** The whole file. */
    public String text() {
        return text;
    }

    /** Whether another text configures the same, except that it has TLS. */
    public boolean isSameWithTls(String other) {
        try {
            return new NodeFile(file, other).root instanceof ObjectNode changed
                    && root.deepCopy() instanceof ObjectNode original
                    && changed.path("security").isObject()
                    && changed.without("security").equals(original.without("security"));
        } catch (JacksonException _) {
            return false;
        }
    }

    private Path path(JsonNode value, String key) {
        try {
            return file.resolveSibling(text(value, key));
        } catch (InvalidPathException _) {
            throw missing(key);
        }
    }

    /** Raft addresses by node id. */
    public SortedMap<Integer, String> voters() {
        SortedMap<Integer, String> voters = new TreeMap<>();
        for (JsonNode voter : root.path("voters")) {
            voters.put(voter.path("node").asInt(0), text(voter.path("raft"), "voters.raft"));
        }
        if (voters.isEmpty()) {
            throw missing("voters");
        }
        return voters;
    }

    /** The name of the key file, without its directory; empty if the node has none. */
    public Optional<String> keyFileName() {
        JsonNode name = root.path("keyFile");
        return name.isString()
                ? Optional.of(name.asString().replaceFirst(".*/", ""))
                : Optional.empty();
    }

    public Optional<Path> keyFile() {
        JsonNode name = root.path("keyFile");
        return name.isString() ? Optional.of(path(name, "keyFile")) : Optional.empty();
    }

    /** Whether its {@code keyFile} is this existing file. */
    public boolean hasKeyFile(Path keyFile) throws IOException {
        Optional<Path> own = keyFile().filter(Files::exists);
        return own.isPresent() && Files.isSameFile(own.get(), keyFile);
    }

    /** The addresses that are configured for a port; the node's defaults are added. */
    public List<HostPort> addresses(NodePort port) {
        JsonNode value = root.path("addresses").path(port.key());
        if (port == NodePort.NBD) {
            int number = root.path("nbdPort").asInt(0);
            return number == 0 ? List.of() : List.of(new HostPort(apiHost(), number));
        }
        if (port == NodePort.NVME_DISCOVERY && value.isMissingNode()) {
            return addresses(NodePort.NVME).stream()
                    .map(portal -> new HostPort(portal.host(), port.number()))
                    .distinct()
                    .toList();
        }
        try {
            return (value.isArray() ? value.valueStream() : Stream.of(value))
                    .filter(JsonNode::isString)
                    .map(each -> HostPort.parse(each.asString().strip(), port.number()))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw CliException.failed(file + ": addresses." + port.key() + ": " + e.getMessage());
        }
    }

    /** Empty if they are malformed. */
    public List<Path> dataDirectories() {
        return paths("dataDirectories");
    }

    /** Empty if they are malformed. */
    public List<Path> indexDirectories() {
        return paths("indexDirectories").stream().distinct().toList();
    }

    /** The data and index directories. */
    public List<Path> storage() {
        return Stream.concat(dataDirectories().stream(), indexDirectories().stream()).toList();
    }

    /** A size under {@code limits}. */
    public long limitBytes(String key, long absent) {
        JsonNode value = root.path("limits").path(key);
        try {
            return value.isMissingNode() || value.isNull()
                    ? absent
                    : ByteSize.parse(value.asString(""));
        } catch (IllegalArgumentException e) {
            throw CliException.failed(file + ": limits." + key + ": " + e.getMessage());
        }
    }

    private List<Path> paths(String key) {
        try {
            return root.path(key)
                    .valueStream()
                    .filter(JsonNode::isString)
                    .map(each -> file.resolveSibling(each.asString()))
                    .toList();
        } catch (InvalidPathException _) {
            return List.of();
        }
    }

    private String text(JsonNode value, String key) {
        if (!value.isString()) {
            throw missing(key);
        }
        return value.asString();
    }

    private CliException missing(String key) {
        return CliException.failed(file + " has no '" + key + "'; name a node's " + NAME);
    }
}
