package io.ashlar.volume.owner.qos;

import io.ashlar.volume.owner.parts.OwnedPart;

/** Rate limiters for commands and for bytes. Either may be unlimited. */
record Quota(RateLimiter commands, RateLimiter bytes) {
    Quota() {
        this(new RateLimiter(), new RateLimiter());
    }

    boolean isLimited() {
        return commands.isLimited() || bytes.isLimited();
    }

    /** Whether the part consumes nothing that is limited. */
    boolean isFree(OwnedPart part) {
        return (part.commands() == 0 || !commands.isLimited())
                && (part.hostBytes() == 0 || !bytes.isLimited());
    }

    long waitNanos(OwnedPart part, long now) {
        return Math.max(
                commands.waitNanos(part.commands(), now), bytes.waitNanos(part.hostBytes(), now));
    }

    void pay(OwnedPart part, long now) {
        commands.pay(part.commands(), now);
        bytes.pay(part.hostBytes(), now);
    }

    /** Returns how long this many such parts take to pass. */
    long nanosFor(OwnedPart part, long count) {
        return Math.max(
                commands.nanosFor(count * part.commands()),
                bytes.nanosFor(count * part.hostBytes()));
    }
}
