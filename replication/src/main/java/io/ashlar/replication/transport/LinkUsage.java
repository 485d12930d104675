package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Collects a stream's {@link LinkStatus}. Written by the stream's loop, read by any thread. */
final class LinkUsage {
    private record Choice(Optional<Ucx.Medium> medium, Optional<String> reason) {}

    private final AtomicLong fallbacks = new AtomicLong();
    private final AtomicLong tcpBytes = new AtomicLong();
    private final AtomicLong ucxBytes = new AtomicLong();
    private volatile Choice choice = new Choice(Optional.empty(), Optional.empty());

    void onUcx(Ucx.Medium medium) {
        choice = new Choice(Optional.of(medium), Optional.empty());
    }

    void onTcp(String reason) {
        choice = new Choice(Optional.empty(), Optional.of(reason));
    }

    void onFallback() {
        fallbacks.incrementAndGet();
    }

    void onWritten(Link link, long bytes) {
        AtomicLong count = link instanceof UcxLink ? ucxBytes : tcpBytes;
        count.setRelease(count.getPlain() + bytes);
    }

    LinkStatus status(NodeId to) {
        Choice now = choice;
        return new LinkStatus(
                to, now.medium, now.reason, fallbacks.get(), tcpBytes.get(), ucxBytes.get());
    }
}
