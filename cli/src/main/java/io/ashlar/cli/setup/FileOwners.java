package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.files.MountTable;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a node's files to the user that it runs as. A reinstalled system may have another id for
 * that user.
 */
public final class FileOwners {
    private FileOwners() {}

    /**
     * Restores what a configured node loses with its system disk: the metadata directory, and for
     * the service, the unit's mount dependencies and the ownership of keys that root has put back.
     */
    static void restoreInstallation(Path configuration, NodeFile node) throws IOException {
        restoreMetadataDirectory(configuration, node);
        if (NodeSetup.isService(configuration)) {
            Path metadata = node.metadataDirectory();
            giveToNode(metadata, node.keyFile().stream().toList());
            giveToNode(metadata, node.tlsDirectory().map(TlsDirectory::files).orElse(List.of()));
            MountDependencies.installIfMissing(metadata, node.storage());
        }
    }

    /** The directory holds the node's lock, and its owner gets the files that root creates. */
    private static void restoreMetadataDirectory(Path configuration, NodeFile node)
            throws IOException {
        createOnItsDisk(node.metadataDirectory(), MountTable.SYSTEM);
        if (NodeSetup.isService(configuration)) {
            Files.setOwner(node.metadataDirectory(), NodeSetup.serviceUser());
        }
    }

    /** The service mounts the directory's disk, which would hide what was written before. */
    static void createOnItsDisk(Path metadata, MountTable mounts) throws IOException {
        Optional<String> missing = mounts.missingMount(metadata);
        if (missing.isPresent()) {
            throw CliException.failed(
                    "metadataDirectory: %s, or correct that file if the disk is lost"
                            .formatted(missing.get()));
        }
        Files.createDirectories(metadata);
    }

    /** Creates a directory that the node's user can enter, whatever root's umask is. */
    static void createReadableDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createReadableDirectories(directory.toAbsolutePath().resolveSibling(""));
            Files.createDirectory(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** As root, gives those of the files that exist to the owner of the metadata directory. */
    static void giveToNode(Path metadata, List<Path> files) throws IOException {
        UserPrincipal owner = Files.getOwner(metadata);
        for (Path file : files) {
            if (isRoot() && Files.exists(file)) {
                setOwner(file, owner);
            }
        }
    }

    /** Gives a new key file to the node that names it, in this machine's or a sibling node.yaml. */
    public static void giveKeyFileToItsNode(Path keyFile) throws IOException {
        for (Path configuration :
                List.of(keyFile.resolveSibling(NodeFile.NAME), Path.of(NodeFile.DEFAULT_PATH))) {
            Optional<NodeFile> node = NodeFile.readIfPossible(configuration);
            if (node.isPresent()
                    && node.get().hasKeyFile(keyFile)
                    && Files.isDirectory(node.get().metadataDirectory())) {
                giveToNode(node.get().metadataDirectory(), List.of(keyFile));
                return;
            }
        }
    }

    /** Gives everything in these directories to the owner of the metadata directory. */
    static void followMetadataDirectory(Path metadata, List<Path> disks) throws IOException {
        UserPrincipal owner = Files.getOwner(metadata);
        if (!isRoot() || owner.getName().equals("root")) {
            return;
        }
        give(metadata, owner);
        for (Path disk : disks) {
            if (Files.isDirectory(disk)) {
                give(disk, owner);
            }
        }
    }

    /** Follows no link below the directory. */
    private static void give(Path directory, UserPrincipal owner) throws IOException {
        Path real = directory.toRealPath();
        try (Stream<Path> files = Files.walk(real)) {
            for (Path file :
                    files.filter(each -> !each.startsWith(real.resolve("lost+found"))).toList()) {
                setOwner(file, owner);
            }
        }
    }

    /** Follows no link: the node's user could have pointed it at any file. */
    private static void setOwner(Path file, UserPrincipal owner) throws IOException {
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setOwner(owner);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }
}
