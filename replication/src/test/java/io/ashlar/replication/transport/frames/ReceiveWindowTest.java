package io.ashlar.replication.transport.frames;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The window must never be what limits a link's rate. */
class ReceiveWindowTest {
    @Test
    void theWindowFollowsTheRoundTrip() {
        assertThat(ReceiveWindow.bytesFor(20)).hasValue(ReceiveWindow.BYTES_MIN);
        assertThat(ReceiveWindow.bytesFor(400)).hasValue(2_500_000);
        assertThat(ReceiveWindow.bytesFor(5_000)).as("between sites").isEmpty();
        assertThat(ReceiveWindow.bytesFor(0)).as("not measured").isEmpty();
    }
}
