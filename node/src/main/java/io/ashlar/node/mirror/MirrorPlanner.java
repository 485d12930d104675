package io.ashlar.node.mirror;

import io.ashlar.api.MirrorSchemas.PeerPoint;
import io.ashlar.api.MirrorSchemas.PeerReport;
import io.ashlar.api.MirrorSchemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.Mirror.Role;
import io.ashlar.metadata.state.MirrorPoint;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Decides one side's next step (docs/protocol.md, "Mirrors"). Pure.
 *
 * <p>The peer's report must have been requested after the local state was read, and a change must
 * be conditional on that state's revision.
 */
final class MirrorPlanner {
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

    private final ControlState state;
    private final Mirror mirror;
    private final PeerReport own;
    private final PeerReport peer;

    MirrorPlanner(ControlState state, Mirror mirror, PeerReport peer) {
        this.state = state;
        this.mirror = mirror;
        this.own = PeerReports.of(state, mirror);
        this.peer = peer;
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
        if (mirror.role() == Role.DEMOTED) {
            return PeerReports.haveSameNewest(own, peer) && !peer.mismatched()
                    ? new Change(new MirrorChange.Release())
                    : Plain.WAIT;
        }
        boolean isDue = mirror.newest().map(point -> isSuperseded(point, nowMillis)).orElse(true);
        return isDue && !isPaused()
                ? new Change(new MirrorChange.TakePoint(newId, nowMillis))
                : Plain.WAIT;
    }

    /** Points do not queue up: the next one waits until this one has arrived. */
    private boolean isSuperseded(MirrorPoint newest, long nowMillis) {
        return PeerReports.hasNewest(peer, own)
                && (Math.abs(nowMillis - newest.millis()) >= mirror.settings().intervalMillis()
                        || !PeerReports.haveSameNewest(own, peer)
                        || !newest.layers().keySet().equals(mirror.volumes().keySet()));
    }

    private Step asDestination(UUID stream) {
        var settings = new Mirror.Settings(peer.rpoSeconds(), peer.bytesPerSecond(), own.paused());
        if (!settings.equals(mirror.settings())) {
            return new Change(new MirrorChange.Configure(settings));
        }
        if (isPaused() || peer.points().isEmpty()) {
            return Plain.WAIT;
        }
        if (mirror.transfer().filter(this::isAvailable).isPresent()) {
            return Plain.RECEIVE;
        }
        return PeerReports.hasNewest(own, peer)
                ? Plain.WAIT
                : begin(peer.points().getLast(), stream);
    }

    /** Whether the source still has all snapshots that the transfer reads. */
    private boolean isAvailable(Mirror.Transfer transfer) {
        Optional<PeerPoint> target = PeerReports.find(peer, transfer.point());
        Optional<PeerPoint> base = transfer.base().flatMap(id -> PeerReports.find(peer, id));
        return target.isPresent()
                && mirror.volumes().entrySet().stream()
                        .allMatch(each -> {
                            ImportRecord running = state.imports().running().get(each.getKey());
                            return running == null
                                    || (has(target, each.getValue())
                                            && (running.base() == 0 || has(base, each.getValue())));
                        });
    }

    private static boolean has(Optional<PeerPoint> point, UUID key) {
        return point.filter(each -> each.sizes().containsKey(key)).isPresent();
    }

    private Step begin(PeerPoint target, UUID stream) {
        Optional<PeerPoint> base = PeerReports.common(peer, own);
        Optional<PeerPoint> ownBase = base.flatMap(point -> PeerReports.find(own, point.id()));
        SortedMap<VolumeId, Long> sizes = new TreeMap<>();
        SortedSet<VolumeId> incremental = new TreeSet<>();
        for (PeerVolume volume : peer.volumes()) {
            Long bytes = target.sizes().get(volume.key());
            if (bytes == null) {
                continue;
            }
            VolumeId id = mirror.volume(volume.key()).orElse(null);
            if (id == null) {
                return new CreateCopy(volume, bytes);
            }
            sizes.put(id, bytes);
            Optional<Long> baseBytes = ownBase.map(point -> point.sizes().get(volume.key()));
            if (has(base, volume.key())
                    && baseBytes.filter(former -> former <= bytes).isPresent()) {
                incremental.add(id);
            }
        }
        var transfer =
                new Mirror.Transfer(
                        stream,
                        target.id(),
                        target.millis(),
                        base.map(PeerPoint::id),
                        Mirror.Cursor.START);
        return new Change(new MirrorChange.Begin(transfer, sizes, incremental));
    }
}
