package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.core.Growth;
import io.ashlar.node.devices.UsageSamples.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageSamplesTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 1440 * MINUTE;

    private static UsageSamples grown(long minutes, long bytesPerMinute) {
        UsageSamples samples = UsageSamples.NONE;
        for (long i = 0; i < minutes; i++) {
            samples = samples.with(new Sample(DAY + i * MINUTE, 1_000_000 + i * bytesPerMinute));
        }
        return samples;
    }

    /** Protects people from a date that rests on nothing, and from a wrong one. */
    @Test
    void growthIsTheSlopeOfWhatWasSeen() {
        assertThat(UsageSamples.NONE.growth().isKnown()).isFalse();
        assertThat(grown(9, 5).growth().isKnown()).isFalse();
        assertThat(grown(10, 5).growth()).isEqualTo(new Growth(5 * 1440, 10, 540));
        assertThat(grown(100, -5).growth().bytesPerDay()).isEqualTo(-5 * 1440);
    }

    /** Protects memory and disk: weeks are kept in few samples, further apart. */
    @Test
    void historyIsBoundedAndReachesBackForWeeks() {
        UsageSamples samples = grown(60 * 1440, 7);
        assertThat(samples.all()).hasSizeBetween(256, UsageSamples.SAMPLES_MAX);
        assertThat(samples.intervalMillis()).isEqualTo(UsageSamples.INTERVAL_MILLIS_MAX);
        assertThat(samples.growth().bytesPerDay()).isEqualTo(7 * 1440);
        assertThat(samples.growth().seconds()).isBetween(20 * DAY / 1000, 24 * DAY / 1000);
    }

    /** Protects the estimate from a clock that was set back. */
    @Test
    void aClockThatWasSetBackBeginsAnew() {
        UsageSamples samples = grown(100, 5).with(new Sample(DAY - 1, 5));
        assertThat(samples.all()).containsExactly(new Sample(DAY - 1, 5));
    }

    /** Protects history from restarts, and the start from a damaged file. */
    @Test
    void samplesComeBackFromTheirFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("usage");
        assertThat(UsageRecorder.read(file)).isEqualTo(UsageSamples.NONE);
        UsageSamples samples = grown(700, 5);
        UsageRecorder.write(file, samples);
        assertThat(UsageRecorder.read(file)).isEqualTo(samples);
        Files.writeString(file, "ashlar-usage 1 60000\n12 x\n");
        assertThat(UsageRecorder.read(file)).isEqualTo(UsageSamples.NONE);
    }
}
