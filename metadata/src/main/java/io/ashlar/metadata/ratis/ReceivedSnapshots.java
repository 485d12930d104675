package io.ashlar.metadata.ratis;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Protects a snapshot received from the leader until it is durable in its final place. Ratis 3.3
 * writes it to a temporary directory without an fsync, renames that over the snapshot directory,
 * and deletes the old snapshots and the log that it covers. A power failure soon after would leave
 * the node with neither.
 *
 * <p>So the files are first fsynced and hard-linked into a directory of ours. The links are removed
 * once the final names are durable. At startup, leftover links are restored before Ratis runs.
 *
 * <pre>
 * tmp/snapshot-&lt;request&gt;/       what is being received
 * received/snapshot-&lt;request&gt;/  hard links to the same files
 * sm/                           all snapshots
 * </pre>
 */
final class ReceivedSnapshots {
    private static final String RECEIVED = "snapshot-*";

    /** Fsyncs a file or directory. */
    interface Disk {
        Disk REAL =
                path -> {
                    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                        channel.force(true);
                    }
                };

        /**
         * @param path of a file, or of a directory, whose entries are durable only once it is
         *     synced itself
         */
        void sync(Path path) throws IOException;
    }

    private final Path root;
    private final Path temporary;
    private final Path received;
    private final Path snapshots;
    private final Disk disk;

    ReceivedSnapshots(RaftStorageDirectory storage, Disk disk) {
        this.root = storage.getRoot().toPath();
        this.temporary = storage.getTmpDir().toPath();
        this.received = root.resolve("received");
        this.snapshots = storage.getStateMachineDir().toPath();
        this.disk = disk;
    }

    /** Fsyncs and hard-links the received files, before Ratis replaces the old snapshots. */
    void keep() throws IOException {
        for (Path request : list(temporary, RECEIVED)) {
            List<Path> files = complete(request);
            if (!files.isEmpty()) {
                link(files, received.resolve(request.getFileName()));
            }
        }
        if (Files.exists(received)) {
            disk.sync(received);
            disk.sync(root);
        }
    }

    /**
     * Fsyncs the replacement and removes the hard links, after Ratis has installed the snapshot.
     */
    void settle() throws IOException {
        disk.sync(snapshots);
        disk.sync(root);
        for (Path request : list(received, RECEIVED)) {
            for (Path file : list(request, "*")) {
                Files.delete(file);
            }
            Files.delete(request);
        }
    }

    /** At startup: completes an interrupted installation. */
    void restore() throws IOException {
        List<Path> requests = list(received, RECEIVED);
        if (requests.isEmpty()) {
            return;
        }
        for (Path request : requests) {
            link(complete(request), snapshots);
        }
        settle();
    }

    private void link(List<Path> files, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Path file : files) {
            disk.sync(file);
            Path name = directory.resolve(file.getFileName());
            if (!Files.exists(name)) {
                Files.createLink(name, file);
            }
        }
        disk.sync(directory);
    }

    /**
     * The files whose checksum file exists, which Ratis writes last, together with those checksum
     * files.
     */
    private static List<Path> complete(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path checksum : list(directory, "*" + MD5FileUtil.MD5_SUFFIX)) {
            String name = checksum.getFileName().toString();
            Path file =
                    directory.resolve(
                            name.substring(0, name.length() - MD5FileUtil.MD5_SUFFIX.length()));
            if (Files.exists(file)) {
                files.add(file);
                files.add(checksum);
            }
        }
        return files;
    }

    private static List<Path> list(Path directory, String names) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, names)) {
                entries.forEach(found::add);
            }
        }
        return found;
    }
}
