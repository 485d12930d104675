package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Asynchronous events, base specification section 5.2: a host posts requests, and each event
 * completes one. An event type is masked after it is reported, until the host has read the log page
 * that it names.
 *
 * <p>An event also serves as a ping (ADR 28): a host that still uses the controller replaces the
 * request that the event has completed.
 */
final class AsyncEvents {
    private static final int HEALTH_STATUS = 1;
    private static final int NOTICE = 2;
    private static final int IO_COMMAND_SPECIFIC = 6;

    /** A host that leaves a ping unanswered for so long is not pinged until it answers. */
    private static final int PING_SECONDS_MAX = 3;

    /** The supported events. */
    enum Kind {
        TEMPERATURE(HEALTH_STATUS, 0x01, LogPages.HEALTH, 1),
        NAMESPACES(NOTICE, 0x00, LogPages.CHANGED_NAMESPACES, 8),
        ANA(NOTICE, 0x03, LogPages.ANA, 11),
        DISCOVERY(NOTICE, 0xF0, LogPages.DISCOVERY, 31),

        /** Masked by its own feature, not by a bit of the event configuration. */
        RESERVATION(IO_COMMAND_SPECIFIC, 0x00, LogPages.RESERVATION, -1);

        private final int type;
        private final int information;
        private final int page;
        private final int bit;

        Kind(int type, int information, int page, int bit) {
            this.type = type;
            this.information = information;
            this.page = page;
            this.bit = bit;
        }
    }

    private final ArrayDeque<Command> requests = new ArrayDeque<>();
    private final Set<Kind> pending = EnumSet.noneOf(Kind.class);
    private final Set<Kind> masked = EnumSet.noneOf(Kind.class);
    private int configuration;

    /** The most requests that the host has had here at once. */
    private int requestsPeak;

    /** Pings that wait for a request, or for the answer to the one before. */
    private final List<Runnable> unsent = new ArrayList<>();

    private final List<Runnable> unanswered = new ArrayList<>();
    private int unansweredSeconds;

    private volatile boolean canPing;

    /** The Asynchronous Event Configuration that the host has set. */
    int configuration() {
        return configuration;
    }

    void configure(int wanted) {
        configuration = wanted;
        updateCanPing();
        deliver();
    }

    void request(Command command) {
        requests.removeIf(Command::isOver);
        if (requests.size() > IdentifyController.EVENT_REQUESTS_MAX) {
            command.fail(Status.EVENT_LIMIT_EXCEEDED);
        } else {
            requests.add(command);
            // With fewer than the peak, this request may replace one of before the ping.
            if (requests.size() >= requestsPeak) {
                requestsPeak = requests.size();
                onPingAnswered();
            }
            deliver();
        }
    }

    /** A controller reset ends the requests without a completion, and restores the defaults. */
    void reset() {
        requests.forEach(Command::abandon);
        requests.clear();
        pending.clear();
        masked.clear();
        unsent.clear();
        unanswered.clear();
        configuration = 0;
        requestsPeak = 0;
        unansweredSeconds = 0;
        updateCanPing();
    }

    /** Whether the host asks for ANA change notices, and replaces its requests. Thread-safe. */
    boolean canPing() {
        return canPing;
    }

    private void updateCanPing() {
        canPing = requestsPeak > 0 && isEnabled(Kind.ANA) && unansweredSeconds < PING_SECONDS_MAX;
    }

    /** Runs {@code answered} when the host has reacted to an event that is sent after this call. */
    void ping(Runnable answered) {
        if (canPing()) {
            unsent.add(answered);
            deliver();
        }
    }

    /** A second has passed. */
    void onTick() {
        if (!unsent.isEmpty() || !unanswered.isEmpty()) {
            unansweredSeconds++;
            updateCanPing();
        }
    }

    private void onPingAnswered() {
        List<Runnable> answered = List.copyOf(unanswered);
        unanswered.clear();
        unansweredSeconds = 0;
        updateCanPing();
        answered.forEach(Runnable::run);
    }

    void raise(Kind kind) {
        pending.add(kind);
        deliver();
    }

    void onLogRead(int page) {
        masked.removeIf(kind -> kind.page == page);
        deliver();
    }

    private void deliver() {
        for (Kind kind : List.copyOf(pending)) {
            // One that is not enabled stays pending: Linux reads the ANA log before it enables any.
            if (isEnabled(kind) && !masked.contains(kind) && !requests.isEmpty()) {
                send(kind);
            }
        }
        // Also while the event is masked: a host without multipathing never reads the ANA log.
        if (!unsent.isEmpty()
                && unanswered.isEmpty()
                && !requests.isEmpty()
                && isEnabled(Kind.ANA)) {
            unanswered.addAll(unsent);
            unsent.clear();
            send(Kind.ANA);
        }
    }

    private boolean isEnabled(Kind kind) {
        return kind == Kind.RESERVATION || (configuration & 1 << kind.bit) != 0;
    }

    private void send(Kind kind) {
        pending.remove(kind);
        masked.add(kind);
        requests.remove()
                .succeed(kind.type | (long) kind.information << 8 | (long) kind.page << 16);
    }
}
