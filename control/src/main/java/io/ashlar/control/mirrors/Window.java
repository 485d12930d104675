package io.ashlar.control.mirrors;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;
import io.ashlar.api.Schemas.Extent;
import io.ashlar.common.Sizes;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.ControlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * The extents that one request fetches, so that small changes do not cost a round trip each.
 *
 * @param extents in ascending order; those of zeros take no space on the link
 */
public record Window(List<Extent> extents) {
    private static final int BYTES_MAX = SnapshotContents.PIECE_BYTES_MAX;
    private static final int EXTENTS_MAX = 64;
    private static final long ZERO_BYTES_MAX = 64L << 20;
    private static final int BLOCK = Sizes.BLOCK_BYTES;
    private static final byte[] ZEROS = new byte[BLOCK];
    private static final String DATA = "data";
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,12})\\.([1-9][0-9]{0,2})");

    /** Concurrent reads or writes of one window. */
    private static final int DEPTH = 8;

    /** Removes the next window's extents from a queue. */
    static Window take(Deque<Extent> queue) {
        List<Extent> taken = new ArrayList<>();
        long data = 0;
        long zeros = 0;
        while (!queue.isEmpty()
                && taken.size() < EXTENTS_MAX
                && data < BYTES_MAX
                && zeros < ZERO_BYTES_MAX) {
            Extent next = queue.removeFirst();
            long length =
                    Math.min(
                            next.length(),
                            isData(next) ? BYTES_MAX - data : ZERO_BYTES_MAX - zeros);
            if (length < next.length()) {
                queue.addFirst(
                        new Extent(next.offset() + length, next.length() - length, next.kind()));
            }
            taken.add(new Extent(next.offset(), length, next.kind()));
            data += isData(next) ? length : 0;
            zeros += isData(next) ? 0 : length;
        }
        return new Window(taken);
    }

    /** The inverse of {@link #text}. */
    public static Window parse(String text, long volumeBytes) {
        List<Extent> extents = new ArrayList<>();
        for (String range : text.split("_", EXTENTS_MAX)) {
            Matcher numbers = RANGE.matcher(range);
            if (!numbers.matches()) {
                throw invalid();
            }
            extents.add(
                    new Extent(
                            Long.parseLong(numbers.group(1)) * BLOCK,
                            Long.parseLong(numbers.group(2)) * BLOCK,
                            DATA));
        }
        Window window = new Window(extents);
        if (window.dataBytes() > BYTES_MAX || window.end() > volumeBytes) {
            throw invalid();
        }
        return window;
    }

    private static ControlException invalid() {
        return ControlException.invalid(
                "'ranges' is malformed or too large",
                "ask for up to 64 ranges within the volume, and 1 MiB in all");
    }

    static boolean isData(Extent extent) {
        return !extent.kind().equals("zero");
    }

    static boolean isZeroBlock(byte[] data, int at) {
        return Arrays.equals(data, at, at + BLOCK, ZEROS, 0, BLOCK);
    }

    /** Runs the reads or writes of one window, several at a time. */
    static <T, R> List<R> concurrently(List<T> items, Function<T, R> work) {
        return items.size() == 1
                ? List.of(work.apply(items.getFirst()))
                : items.stream().gather(Gatherers.mapConcurrent(DEPTH, work)).toList();
    }

    List<Extent> data() {
        return extents.stream().filter(Window::isData).toList();
    }

    int dataBytes() {
        return Math.toIntExact(data().stream().mapToLong(Extent::length).sum());
    }

    long end() {
        return extents.stream().mapToLong(each -> each.offset() + each.length()).max().orElse(0);
    }

    public String text() {
        return data().stream()
                .map(each -> each.offset() / BLOCK + "." + each.length() / BLOCK)
                .collect(Collectors.joining("_"));
    }

    public static byte[] compress(byte[] data) {
        try (ZstdCompressCtx context = new ZstdCompressCtx()) {
            return context.setLevel(1).setChecksum(true).compress(data);
        } catch (LinkageError e) {
            throw cannotLoad(e);
        }
    }

    /** Verifies the frame's checksum and length. */
    byte[] decompress(byte[] frame) {
        try {
            byte[] data = new byte[dataBytes()];
            if (Zstd.decompress(data, frame) == data.length) {
                return data;
            }
        } catch (ZstdException _) {
            // Reported below.
        } catch (LinkageError e) {
            throw cannotLoad(e);
        }
        throw ControlException.unavailable(
                "damaged", "data from the peer was corrupted in transit", "check the link");
    }

    private static ControlException cannotLoad(LinkageError cause) {
        return ControlException.internal(
                "internal",
                "a node cannot load the zstd library (" + cause + ")",
                "check its log, fix the cause and restart it");
    }
}
