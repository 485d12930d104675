package io.ashlar.cli.export;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.client.SnapshotName;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.OutputFiles;
import io.ashlar.cli.common.PrivateFile;
import io.ashlar.cli.export.ExportCommand.Format;
import io.ashlar.cli.text.Progress;
import io.ashlar.cli.transfer.QemuImg;
import io.ashlar.cli.transfer.StreamKeys;
import io.ashlar.common.Reason;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.StreamKey;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamReader;
import io.ashlar.common.stream.StreamRecord;
import io.ashlar.common.stream.StreamWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One export. The output has a temporary name until it is complete, so a partial file cannot be
 * mistaken for a full one. The partial file, or a sidecar file, records where to resume.
 */
final class Export {
    private static final DateTimeFormatter SNAPSHOT_NAME =
            DateTimeFormatter.ofPattern("'export-'yyyyMMdd-HHmmss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /**
     * An export's result.
     *
     * @param snapshot as the API returned it
     * @param summary size and speed, and any snapshot that is kept
     */
    record Result(JsonNode snapshot, String summary) {}

    /**
     * The state of an interrupted export.
     *
     * @param isWhole whether only the final rename is missing
     * @param wasTaken whether the snapshot was taken for the export, and is deleted after it
     */
    private record Begun(
            String snapshot,
            UUID id,
            long position,
            @Nullable StreamReader stream,
            boolean isWhole,
            boolean wasTaken) {}

    /**
     * The header of a new stream.
     *
     * @param key its encryption key, if any
     */
    private record Opening(StreamHeader header, Optional<Secret> key) {
        StreamWriter begin(OutputStream out) throws IOException {
            return key.isPresent()
                    ? StreamWriter.beginSealed(out, header, key.get())
                    : StreamWriter.begin(out, header);
        }
    }

    private final ClusterClient client;
    private final RetryingClient retrying;
    private final PrintWriter err;
    private final String volume;
    private final @Nullable String named;
    private final @Nullable String from;
    private final Format format;
    private final boolean resume;
    private final boolean clear;
    private Schemas.@Nullable Snapshot older;
    private Schemas.@Nullable Volume source;

    /**
     * @param what VOLUME or VOLUME@SNAPSHOT
     * @param from the base snapshot of an increment; null for a full export
     * @param clear whether to export an encrypted volume unencrypted
     */
    Export(
            ClusterClient client,
            PrintWriter err,
            String what,
            @Nullable String from,
            Format format,
            boolean resume,
            boolean clear) {
        int at = what.indexOf('@');
        this.client = client;
        this.retrying = new RetryingClient(client);
        this.err = err;
        this.volume = at < 0 ? what : what.substring(0, at);
        this.named = at < 0 ? null : what.substring(at + 1);
        this.from = from;
        this.format = format;
        this.resume = resume;
        this.clear = clear;
    }

    /** Exports to a pipe. That cannot be resumed, so a temporary snapshot is deleted on failure. */
    String toPipe(OutputStream pipe) {
        refusePlaintext();
        SnapshotName snapshot = named == null ? take() : new SnapshotName(volume, named);
        boolean goes = named == null;
        Thread atEnd = Thread.ofPlatform().unstarted(() -> drop(snapshot));
        if (goes) {
            Runtime.getRuntime().addShutdownHook(atEnd);
        }
        try {
            Schemas.Snapshot seen = retrying.call(snapshot.show());
            OutputStream out = new BufferedOutputStream(pipe, 1 << 16);
            ExportSink sink =
                    format == Format.stream
                            ? new StreamSink(out, opening(seen).begin(out), from == null)
                            : new RawPipe(out, seen.bytes());
            String summary = volume + " exported: " + copy(seen, sink, 0);
            if (format == Format.stream) {
                removeHook(atEnd);
                goes = false;
            }
            return summary + stays(snapshot);
        } catch (IOException e) {
            throw CliException.failed("cannot write to standard output: " + e.getMessage());
        } finally {
            if (goes) {
                removeHook(atEnd);
                drop(snapshot);
            }
        }
    }

    /** The hook may already be running, if the command was interrupted. */
    private static void removeHook(Thread atEnd) {
        try {
            Runtime.getRuntime().removeShutdownHook(atEnd);
        } catch (IllegalStateException e) {
            // The hook cleans up.
        }
    }

    Result toFile(Path file) {
        if (Files.exists(file)) {
            throw CliException.failed(file + " already exists; remove it, or name another file");
        }
        OutputFiles.checkDirectoryOf(file);
        if (format == Format.qcow2) {
            QemuImg.check("qcow2 is written by", "export raw");
        }
        refusePlaintext();
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Begun begun = resume ? begun(part) : null;
        if (begun == null && !resume && Files.exists(part)) {
            throw CliException.failed(
                    part
                            + " is from an interrupted export; continue with --resume, or remove"
                            + " it to start over");
        }
        SnapshotName snapshot =
                begun != null
                        ? new SnapshotName(volume, begun.snapshot())
                        : named == null ? take() : new SnapshotName(volume, named);
        if (begun != null) {
            checkSame(part, begun, snapshot);
        }
        // A snapshot that the user named, now or originally, does not belong to the export.
        boolean isOwn = named == null && (begun == null || begun.wasTaken());
        Thread atEnd = Thread.ofPlatform().unstarted(() -> leave(part, file, snapshot, isOwn));
        Runtime.getRuntime().addShutdownHook(atEnd);
        try {
            var reply = retrying.send(snapshot.show());
            Schemas.Snapshot seen = reply.value();
            String summary = "it was all there";
            if (begun == null || !begun.isWhole()) {
                try (ExportSink sink = open(part, begun, seen, isOwn)) {
                    long start = begun == null ? 0 : begun.position();
                    summary = copy(seen, sink, start);
                }
            }
            conclude(part, file);
            if (isOwn && format != Format.stream) {
                drop(snapshot);
            }
            return new Result(reply.json(), summary + stays(snapshot));
        } catch (IOException e) {
            leave(part, file, snapshot, isOwn);
            throw CliException.failed("cannot write " + part + ": " + Reason.of(e));
        } catch (CliException e) {
            leave(part, file, snapshot, isOwn);
            throw e;
        } finally {
            removeHook(atEnd);
        }
    }

    /** Checks that the snapshot is still the same, before any advice to resume is printed. */
    private void checkSame(Path part, Begun begun, SnapshotName snapshot) {
        String why;
        try {
            if (retrying.call(snapshot.show()).id().equals(begun.id())) {
                return;
            }
            why = "there is another snapshot of that name now";
        } catch (CliException e) {
            if (e.exitCode() != CliException.EXIT_FAILED) {
                throw e;
            }
            why = e.getMessage();
        }
        throw CliException.failed(
                part
                        + " is of "
                        + snapshot
                        + ", which it needs to continue: "
                        + why
                        + "; if that snapshot is gone, remove "
                        + part
                        + ", and export without --resume");
    }

    /** On interruption, deletes the temporary snapshot unless a resume needs it. */
    private void leave(Path part, Path file, SnapshotName snapshot, boolean isOwn) {
        if (Files.exists(part)) {
            printResumeHint(snapshot, isOwn);
        } else if (isOwn && !(format == Format.stream && Files.exists(file))) {
            drop(snapshot);
        }
    }

    private void printResumeHint(SnapshotName snapshot, boolean isOwn) {
        err.println(
                "ashlar: not finished; repeat the command with --resume to continue"
                        + (isOwn
                                ? ", or delete snapshot " + snapshot + ", which was taken for it"
                                : ""));
    }

    /** A stream's snapshot is kept as the base of the next increment. */
    private String stays(SnapshotName snapshot) {
        return format != Format.stream || named != null
                ? ""
                : "\nsnapshot "
                        + snapshot
                        + " stays, for the next increment: 'ashlar volume export "
                        + volume
                        + " FILE --from "
                        + snapshot.name()
                        + "'; delete it if none is to follow";
    }

    private void conclude(Path part, Path file) throws IOException {
        if (format == Format.qcow2) {
            QemuImg.toQcow2(part, file);
            Files.delete(part);
        } else {
            PrivateFile.name(part, file);
        }
        Files.deleteIfExists(RawFile.Checkpoint.path(part));
    }

    /** Names snapshots by id, because a name can be reused meanwhile. */
    private String copy(Schemas.Snapshot seen, ExportSink sink, long start) throws IOException {
        Progress progress = new Progress(err, start, seen.bytes());
        SnapshotName snapshot = new SnapshotName(volume, seen.id().toString());
        Schemas.Snapshot older = older();
        try {
            if (start < seen.bytes()) {
                new SnapshotReader(retrying, snapshot, sink, progress)
                        .run(older == null ? null : older.id().toString(), start);
            } else {
                sink.finish();
            }
        } catch (IOException | RuntimeException e) {
            progress.end();
            throw e;
        }
        return progress.end();
    }

    // ---- files

    private ExportSink open(Path part, @Nullable Begun begun, Schemas.Snapshot seen, boolean isOwn)
            throws IOException {
        if (format != Format.stream) {
            long position = begun == null ? 0 : begun.position();
            var note = new RawFile.Checkpoint(seen.name(), seen.id(), position, isOwn);
            return RawFile.open(part, note, seen.bytes());
        }
        StreamReader read = begun == null ? null : begun.stream();
        if (read != null) {
            try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
                channel.truncate(read.streamBytes());
            }
            OutputStream out =
                    new BufferedOutputStream(
                            Files.newOutputStream(part, StandardOpenOption.APPEND), 1 << 16);
            return new StreamSink(out, StreamWriter.resume(out, read), from == null);
        }
        Opening opening =
                opening(seen); // before creating the file, since an empty one cannot be resumed
        OutputStream out =
                new BufferedOutputStream(
                        Channels.newOutputStream(PrivateFile.create(part)), 1 << 16);
        StreamWriter writer = opening.begin(out);
        out.flush();
        return new StreamSink(out, writer, from == null);
    }

    private @Nullable Begun begun(Path part) {
        if (!Files.exists(part)) {
            return null; // interrupted before the file was created
        }
        try {
            Begun begun = format == Format.stream ? begunStream(part) : begunRaw(part);
            if (begun == null) {
                err.println(
                        "ashlar: "
                                + part
                                + " has too little data to resume, so the export starts over");
            }
            if (begun != null && named != null && !named.equals(begun.snapshot())) {
                throw CliException.failed(
                        part + " is of snapshot " + begun.snapshot() + "; name that one");
            }
            return begun;
        } catch (IOException e) {
            throw CliException.failed("cannot read " + part + ": " + Reason.of(e));
        } catch (WireFormatException e) {
            throw damaged(part, e.getMessage());
        }
    }

    private static CliException damaged(Path part, @Nullable String why) {
        return CliException.failed(
                "cannot resume " + part + ": " + why + "; remove it, and start over");
    }

    /** Null if too little was written to resume. */
    private static @Nullable Begun begunRaw(Path part) throws IOException {
        RawFile.Checkpoint note = RawFile.Checkpoint.of(part);
        if (note == null) {
            return null;
        }
        return new Begun(note.snapshot(), note.id(), note.position(), null, false, note.wasTaken());
    }

    /**
     * Reads the whole partial stream, because its trailer checksums everything before it. Null if
     * too little was written to resume.
     */
    private @Nullable Begun begunStream(Path part) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(part), 1 << 16)) {
            StreamReader reader;
            try {
                reader = StreamReader.open(in);
            } catch (EOFException e) {
                return null;
            }
            StreamHeader header = reader.header();
            Optional<UUID> base = Optional.ofNullable(older()).map(Schemas.Snapshot::id);
            if (!header.base().map(StreamHeader.Snapshot::id).equals(base)) {
                throw damaged(part, "it has another --from");
            }
            if (header.key().isPresent()) {
                reader.unseal(StreamKeys.open(client, header.key().get()));
            } else if (isEncrypted() && !clear) {
                throw CliException.failed(
                        part
                                + " is unencrypted; continue with --clear, or remove it and start"
                                + " over");
            }
            long position = 0;
            boolean isWhole = false;
            try {
                while (!isWhole) {
                    switch (reader.next()) {
                        case StreamRecord.Data data ->
                                position = data.offset() + data.data().length();
                        case StreamRecord.Zeros zeros -> position = zeros.offset() + zeros.length();
                        case StreamRecord.End _ -> isWhole = true;
                    }
                }
            } catch (EOFException e) {
                // The point of interruption.
            }
            return new Begun(
                    header.snapshot().name(),
                    header.snapshot().id(),
                    position,
                    reader,
                    isWhole,
                    false);
        }
    }

    // ---- snapshots

    private Schemas.Volume source() {
        if (source == null) {
            source = retrying.call(Api.showVolume(volume));
        }
        return source;
    }

    private boolean isEncrypted() {
        return Boolean.TRUE.equals(source().encrypted());
    }

    /** Only streams can be encrypted. */
    private void refusePlaintext() {
        if (format != Format.stream && !clear && isEncrypted()) {
            throw CliException.failed(
                    "volume %s is encrypted, but a %s image is not; give '--format stream', or --clear to export it unencrypted"
                            .formatted(volume, format));
        }
    }

    /** The stream's header; the stream is encrypted if the volume is. */
    private Opening opening(Schemas.Snapshot seen) {
        Optional<StreamKey> key =
                clear || !isEncrypted() ? Optional.empty() : Optional.of(StreamKeys.create(client));
        Optional<StreamHeader.Snapshot> base =
                Optional.ofNullable(older())
                        .map(older -> new StreamHeader.Snapshot(older.id(), older.name()));
        StreamHeader header =
                new StreamHeader(
                        UUID.randomUUID(),
                        System.currentTimeMillis(),
                        seen.bytes(),
                        source().logicalBlockBytes(),
                        volume,
                        new StreamHeader.Snapshot(seen.id(), seen.name()),
                        base,
                        key.map(StreamKey::sealed));
        return new Opening(header, key.map(StreamKey::key));
    }

    /** The base snapshot; null for a full export. */
    private Schemas.@Nullable Snapshot older() {
        if (from != null && older == null) {
            older = retrying.call(Api.showSnapshot(volume, from));
        }
        return older;
    }

    private SnapshotName take() {
        String name = SNAPSHOT_NAME.format(Instant.now());
        client.send(
                Api.createSnapshot(new Schemas.CreateSnapshot(List.of(volume), name, null, null)));
        return new SnapshotName(volume, name);
    }

    private void drop(SnapshotName snapshot) {
        try {
            client.send(Api.deleteSnapshot(snapshot.volume(), snapshot.name(), false));
        } catch (CliException e) {
            err.println(
                    "ashlar: snapshot "
                            + snapshot
                            + ", which was taken for the export, is still there: "
                            + e.getMessage());
        }
    }
}
