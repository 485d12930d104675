package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerPoint;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * Compares a destination's data with the source's, between transfers. Each step uses the point that
 * is newest then; a difference carries over to later points until a host overwrites it.
 */
final class MirrorVerifier {
    private MirrorVerifier() {}

    /** Works for about that long, and returns the new state of the verification. */
    static Mirror.Verification advance(
            MirrorServices services,
            ControlState state,
            Mirror mirror,
            PeerPoint point,
            Duration time) {
        Environment env = services.control().env();
        long end = env.nanos() + time.toNanos();
        Mirror.Verification before = mirror.verification();
        for (var each : mirror.volumes().entrySet()) {
            UUID key = each.getValue();
            PointReader.Local own =
                    PointReader.Local.of(state, mirror, point.id(), key).orElse(null);
            long offset = before.running().orElseThrow().offsetIn(each.getKey());
            while (own != null && offset < point.sizes().getOrDefault(key, 0L)) {
                if (env.nanos() - end > 0) {
                    return before.at(new Mirror.Cursor(own.volume().value(), offset));
                }
                var theirs =
                        services.peers()
                                .of(mirror.peer())
                                .digest(
                                        new PeerClient.Remote(mirror.id(), point.id(), key),
                                        offset);
                if (!theirs.equals(
                        services.reader().digest(own, offset, theirs.end(), () -> false))) {
                    return new Mirror.Verification(
                            Optional.empty(),
                            before.passedMillis(),
                            state.nameOf(own.volume())
                                    + " differs from the source between bytes "
                                    + offset
                                    + " and "
                                    + theirs.end());
                }
                offset = theirs.end();
            }
        }
        return new Mirror.Verification(Optional.empty(), env.millis(), "");
    }
}
