package io.ashlar.cli.dev;

import io.ashlar.cli.common.CliException;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The witness, sites and device classes of a development cluster, stored in its directory.
 *
 * @param witness the id of the node that only votes; 0 for none
 * @param sites none or two, to which the servers are assigned alternately
 * @param deviceClasses of each server's devices, in their order; empty to detect them
 */
record DevLayout(int witness, List<String> sites, List<String> deviceClasses) {
    static final DevLayout NONE = new DevLayout(0, List.of(), List.of());
    private static final String FILE = "layout.json";
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /** The options of {@code ashlar dev}. */
    static final class Options {
        @Option(
                names = "--witness",
                description = "The last voter is a witness. With 3 nodes, that leaves two servers.")
        private boolean hasWitness;

        @Option(
                names = "--sites",
                paramLabel = "A,B",
                split = ",",
                description =
                        "Two sites, to which the servers are assigned alternately, and a witness in neither. 5 nodes give each site two replicas.")
        private List<String> sites = new ArrayList<>();

        @Option(
                names = "--device-classes",
                paramLabel = "CLASS",
                split = ",",
                description =
                        "The class of each of a node's --devices, such as ssd,hdd; default: detected.")
        private List<String> deviceClasses = new ArrayList<>();

        /**
         * @throws CliException if the options do not fit these numbers
         */
        DevLayout layout(int voters, int devices) {
            boolean needsWitness = hasWitness || !sites.isEmpty();
            if (needsWitness && voters < 3) {
                throw CliException.usage("a witness needs at least 3 --nodes");
            }
            if (!sites.isEmpty()
                    && (sites.size() != 2
                            || sites.getFirst().equals(sites.getLast())
                            || !sites.stream()
                                    .allMatch(name ->
                                            name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")))) {
                throw CliException.usage("--sites: give two different names, such as east,west");
            }
            if (!deviceClasses.isEmpty()
                    && (deviceClasses.size() != devices
                            || deviceClasses.stream()
                                    .anyMatch(name -> DeviceClass.named(name).isEmpty()))) {
                throw CliException.usage(
                        "--device-classes: give nvme, ssd or hdd for each of the "
                                + devices
                                + " --devices");
            }
            return new DevLayout(
                    needsWitness ? voters : 0, List.copyOf(sites), List.copyOf(deviceClasses));
        }
    }

    static DevLayout read(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            return Files.exists(file)
                    ? MAPPER.readValue(Files.readAllBytes(file), DevLayout.class)
                    : NONE;
        } catch (IOException | JacksonException e) {
            throw CliException.failed(file + " cannot be read: " + e.getMessage() + "; restore it");
        }
    }

    /** Stores the layout of a new cluster. One that has been started keeps its own. */
    void choose(Path directory, boolean wasStarted) throws IOException {
        if (equals(NONE) || equals(read(directory))) {
            return;
        }
        if (wasStarted) {
            throw CliException.failed(
                    directory
                            + " holds a cluster with another layout; leave out --witness, --sites and --device-classes, or name another --dir");
        }
        DurableFile.write(
                directory.resolve(FILE), MAPPER.writeValueAsBytes(this), DurableFile.PUBLIC);
    }

    boolean isWitness(int node) {
        return node == witness;
    }

    /**
     * Lines of a server's configuration.
     *
     * @param disks its data directories
     */
    String section(int node, List<String> disks) {
        StringBuilder lines = new StringBuilder();
        if (!sites.isEmpty()) {
            int server = node > witness ? node - 2 : node - 1;
            lines.append("site: '").append(sites.get(server % sites.size())).append("'\n");
        }
        for (int i = 0; i < deviceClasses.size(); i++) {
            lines.append(i == 0 ? "deviceClasses:\n" : "")
                    .append("  %s: %s\n".formatted(disks.get(i), deviceClasses.get(i)));
        }
        return lines.toString();
    }
}
