package io.ashlar.cli.mirror;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas.MirrorStatus;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.Reply;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.PolledProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Follows what the cluster does for a mirror in the background. */
final class MirrorWait {

    /** A problem that has just been resolved is reported until both workers have retried. */
    private static final Duration PROBLEM_MAX = Duration.ofSeconds(20);

    private MirrorWait() {}

    static Reply<MirrorStatus> forFailover(Connection connection, String name) {
        var reply =
                until(
                        connection,
                        name,
                        "The failover continues when that is resolved; to undo it, run 'ashlar mirror promote "
                                + name
                                + "'",
                        mirror -> mirror.role().matches("source|destination"));
        if (reply.value().role().equals("source")) {
            throw CliException.failed("the failover was undone; this cluster is still the source");
        }
        return reply;
    }

    /**
     * @param outlook a sentence about what happens after the command has given up
     */
    static Reply<MirrorStatus> until(
            Connection connection, String name, String outlook, Predicate<MirrorStatus> isDone) {

        long healthyNanos = System.nanoTime();
        try (var bar = new PolledProgress(connection)) {
            while (true) {
                var reply = connection.send(Api.showMirror(name));
                MirrorStatus mirror = reply.value();
                if (isDone.test(mirror)) {
                    return reply;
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
                bar.pause();
            }
        }
    }
}
