package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.MirrorChecks;
import io.ashlar.control.checks.MirrorGaps;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Mirrors as the API shows them. */
public final class MirrorViews {
    private MirrorViews() {}

    static List<Schemas.MirrorStatus> all(ControlState state, long now) {
        return state.mirrors().all().values().stream()
                .map(mirror -> of(state, mirror, now))
                .toList();
    }

    static Schemas.MirrorStatus of(ControlState state, Mirror mirror, long now) {
        Mirror.Settings settings = mirror.settings();
        Mirror.Verification verification = mirror.verification();
        return new Schemas.MirrorStatus(
                mirror.name(),
                mirror.peer(),
                mirror.role().label(),
                summary(mirror, now),
                mirror.volumes().keySet().stream().map(id -> state.volume(id).name()).toList(),
                settings.rpoSeconds(),
                settings.bytesPerSecond(),
                settings.isPaused(),
                mirror.recoveryPoint().map(point -> Timestamps.of(point.millis())).orElse(null),
                mirror.lagMillis(now).map(lag -> lag / 1000).orElse(null),
                pendingPoints(mirror),
                mirror.transfer()
                        .map(transfer -> progress(state, mirror, transfer.done()))
                        .orElse(null),
                mirror.receivedBytes(),
                verification.running().map(cursor -> progress(state, mirror, cursor)).orElse(null),
                verification.passedMillis() == 0
                        ? null
                        : Timestamps.of(verification.passedMillis()),
                mirror.mismatch().isEmpty() ? null : mirror.mismatch(),
                MirrorChecks.error(mirror).orElse(null),
                mirror.extras().hasSnapshots(),
                MirrorGaps.namesOnPeer(state, mirror),
                MirrorGaps.of(state, mirror).stream()
                        .map(gap -> gap.message() + "; " + gap.remedy())
                        .toList());
    }

    /** A requested point that was superseded has arrived only when a later one has. */
    private static List<UUID> pendingPoints(Mirror mirror) {
        return Stream.concat(
                        mirror.extras().requested().stream()
                                .filter(id -> mirror.role().sends() && mirror.point(id).isEmpty()),
                        mirror.pendingPoints().stream().map(MirrorPoint::id))
                .toList();
    }

    /** The field {@code state} of a status. */
    public static String summary(Mirror mirror, long nowMillis) {
        if (mirror.problems().isSplit()) {
            return "split-brain";
        } else if (isMismatched(mirror)) {
            return "mismatch";
        } else if (mirror.settings().isPaused()) {
            return "paused";
        } else if (MirrorChecks.error(mirror).isPresent()) {
            return "failed";
        } else if (mirror.role() == Role.DEMOTED || mirror.role() == Role.RELEASED) {
            return "failing-over";
        } else if (mirror.recoveryPoint()
                .filter(point ->
                        point.layers().size()
                                == mirror.volumes().size() - mirror.extras().waiting().size())
                .isEmpty()) {
            return "copying";
        }
        return MirrorChecks.isLagging(mirror, nowMillis) ? "lagging" : "ok";
    }

    /** A destination that resyncs is copying. */
    private static boolean isMismatched(Mirror mirror) {
        return !(mirror.role().sends() ? mirror.mismatch() : mirror.verification().mismatch())
                .isEmpty();
    }

    private static Schemas.MirrorProgress progress(
            ControlState state, Mirror mirror, Mirror.Cursor cursor) {
        long done = 0;
        long total = 0;
        for (VolumeId id : mirror.volumes().keySet()) {
            long bytes = state.volume(id).bytes();
            done += Math.min(bytes, cursor.offsetIn(id));
            total += bytes;
        }
        return new Schemas.MirrorProgress(done, total);
    }
}
