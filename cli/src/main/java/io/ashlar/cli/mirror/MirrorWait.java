package io.ashlar.cli.mirror;

import io.ashlar.api.Schemas.MirrorStatus;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.PolledProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Follows what the cluster does for a mirror in the background. */
final class MirrorWait {
    private static final Duration POLL = Duration.ofMillis(300);

    /** A problem that has just been resolved is reported until both workers have retried. */
    private static final Duration PROBLEM_MAX = Duration.ofSeconds(20);

    private MirrorWait() {}

    static JsonNode forFailover(Connection connection, String name) {
        JsonNode json =
                until(
                        connection,
                        name,
                        "The failover continues when that is resolved; to undo it, run 'ashlar mirror promote "
                                + name
                                + "'",
                        mirror -> mirror.role().matches("source|destination"));
        if (MirrorText.parse(json).role().equals("source")) {
            throw CliException.failed("the failover was undone; this cluster is still the source");
        }
        return json;
    }

    /**
     * @param outlook a sentence about what happens after the command has given up
     */
    static JsonNode until(
            Connection connection, String name, String outlook, Predicate<MirrorStatus> isDone) {
        var bar = new PolledProgress(connection);
        long healthyNanos = System.nanoTime();
        try {
            while (true) {
                JsonNode json = connection.client().get(MirrorCommand.path(name));
                MirrorStatus mirror = MirrorText.parse(json);
                if (isDone.test(mirror)) {
                    return json;
                }
                Optional<String> obstacle = MirrorText.obstacle(mirror);
                if (obstacle.isEmpty()) {
                    healthyNanos = System.nanoTime();
                } else if (mirror.paused()
                        || System.nanoTime() - healthyNanos > PROBLEM_MAX.toNanos()) {
                    throw CliException.failed(obstacle.get() + ". " + outlook);
                }
                if (mirror.verification() != null) {
                    bar.show(mirror.verification().doneBytes(), mirror.verification().totalBytes());
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        } finally {
            bar.end();
        }
    }
}
