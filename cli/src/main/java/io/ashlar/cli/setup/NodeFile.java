package io.ashlar.cli.setup;

import io.ashlar.cli.CliException;
import io.ashlar.common.Reason;
import io.ashlar.common.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The parts of a node's configuration that commands need. The node itself checks all of it. */
public final class NodeFile {
    static final String NAME = "node.yaml";
    static final String DEFAULT_PATH = "/etc/ashlar/" + NAME;

    private static final long BYTES_MAX = 1 << 20;

    private final Path file;
    private final JsonNode root;

    private NodeFile(Path file, JsonNode root) {
        this.file = file.toAbsolutePath();
        this.root = root;
    }

    static NodeFile read(Path file) {
        String problem;
        try {
            if (Files.size(file) <= BYTES_MAX) {
                String text = SavedText.decode(Files.readAllBytes(file));
                return new NodeFile(file, YAMLMapper.builder().build().readTree(text));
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
    static Optional<NodeFile> readIfPossible(Path file) {
        try {
            return Files.isReadable(file) ? Optional.of(read(file)) : Optional.empty();
        } catch (CliException _) {
            return Optional.empty();
        }
    }

    /** The address of the API of the node that is configured on this machine, if one is. */
    public static Optional<String> localApi() {
        return readIfPossible(Path.of(DEFAULT_PATH))
                .map(node -> node.root.at("/addresses/api"))
                .filter(JsonNode::isString)
                .map(JsonNode::asString);
    }

    String cluster() {
        return text(root.path("cluster"), "cluster");
    }

    String api() {
        return text(root.at("/addresses/api"), "addresses.api");
    }

    /** Raft addresses by node id. */
    SortedMap<Integer, String> voters() {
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
    Optional<String> keyFileName() {
        JsonNode name = root.path("keyFile");
        return name.isString()
                ? Optional.of(name.asString().replaceFirst(".*/", ""))
                : Optional.empty();
    }

    /** Empty if they are malformed. */
    List<Path> dataDirectories() {
        try {
            return root.path("dataDirectories")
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
