package io.ashlar.node.history;

import io.ashlar.common.Reason;
import io.ashlar.common.data.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded sequence of dated frames, appended to numbered files in one directory.
 *
 * <pre>
 * magic "AHf1" (4) | CRC-32C of the rest (4) | payload length (4) | seconds since 1970 (8) | payload
 * </pre>
 *
 * <p>The oldest file is dropped by the number and size of the newer frames, never by date, so a
 * wrong clock deletes nothing. Nothing is fsynced: a reader skips whatever is not a valid frame.
 * Not thread-safe.
 */
final class FrameLog {
    private static final Logger LOG = LoggerFactory.getLogger(FrameLog.class);
    private static final int MAGIC = 0x41486631;
    private static final int CHECKSUM = 4;
    private static final int LENGTH = 8;
    private static final int SECONDS = 12;
    private static final int HEADER_BYTES = 20;

    /** Besides the one that is being written. */
    private static final int FULL_FILES = 8;

    private static final Pattern FILE_NAME = Pattern.compile("[1-9][0-9]{0,14}");

    /**
     * @param frames how many of the newest are kept, unless they exceed the bytes
     * @param bytes of all files
     */
    record Limits(int frames, int bytes) {}

    interface Visitor {
        /** The payload is valid until it returns. */
        void visit(long seconds, ByteBuffer payload);
    }

    /** What a file is known to contain. */
    private static final class Contents {
        int frames;
        long bytes;
        long secondsMin = Long.MAX_VALUE;
        long secondsMax = Long.MIN_VALUE;
        OptionalLong lastSeconds = OptionalLong.empty();

        void add(long seconds) {
            frames++;
            secondsMin = Math.min(secondsMin, seconds);
            secondsMax = Math.max(secondsMax, seconds);
            lastSeconds = OptionalLong.of(seconds);
        }
    }

    private final Path directory;
    private final int fileFramesMax;
    private final int fileBytesMax;

    /** Of the files that have been read, by number. */
    private final Map<Long, Contents> known = new HashMap<>();

    FrameLog(Path directory, Limits limits) {
        this.directory = directory;
        fileFramesMax = Math.ceilDiv(limits.frames(), FULL_FILES);
        fileBytesMax = limits.bytes() / (FULL_FILES + 1);
    }

    /** A frame that is larger than a file may be is dropped. */
    void append(long seconds, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + payload.length);
        frame.putInt(MAGIC).putInt(0).putInt(payload.length).putLong(seconds).put(payload);
        frame.putInt(CHECKSUM, Crc32c.of(frame.array(), LENGTH, frame.capacity() - LENGTH));
        if (frame.capacity() > fileBytesMax) {
            return;
        }
        Files.createDirectories(directory);
        NavigableSet<Long> numbers = numbers();
        if (numbers.isEmpty() || !hasRoom(numbers.last(), frame.capacity())) {
            numbers.add(numbers.isEmpty() ? 1 : numbers.last() + 1);
        }
        while (numbers.size() > FULL_FILES + 1) {
            Files.deleteIfExists(file(numbers.removeFirst()));
        }
        long number = numbers.last();
        // After a failure, the file is read again.
        Contents contents = Objects.requireNonNullElseGet(known.remove(number), Contents::new);
        Files.write(
                file(number), frame.array(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        contents.add(seconds);
        contents.bytes += frame.capacity();
        known.put(number, contents);
    }

    private boolean hasRoom(long number, int bytes) {
        Contents contents = contents(number);
        return contents.frames < fileFramesMax
                && contents.bytes + bytes <= fileBytesMax
                && Files.isWritable(file(number));
    }

    /** The date of the frame that was appended last. */
    OptionalLong lastSeconds() throws IOException {
        for (long number : numbers().descendingSet()) {
            OptionalLong last = contents(number).lastSeconds;
            if (last.isPresent()) {
                return last;
            }
        }
        return OptionalLong.empty();
    }

    /** Visits the frames from one date to before another, in the order of their writing. */
    void read(long fromSeconds, long toSeconds, Visitor visitor) throws IOException {
        for (long number : numbers()) {
            Contents contents = known.get(number);
            if (contents == null
                    || (contents.secondsMax >= fromSeconds && contents.secondsMin < toSeconds)) {
                scan(
                        number,
                        (seconds, payload) -> {
                            if (seconds >= fromSeconds && seconds < toSeconds) {
                                visitor.visit(seconds, payload);
                            }
                        });
            }
        }
    }

    private Contents contents(long number) {
        Contents contents = known.get(number);
        return contents == null ? scan(number, (_, _) -> {}) : contents;
    }

    private Contents scan(long number, Visitor visitor) {
        var contents = new Contents();
        ByteBuffer bytes;
        try (InputStream in = Files.newInputStream(file(number))) {
            bytes = ByteBuffer.wrap(in.readNBytes(fileBytesMax));
        } catch (IOException e) {
            LOG.debug("{} cannot be read: {}", file(number), Reason.of(e));
            contents.bytes = fileBytesMax; // the next frame starts a new file
            return contents;
        }
        int at = 0;
        while (at + HEADER_BYTES <= bytes.limit()) {
            if (isFrame(bytes, at)) {
                int length = bytes.getInt(at + LENGTH);
                long seconds = bytes.getLong(at + SECONDS);
                contents.add(seconds);
                visitor.visit(seconds, bytes.slice(at + HEADER_BYTES, length));
                at += HEADER_BYTES + length;
            } else {
                at++;
            }
        }
        contents.bytes = bytes.limit();
        known.put(number, contents);
        return contents;
    }

    private static boolean isFrame(ByteBuffer bytes, int at) {
        int length = bytes.getInt(at + LENGTH);
        return bytes.getInt(at) == MAGIC
                && length >= 0
                && length <= bytes.limit() - at - HEADER_BYTES
                && bytes.getInt(at + CHECKSUM)
                        == Crc32c.of(bytes.array(), at + LENGTH, HEADER_BYTES - LENGTH + length);
    }

    /** Listed each time, since an operator may delete files while the node runs. */
    private NavigableSet<Long> numbers() throws IOException {
        NavigableSet<Long> numbers = new TreeSet<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                for (Path file : files) {
                    String name = file.getFileName().toString();
                    if (FILE_NAME.matcher(name).matches() && Files.isRegularFile(file)) {
                        numbers.add(Long.parseLong(name));
                    }
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        known.keySet().retainAll(numbers);
        return numbers;
    }

    private Path file(long number) {
        return directory.resolve(Long.toString(number));
    }
}
