package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A long transfer is not discarded for a short failure. */
class TransferFailuresTest {
    private static final UUID STREAM = new UUID(1, 1);

    private Duration now = Duration.ZERO;
    private final TransferFailures failures = new TransferFailures(() -> now.toNanos());

    @Test
    void aNewerPointIsWantedOnceTheFailureHasLastedAsLongAsTheWork() {
        failures.onAttempt(STREAM);
        failures.onProgress(Duration.ofHours(10).toNanos());
        failures.onFailure();
        assertThat(failures.isStuck(STREAM)).isFalse();

        now = Duration.ofHours(9);
        failures.onFailure();
        assertThat(failures.isStuck(STREAM)).isTrue();
        assertThat(failures.wantsNewerPoint()).isFalse();

        now = Duration.ofHours(10);
        assertThat(failures.wantsNewerPoint()).isTrue();
        failures.onProgress(1);
        assertThat(failures.isStuck(STREAM)).isFalse();
    }
}
