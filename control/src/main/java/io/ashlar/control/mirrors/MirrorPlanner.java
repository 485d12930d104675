package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerExtras;
import io.ashlar.api.Schemas.PeerPoint;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides one side's next step (docs/dev/protocol.md, "Mirrors"). It changes nothing.
 *
 * <p>The peer's report must have been requested after the local state was read, and a change must
 * be conditional on that state's revision.
 */
record MirrorPlanner(
        ControlState state,
        Mirror mirror,
        PeerReport own,
        PeerReport peer,
        PeerDetails details,
        TransferFailures failures) {
    sealed interface Step {}

    record Change(MirrorChange change) implements Step {}

    /** Create the volume, and add it to the mirror. */
    record CreateCopy(PeerVolume volume, long bytes) implements Step {}

    enum Plain implements Step {
        /** Continue the running transfer. */
        RECEIVE,
        WAIT,
        SPLIT_BRAIN,
        NO_SOURCE
    }

    MirrorPlanner(
            ControlState state,
            Mirror mirror,
            PeerReport peer,
            PeerDetails details,
            TransferFailures failures) {
        this(state, mirror, PeerReports.of(state, mirror), peer, details, failures);
    }

    /**
     * @param newId for a point or a stream
     */
    Step next(long nowMillis, UUID newId) {
        if (PeerReports.isSplit(own, peer)) {
            return Plain.SPLIT_BRAIN;
        }
        if (PeerReports.mayFollow(own, peer)) {
            return mirror.role() == Role.DESTINATION
                    ? asDestination(newId)
                    : new Change(new MirrorChange.Follow());
        }
        if (mirror.role().sends()) {
            return PeerReports.role(peer) == Role.DESTINATION
                    ? asSource(nowMillis, newId)
                    : Plain.WAIT;
        }
        if (mirror.role() == PeerReports.role(peer) || !PeerReports.haveSameNewest(own, peer)) {
            return Plain.NO_SOURCE;
        }
        return mirror.role() == Role.RELEASED
                ? Plain.WAIT
                : new Change(new MirrorChange.Promote(Role.DESTINATION));
    }

    private boolean isPaused() {
        return own.paused() || peer.paused();
    }

    private Step asSource(long nowMillis, UUID newId) {
        Optional<UUID> common = PeerReports.common(own, peer).map(PeerPoint::id);
        if (mirror.offeredPool().isPresent() || !common.equals(mirror.acknowledged())) {
            return new Change(new MirrorChange.Acknowledge(common));
        }
        PeerExtras extras = peer.extras();
        if (extras.receiving() != null && hasPassedOver(extras.receiving())) {
            return new Change(new MirrorChange.Supersede(extras.receiving()));
        }
        if (mirror.role() == Role.DEMOTED) {
            return PeerReports.haveSameNewest(own, peer) && !peer.mismatched()
                    ? new Change(new MirrorChange.Release())
                    : Plain.WAIT;
        }
        boolean isDue =
                mirror.newest()
                        .map(point ->
                                isSuperseded(point, nowMillis)
                                        || (extras.stalled()
                                                && isReceiving(point)
                                                && isOld(point, nowMillis)))
                        .orElse(true);
        return isDue && !isPaused()
                ? new Change(new MirrorChange.TakePoint(newId, nowMillis))
                : Plain.WAIT;
    }

    /** Whether a pending point is older than the one that the destination receives. */
    private boolean hasPassedOver(UUID receiving) {
        List<MirrorPoint> pending = mirror.pendingPoints();
        int older = Math.max(0, mirror.point(receiving).map(pending::indexOf).orElse(0));
        return pending.stream()
                .limit(older)
                .anyMatch(point -> !MirrorQueries.isNeededByPoolMove(state, point));
    }

    private boolean isReceiving(MirrorPoint point) {
        return point.id().equals(peer.extras().receiving());
    }

    private boolean isOld(MirrorPoint point, long nowMillis) {
        return Math.abs(nowMillis - point.millis()) >= mirror.settings().intervalMillis();
    }

    /** Points do not queue up: the next one waits until this one has arrived. */
    private boolean isSuperseded(MirrorPoint newest, long nowMillis) {
        return PeerReports.hasNewest(peer, own)
                && (isOld(newest, nowMillis)
                        || !PeerReports.haveSameNewest(own, peer)
                        || !newest.layers().keySet().equals(mirror.volumes().keySet()));
    }

    private Step asDestination(UUID stream) {
        var settings = new Mirror.Settings(peer.rpoSeconds(), peer.bytesPerSecond(), own.paused());
        if (!settings.equals(mirror.settings())) {
            return new Change(new MirrorChange.Configure(settings));
        }
        boolean hasSnapshots = peer.extras().snapshots();
        if (hasSnapshots != mirror.extras().hasSnapshots()) {
            return new Change(new MirrorChange.SetSnapshots(hasSnapshots));
        }
        if (isPaused() || peer.points().isEmpty()) {
            return Plain.WAIT;
        }
        return new TransferPlanner(state, mirror, own, peer, details, failures).next(stream);
    }
}
