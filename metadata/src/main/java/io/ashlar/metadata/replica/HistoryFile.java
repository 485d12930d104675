package io.ashlar.metadata.replica;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.files.DurableFile;
import io.ashlar.metadata.cluster.Timeline;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest {@link Timeline} that a node has acted on. Raft's files do not show that: they do not
 * record which entries were committed, and a leader may replace them. Not thread-safe.
 *
 * <pre>
 * version, 4 bytes; index, 8; CRC-32C of both, 4
 * segments, 4; for each: term, 8; start, 8; id, 8; then their CRC-32C, 4
 * </pre>
 *
 * The first line is updated in place. It lies in one sector, so that write is atomic.
 */
public final class HistoryFile {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 16;
    private static final int SEGMENT_BYTES = 24;

    private final Path file;
    private Timeline stored;

    /** Reads the file in a Raft engine's directory. */
    public HistoryFile(Path directory) {
        this.file = directory.resolve("history");
        this.stored = read(file);
    }

    /** Has no segments if the file is missing or damaged. */
    public Timeline stored() {
        return stored;
    }

    private static Timeline read(Path file) {
        try {
            return Files.exists(file)
                    ? decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                    : Timeline.NONE;
        } catch (IOException | BufferUnderflowException e) {
            LOG.warn("{} cannot be read, and is replaced: {}", file, e.toString());
            return Timeline.NONE;
        }
    }

    private static Timeline decode(ByteBuffer in) throws IOException {
        int version = in.getInt();
        long index = in.getLong();
        if (checksum(in, 0) != in.getInt() || version != VERSION) {
            throw new IOException("its header is damaged");
        }
        List<Timeline.Segment> segments = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            segments.add(new Timeline.Segment(in.getLong(), in.getLong(), in.getLong()));
        }
        if (checksum(in, HEADER_BYTES) != in.getInt()) {
            throw new IOException("its segments are damaged");
        }
        return new Timeline(segments, index);
    }

    /**
     * Stores a timeline if it is longer than the stored one.
     *
     * @param syncs whether the index must be on stable storage; new segments always are
     */
    public void advance(Timeline next, boolean syncs) throws IOException {
        if (next.segments().isEmpty() || next.index() <= stored.index()) {
            return;
        }
        if (next.segments().equals(stored.segments())) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(putHeader(ByteBuffer.allocate(HEADER_BYTES), next).flip(), 0);
                if (syncs) {
                    channel.force(false);
                }
            }
        } else {
            DurableFile.write(file, encode(next), DurableFile.PRIVATE);
        }
        stored = next;
    }

    private static byte[] encode(Timeline timeline) {
        int count = timeline.segments().size();
        var out = ByteBuffer.allocate(HEADER_BYTES + 2 * Integer.BYTES + count * SEGMENT_BYTES);
        putHeader(out, timeline).putInt(count);
        for (Timeline.Segment segment : timeline.segments()) {
            out.putLong(segment.term()).putLong(segment.start()).putLong(segment.id());
        }
        return out.putInt(checksum(out, HEADER_BYTES)).array();
    }

    private static ByteBuffer putHeader(ByteBuffer out, Timeline timeline) {
        out.putInt(VERSION).putLong(timeline.index());
        return out.putInt(checksum(out, 0));
    }

    /** Of the bytes from an offset to the buffer's position. */
    private static int checksum(ByteBuffer buffer, int from) {
        return Crc32c.of(buffer.slice(from, buffer.position() - from));
    }
}
