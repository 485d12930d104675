package io.ashlar.csi.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Operations on one volume exclude each other, and an abandoned one never starts. */
final class KeyLocksTest {
    private final KeyLocks locks = new KeyLocks(Duration.ZERO);

    @Test
    void abortsASecondOperationOnTheSameKeyOnly() throws IOException {
        assertThatThrownBy(() -> locks.with("a", () -> locks.with("a", () -> 1)))
                .extracting("code")
                .isEqualTo(Code.ABORTED);
        int result = locks.with("a", () -> locks.with("b", () -> 2));
        assertThat(result).isEqualTo(2);
    }

    @Test
    void cancelledCallDoesNotRun() {
        var context = Context.current().withCancellation();
        context.close();
        assertThatThrownBy(() -> context.call(() -> locks.with("a", () -> 1)))
                .extracting("code")
                .isEqualTo(Code.CANCELLED);
    }
}
