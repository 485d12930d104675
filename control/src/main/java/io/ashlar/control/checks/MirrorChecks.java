package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.mirrors.Mirror;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks mirrors. */
public final class MirrorChecks {
    private MirrorChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        for (Mirror mirror : survey.state().mirrors().all().values()) {
            String subject = "mirror/" + mirror.name();
            String start = "mirror " + mirror.name();
            if (mirror.problems().isSplit()) {
                raise.accept(
                        HealthCode.MIRROR_SPLIT_BRAIN.about(
                                subject,
                                start + " has diverged from peer " + mirror.peer(),
                                "run 'ashlar mirror resync' on the cluster whose data is to be replaced; it is kept as snapshots"));
            }
            if (!mirror.mismatch().isEmpty()) {
                raise.accept(
                        HealthCode.MIRROR_MISMATCH.about(
                                subject, start + ": " + mirror.mismatch(), mismatchRemedy(mirror)));
            }
            error(mirror)
                    .ifPresent(error ->
                            raise.accept(
                                    BackupChecks.about(
                                            HealthCode.MIRROR_FAILED,
                                            subject,
                                            start + ": " + error)));
            if (mirror.settings().isPaused()) {
                raise.accept(
                        HealthCode.MIRROR_LAGGING.about(
                                subject, start + " is paused", "run 'ashlar mirror resume'"));
            } else if (isLagging(mirror, survey.nowMillis())) {
                String point =
                        mirror.recoveryPoint()
                                .map(each ->
                                        "its recovery point is "
                                                + Instant.ofEpochSecond(each.millis() / 1000))
                                .orElse("it has no recovery point yet");
                raise.accept(
                        HealthCode.MIRROR_LAGGING.about(
                                subject,
                                start + " misses its RPO: " + point,
                                "check the link and the clocks, or raise its rate limit or its RPO"));
            }
            MirrorGaps.of(survey.state(), mirror).forEach(raise);
        }
    }

    private static String mismatchRemedy(Mirror mirror) {
        if (mirror.role().sends()) {
            return "this cluster serves that data: replace it by the peer's with 'ashlar mirror resync', or check it and run 'ashlar mirror accept'";
        }
        return mirror.verification().mismatch().isEmpty() && mirror.recoveryPoint().isEmpty()
                ? "wait until the resync is complete"
                : "copy it again with 'ashlar mirror resync'";
    }

    public static boolean isLagging(Mirror mirror, long nowMillis) {
        return mirror.exposureMillis(nowMillis) > mirror.settings().rpoSeconds() * 1000;
    }

    /** This cluster's failure or else the peer's, as "problem; remedy". */
    public static Optional<String> error(Mirror mirror) {
        Mirror.Problems problems = mirror.problems();
        if (!problems.error().isEmpty()) {
            return Optional.of(problems.error());
        }
        return problems.peerError().isEmpty()
                ? Optional.empty()
                : Optional.of("on peer " + mirror.peer() + ", " + problems.peerError());
    }
}
