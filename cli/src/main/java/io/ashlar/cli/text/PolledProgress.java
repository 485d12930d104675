package io.ashlar.cli.text;

import io.ashlar.cli.client.Connection;
import org.jspecify.annotations.Nullable;

/** A progress bar for work that the cluster does, and may start again. */
public final class PolledProgress {
    private final Connection connection;
    private @Nullable Progress progress;
    private long position;
    private long total;

    public PolledProgress(Connection connection) {
        this.connection = connection;
    }

    public void show(long done, long of) {
        if (progress == null || done < position || of != total) {
            end();
            progress = new Progress(connection.err(), done, of);
            position = done;
            total = of;
        }
        progress.at(done, done - position);
        position = done;
    }

    public void end() {
        if (progress != null) {
            progress.end();
        }
    }
}
