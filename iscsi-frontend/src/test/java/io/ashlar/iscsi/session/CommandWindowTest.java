package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.iscsi.IscsiLimits;
import io.ashlar.iscsi.rules.SessionRules;
import org.junit.jupiter.api.Test;

/** A session's window is wide while the node has memory, and never closes. */
final class CommandWindowTest {
    private static final int SIZE = IscsiLimits.DEFAULT.commandWindow();

    private boolean isContended;
    private final CommandWindow window =
            new CommandWindow(SIZE, Integer.MAX_VALUE - 100, SessionRules.ALL, () -> isContended);

    /** Sends commands until the window is full, and then completes them all. */
    private int fillAndComplete() {
        int sent = 0;
        for (; window.accepts(window.expCmdSn()); sent++) {
            window.deliver(window.expCmdSn(), () -> {});
        }
        for (int i = 0; i < sent; i++) {
            int before = window.maxCmdSn();
            window.finished();
            assertThat(window.maxCmdSn() - before).as("MaxCmdSN never goes back").isNotNegative();
        }
        return sent;
    }

    @Test
    void narrowsWhileMemoryIsContended() {
        assertThat(fillAndComplete()).isEqualTo(256);
        isContended = true;
        assertThat(fillAndComplete()).as("already granted").isEqualTo(256);
        assertThat(fillAndComplete()).isEqualTo(64);
        isContended = false;
        assertThat(fillAndComplete()).isEqualTo(64);
        assertThat(fillAndComplete()).isEqualTo(256);
    }
}
