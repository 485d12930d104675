package io.ashlar.cli.text;

import io.ashlar.cli.client.Connection;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A progress bar for work that the cluster does, and may start again. */
public final class PolledProgress implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(300);

    private final Connection connection;
    private @Nullable Progress progress;
    private long position;
    private long total;

    public PolledProgress(Connection connection) {
        this.connection = connection;
    }

    public void show(long done, long of) {
        if (progress == null || done < position || of != total) {
            close();
            progress = new Progress(connection.err(), done, of);
            position = done;
            total = of;
        }
        progress.at(done, done - position);
        position = done;
    }

    /** Waits until the next poll is due. */
    public void pause() {
        LockSupport.parkNanos(POLL.toNanos());
    }

    @Override
    public void close() {
        if (progress != null) {
            progress.end();
        }
    }
}
