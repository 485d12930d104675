package io.ashlar.nvme.transport.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RemoteInvalidationTest {
    private static final int MELLANOX = 0x02C9;

    /** What a Broadcom BCM57508 reports. */
    private static final int CAPABILITIES = 0x1225D81;

    @Test
    void itNeedsTheCapabilityAndAProviderThatHasIt() {
        assertThat(new RemoteInvalidation(MELLANOX, CAPABILITIES).isUsed()).isTrue();
        assertThat(new RemoteInvalidation(MELLANOX, 0).isUsed()).isFalse();
        assertThat(new RemoteInvalidation(0x14E4, CAPABILITIES).isUsed()).isFalse();
    }

    @Test
    void onlyALocalErrorTurnsItOff() {
        var invalidation = new RemoteInvalidation(MELLANOX, CAPABILITIES);
        invalidation.onFailed(5); // flushed
        invalidation.onFailed(12); // retries exceeded
        assertThat(invalidation.isUsed()).isTrue();
        invalidation.onFailed(2);
        assertThat(invalidation.isUsed()).isFalse();
    }
}
