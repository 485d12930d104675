package io.ashlar.chunkstore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link ModelEpisode}s with consecutive seeds against the real device on a small ext4 file
 * system. {@code -Dashlar.model.seconds} sets the duration and {@code -Dashlar.model.seed} the
 * first seed. A seed fixes the steps but not the timing of the device's threads, so a failure may
 * take several replays to recur.
 */
@Tag("needs.root")
class DeviceModelTest {
    @TempDir Path directory;

    @Test
    void oneEpisodeServesNoWrongData() throws IOException {
        run(1, 0);
    }

    @Test
    @Tag("long")
    void neverServesWrongDataAndSurvivesAFullDisk() throws IOException {
        run(Long.getLong("ashlar.model.seed", 1), Long.getLong("ashlar.model.seconds", 30));
    }

    private void run(long firstSeed, long seconds) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Map<String, Integer> counts = new TreeMap<>();
        long seed = firstSeed;
        do {
            try (SmallDisk disk = SmallDisk.mount(directory, ModelEpisode.DISK_MIB)) {
                ModelEpisode episode = new ModelEpisode(disk, seed, counts);
                try {
                    episode.run();
                } catch (AssertionError | IOException | RuntimeException e) {
                    throw new AssertionError(report(seed, episode, e), e);
                }
            }
            seed++;
        } while (System.nanoTime() < end);
        System.out.println("seeds " + firstSeed + " to " + (seed - 1) + " passed: " + counts);
    }

    private static String report(long seed, ModelEpisode episode, Throwable failure) {
        return """
        seed %d: %s
        replay: mvn -q test -pl chunk-store -am -Dtest=DeviceModelTest \
        -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.model.seed=%d -Dashlar.model.seconds=0
        steps: %s
        """
                .formatted(seed, failure.getMessage(), seed, episode.trace());
    }
}
