package io.ashlar.volume.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.volume.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

/** Unsent responses count against the node, and show which hosts read slowly. */
final class UnsentOutputTest {
    private static final int MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000L;

    private long nanos;
    private final UnsentOutput output = new UnsentOutput(() -> nanos);
    private final MemoryBudget budget = new MemoryBudget(16 * MIB);

    @Test
    void outputIsChargedUntilItIsSent() {
        output.add(MIB);
        output.chargeTo(budget.share());
        output.add(8 * MIB);
        assertThat(budget.used()).isEqualTo(9 * MIB);
        assertThat(output.isWritable()).isFalse();
        output.remove(MIB);
        assertThat(output.isWritable()).isFalse();
        output.remove(8 * MIB);
        assertThat(output.isWritable()).isTrue();
        assertThat(budget.used()).isZero();
    }

    @Test
    void littleMayBeUnsentWhileTheBudgetIsExceeded() {
        output.chargeTo(budget.share());
        budget.share().take(16 * MIB);
        output.add(16 << 10);
        assertThat(output.isWritable()).isTrue();
        output.add(64 << 10);
        assertThat(output.isWritable()).isFalse();
    }

    @Test
    void aHostIsSlowWhileItsOutputWaitsAndForSomeTimeAfter() {
        output.onSent(output.add(MIB));
        output.remove(MIB);
        assertThat(output.isSlow()).isFalse();
        assertThat(output.takeProgress()).as("a dead host's socket takes output too").isFalse();

        long added = output.add(MIB);
        nanos += SECOND;
        assertThat(output.isSlow()).isTrue();
        output.onSent(added);
        output.remove(MIB);
        assertThat(output.takeProgress()).isTrue();
        assertThat(output.isSlow()).isTrue();
        nanos += 10 * SECOND;
        assertThat(output.isSlow()).isFalse();
    }
}
