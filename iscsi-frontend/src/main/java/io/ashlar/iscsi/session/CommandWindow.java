package io.ashlar.iscsi.session;

import io.ashlar.common.Check;
import io.ashlar.iscsi.pdu.SerialNumber;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.rules.SessionRules.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * CmdSN, ExpCmdSN and MaxCmdSN, RFC 7143 section 4.2.2.1. Commands are delivered in CmdSN order:
 * early ones wait here, and those outside the window are ignored. MaxCmdSN advances by one for each
 * completed command, so the window size bounds the commands in progress.
 *
 * <p>While the node's memory is contended, the window narrows to {@value #NARROW} as commands
 * complete. Initiators then wait, where their unsolicited data would get TASK SET FULL.
 */
final class CommandWindow {
    static final int NARROW = 64;

    private final int size;
    private final BooleanSupplier isContended;
    private final @Nullable Runnable[] early;
    private final SessionRules rules;

    /** Next CmdSN to be delivered. */
    private int expected;

    private int max;

    /** Completed commands that have not advanced MaxCmdSN. */
    private int withheld;

    /** Immediate requests that wait for all commands with a lower CmdSN. */
    private final List<Awaiting> awaiting = new ArrayList<>(0);

    private record Awaiting(int cmdSn, Runnable action) {}

    /**
     * @param size a power of two, so that slots do not collide when CmdSN wraps around
     */
    CommandWindow(int size, int firstCmdSn, SessionRules rules, BooleanSupplier isContended) {
        Check.argument(Integer.bitCount(size) == 1, "command window of %s", size);
        this.size = size;
        this.isContended = isContended;
        this.rules = rules;
        this.early = new Runnable[size];
        this.expected = firstCmdSn;
        this.max = firstCmdSn + size - 1;
    }

    int expCmdSn() {
        return expected;
    }

    int maxCmdSn() {
        return max;
    }

    /** Whether the CmdSN is inside the window and has not been received yet. */
    boolean accepts(int cmdSn) {
        return isExecutedAgain(cmdSn)
                || (SerialNumber.isWithin(cmdSn, expected, max) && early[slot(cmdSn)] == null);
    }

    private boolean isExecutedAgain(int cmdSn) {
        return !rules.has(Rule.CMD_SN) && SerialNumber.isBefore(cmdSn, expected);
    }

    /** Delivers an accepted command, now or in its turn. */
    void deliver(int cmdSn, Runnable command) {
        if (isExecutedAgain(cmdSn)) {
            command.run();
            return;
        }
        if (cmdSn != expected) {
            early[slot(cmdSn)] = command;
            return;
        }
        expected++;
        command.run();
        deliverEarly();
    }

    /**
     * Treats a CmdSN as received although its command has not arrived: ABORT TASK, section 11.5.5.
     */
    void consider(int cmdSn) {
        if (accepts(cmdSn)) {
            deliver(cmdSn, this::finished);
        }
    }

    /**
     * Runs the action once all commands with a lower CmdSN have arrived, on any connection. Runs it
     * immediately if they have, or if the CmdSN is outside the window.
     */
    void whenReached(int cmdSn, Runnable action) {
        if (SerialNumber.isWithin(cmdSn, expected + 1, max + 1)) {
            awaiting.add(new Awaiting(cmdSn, action));
        } else {
            action.run();
        }
    }

    /**
     * Runs the waiting actions, because no connection is left that could deliver the missing
     * commands.
     */
    void stopWaiting() {
        List<Awaiting> all = List.copyOf(awaiting);
        awaiting.clear();
        all.forEach(each -> each.action().run());
    }

    private void runReached() {
        if (awaiting.isEmpty()) {
            return;
        }
        for (Awaiting each : List.copyOf(awaiting)) {
            if (!SerialNumber.isBefore(expected, each.cmdSn()) && awaiting.remove(each)) {
                each.action().run();
            }
        }
    }

    /** A command that has used up a CmdSN has ended. */
    void finished() {
        int keep =
                size > NARROW && isContended.getAsBoolean()
                        ? Math.min(withheld + 1, size - NARROW)
                        : 0;
        max += withheld + 1 - keep;
        withheld = keep;
    }

    private void deliverEarly() {
        runReached();
        Runnable next = early[slot(expected)];
        while (next != null) {
            early[slot(expected)] = null;
            expected++;
            next.run();
            runReached();
            next = early[slot(expected)];
        }
    }

    private int slot(int cmdSn) {
        return cmdSn & size - 1;
    }
}
