package io.ashlar.cli.backup;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.BackupImage;
import io.ashlar.backup.Catalog;
import io.ashlar.backup.Futures;
import io.ashlar.backup.Image;
import io.ashlar.backup.Repository;
import io.ashlar.backup.SalvagingImage;
import io.ashlar.backup.Series;
import io.ashlar.backup.SeriesContents;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.StorageException;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.DiskFileWriter;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.OutputFiles;
import io.ashlar.cli.common.PrivateFile;
import io.ashlar.cli.common.ZeroRuns;
import io.ashlar.cli.text.Progress;
import io.ashlar.cli.text.Table;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import io.ashlar.common.Reason;
import io.ashlar.common.data.Payload;
import io.ashlar.common.files.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup extract}. */
@Command(
        name = "extract",
        description = {
            "Write a volume of a backup to a sparse raw file, without a cluster.",
            "Without BACKUP and FILE, list the backups."
        })
final class ExtractCommand implements Runnable {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int READS_MAX = 16;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private record Piece(long offset, Future<byte[]> data) {}

    @Mixin private Invocation invocation;

    @Mixin private final LocationOptions options = new LocationOptions();

    @Parameters(
            index = "0",
            paramLabel = "URL",
            description = "s3://BUCKET/PREFIX, or a directory.")
    private String url = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BACKUP",
            description = "Its id, or a policy for that policy's newest backup.")
    private @Nullable String name;

    @Parameters(index = "2", arity = "0..1", paramLabel = "FILE", description = "The new file.")
    private @Nullable Path file;

    @Option(
            names = "--volume",
            paramLabel = "VOLUME",
            description = "The volume, if the backup has several.")
    private @Nullable String volume;

    @Option(
            names = "--skip-damaged",
            description =
                    "Write zeros in place of damaged data, list those ranges, and exit with code 1 if there are any.")
    private boolean skipsDamage;

    @Option(names = "--clear", description = "Write an encrypted volume to the file unencrypted.")
    private boolean clear;

    @Override
    public void run() {
        if (name != null && file == null) {
            throw CliException.usage("give the file to write after the backup");
        }
        RepositoryKey key = options.key();
        StoreLocation location =
                options.location(
                        url.contains("://") ? url : Path.of(url).toAbsolutePath().toString());
        NativeLibraries.prepare(List.of());
        try (Repository repository = Repository.open(location.open(), key)) {
            if (name == null || file == null) {
                list(repository);
            } else {
                Catalog.Found found = repository.catalog().find(name, PATIENCE, false);
                found.warning().ifPresent(this::warn);
                extract(repository, found.backup(), file);
            }
        } catch (StorageException e) {
            throw CliException.failed(PrintableText.escape(e.getMessage()));
        }
    }

    private void warn(String text) {
        invocation.warn(PrintableText.escape(text));
    }

    private void list(Repository repository) {
        List<SeriesContents> all = repository.catalog().all(PATIENCE);
        for (SeriesContents series : all) {
            StorageException problem = series.problem();
            if (problem != null) {
                warn("series " + Backup.id(series.id()) + ": " + problem.getMessage());
            }
        }
        invocation.write(
                BackupText.backups(
                        Catalog.backups(all).stream()
                                .map(backup ->
                                        new Schemas.VolumeBackup(
                                                backup.id(),
                                                backup.policy(),
                                                Instant.ofEpochSecond(backup.millis() / 1000)
                                                        .toString(),
                                                backup.volumes(),
                                                backup.isDamaged()))
                                .toList()));
    }

    private void extract(Repository repository, Backup backup, Path target) {
        OutputFiles.checkDirectoryOf(target);
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw CliException.failed(target + " exists; name a new file");
        }
        Series series = repository.series(backup.series());
        BackupImage image = BackupImage.of(series, backup.run(), backup.volume(volume));
        if (image.settings().isEncrypted() && !clear) {
            throw CliException.failed(
                    "volume %s is encrypted, but a raw file is not; restore it into a cluster, or give --clear to extract it unencrypted"
                            .formatted(PrintableText.escape(image.settings().name())));
        }
        try {
            series.pins().add(backup.run(), System.currentTimeMillis());
        } catch (StorageException _) {
            warn(
                    "backup "
                            + backup.id()
                            + " cannot be pinned; if it is pruned meanwhile, the extraction fails");
        }
        SalvagingImage salvaged = new SalvagingImage(image);
        try {
            invocation.write(
                    "backup "
                            + backup.id()
                            + " is in "
                            + target
                            + ": "
                            + save(skipsDamage ? salvaged : image, target)
                            + "\n");
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            throw CliException.failed(
                    PrintableText.escape(e.getMessage()) + ", or add --skip-damaged");
        }
        List<SalvagingImage.Range> damage = salvaged.damage();
        if (!damage.isEmpty()) {
            invocation.write(
                    Table.of(damage)
                            .column("DAMAGED OFFSET", SalvagingImage.Range::offset)
                            .column("BYTES", SalvagingImage.Range::length)
                            .render());
            throw CliException.failed(
                    target
                            + " has zeros in place of "
                            + ByteSize.format(
                                    damage.stream().mapToLong(SalvagingImage.Range::length).sum())
                            + " that are damaged; check its file system, or use another backup");
        }
    }

    /** Returns a summary of the transfer. */
    private String save(Image image, Path target) {
        Path part = target.resolveSibling(target.getFileName() + ".part");
        var progress = new Progress(invocation.err(), 0, image.bytes());
        ExecutorService readers =
                Executors.newFixedThreadPool(READS_MAX, Thread.ofPlatform().daemon().factory());
        try {
            PrivateFile.create(part).close();
            try (var writer = new DiskFileWriter(part, image.bytes(), _ -> {})) {
                copy(image, writer, readers, progress);
            }
            PrivateFile.name(part, target);
            return progress.end();
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot write "
                            + part
                            + ": "
                            + Reason.of(e)
                            + "; free some space, or name another file");
        } finally {
            progress.end();
            readers.shutdownNow();
            FileUtils.deleteQuietly(part.toFile()); // an extraction is not resumed
        }
    }

    private static void copy(
            Image image, DiskFileWriter writer, ExecutorService readers, Progress progress)
            throws IOException {

        Deque<Piece> pieces = new ArrayDeque<>();
        for (long at = 0; at < image.bytes() || !pieces.isEmpty(); ) {
            if (at >= image.bytes() || pieces.size() == READS_MAX) {
                Piece piece = pieces.remove();
                progress.at(
                        piece.offset(), write(writer, piece.offset(), Futures.await(piece.data())));
                continue;
            }
            long offset = at;
            at = image.skipZeros(offset);
            if (at == offset) {
                int length = (int) Math.min(PIECE_BYTES, image.bytes() - offset);
                pieces.add(new Piece(offset, readers.submit(() -> image.read(offset, length))));
                at += length;
            }
        }
        writer.fsync(image.bytes());
    }

    /** Leaves holes for runs of zeros, and returns how many bytes it has written. */
    private static int write(DiskFileWriter writer, long offset, byte[] bytes) throws IOException {
        int written = 0;
        for (var part : ZeroRuns.split(offset, Payload.of(bytes), IndexPage.SLICE_BYTES)) {
            if (!part.isZero()) {
                writer.write(part.offset(), part.data());
                written += part.data().length();
            }
        }
        return written;
    }
}
