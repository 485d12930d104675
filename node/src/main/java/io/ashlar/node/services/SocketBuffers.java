package io.ashlar.node.services;

import io.ashlar.common.Shard;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much unread data a host's socket can hold: the kernel's autotuning limit. It varies
 * widely between kernels and can change at run time, so it is polled, and the highest value seen is
 * used.
 */
public final class SocketBuffers {
    private static final Logger LOG = LoggerFactory.getLogger(SocketBuffers.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Minimum, default and maximum size of a TCP receive buffer; also applies to IPv6. */
    public static final Path LIMITS = Path.of("/proc/sys/net/ipv4/tcp_rmem");

    private static final int FILE_BYTES_MAX = 256;

    private final Path limits;
    private volatile int receiveBytesMax;
    private volatile boolean ended;

    public SocketBuffers(Path limits) {
        this.limits = limits;
        poll();
    }

    /** Starts polling; returns an action that stops it. */
    public Runnable start(Shard shard) {
        shard.schedule(POLL_NANOS, () -> pollAgain(shard));
        return () -> ended = true;
    }

    private void pollAgain(Shard shard) {
        if (!ended) {
            poll();
            shard.schedule(POLL_NANOS, () -> pollAgain(shard));
        }
    }

    /** The highest limit seen so far. Thread-safe. */
    public int receiveBytesMax() {
        return receiveBytesMax;
    }

    void poll() {
        int now = read();
        if (now > receiveBytesMax) {
            receiveBytesMax = now;
            LOG.info("sockets hold up to {} bytes unread", now);
        }
    }

    /** If the limit is unreadable, only an empty receive queue bounds the age of data. */
    private int read() {
        try (InputStream in = Files.newInputStream(limits)) {
            // One read: sysctl files return data only to the first read.
            String text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.US_ASCII);
            long most = 0;
            for (String bytes : text.strip().split("\\s+")) {
                most = Math.max(most, Long.parseLong(bytes));
            }
            return Math.clamp(most, 1, Integer.MAX_VALUE);
        } catch (IOException | NumberFormatException e) {
            LOG.debug("{} cannot be read", limits, e);
            return Integer.MAX_VALUE;
        }
    }
}
