package io.ashlar.cli.dev;

import io.ashlar.cli.common.CliException;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A development cluster's settings, stored in its directory for restarts.
 *
 * @param version of this format
 * @param cluster its id
 * @param nodes the 1, 3 or 5 initial nodes, which vote
 * @param added the number of further nodes
 * @param address of the first node; the others have consecutive ones
 * @param portOffset added to every standard port
 * @param devices per node
 * @param deviceSize maximum size of a device; empty for no limit
 */
record DevSettings(
        int version,
        UUID cluster,
        int nodes,
        int added,
        String address,
        int portOffset,
        int devices,
        String deviceSize) {
    static final int VERSION = 2;
    static final String ADDRESS_DEFAULT = "127.0.0.1";

    static final int ISCSI_PORT = 3260;
    static final int DATA_PORT = 7460;
    static final int LIVENESS_PORT = 7461;
    static final int RAFT_PORT = 7462;
    static final int API_PORT = 7480;
    static final int NBD_PORT = 10809;
    static final int NVME_PORT = 4420;
    static final int NVME_DISCOVERY_PORT = 8009;

    private static final String FILE = "cluster.json";
    private static final JsonMapper MAPPER =
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    /** Whether the directory has a cluster. */
    static boolean exist(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    static DevSettings read(Path directory) {
        Path file = directory.resolve(FILE);
        if (!exist(directory)) {
            throw CliException.failed(
                    "there is no development cluster in "
                            + directory
                            + "; start one with 'ashlar dev', or name another --dir");
        }
        try {
            DevSettings settings = MAPPER.readValue(Files.readAllBytes(file), DevSettings.class);
            if (settings.version() != VERSION) {
                throw CliException.failed(
                        file
                                + " has version "
                                + settings.version()
                                + ", this 'ashlar' knows "
                                + VERSION
                                + "; use the 'ashlar' that made it");
            }
            return settings;
        } catch (IOException | JacksonException e) {
            throw CliException.failed(file + " cannot be read: " + e.getMessage() + "; restore it");
        }
    }

    void write(Path directory) throws IOException {
        byte[] json = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
        DurableFile.write(directory.resolve(FILE), json, DurableFile.PUBLIC);
    }

    /** The number of nodes, voting or not. */
    int total() {
        return nodes + added;
    }

    DevSettings withOneMore() {
        return new DevSettings(
                version, cluster, nodes, added + 1, address, portOffset, devices, deviceSize);
    }

    /** IP address of a node, counted from 1. */
    String addressOf(int node) {
        int dot = address.lastIndexOf('.');
        int last = Integer.parseInt(address.substring(dot + 1)) + node - 1;
        return address.substring(0, dot + 1) + last;
    }

    String at(int node, int port) {
        return addressOf(node) + ":" + (port + portOffset);
    }

    /** The API URLs of all nodes. */
    String apiUrls() {
        return IntStream.rangeClosed(1, total())
                .mapToObj(node -> "http://" + at(node, API_PORT))
                .collect(Collectors.joining(","));
    }

    InetSocketAddress socket(int node, int port) {
        return new InetSocketAddress(addressOf(node), port + portOffset);
    }
}
