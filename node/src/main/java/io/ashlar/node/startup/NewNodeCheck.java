package io.ashlar.node.startup;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BootTimeClock;
import io.ashlar.common.Reason;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.Directories;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.logging.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a new node could start with a configuration, and writes nothing. {@code ashlar
 * cluster init} and {@code ashlar node join} run it. Prints a warning per line, or the first
 * problem and exits with a code other than 0. With a second argument the node rejoins, and may have
 * its former directories.
 */
public final class NewNodeCheck {
    private NewNodeCheck() {}

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        Logging.silence();
        try {
            check(ConfigurationFile.read(Path.of(arguments[0])), arguments.length > 1)
                    .forEach(System.out::println);
        } catch (OperatorException e) {
            System.out.println(e.getMessage());
            System.exit(e.exitCode());
        }
    }

    /** Returns warnings. */
    private static List<String> check(NodeConfiguration configuration, boolean isRejoin) {
        DescriptorBudget.ofThisProcess(configuration);
        Preflight.check(configuration);
        Path metadata = configuration.metadataDirectory();
        if (!isRejoin && Files.exists(metadata.resolve("identity"))) {
            throw OperatorException.start(
                    metadata
                            + " holds the state of a node; restore that node's configuration, or"
                            + " choose an empty directory");
        }
        for (Path index : configuration.layout().indexDirectories().values()) {
            Optional<String> problem = Directories.problem(index);
            if (problem.isPresent()) {
                throw OperatorException.configuration("indexDirectories: " + problem.get());
            }
        }
        List<String> warnings = new ArrayList<>();
        Map<Object, Path> fileSystems = new HashMap<>();
        try {
            fileSystems.put(Files.getAttribute(Path.of("/"), "unix:dev"), Path.of("/"));
            for (Path data : configuration.dataDirectories()) {
                if (!isRejoin || !holdsOwnDevice(configuration, data)) {
                    checkEmpty(data);
                    long reserve = configuration.limits().deviceReserveBytes();
                    Directories.checkSpace(configuration, "dataDirectories", data, reserve);
                }
                Path other = fileSystems.putIfAbsent(Files.getAttribute(data, "unix:dev"), data);
                if (other != null) {
                    warnings.add(
                            data
                                    + " shares a file system with "
                                    + other
                                    + "; is its disk mounted?");
                }
            }
        } catch (IOException e) {
            throw OperatorException.start(
                    e.getMessage() + " cannot be read (" + Reason.of(e) + "); check the disk", e);
        }
        return warnings;
    }

    private static boolean holdsOwnDevice(NodeConfiguration configuration, Path data) {
        try {
            boolean isUsed = RocksChunkDevice.identify(data).isPresent();
            if (isUsed) {
                RocksChunkDevice.check(configuration.device(data, new BootTimeClock()));
            }
            return isUsed;
        } catch (DeviceException e) {
            throw OperatorException.start(e);
        }
    }

    private static void checkEmpty(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
                throw OperatorException.start(
                        data
                                + " is not empty; a new node needs empty disks, and a reinstalled one 'ashlar node rejoin'");
            }
        }
    }
}
