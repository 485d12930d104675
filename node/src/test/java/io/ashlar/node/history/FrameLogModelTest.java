package io.ashlar.node.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random appends, restarts, clock steps and damage, against a list of what was written where. */
class FrameLogModelTest {
    private static final FrameLog.Limits LIMITS = new FrameLog.Limits(40, 9 * 400);

    private record Frame(long seconds, String payload) {}

    private record Written(Frame frame, Path file, long start, long end) {}

    @TempDir private Path directory;
    private final List<Written> model = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readsExactlyTheUndamagedFramesWithinItsBounds(long seed) throws IOException {
        var random = new Random(seed);
        var log = new FrameLog(directory, LIMITS);
        int payloadBytesMax = seed % 2 == 0 ? 30 : 300;
        long seconds = 1_000_000;
        for (int step = 0; step < 300; step++) {
            switch (random.nextInt(20)) {
                case 0 -> log = new FrameLog(directory, LIMITS);
                case 1 -> seconds += random.nextInt(-5000, 5000);
                case 2 -> flipABit(random);
                case 3 -> {
                    tear(random);
                    log = new FrameLog(directory, LIMITS);
                }
                default -> {
                    byte[] payload = new byte[random.nextInt(payloadBytesMax)];
                    random.nextBytes(payload);
                    seconds += 60;
                    append(log, seconds, payload);
                }
            }
            long from = random.nextBoolean() ? 0 : seconds - random.nextInt(3000);
            long to = random.nextBoolean() ? Long.MAX_VALUE : seconds - random.nextInt(1000);
            assertThat(read(log, from, to))
                    .as("step %s", step)
                    .isEqualTo(
                            model.stream()
                                    .map(Written::frame)
                                    .filter(each -> each.seconds() >= from && each.seconds() < to)
                                    .toList());
            assertThat(files().stream().mapToLong(file -> file.toFile().length()).sum())
                    .isLessThanOrEqualTo(LIMITS.bytes());
        }
    }

    @Test
    void keepsItsNumberOfFramesWhateverTheClockAndRestartsDo() throws IOException {
        for (int i = 0; i < 200; i++) {
            var log = new FrameLog(directory, LIMITS);
            log.append(i % 3 == 0 ? Long.MAX_VALUE / 2 : i, new byte[1]);
            assertThat(read(log, 0, Long.MAX_VALUE)).hasSizeBetween(Math.min(i + 1, 40), 45);
        }
    }

    private void append(FrameLog log, long seconds, byte[] payload) throws IOException {
        log.append(seconds, payload);
        Path file = files().getLast();
        long end = Files.size(file);
        var frame = new Frame(seconds, HexFormat.of().formatHex(payload));
        model.add(new Written(frame, file, end - 20 - payload.length, end));
        List<Path> left = files();
        model.removeIf(each -> !left.contains(each.file()));
    }

    private void flipABit(Random random) throws IOException {
        if (!model.isEmpty()) {
            Written hit = model.remove(random.nextInt(model.size()));
            byte[] bytes = Files.readAllBytes(hit.file());
            bytes[(int) random.nextLong(hit.start(), hit.end())] ^= (byte) (1 << random.nextInt(8));
            Files.write(hit.file(), bytes);
        }
    }

    /** As after a power cut: the end of the last file is missing, or has other contents. */
    private void tear(Random random) throws IOException {
        if (!model.isEmpty()) {
            Path file = files().getLast();
            byte[] bytes = Files.readAllBytes(file);
            int kept = random.nextInt(bytes.length + 1);
            for (int i = kept; i < bytes.length; i++) {
                bytes[i] = (byte) (bytes[i] + 1 + random.nextInt(255));
            }
            Files.write(file, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, kept));
            model.removeIf(each -> each.file().equals(file) && each.end() > kept);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted(
                            Comparator.comparing(
                                    file -> Long.parseLong(file.getFileName().toString())))
                    .toList();
        }
    }

    private static List<Frame> read(FrameLog log, long from, long to) throws IOException {
        List<Frame> frames = new ArrayList<>();
        log.read(
                from,
                to,
                (seconds, payload) -> {
                    byte[] bytes = new byte[payload.remaining()];
                    payload.get(bytes);
                    frames.add(new Frame(seconds, HexFormat.of().formatHex(bytes)));
                });
        return frames;
    }
}
