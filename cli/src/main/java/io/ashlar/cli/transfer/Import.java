package io.ashlar.cli.transfer;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.ZeroRuns;
import io.ashlar.cli.image.DamagedImageException;
import io.ashlar.cli.image.OpenFiles;
import io.ashlar.cli.image.SparseFile;
import io.ashlar.cli.image.SparseStream;
import io.ashlar.cli.image.VhdFooter;
import io.ashlar.cli.text.Progress;
import io.ashlar.cli.text.Words;
import io.ashlar.common.Reason;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamReader;
import io.ashlar.common.stream.StreamRecord;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import org.apache.commons.io.input.ProxyInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One import. The cluster hides the data until the end; this class verifies the stream, and
 * finishes the import only if it is valid. An invalid file cancels the import; a broken pipe or
 * network leaves it for {@code --resume}.
 */
final class Import {
    /** Shorter runs of zeros cost less to send than the request that omitting them adds. */
    private static final int ZERO_BYTES_MIN = 256 << 10;

    /**
     * The import's options.
     *
     * @param pool of a new volume; null for the default
     * @param bytes size of a new volume; null for the file's size
     * @param encrypted whether to encrypt the volume; null to follow the stream
     * @param format null if the input's name and contents must agree on it
     * @param isZeroRest whether a pipe may end early, leaving zeros
     * @param disk the disk of an OVA to import; null for its only disk
     * @param isAllDisks whether each disk of an OVA becomes a volume
     * @param typed the user's command line, for remedies
     */
    record Wanted(
            String volume,
            @Nullable String pool,
            @Nullable Long bytes,
            boolean resume,
            @Nullable Boolean encrypted,
            @Nullable ImportFormat format,
            boolean isZeroRest,
            @Nullable String disk,
            boolean isAllDisks,
            StaleViewOption staleViews,
            TypedCommand typed) {
        /** Whether the input is raw data, even if it looks like an image or a stream. */
        boolean isPlain() {
            return format == ImportFormat.raw;
        }
    }

    /**
     * The result of an import or its dry run.
     *
     * @param answer the API response
     * @param text its summary
     */
    record Result(JsonNode answer, String text) {}

    private final ClusterClient client;
    private final PrintWriter err;
    private final Confirmation confirmation;
    private final Wanted wanted;
    private final ImportTarget target;

    Import(ClusterClient client, PrintWriter err, Confirmation confirmation, Wanted wanted) {
        this.client = client;
        this.err = err;
        this.confirmation = confirmation;
        this.wanted = wanted;
        this.target = new ImportTarget(client, err, wanted.volume(), wanted.staleViews());
    }

    Result fromFile(Path file) {
        try {
            long bytes = RawSource.bytesOf(file);
            if (!Files.isReadable(file)) {
                throw new AccessDeniedException(file.toString());
            }
            // Unlike a channel's stream, this one also reads named pipes.
            try (var in = new FileInputStream(file.toFile())) {
                OpenFiles open = OpenFiles.of(file);
                SparseFile sparse =
                        open.descriptor().isPresent()
                                ? new SparseFile(file, in.getChannel(), open)
                                : null;
                return from(unchanged(in, file, open), file.toString(), bytes, file, sparse);
            }
        } catch (IOException e) {
            throw CliException.failed("cannot read " + file + ": " + Reason.of(e));
        }
    }

    /** Fails at the end of the file if that was modified meanwhile. */
    private static InputStream unchanged(InputStream in, Path file, OpenFiles open) {
        return new ProxyInputStream(in) {
            @Override
            protected void afterRead(int count) throws IOException {
                if (count < 0) {
                    open.requireUnchanged(file);
                }
            }

            @Override
            public void close() { // its descriptor must stay open for a later check
            }
        };
    }

    /**
     * @param source the path of the input, which may be a redirected file or device
     */
    Result fromPipe(InputStream in, Path source) {
        try {
            return from(
                    unchanged(in, source, OpenFiles.of(source)),
                    "standard input",
                    RawSource.UNKNOWN,
                    null,
                    null);
        } catch (IOException e) {
            throw CliException.failed("cannot read standard input: " + Reason.of(e));
        }
    }

    /**
     * @param bytes the input's size, if known
     * @param file null for standard input
     * @param sparse the same input, if it is a regular file
     */
    private Result from(
            InputStream in,
            String name,
            long bytes,
            @Nullable Path file,
            @Nullable SparseFile sparse)
            throws IOException {
        byte[] start = in.readNBytes(RawSource.START_BYTES);
        InputStream all =
                new BufferedInputStream(
                        new SequenceInputStream(new ByteArrayInputStream(start), in), 1 << 16);
        Path seekable = bytes == RawSource.UNKNOWN ? null : file;
        if (seekable == null && confirmation.isDryRun()) {
            err.println(
                    "ashlar: warning: a dry run checks only the beginning of a pipe; to verify the data, name a file");
        }
        var check = new FormatCheck(name, seekable, bytes, wanted.format(), wanted.bytes() != null);
        if (!wanted.isPlain()
                && OvaArchive.isTar(start)
                && (check.allows(ImportFormat.ova) || OvaArchive.startsWithDescriptor(start))) {
            check.require(ImportFormat.ova);
            var ova = new OvaImport(client, err, wanted, name, confirmation.isDryRun());
            Result result = ova.run(start, all, seekable);
            if (result != null) {
                return result;
            }
        } else if (wanted.disk() != null || wanted.isAllDisks()) {
            throw CliException.failed(
                    name + " is not read as an OVA; leave out --disk and --all-disks");
        }
        if (StreamReader.isStream(start) && !wanted.isPlain()) {
            check.require(ImportFormat.stream);
            return fromStream(all, name, bytes == RawSource.UNKNOWN);
        }
        if (!wanted.isPlain()) {
            byte[] end = file == null ? new byte[0] : RawSource.endOf(file, bytes);
            var image = new DiskImage(name, file, bytes, start, end, check, wanted.typed(), err);
            RawSource disk = image.disk(all);
            if (disk != null) {
                return fromRaw(disk);
            }
        }
        RawSource contents =
                new RawSource(
                        name,
                        bytes,
                        RawSource.fingerprint(start, file),
                        () -> sparse == null ? all : sparse);
        if (start.length < RawSource.START_BYTES) {
            checkLength(contents, start.length); // before a volume is created
        }
        return fromRaw(contents);
    }

    // ---- streams

    private Result fromStream(InputStream in, String name, boolean isPipe) throws IOException {
        StreamReader reader;
        try {
            reader = StreamReader.open(in);
        } catch (WireFormatException | EOFException e) {
            throw refused(name, e);
        }
        StreamHeader header = reader.header();
        header.key().ifPresent(sealed -> reader.unseal(StreamKeys.open(client, sealed)));
        // A volume that was encrypted at the source is encrypted here too.
        Boolean encrypted = wanted.encrypted();
        if (encrypted == null && header.key().isPresent()) {
            encrypted = true;
        }
        var request =
                new Schemas.BeginImport(
                        streamId(header),
                        header.volumeBytes(),
                        header.logicalBlockBytes(),
                        wanted.pool(),
                        header.base().map(StreamHeader.Snapshot::id).orElse(null),
                        header.snapshot().name(),
                        wanted.resume(),
                        encrypted);
        if (confirmation.isDryRun()) {
            Result tried = target.tried(request);
            if (!isPipe) {
                verify(reader, in, name);
            }
            return tried;
        }
        if (header.base().isPresent()) {
            askForHosts();
        }
        Schemas.Import begun = target.begin(request);
        Thread atEnd = ImportTarget.atShutdown(target::printResumeHint);
        Progress progress = new Progress(err, begun.position(), header.volumeBytes());
        try (VolumeWriter writer = target.writer(begun, progress)) {
            boolean isOver = false;
            while (!isOver) {
                switch (reader.next()) {
                    case StreamRecord.Data data -> writer.data(data.offset(), data.data());
                    case StreamRecord.Zeros zeros -> writer.zeros(zeros.offset(), zeros.length());
                    case StreamRecord.End _ -> isOver = true;
                }
            }
            requireEnd(in);
            writer.finish();
        } catch (EOFException e) {
            progress.end();
            if (isPipe) {
                target.printResumeHint();
                throw CliException.failed(
                        "the stream is truncated; none of it was applied to volume "
                                + wanted.volume());
            }
            target.cancel();
            throw refused(name, e);
        } catch (WireFormatException e) {
            progress.end();
            target.cancel();
            throw refused(name, e);
        } catch (CliException e) {
            progress.end();
            target.printResumeHint();
            throw e;
        } finally {
            Runtime.getRuntime().removeShutdownHook(atEnd);
        }
        return target.finish(
                new Schemas.FinishImport(
                        begun.stream(), header.snapshot().name(), header.snapshot().id()),
                name,
                progress.end());
    }

    private static void verify(StreamReader reader, InputStream in, String name)
            throws IOException {
        try {
            while (!(reader.next() instanceof StreamRecord.End)) {
                // The reader verifies each record.
            }
            requireEnd(in);
        } catch (WireFormatException | EOFException e) {
            throw refused(name, e);
        }
    }

    private static void requireEnd(InputStream in) throws IOException {
        if (in.read() >= 0) {
            throw new WireFormatException("there is data after its end");
        }
    }

    /**
     * Derived from the snapshot ids, so that an interrupted import can resume from a new export of
     * the same snapshot.
     */
    private static UUID streamId(StreamHeader header) {
        String contents =
                header.snapshot().id()
                        + "/"
                        + header.base().map(base -> base.id().toString()).orElse("");
        return UUID.nameUUIDFromBytes(contents.getBytes(StandardCharsets.UTF_8));
    }

    private static CliException refused(String name, Exception why) {
        return CliException.failed(
                name + " is refused, and nothing was changed: " + why.getMessage());
    }

    // ---- raw data

    private Result fromRaw(RawSource contents) throws IOException {
        long bytes = Objects.requireNonNullElse(wanted.bytes(), contents.bytes());
        if (bytes == RawSource.UNKNOWN) {
            throw CliException.failed(
                    contents.name() + " does not state the size of the volume; add --size");
        }
        long whole = ImportTarget.wholeBlocks(bytes);
        if (contents.bytes() > whole) {
            throw CliException.failed(contents.name() + " is refused: " + tooLong(whole));
        }
        var request = ImportTarget.newVolume(wanted, whole, contents.fingerprint());
        if (confirmation.isDryRun()) {
            Result tried = target.tried(request);
            try {
                contents.verifier().verify();
            } catch (IOException e) {
                throw refused(contents.name(), unreadable(e));
            }
            return tried;
        }
        Schemas.Import begun = target.begin(request);
        Thread atEnd = ImportTarget.atShutdown(target::printResumeHint);
        Progress progress = new Progress(err, begun.position(), whole);
        try (InputStream in = open(contents, begun);
                VolumeWriter writer = target.writer(begun, progress)) {
            long came = copy(in, writer, begun.position(), contents, whole);
            writer.finish();
            checkLength(contents, came);
        } catch (WireFormatException e) {
            progress.end();
            target.cancel();
            throw refused(contents.name(), e);
        } catch (CliException | IOException e) {
            progress.end();
            if (e instanceof DamagedImageException damage) {
                target.cancel();
                throw refused(contents.name(), unreadable(damage));
            }
            target.printResumeHint();
            throw e;
        } finally {
            Runtime.getRuntime().removeShutdownHook(atEnd);
        }
        return target.finish(
                new Schemas.FinishImport(begun.stream(), null, null),
                contents.name(),
                progress.end());
    }

    /** An unreadable source cancels a new import, so that no partial volume remains. */
    private static InputStream open(RawSource contents, Schemas.Import begun) throws IOException {
        try {
            return contents.opener().open();
        } catch (IOException e) {
            if (begun.position() > 0) {
                throw e;
            }
            throw unreadable(e);
        }
    }

    private static WireFormatException unreadable(IOException cause) {
        return new WireFormatException("it cannot be read: " + Reason.of(cause));
    }

    /** Detects truncation: a pipe can end early, and a file can shrink during the import. */
    private void checkLength(RawSource contents, long came) {
        if (contents.bytes() != RawSource.UNKNOWN && came < contents.bytes()) {
            throw CliException.failed(
                    "%s ended after %s of its %s bytes; make sure that nothing is modifying it, and import it again"
                            .formatted(contents.name(), came, contents.bytes()));
        }
        Long wished = wanted.bytes();
        if (wished != null && came < wished && contents.bytes() < 0 && !wanted.isZeroRest()) {
            throw CliException.failed(
                    "%s ended after %s bytes, and --size says %s, so it is truncated; send all"
                                    .formatted(contents.name(), came, wished)
                            + " of it again, or add --zero-rest if that was all");
        }
    }

    private static String tooLong(long end) {
        return "it has more than the "
                + end
                + " bytes that the volume is to have; give a larger --size";
    }

    /**
     * Writes the input from an offset on.
     *
     * @return the total bytes read, including those before the offset
     * @throws WireFormatException if the input is too long, or its end shows that it is not raw
     *     data
     */
    private long copy(InputStream in, VolumeWriter writer, long start, RawSource contents, long end)
            throws IOException {
        long came = in instanceof SparseStream disk ? disk.skip(start) : 0;
        byte[] last = new byte[0];
        while (true) {
            // An interrupted import of the same file has written nothing into its holes.
            long zeros = in instanceof SparseStream disk ? disk.skipZeros() : 0;
            if (zeros > 0) {
                came += zeros;
                continue;
            }
            // A piece does not cross a chunk's end.
            long most = Sizes.PAYLOAD_BYTES_MAX - came % Sizes.PAYLOAD_BYTES_MAX;
            byte[] piece = new byte[(int) (came < start ? Math.min(most, start - came) : most)];
            int count = in.readNBytes(piece, 0, piece.length);
            if (count == 0) {
                checkEnd(contents, last);
                return came;
            }
            last = lastOf(last, piece, count);
            long position = came;
            came += count;
            if (position < start) {
                continue; // already imported
            }
            int padded = (int) ImportTarget.wholeBlocks(count);
            if (position + padded > end) {
                if (in.read() < 0) {
                    checkEnd(contents, last);
                }
                throw new WireFormatException(tooLong(end));
            }
            write(writer, position, Payload.of(piece).slice(0, padded));
        }
    }

    private void write(VolumeWriter writer, long offset, Payload piece) {
        for (ZeroRuns.Part part : ZeroRuns.split(offset, piece, ZERO_BYTES_MIN)) {
            if (!part.isZero()) {
                writer.data(part.offset(), part.data());
            } else if (wanted.resume()) { // a new volume reads as zeros anyway
                writer.zeros(part.offset(), part.data().length());
            }
        }
    }

    /**
     * The last bytes of {@code before} and the first {@code count} of {@code piece}: enough for a
     * footer.
     */
    static byte[] lastOf(byte[] before, byte[] piece, int count) {
        int taken = Math.min(count, VhdFooter.BYTES);
        int kept = Math.min(before.length, VhdFooter.BYTES - taken);
        return ByteBuffer.allocate(kept + taken)
                .put(before, before.length - kept, kept)
                .put(piece, count - taken, taken)
                .array();
    }

    /** A fixed VHD from a pipe is only recognizable at its end. */
    private void checkEnd(RawSource contents, byte[] last) throws WireFormatException {
        if (contents.bytes() == RawSource.UNKNOWN
                && !wanted.isPlain()
                && VhdFooter.atEndOf(last) != null) {
            throw new WireFormatException(
                    "it is a fixed VHD image, which cannot be read from a pipe; write it to a"
                            + " file, and import that"
                            + FormatCheck.OR_RAW);
        }
    }

    // ---- the volume

    /**
     * Asks for confirmation if the volume is mapped, because its hosts get errors during the
     * import.
     */
    private void askForHosts() {
        Schemas.Volume volume = client.call(Api.showVolume(wanted.volume()));
        boolean isSeen = volume.anyHostLun() != null || !volume.mappings().isEmpty();
        if (isSeen && volume.imported() == null) {
            String hosts =
                    volume.anyHostLun() != null
                            ? "any host"
                            : Words.list(volume.mappings(), Schemas.Mapping::host);
            String what =
                    "keep the hosts of volume %s (%s) from using it until the import is over"
                            .formatted(wanted.volume(), hosts);
            confirmation.confirm(Action.deleting(what));
        }
    }
}
