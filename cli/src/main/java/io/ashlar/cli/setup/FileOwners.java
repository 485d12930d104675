package io.ashlar.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a node's files to the user that it runs as. Root leaves files of its own in a recovery, and
 * a reinstalled system may have another id for that user.
 */
final class FileOwners {
    private FileOwners() {}

    /** Creates the directory if it was lost. */
    static void ensureMetadataDirectory(Path configuration, Path metadata) throws IOException {
        Files.createDirectories(metadata);
        if (NodeSetup.isService(configuration)) {
            Files.setOwner(metadata, NodeSetup.serviceUser());
        }
    }

    /** Gives everything in these directories to the owner of the metadata directory. */
    static void followMetadataDirectory(Path metadata, List<Path> disks) throws IOException {
        UserPrincipal owner = Files.getOwner(metadata);
        if (!System.getProperty("user.name").equals("root") || owner.getName().equals("root")) {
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
                Files.getFileAttributeView(
                                file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setOwner(owner);
            }
        }
    }
}
