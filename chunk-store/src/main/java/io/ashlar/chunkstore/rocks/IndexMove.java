package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.SplitFile;
import io.ashlar.chunkstore.rocks.space.ReserveFile;
import io.ashlar.common.DeviceId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.files.PrivateDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the index and the journal of a closed device between its directory and another disk. The
 * {@link IndexLink} alone determines which copy is current. It changes only when the other copy is
 * complete and durable, so a move may be interrupted at any point.
 */
public final class IndexMove {
    private static final Logger LOG = LoggerFactory.getLogger(IndexMove.class);
    private final Path device;
    private final Path link;
    private final long tag;

    private IndexMove(Path device, DeviceId id) {
        this.device = device;
        this.link = device.resolve(IndexLink.NAME);
        this.tag = DeviceIdentity.tag(id);
    }

    /** See {@link io.ashlar.chunkstore.service.RocksChunkDevice#placeIndex}. */
    public static void place(DeviceConfig config, Optional<Path> parent) throws IOException {
        DeviceIdentity identity = DeviceDirectory.check(config);
        Path device = config.directory();
        Optional<Path> wanted =
                parent.map(directory -> directory.resolve(identity.device().toString()));
        Optional<Path> present = IndexLink.target(device);
        if (present.isPresent()) {
            deleteFormerIndex(device); // left by an interrupted move
        }
        if (present.equals(wanted) || !identity.hasBlocksFile()) {
            return;
        }
        IndexMove move = new IndexMove(device, identity.device());
        LOG.info("moving the index and journal of {} to {}", device, wanted.orElse(device));
        try (DiskFile blocks = DiskFile.open(device.resolve(DeviceDirectory.BLOCKS))) {
            blocks.openForCommits(); // waits for the writes of a killed process
            if (present.isPresent()) {
                move.back(blocks, present.get());
            }
            if (wanted.isPresent()) {
                move.away(blocks, wanted.get());
            }
        }
    }

    private void away(DiskFile blocks, Path target) throws IOException {
        deleteTree(target);
        try {
            Files.createDirectory(target);
            PrivateDirectory.restrict(target);
            copyDatabase(device, target);
            try (DiskFile journal = DiskFile.create(target.resolve(DeviceDirectory.JOURNAL))) {
                SplitFile.copyJournal(blocks, journal, tag);
            }
            DurableFile.fsyncDirectory(target);
            DurableFile.fsyncDirectory(target.resolveSibling(""));
        } catch (IOException | WireFormatException e) {
            deleteTree(target);
            throw e;
        }
        Files.createSymbolicLink(link, target);
        DurableFile.fsyncDirectory(device);
        deleteFormerIndex(device);
    }

    private static void deleteFormerIndex(Path device) throws IOException {
        deleteTree(device.resolve(DeviceDirectory.DATABASE));
        Files.deleteIfExists(device.resolve(ReserveFile.FILE));
    }

    private void back(DiskFile blocks, Path source) throws IOException {
        try (DiskFile journal = DiskFile.open(link.resolve(DeviceDirectory.JOURNAL))) {
            journal.openForCommits();
            SplitFile.copyJournal(journal, blocks, tag);
            copyDatabase(link, device);
        } catch (IOException e) {
            deleteTree(device.resolve(DeviceDirectory.DATABASE));
            throw e;
        }
        DurableFile.fsyncDirectory(device);
        Files.delete(link);
        DurableFile.fsyncDirectory(device);
        deleteTree(source);
    }

    private static void copyDatabase(Path from, Path to) throws IOException {
        Path copy = Files.createDirectory(to.resolve(DeviceDirectory.DATABASE));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(from.resolve(DeviceDirectory.DATABASE))) {
            for (Path file : files) {
                try (FileChannel channel =
                        FileChannel.open(Files.copy(file, copy.resolve(file.getFileName())))) {
                    channel.force(true);
                }
            }
        }
        DurableFile.fsyncDirectory(copy);
    }

    private static void deleteTree(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
