package io.ashlar.cli.export;

import io.ashlar.cli.common.DiskFileWriter;
import io.ashlar.cli.common.PrivateFile;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes an export as a sparse raw file. While it is incomplete, a sidecar file records how much of
 * it is valid.
 */
final class RawFile implements ExportSink {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /**
     * The checkpoint in the sidecar file.
     *
     * @param snapshot its name
     * @param id the snapshot's id
     * @param wasTaken whether the snapshot was taken for the export, and is deleted after it
     */
    record Checkpoint(String snapshot, UUID id, long position, boolean wasTaken) {
        Checkpoint at(long now) {
            return new Checkpoint(snapshot, id, now, wasTaken);
        }

        /** Reads a file's checkpoint; null if there is none. */
        static @Nullable Checkpoint of(Path file) throws IOException {
            Path checkpoint = path(file);
            if (!Files.exists(checkpoint)) {
                return null;
            }
            try {
                JsonNode json = MAPPER.readTree(Files.readAllBytes(checkpoint));
                return MAPPER.treeToValue(json, Checkpoint.class);
            } catch (JacksonException e) {
                return null;
            }
        }

        static Path path(Path file) {
            return file.resolveSibling(file.getFileName() + ".resume");
        }
    }

    private final Path file;
    private final Checkpoint begun;
    private final long bytes;
    private final DiskFileWriter writer;

    private RawFile(Path file, Checkpoint begun, long bytes) throws IOException {
        this.file = file;
        this.begun = begun;
        this.bytes = bytes;
        this.writer = new DiskFileWriter(file, bytes, this::checkpoint);
    }

    /**
     * @param begun the checkpoint; at position 0 the file is recreated
     * @param bytes the volume's size
     */
    static RawFile open(Path file, Checkpoint begun, long bytes) throws IOException {
        if (begun.position() == 0) {
            PrivateFile.create(file).close();
        }
        RawFile raw = new RawFile(file, begun, bytes);
        raw.writer.fsync(begun.position());
        return raw;
    }

    @Override
    public void data(long offset, Payload data) throws IOException {
        writer.write(offset, data);
    }

    private void checkpoint(long position) throws IOException {

        Path checkpoint = Checkpoint.path(file);
        Path fresh = checkpoint.resolveSibling(checkpoint.getFileName() + ".new");
        Files.write(fresh, MAPPER.writeValueAsBytes(begun.at(position)));
        Files.move(
                fresh,
                checkpoint,
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void zeros(long offset, long length) {
        // A hole already.
    }

    @Override
    public void finish() throws IOException {
        writer.fsync(bytes); // the remaining steps can be interrupted too
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
